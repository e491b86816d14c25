import { existsSync } from 'node:fs';
import path from 'node:path';
import { aboutCluster, advice, coxswain } from '../base/advice.ts';
import { errorMessage } from '../base/errors.ts';
import { syncDirectory } from '../base/files/replace-file.ts';
import { ClusterError } from './model/contracts/cluster-error.ts';
import type { DriverName } from './model/contracts/driver-features.ts';
import type { ClusterSpec } from './model/settings/cluster-spec.ts';
import { lockHolder } from './model/state/cluster-lock.ts';
import { hasCluster } from './model/state/cluster-record.ts';
import { removeEmpty } from './host/removal.ts';
import { namesIn as entriesIn } from './host/state-directory.ts';
import { LocalCluster, type DeleteOptions, type RunningCluster, type StartOptions } from './cluster.ts';
import { addContext, removeContext, standaloneKubeconfig } from './contexts/cluster-context.ts';
import { kubeconfigTargets } from './contexts/user-kubeconfig.ts';
import {
  ClusterDirectories,
  clusterTitle,
  defaultName,
  isTemporary,
  namesIn,
  readableRecord,
  type ClusterLocation,
} from './directories.ts';
import type { ClusterHost } from './drivers/backend.ts';
import { summarize, type ClusterSummary } from './operations/summary.ts';
import { WorkloadsNotReadyError } from './readiness/wait-for-pods.ts';
import { hasOwnerExited } from './temporary/cluster-owner.ts';
import { isTemporaryName } from './temporary/temporary-name.ts';

/** How long the pods of a temporary cluster with a writable mount get to exit. */
const temporaryPodsMsMax = 10_000;

interface Deletion extends DeleteOptions {
  /** Removes the context from this file too. */
  readonly kubeconfig?: string | undefined;
  /** The driver of a directory that does not record it. */
  readonly driver?: DriverName | undefined;
}

/** Updates the context once the cluster runs, even if its workloads are not ready: the user needs it to fix them. */
export async function withContextUpdate<T>(start: Promise<T>, update: () => Promise<void>): Promise<T> {
  const running = await start.catch(async (err: unknown) => {
    if (err instanceof WorkloadsNotReadyError) await update();
    throw err;
  });
  await update();
  return running;
}

/**
 * The current user's clusters, with their contexts in the user's kubeconfig. Each `cluster` parameter is a name or the
 * path of a state directory. `createCluster` adds a cluster.
 */
export class Clusters extends ClusterDirectories {
  readonly host: ClusterHost;

  constructor(host: ClusterHost, root?: string) {
    super(host.env, root);
    this.host = host;
  }

  /** Throws for a name that no cluster has. A directory needs no cluster, because it can get images in advance. */
  open(cluster: string, driver?: DriverName): LocalCluster {
    const { name, stateDirectory } = this.locate(cluster);
    if (name === undefined || hasCluster(stateDirectory))
      return new LocalCluster(stateDirectory, this.host, { driver });
    const names = this.names();
    const create = name === defaultName ? coxswain('create') : aboutCluster({ name }, coxswain('create'));
    const fix =
      names.length === 0
        ? advice`run ${create}; clusters that were created with sudo need sudo`
        : `select one of your clusters with --name: ${names.join(', ')}`;
    throw new ClusterError('not-up', `there is no cluster named "${name}"`, fix);
  }

  list(): Promise<readonly ClusterSummary[]> {
    return Promise.all(this.locations().map((location) => summarize(location, this.host)));
  }

  /** Starts or repairs a cluster. */
  start(cluster: string, changes: ClusterSpec = {}, options: StartOptions = {}): Promise<RunningCluster> {
    const location = this.locate(cluster);
    return this.#restart(location, changes.driver, async (local) => {
      if (local.creation === 'complete' || (await local.statusOfAnyRelease()).nodes.length > 0)
        return local.start(options, changes);
      if (local.creation === 'none') {
        throw new ClusterError(
          'not-up',
          `there is no cluster in ${local.stateDirectory}`,
          advice`run ${coxswain('create')}`,
        );
      }
      const problem = `the creation of ${clusterTitle(location)} did not finish`;
      throw new ClusterError('not-up', problem, 'repeat the command that was creating it');
    });
  }

  reset(cluster: string, options: Pick<Deletion, 'force' | 'driver'> = {}): Promise<RunningCluster> {
    return this.#restart(this.locate(cluster), options.driver, (local) => local.reset(options));
  }

  upgrade(
    cluster: string,
    { kubernetesVersion, driver }: Pick<ClusterSpec, 'kubernetesVersion' | 'driver'>,
  ): Promise<void> {
    return this.#restart(this.locate(cluster), driver, (local) => local.upgrade(kubernetesVersion));
  }

  /** Updates the cluster's context after `work`, because the port or the credentials may have changed. */
  async #restart<T>(
    location: ClusterLocation,
    driver: DriverName | undefined,
    work: (local: LocalCluster) => Promise<T>,
  ): Promise<T> {
    const local = this.open(location.stateDirectory, driver);
    const updateContext = (): Promise<void> => {
      const recorded = local.record?.kubeconfigs;
      const targets = kubeconfigTargets(this.env);
      // A missing file is written only if kubectl would read it. Others were temporary.
      const usable = recorded?.filter((file) => existsSync(file) || targets.includes(file));
      const files = usable ?? (location.name === undefined ? [] : targets);
      const selects = recorded === undefined || !files.some((file) => existsSync(file));
      return addContext(location, local.record, { files, selects }, this.env);
    };
    try {
      return await local.locked(async () => {
        // The previous lock holder may have deleted the cluster.
        this.open(location.stateDirectory);
        return withContextUpdate(work(local), updateContext);
      });
    } finally {
      if (location.name !== undefined) await removeEmpty(location.stateDirectory);
    }
  }

  /** Returns a kubeconfig that contains only this cluster. */
  kubeconfig(cluster: string, server?: string): string {
    return standaloneKubeconfig(this.locate(this.open(cluster).stateDirectory), server);
  }

  /** Adds the cluster's context to a file, or to the user's kubeconfig, and selects it. Returns the files. */
  async mergeKubeconfig(cluster: string, file?: string, server?: string): Promise<readonly string[]> {
    const local = this.open(cluster);
    const files = file === undefined ? kubeconfigTargets(this.env) : [file];
    await local.locked(() =>
      addContext(this.locate(cluster), local.record, { files, selects: true, server }, this.env),
    );
    return files;
  }

  /**
   * Deletes a cluster and its context. A directory that the user has chosen keeps its images, unless `purge` is set.
   * Returns false when there was no such cluster.
   */
  async delete(cluster: string, options: Deletion = {}): Promise<boolean> {
    const location = this.locate(cluster);
    const { name, stateDirectory } = location;
    if (name !== undefined || isTemporary(location)) return this.#remove(location, () => true, options);
    const existed = hasCluster(stateDirectory) || options.driver !== undefined;
    if (!existed && !existsSync(stateDirectory)) return false;
    const afterNodes = (): Promise<void> => this.#removeContext(location, options);
    await this.open(cluster, options.driver).delete({ ...options, afterNodes });
    return existed;
  }

  /** Removes a cluster with its directory, if it is still due once the lock is held. */
  async #remove(location: ClusterLocation, isDue: () => boolean, options: Deletion = {}): Promise<boolean> {
    const { stateDirectory } = location;
    if (!existsSync(stateDirectory)) return false;
    const local = new LocalCluster(stateDirectory, this.host);
    const existed = await local.locked(async () => {
      if (!isDue()) return false;
      const hadCluster = hasCluster(stateDirectory);
      const afterNodes = (): Promise<void> => this.#removeContext(location, options);
      await local.remove({ ...options, ...(hadCluster && { afterNodes }) });
      return hadCluster;
    });
    await removeEmpty(stateDirectory);
    if (!existed) return false;
    // Otherwise a power cut could bring back the directory, with the lock in it.
    await syncDirectory(path.dirname(stateDirectory));
    const others = await entriesIn(stateDirectory);
    if (others.length > 0) {
      this.host.print(`Keeping files that Coxswain did not create in ${stateDirectory}: ${others.join(', ')}`);
    }
    return true;
  }

  async #removeContext(location: ClusterLocation, { kubeconfig }: Deletion): Promise<void> {
    const warnings = await removeContext(location, kubeconfig === undefined ? [] : [kubeconfig], this.env);
    for (const warning of warnings) this.host.print(`Warning: ${warning}`);
  }

  /** Deletes an incomplete cluster, unless it is still being created. */
  async deleteIfIncomplete(cluster: string): Promise<boolean> {
    const location = this.locate(cluster);
    const { stateDirectory } = location;
    const isIncomplete = (): boolean => !hasCluster(stateDirectory) || readableRecord(location)?.isComplete === false;
    if (!isIncomplete() || lockHolder(stateDirectory) !== undefined) return false;
    return this.#remove(location, isIncomplete);
  }

  /** Deletes a temporary cluster, or what its creation has left. Another cluster may have taken its place meanwhile. */
  deleteIfOwned(cluster: string, ownerProcess: string, options?: DeleteOptions): Promise<boolean> {
    const location = this.locate(cluster);
    const isOwned = (): boolean =>
      !hasCluster(location.stateDirectory) || readableRecord(location)?.owner?.process === ownerProcess;
    return this.#remove(location, isOwned, { podsMsMax: temporaryPodsMsMax, ...options });
  }

  /** Deletes the temporary clusters whose reapers have ended with their owners, as in a reboot. Returns their names. */
  async deleteAbandoned(parentDirectory = this.root): Promise<readonly string[]> {
    const deleted: string[] = [];
    // Another directory may be shared, as /tmp is.
    const names = namesIn(parentDirectory).filter((name) => parentDirectory === this.root || isTemporaryName(name));
    for (const name of names) {
      const stateDirectory = path.join(parentDirectory, name);
      const owner = hasCluster(stateDirectory) ? readableRecord({ stateDirectory })?.owner : undefined;
      if (owner === undefined || !hasOwnerExited(owner)) continue;
      try {
        if (await this.deleteIfOwned(stateDirectory, owner.process)) deleted.push(name);
      } catch (err) {
        this.host.print(`Warning: cannot delete the temporary cluster "${name}": ${errorMessage(err)}`);
      }
    }
    return deleted;
  }
}
