import { existsSync, readdirSync, statSync } from 'node:fs';
import path from 'node:path';
import { aboutCluster, advice, type Advice, coxswain } from '../base/advice.ts';
import { errorMessage } from '../base/errors.ts';
import { syncDirectory } from '../base/files/replace-file.ts';
import type { KubernetesVersion } from '../base/kubernetes-version.ts';
import { OptionError } from '../base/option-error.ts';
import { ClusterError } from '../cluster-model/contracts/cluster-error.ts';
import { readConnection } from '../host/connection.ts';
import { removeEmpty } from '../host/removal.ts';
import { namesIn } from '../host/state-directory.ts';
import { checkSpec, type ClusterSpec, hasSetting } from '../cluster-model/settings/cluster-spec.ts';
import { hasOwnerExited } from './temporary/cluster-owner.ts';
import { contextServer, isContextServer } from './contexts/context-server.ts';
import { clustersDirectory, protectHomeDirectories } from './home-directories.ts';
import {
  entriesOf,
  entryNames,
  withContext,
  withoutContext,
  type ContextEntries,
  type EntryNames,
} from './contexts/kubeconfig-text.ts';
import { LocalCluster, type DeleteOptions, type RunningCluster, type StartOptions } from './cluster.ts';
import {
  checkUpdatable,
  currentContext,
  kubeconfigFiles,
  kubeconfigTargets,
  updateKubeconfig,
  type CurrentContext,
} from './contexts/user-kubeconfig.ts';
import { WorkloadsNotReadyError } from './readiness/wait-for-pods.ts';
import { lockHolder } from '../cluster-model/state/cluster-lock.ts';
import { hasCluster, hasRecord, writeRecord } from '../cluster-model/state/cluster-record.ts';
import type { StoredRecord } from '../cluster-model/state/formats.ts';
import type { ClusterHost } from './drivers/backend.ts';
import { stateFiles } from '../cluster-model/state/layout.ts';
import { profiles } from '../cluster-model/settings/profiles.ts';
import { requireFreePorts } from './host-ports.ts';

export const defaultName = 'default';

const namePattern = /^[a-z0-9]([a-z0-9.-]{0,48}[a-z0-9])?$/;
/** How long the pods of a temporary cluster with a writable mount get to exit. */
const temporaryPodsMsMax = 10_000;

export interface CreateOptions extends StartOptions {
  /** The file to add the context to, instead of the user's kubeconfig. */
  readonly kubeconfig?: string | undefined;
  /** Keeps the nodes when the creation fails. */
  readonly retain?: boolean;
  /** Called once the name is known to be free. Later errors are about the new cluster. */
  readonly onBegin?: () => void;
}

export interface ClusterSummary {
  readonly name: string;
  readonly status: 'Running' | 'Degraded' | 'Stopped' | 'Creating' | 'Incomplete' | 'Unknown';
  readonly driver?: string;
  readonly kubernetesVersion?: KubernetesVersion;
  /** The target of an unfinished upgrade or downgrade. */
  readonly upgradingTo?: KubernetesVersion;
  readonly nodesUp?: number;
  readonly nodes?: number;
  readonly server?: string;
  /** Why the status is unknown, or degraded although the nodes run. */
  readonly error?: Advice;
}

const serverOf = (record?: StoredRecord): string | undefined =>
  record?.spec.apiPort === undefined || !hasSetting(record.spec, 'apiPort')
    ? undefined
    : `https://127.0.0.1:${record.spec.apiPort}`;

/** The current user's named clusters. Each has its own state directory and a context in the user's kubeconfig. */
export class NamedClusters {
  readonly #host: ClusterHost;
  readonly #directory: string;
  constructor(host: ClusterHost, directory = clustersDirectory(host.env)) {
    this.#host = host;
    this.#directory = directory;
  }

  directoryOf(name: string): string {
    if (!namePattern.test(name))
      throw new OptionError(
        `"${name}" is not a valid cluster name: use at most 50 lowercase letters, digits, "-" and ".", with a letter or digit at each end`,
      );
    return path.join(this.#directory, name);
  }

  /** With `leftovers`, includes the directories that an interrupted command left without a record. */
  names({ leftovers = false } = {}): readonly string[] {
    const names = existsSync(this.#directory) ? readdirSync(this.#directory).sort() : [];
    const isCluster = (directory: string): boolean =>
      leftovers ? statSync(directory, { throwIfNoEntry: false })?.isDirectory() === true : hasCluster(directory);
    return names.filter((name) => namePattern.test(name) && isCluster(this.directoryOf(name)));
  }

  /** A test run in another terminal must not change which cluster a command selects. */
  permanentNames(): readonly string[] {
    return this.names().filter((name) => this.#readableRecord(name)?.owner === undefined);
  }

  /** Returns the cluster for a command without a name: that of the current context, the only one, or "default". */
  impliedName(): string {
    const [only, ...others] = this.permanentNames();
    return this.current()?.name ?? (only !== undefined && others.length === 0 ? only : defaultName);
  }

  /** Returns the current context, and its cluster if that is one of these. The user may have renamed the context. */
  current(): { readonly context: CurrentContext; readonly name: string | undefined } | undefined {
    const context = currentContext(this.#host.env);
    if (context === undefined) return undefined;
    const hasEntry = (name: string): boolean => context.cluster === this.entryNames(name).cluster;
    const hasServer = (name: string): boolean =>
      context.server !== undefined && context.server === serverOf(this.#readableRecord(name));
    const hasContext = (name: string): boolean =>
      [entryNames(name).context, this.entryNames(name).context].includes(context.name);
    const names = this.names();
    return { context, name: names.find(hasEntry) ?? names.find(hasServer) ?? names.find(hasContext) };
  }

  /** Whether `coxswain kind` created this cluster. A fork has the nodes of its source, but is an ordinary cluster. */
  isKindCluster(name: string): boolean {
    return this.#readableRecord(name)?.spec.kindName === name;
  }

  entryNames(name: string): EntryNames {
    return entryNames(name, this.isKindCluster(name));
  }

  /** Throws when there is no such cluster. */
  get(name: string): LocalCluster {
    const directory = this.directoryOf(name);
    if (hasCluster(directory)) return new LocalCluster(directory, this.#host);
    const names = this.names();
    throw new ClusterError(
      'not-up',
      `there is no cluster named "${name}"`,
      names.length === 0
        ? advice`run ${name === defaultName ? coxswain('create') : aboutCluster({ name }, coxswain('create'))}; clusters that were created with sudo need sudo`
        : `select one of your clusters with --name: ${names.join(', ')}`,
    );
  }

  /** A damaged record must not keep the user from listing, creating or deleting clusters. */
  #readableRecord(name: string): StoredRecord | undefined {
    return stateFiles.record.readUnlessDamaged(this.directoryOf(name));
  }

  async #summary(name: string): Promise<ClusterSummary> {
    const cluster = this.get(name);
    const { record, spec } = cluster;
    const { nodes, exited = [] } = await cluster.statusOfAnyRelease();
    const nodesUp = nodes.filter(({ isUp }) => isUp).length;
    const unfinished = lockHolder(cluster.stateDirectory) === undefined ? 'Incomplete' : 'Creating';
    const finished = nodesUp === 0 ? 'Stopped' : nodesUp < nodes.length || exited.length > 0 ? 'Degraded' : 'Running';
    const server = serverOf(record);
    return {
      name,
      status: record?.isComplete === true ? finished : unfinished,
      driver: spec.driver,
      kubernetesVersion: spec.kubernetesVersion,
      ...(record?.upgradingTo !== undefined && { upgradingTo: record.upgradingTo }),
      ...(nodes.length > 0 && { nodesUp, nodes: nodes.length }),
      ...(server !== undefined && { server }),
      ...(exited.length > 0 && {
        error: advice`${exited.join(' and ')} exited; run ${aboutCluster({ name }, coxswain('start'))}`,
      }),
    };
  }

  list(): Promise<readonly ClusterSummary[]> {
    return Promise.all(
      this.names().map((name) =>
        this.#summary(name).catch((err: unknown) => ({ name, status: 'Unknown' as const, error: errorMessage(err) })),
      ),
    );
  }

  /** Throws if a cluster has this name. An incomplete cluster does not count. */
  checkFree(name: string): void {
    if (new LocalCluster(this.directoryOf(name), this.#host).creation === 'complete')
      throw new ClusterError(
        'boot-failed',
        `a cluster named "${name}" already exists`,
        advice`choose another name, start it with ${aboutCluster({ name }, coxswain('start'))}, or delete it with ${aboutCluster({ name }, coxswain('delete'))}`,
      );
  }

  /** Creates a cluster and selects its context. A creation that fails leaves nothing behind, unless `retain` is set. */
  async create(name: string, spec: ClusterSpec, options: CreateOptions = {}): Promise<RunningCluster> {
    checkSpec(spec);
    const defaultTargets = options.owner === undefined ? kubeconfigTargets(this.#host.env) : [];
    const targets = options.kubeconfig === undefined ? defaultTargets : [options.kubeconfig];
    for (const file of targets) checkUpdatable(file);
    const cluster = new LocalCluster(this.directoryOf(name), this.#host);
    const addContext = (): Promise<void> =>
      this.#addContext(name, cluster, targets, true).catch((err: unknown) => {
        if (!(err instanceof ClusterError)) throw err;
        const fix = advice`${err.advice}. The cluster is running; ${aboutCluster({ name }, coxswain('kubeconfig', '--merge'))} adds its context`;
        throw new ClusterError(err.code, err.message, fix, { cause: err });
      });
    const creation = cluster.locked(async () => {
      protectHomeDirectories(this.#host.env);
      this.checkFree(name);
      options.onBegin?.();
      if (hasRecord(cluster.stateDirectory)) await cluster.remove();
      await requireFreePorts(spec);
      const reservedPorts = this.names().flatMap((other) => this.#readableRecord(other)?.spec.apiPort ?? []);
      const start = { profile: profiles.create, ...options, reservedPorts, cleansUp: options.retain !== true };
      return withContextUpdate(cluster.start(start, spec), addContext);
    });
    return creation.finally(() => removeEmpty(cluster.stateDirectory));
  }

  /** Starts or repairs a cluster, and updates its context: the port or the credentials may have changed. */
  start(name: string, changes: ClusterSpec = {}, options: StartOptions = {}): Promise<RunningCluster> {
    return this.#restart(name, async (cluster) => {
      if (cluster.creation === 'complete' || (await cluster.status()).nodes.length > 0)
        return cluster.start(options, changes);
      throw new ClusterError(
        'not-up',
        `the creation of the cluster "${name}" did not finish`,
        'run the same command again',
      );
    });
  }

  reset(name: string, { force = false } = {}): Promise<RunningCluster> {
    return this.#restart(name, (cluster) => cluster.reset({ force }));
  }

  async #restart(name: string, work: (cluster: LocalCluster) => Promise<RunningCluster>): Promise<RunningCluster> {
    const cluster = this.get(name);
    try {
      return await cluster.locked(async () => {
        // The previous lock holder may have deleted the cluster.
        this.get(name);
        return withContextUpdate(work(cluster), () => {
          const known = cluster.record?.kubeconfigs;
          const targets = kubeconfigTargets(this.#host.env);
          // A missing file is written only if kubectl would read it. Others were temporary.
          const files = known?.filter((file) => existsSync(file) || targets.includes(file)) ?? targets;
          return this.#addContext(name, cluster, files, known === undefined || !files.some((file) => existsSync(file)));
        });
      });
    } finally {
      await removeEmpty(cluster.stateDirectory);
    }
  }

  /** Creates `target` as a copy of a running cluster. */
  async fork(
    source: LocalCluster,
    target: string,
    { apiPort, mounts }: Pick<ClusterSpec, 'apiPort' | 'mounts'>,
    options: CreateOptions,
  ): Promise<RunningCluster> {
    this.checkFree(target);
    return source.fork((spec, saved) => this.create(target, { ...spec, apiPort }, { ...options, ...saved }), mounts);
  }

  /** Returns a kubeconfig that contains only this cluster. */
  kubeconfig(name: string, server?: string): string {
    return withContext('', this.#entries(name, this.get(name), server), true);
  }

  #entries(name: string, cluster: LocalCluster, server?: string): ContextEntries {
    const chosen = server ?? contextServer(cluster.stateDirectory, this.#readableRecord(name)?.spec ?? {});
    return entriesOf(readConnection(cluster.stateDirectory), this.entryNames(name), chosen);
  }

  /** Adds the cluster's context to a file, or to the user's kubeconfig, and selects it. Returns the files. */
  mergeKubeconfig(name: string, file?: string, server?: string): Promise<readonly string[]> {
    const cluster = this.get(name);
    const files = file === undefined ? kubeconfigTargets(this.#host.env) : [file];
    return cluster.locked(() => this.#addContext(name, cluster, files, true, server).then(() => files));
  }

  async #addContext(
    name: string,
    cluster: LocalCluster,
    files: readonly string[],
    select: boolean,
    server?: string,
  ): Promise<void> {
    const entries = this.#entries(name, cluster, server);
    const { record } = cluster;
    // Record the files first, so that a deletion never misses a context.
    if (record !== undefined)
      await writeRecord(cluster.stateDirectory, {
        ...record,
        kubeconfigs: [...new Set([...(record.kubeconfigs ?? []), ...files])],
      });
    for (const file of files)
      await updateKubeconfig(file, (text) => withContext(text, entries, select), this.#host.env);
  }

  /** Deletes a cluster and its context. Returns false when there was no such cluster. */
  delete(name: string, kubeconfig?: string, options?: DeleteOptions): Promise<boolean> {
    return this.#delete(name, kubeconfig === undefined ? [] : [kubeconfig], () => true, options);
  }

  async #delete(name: string, extra: readonly string[], isDue: () => boolean, how?: DeleteOptions): Promise<boolean> {
    const cluster = new LocalCluster(this.directoryOf(name), this.#host);
    if (!existsSync(cluster.stateDirectory)) return false;
    const existed = await cluster.locked(async () => {
      if (!isDue()) return false;
      const had = hasCluster(cluster.stateDirectory);
      const record = this.#readableRecord(name);
      await cluster.remove({ ...how, ...(had && { afterNodes: () => this.#removeContext(name, record, extra) }) });
      return had;
    });
    await removeEmpty(cluster.stateDirectory);
    // Otherwise a power cut could bring back the directory, with the lock in it.
    if (existed) await syncDirectory(this.#directory);
    const others = existed ? await namesIn(cluster.stateDirectory) : [];
    if (others.length > 0)
      this.#host.print(`Keeping files that Coxswain did not create in ${cluster.stateDirectory}: ${others.join(', ')}`);
    return existed;
  }

  /** Deletes an incomplete cluster, unless it is still being created. */
  async deleteIfIncomplete(name: string): Promise<boolean> {
    const directory = this.directoryOf(name);
    const isIncomplete = (): boolean => !hasCluster(directory) || this.#readableRecord(name)?.isComplete === false;
    if (!isIncomplete() || lockHolder(directory) !== undefined) return false;
    return this.#delete(name, [], isIncomplete);
  }

  /** Deletes a temporary cluster, or what its creation has left. Another cluster may have taken its name meanwhile. */
  deleteIfOwned(name: string, ownerProcess: string, options?: DeleteOptions): Promise<boolean> {
    const isOwned = (): boolean =>
      !hasCluster(this.directoryOf(name)) || this.#readableRecord(name)?.owner?.process === ownerProcess;
    return this.#delete(name, [], isOwned, { podsMsMax: temporaryPodsMsMax, ...options });
  }

  /** Deletes the temporary clusters whose reapers have ended with their owners, as in a reboot. Returns their names. */
  async deleteAbandoned(): Promise<readonly string[]> {
    const deleted: string[] = [];
    for (const name of this.names()) {
      const owner = this.#readableRecord(name)?.owner;
      if (owner === undefined || !hasOwnerExited(owner)) continue;
      try {
        if (await this.deleteIfOwned(name, owner.process)) deleted.push(name);
      } catch (err) {
        this.#host.print(`Warning: cannot delete the temporary cluster "${name}": ${errorMessage(err)}`);
      }
    }
    return deleted;
  }

  async #removeContext(name: string, record: StoredRecord | undefined, extra: readonly string[]): Promise<void> {
    const { env, print } = this.#host;
    const userFiles = record?.owner === undefined ? kubeconfigFiles(env) : [];
    const files = new Set([...(record?.kubeconfigs ?? []), ...userFiles, ...extra]);
    const names = entryNames(name, record?.spec.kindName === name);
    const own = serverOf(record);
    const isOwn = (server: unknown): boolean =>
      own === undefined || server === own || isContextServer(server, record?.spec ?? {});
    const without = (text: string): string => withoutContext(text, names, isOwn);
    for (const file of files)
      if (existsSync(file))
        await updateKubeconfig(file, without, env).catch((err: unknown) => print(`Warning: ${errorMessage(err)}`));
  }
}

/** Updates the context once the cluster runs, even if its workloads are not ready: the user needs it to fix them. */
async function withContextUpdate(start: Promise<RunningCluster>, update: () => Promise<void>): Promise<RunningCluster> {
  const running = await start.catch(async (err: unknown) => {
    if (err instanceof WorkloadsNotReadyError) await update();
    throw err;
  });
  await update();
  return running;
}
