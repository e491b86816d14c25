import { existsSync, statSync } from 'node:fs';
import path from 'node:path';
import type { Readable } from 'node:stream';
import { advice, coxswain } from '../base/advice.ts';
import { must } from '../base/assert.ts';
import { SystemClock } from '../base/clock.ts';
import { attempt, errorMessage } from '../base/errors.ts';
import { setDisposable } from '../base/files/disposable-files.ts';
import { shellArgument } from '../base/shell/quote.ts';
import { ClusterError, notRunningError } from './model/contracts/cluster-error.ts';
import { Progress } from './model/contracts/progress.ts';
import { hostnameOfNode } from './model/contracts/topology.ts';
import { requireFeature, type DriverFeature } from './model/contracts/driver-features.ts';
import { internalServer } from './model/contracts/internal-server.ts';
import { changedLoopbackPorts, type LoopbackChange } from './model/settings/loopback-change.ts';
import { clustersDirectory } from './home-directories.ts';
import type { DownOptions, StopOptions } from './model/contracts/node.ts';
import { freePort } from './host/free-port.ts';
import { stopIgnoringEmptyState, stopIgnoringStateInGit } from './host/git-ignore.ts';
import { protectStateDirectory } from './host/private-state.ts';
import { checkRemovable, removeClusterFiles, removeEmpty, removeKubeconfig, removeRecord } from './host/removal.ts';
import { completeRecord, driverOfFiles, recordOfSandbox } from './migrations/records.ts';
import {
  checkSpec,
  settingsWith,
  withChanges,
  type ClusterSpec,
  type CompleteSpec,
} from './model/settings/cluster-spec.ts';
import { completeSpec } from './model/settings/resolve.ts';
import { type ShutdownResult, throwIfInterrupted } from './modes/shutdown/shut-down.ts';
import { stopWorkloads } from './modes/shutdown/stop-workloads.ts';
import { forkedMounts } from './saved/forked-mounts.ts';
import { observeCluster } from './observe.ts';
import { planCluster, type ClusterRequest } from './plan.ts';
import {
  type ClusterHost,
  type ClusterBackend,
  type ClusterStatus,
  type StartedCluster,
  type Versions,
  writesToHost,
} from './drivers/backend.ts';
import { withClusterLock } from './model/state/cluster-lock.ts';
import type { ClusterRecord, StoredRecord } from './model/state/formats.ts';
import { withoutGonePaths } from './host/host-paths.ts';
import { stateFiles, kubeconfigOf, layoutOf } from './model/state/layout.ts';
import { currentSpec, hasCluster, hasRecord, writeRecord } from './model/state/cluster-record.ts';
import { reportFullDisk } from './model/state/disk-full.ts';
import { profiles } from './model/settings/profiles.ts';
import { isOfflineEnvironment, type HostMount } from './model/config/cluster-settings.ts';
import { WorkloadsNotReadyError } from './readiness/wait-for-pods.ts';
import { rememberedDockerEnv } from './docker-env-records.ts';
import type { LoadLayout } from './builder/build-request.ts';
import { callOperation, forwardingService, type OperationName, operationRules } from './service/cluster-service.ts';
import { runPlan } from './start.ts';
import { changeRelease, requireOwnNodes, type ReleaseChange } from './change-release.ts';
import { migrateDisks, prepareDeletion } from './migrations/run-migrations.ts';
import type { KubernetesVersion } from '../base/kubernetes-version.ts';
import { OptionError } from '../base/option-error.ts';
import { backendOfAnyRelease } from './migrations/unmigrated-backend.ts';
import { removeFormerBuilds } from './migrations/former-builds.ts';

export type StartOptions = Partial<
  Pick<
    ClusterRequest,
    | 'profile'
    | 'from'
    | 'source'
    | 'inherited'
    | 'hasImages'
    | 'reservedPorts'
    | 'cleansUp'
    | 'keepsImages'
    | 'owner'
    | 'recoversEtcd'
  >
> & { readonly loopbackChange?: LoopbackChange | undefined };

export interface DeleteOptions extends StopOptions, Pick<DownOptions, 'keepsSharedImages'> {
  /** Gives the pods only this long to exit, and reports nothing about them. */
  readonly podsMsMax?: number;
  /** Runs while the record still exists, so that a repeated deletion completes it. */
  readonly afterNodes?: () => Promise<void>;
}

export interface RunningCluster extends Pick<StartedCluster, 'nodes' | 'dashboardUrl' | 'notice'> {
  readonly stateDirectory: string;
  readonly backend: ClusterBackend;
  readonly spec: CompleteSpec;
  /** The state of the cluster before this start. */
  readonly foundState: ClusterStatus['state'];
}

/** Fails before the cluster is copied, which can take minutes. */
function requireWritable(file: string): void {
  const directory = path.dirname(file);
  if (!existsSync(directory))
    throw new ClusterError(
      'bad-file',
      `${directory} does not exist`,
      `create it with "mkdir -p ${shellArgument(directory)}", or choose another path`,
    );
  if (existsSync(file) && !statSync(file).isFile())
    throw new ClusterError('bad-file', `${file} is not a file`, 'specify the path of a regular file');
}

async function stopPodsWithin(limitMs: number, backend: ClusterBackend, { bundle }: ClusterHost): Promise<void> {
  const nodes = (await backend.status()).nodes.filter(({ isUp }) => isUp);
  const print = (): void => undefined;
  const options = { bundle, print, progress: new Progress(print), clock: new SystemClock() };
  await stopWorkloads(nodes, options, AbortSignal.timeout(limitMs));
}

/**
 * The cluster in one state directory. The CLI and `startCluster()` work through it. Methods that change the cluster
 * take its lock.
 */
export class LocalCluster {
  readonly stateDirectory: string;
  /** The operations on the running cluster. Each takes the lock that it needs. */
  readonly service = forwardingService((name, params, body) => this.#operate(name, params, body));
  readonly #host: ClusterHost;
  readonly #requested: ClusterSpec;
  #isLocked = false;

  /** `requested` holds the settings of this command. They override the stored settings. */
  constructor(stateDirectory: string, host: ClusterHost, requested: ClusterSpec = {}) {
    this.stateDirectory = stateDirectory;
    this.#host = host;
    this.#requested = requested;
  }

  get kubeconfigFile(): string {
    return kubeconfigOf(this.stateDirectory);
  }

  /** The stored record, unless it belongs to another driver: each driver can have a cluster in the same directory. */
  get #storedRecord(): StoredRecord | undefined {
    const { driver } = this.#requested;
    const isRequested = (record?: StoredRecord): boolean => driver === undefined || record?.spec.driver === driver;
    const own = stateFiles.record.read(this.stateDirectory);
    if (own !== undefined && isRequested(own)) return own;
    const recovered = recordOfSandbox(this.stateDirectory);
    return isRequested(recovered) ? recovered : undefined;
  }

  /** Whether the directory has a cluster, and whether its creation has finished. It migrates nothing. */
  get creation(): 'none' | 'incomplete' | 'complete' {
    const record = this.#storedRecord;
    if (record === undefined) return 'none';
    return record.isComplete ? 'complete' : 'incomplete';
  }

  get record(): ClusterRecord | undefined {
    const stored = this.#storedRecord;
    return stored && completeRecord(this.stateDirectory, stored);
  }

  get versions(): Versions {
    const { spec, upgradingTo } = this.record ?? {};
    return { kubernetesVersion: spec?.kubernetesVersion, upgradingTo };
  }

  /** The settings of the cluster as it is recorded. Without a record, those of this command. */
  get spec(): CompleteSpec {
    const isOffline = isOfflineEnvironment(this.#host.env);
    const { record } = this;
    if (record !== undefined) return currentSpec(record, isOffline);
    return completeSpec(withChanges({ offline: isOffline }, this.#requested));
  }

  /** Returns the cluster's back end, for an operation that does not start it. Throws if another release is running. */
  async open(spec = this.spec): Promise<ClusterBackend> {
    const backend = await this.#openAnyRelease(spec);
    await requireOwnNodes(this.record, backend);
    return backend;
  }

  /** Only `status`, `stop` and `delete` of the result work with the nodes of another release. */
  async #openAnyRelease(spec = this.spec): Promise<ClusterBackend> {
    if (hasCluster(this.stateDirectory)) protectStateDirectory(this.stateDirectory);
    const versions = {
      read: (): Versions => this.versions,
      write: async ({ kubernetesVersion, upgradingTo }: Versions): Promise<void> => {
        const { record } = this;
        if (record?.isComplete !== true) return;
        const changed = withChanges(record.spec, { kubernetesVersion });
        await writeRecord(this.stateDirectory, { ...record, spec: changed, upgradingTo });
      },
    };
    const { stateDirectory } = this;
    const loadBuiltImage: LoadLayout = (layout) => this.service.loadImages({ sources: [layout] });
    return backendOfAnyRelease({ stateDirectory, spec, host: this.#host, versions, migrateDisks, loadBuiltImage });
  }

  async status(): Promise<ClusterStatus> {
    return (await this.open()).status();
  }

  /** For a list of clusters. The nodes may be those of another release, so run nothing on them. */
  async statusOfAnyRelease(): Promise<ClusterStatus> {
    return (await this.#openAnyRelease()).status();
  }

  #changeRelease(stops: ReleaseChange['stops'], requested = this.#requested): Promise<void> {
    const { stateDirectory, record } = this;
    const openBackend = (): Promise<ClusterBackend> => this.#openAnyRelease();
    return changeRelease({ stateDirectory, host: this.#host, record, requested, openBackend, stops });
  }

  /**
   * Runs `work` while no other command changes the cluster. Calls can be nested. With `isShared`, other commands that
   * change only images can run at the same time.
   */
  async locked<T>(work: () => Promise<T>, { isShared = false } = {}): Promise<T> {
    if (this.#isLocked) return work();
    const existed = existsSync(this.stateDirectory);
    const onWait = (pid: number): void => this.#host.print(`Waiting for another command on this cluster (pid ${pid})`);
    const holding = (): Promise<T> => {
      const owner = attempt(() => stateFiles.record.read(this.stateDirectory))?.owner;
      setDisposable(this.stateDirectory, owner !== undefined);
      if (isShared) return work();
      this.#isLocked = true;
      return work().finally(() => (this.#isLocked = false));
    };
    try {
      return await reportFullDisk(
        this.stateDirectory,
        withClusterLock(this.stateDirectory, onWait, holding, { signal: this.#host.signal, isShared }),
      );
    } finally {
      if (!existed) await removeEmpty(this.stateDirectory);
    }
  }

  /** Creates the cluster, or starts and repairs an existing one, and returns when every node is Ready. */
  start({ loopbackChange, ...options }: StartOptions = {}, changes: ClusterSpec = {}): Promise<RunningCluster> {
    return this.locked(() => {
      const hostLoopbackPorts = loopbackChange && changedLoopbackPorts(this.spec.hostLoopbackPorts, loopbackChange);
      const action = options.source === undefined ? 'start' : 'fork';
      return this.#run(action, withChanges(changes, { hostLoopbackPorts }), options);
    });
  }

  /** Changes the host's loopback ports that pods reach. Unlike a start, it leaves everything else as it is. */
  changeLoopbackPorts(change: LoopbackChange): Promise<void> {
    return this.locked(async () => {
      const { record } = this;
      if (record === undefined) throw notRunningError();
      const changes = { hostLoopbackPorts: changedLoopbackPorts(record.spec.hostLoopbackPorts, change) };
      const spec = withChanges(this.spec, changes);
      checkSpec(spec, changes);
      await (await this.open(spec)).applyLoopbackPorts?.();
      await writeRecord(this.stateDirectory, { ...record, spec: withChanges(record.spec, changes) });
    });
  }

  /** The URL at which the pods of the user's other clusters reach the API server. */
  get internalServer(): string {
    requireFeature(this.spec, 'kubeconfig --internal');
    const { dir: directory, base: name } = path.parse(this.stateDirectory);
    if (directory === clustersDirectory(this.#host.env)) return internalServer(name);
    throw new OptionError(
      'other clusters cannot reach a cluster in a state directory of your choice; create one without it',
    );
  }

  /** Restores the initial state: the file that the cluster was created from, or an empty cluster. */
  reset({ force = false } = {}): Promise<RunningCluster> {
    return this.locked(() => this.#run('reset', {}, { force }));
  }

  async #run(
    action: ClusterRequest['action'],
    given: ClusterSpec,
    options: StartOptions & Pick<ClusterRequest, 'force'>,
  ): Promise<RunningCluster> {
    const changes = withChanges(this.#requested, given);
    await this.#changeRelease('nothing', changes);
    const { record, stateDirectory } = this;
    const host = this.#host;
    const request = { profile: profiles.library, ...options, action, changes };
    const presentSpec = withChanges(record?.spec ?? completeSpec({}), { driver: changes.driver });
    const present = await this.open(presentSpec);
    if (action === 'reset') requireFeature(presentSpec, 'reset');
    const observed = await observeCluster(stateDirectory, await present.status(), record, request, host);
    const plan = planCluster(record, request, observed);
    const backend = await this.open(plan.spec);
    const run = { stateDirectory, plan, request, observed, backend, host };
    const { nodes, dashboardUrl, notice, notReady } = await runPlan(run, () => this.discard(options));
    if (observed.state === 'none' || record?.isComplete !== true) await this.#resumeDockerEnv(plan.spec);
    // The upgrade of a running cluster may be what repairs its workloads.
    const mayBeRepaired = action === 'upgrade' && observed.state === 'running';
    if (notReady !== undefined && !mayBeRepaired) throw new WorkloadsNotReadyError(notReady);
    // A cluster whose containers were removed still has its record, and its data.
    const foundState = observed.state === 'none' && plan.existing !== undefined ? 'stopped' : observed.state;
    return { stateDirectory, backend, spec: plan.spec, nodes, dashboardUrl, notice, foundState };
  }

  /** Serves the shells that have the variables of a deleted cluster. The new one also works without its builder. */
  async #resumeDockerEnv({ driver }: CompleteSpec): Promise<void> {
    const settings = rememberedDockerEnv({ stateDirectory: this.stateDirectory, driver }, this.#host.env);
    if (settings === undefined) return;
    try {
      await this.service.openBuilder(settings);
    } catch (err) {
      const fix = advice`run ${coxswain('docker-env')} to try again`;
      this.#host.print(advice`Warning: cannot open the builder: ${errorMessage(err)}; ${fix}`);
    }
  }

  /** Stops the pods gracefully, unless `force` is set, and powers the nodes off. */
  stop({ force = false } = {}): Promise<ShutdownResult> {
    return this.locked(async () => (await this.#openAnyRelease(this.#survivingSpec)).stop(force));
  }

  /** Like `spec`, but it survives damaged files. Without a usable record, the files show which driver it was. */
  get #survivingSpec(): CompleteSpec {
    const { stateDirectory } = this;
    const stored = stateFiles.record.readUnlessDamaged(stateDirectory)?.spec;
    const driver = this.#requested.driver ?? stored?.driver ?? driverOfFiles(stateDirectory);
    const recorded = attempt(() => this.record?.spec) ?? stored;
    return completeSpec(
      recorded !== undefined && recorded.driver === driver ? recorded : { ...this.#requested, driver },
    );
  }

  /** Removes the nodes and their data. With `purge`, it also removes the built images and the kubeconfig file. */
  async delete(options: DeleteOptions = {}): Promise<void> {
    const { purge = false, force = false, keepsSharedImages, podsMsMax, afterNodes } = options;
    const { stateDirectory } = this;
    await this.locked(async () => {
      await checkRemovable(stateDirectory, purge ? 'everything' : 'nodes');
      const own = stateFiles.record.readUnlessDamaged(stateDirectory);
      const spec = this.#survivingSpec;
      const backend = await this.#openAnyRelease(spec);
      // Neither a full disk nor a damaged file may keep the cluster from being deleted.
      const warn = (err: unknown): void => this.#host.print(`Warning: cannot stop the pods: ${errorMessage(err)}`);
      if (own?.isComplete === true && writesToHost(spec) && !force)
        await (podsMsMax === undefined
          ? backend.stop(false).then(throwIfInterrupted, warn)
          : stopPodsWithin(podsMsMax, backend, this.#host).catch(warn));
      await this.#host.progress.phase('nodes deleted', async () => {
        await prepareDeletion(stateDirectory);
        await backend.delete({ purge, keepsSharedImages });
        if (purge) await removeFormerBuilds(backend, stateDirectory, keepsSharedImages);
      });
      await afterNodes?.();
      if (purge) {
        await removeKubeconfig(stateDirectory);
        stopIgnoringStateInGit(stateDirectory);
      }
      if (own === undefined || own.spec.driver === spec.driver) await removeRecord(stateDirectory);
    });
    stopIgnoringEmptyState(stateDirectory);
    if (purge) await removeEmpty(stateDirectory);
  }

  /** Removes the nodes and all of the cluster's files. Images in the user's cache and in Docker are kept. */
  async remove(options: DeleteOptions = {}): Promise<void> {
    const { stateDirectory } = this;
    if (hasRecord(stateDirectory) || driverOfFiles(stateDirectory) !== undefined)
      await this.delete({ ...options, purge: true, keepsSharedImages: true });
    stopIgnoringStateInGit(stateDirectory);
    await removeClusterFiles(stateDirectory, 'everything');
  }

  /** Removes a cluster whose creation has not finished. */
  discard({ keepsImages = false }: Pick<StartOptions, 'keepsImages'>): Promise<void> {
    return keepsImages ? this.delete() : this.remove();
  }

  /** Returns the back end of a running cluster that has a feature. */
  async #running(feature: DriverFeature): Promise<ClusterStatus & { readonly backend: ClusterBackend }> {
    const backend = await this.open();
    requireFeature(this.spec, feature);
    const status = await backend.status();
    // Images can be loaded in advance, for the nodes that the directory will get.
    const needsNodes = (feature !== 'load' && feature !== 'image') || !existsSync(layoutOf(this.stateDirectory));
    if (status.state === 'none' && needsNodes)
      throw new ClusterError('not-up', 'no cluster is up', advice`run ${coxswain('create')}`);
    if (status.state === 'stopped')
      throw new ClusterError('not-up', 'the cluster is not running', advice`run ${coxswain('start')} first`);
    return { ...status, backend };
  }

  /**
   * Upgrades a cluster to this release, which restarts it unless it runs this build. Then it changes the Kubernetes
   * version, if one is given or a change is unfinished. That keeps the pods running.
   */
  upgrade(kubernetesVersion?: KubernetesVersion): Promise<void> {
    return this.locked(async () => {
      const wanted = kubernetesVersion ?? this.record?.upgradingTo;
      if (wanted !== undefined) requireFeature(this.spec, 'upgrade --kubernetes-version');
      await this.#changeRelease(wanted === undefined ? 'other build' : 'other release');
      if (this.creation !== 'complete' && (await this.status()).state === 'none')
        throw new ClusterError('not-up', 'no cluster is up', advice`run ${coxswain('create')}`);
      await this.#run('upgrade', { kubernetesVersion: wanted }, {});
    });
  }

  #operate(name: OperationName, params: object, body?: Readable): Promise<unknown> {
    const { feature, lock, writesFile } = operationRules[name];
    const run = async (): Promise<unknown> => {
      const backend = lock === 'exclusive' ? await this.#openForCopy(feature) : (await this.#running(feature)).backend;
      if (writesFile) requireWritable((params as { readonly file: string }).file);
      const service = must(await backend.connect?.(), 'a driver with this feature has the service');
      return callOperation(service, name, params, body);
    };
    if (lock === 'none') return reportFullDisk(this.stateDirectory, run());
    return this.locked(run, { isShared: lock === 'shared' });
  }

  /** A save needs all nodes, and one Kubernetes version. */
  async #openForCopy(feature: DriverFeature): Promise<ClusterBackend> {
    const upgradingTo = this.record?.upgradingTo;
    if (upgradingTo !== undefined) {
      const problem = `the change to Kubernetes ${upgradingTo} is unfinished`;
      throw new ClusterError('command-failed', problem, advice`run ${coxswain('upgrade')} to resume it`);
    }
    const { backend, nodes } = await this.#running(feature);
    const off = nodes.filter(({ isUp }) => !isUp).map(hostnameOfNode);
    if (off.length === 0) return backend;
    const problem = `not all nodes are running: ${off.join(', ')}`;
    throw new ClusterError('not-up', problem, advice`run ${coxswain('start')}, then repeat the command`);
  }

  /** Locks this running cluster while `create` starts a copy of it with the given settings and options. */
  fork<T>(
    create: (spec: ClusterSpec, options: StartOptions) => Promise<T>,
    requestedMounts?: readonly HostMount[],
  ): Promise<T> {
    return this.locked(async () => {
      const source = await this.#openForCopy('fork');
      const record = must(this.record, 'a cluster that can be forked has a record');
      const { spec, warnings } = withoutGonePaths(record.spec, this.stateDirectory);
      const { mounts, notices } = forkedMounts(spec, requestedMounts);
      for (const warning of warnings) this.#host.print(advice`Warning: ${warning}`);
      for (const notice of notices) this.#host.print(notice);
      const inherited = {
        ...settingsWith(spec, 'isForked'),
        mounts,
        offline: record.followsOfflineVariable === true ? undefined : spec.offline,
      };
      const own = {
        driver: spec.driver,
        registryPort: spec.registryPort && (await freePort()),
        mounts: requestedMounts && mounts,
      };
      return create(own, { source, inherited });
    });
  }
}
