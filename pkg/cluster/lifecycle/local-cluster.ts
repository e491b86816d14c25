import { existsSync } from 'node:fs';
import path from 'node:path';
import { SystemClock } from '../../base/clock.ts';
import { isAtLeast, unrecordedVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { bringUp, type BringUpOptions } from '../bootstrap/bring-up.ts';
import { changeVersion, runningVersion } from '../upgrade/change-version.ts';
import { announceRegistry } from '../images/announce-registry.ts';
import type { Environment } from '../host/host-user.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import type { ClusterNode, DownOptions, NodeDriver, StopOptions } from '../contracts/node.ts';
import { checkRemovable, removeEmpty, removeKubeconfig } from '../host/removal.ts';
import type { Progress } from '../contracts/progress.ts';
import { bringUpQuick, isQuick } from '../quick/quick-cluster.ts';
import { removeWorkers } from '../bootstrap/remove-workers.ts';
import { checkSavedVersion } from '../snapshot/check-saved-version.ts';
import { openedManifest, readManifest } from '../snapshot/open-cluster.ts';
import { isControlPlane } from '../contracts/topology.ts';
import { requireRunning, runsOtherRelease, upgradeCluster } from '../upgrade/upgrade.ts';
import { withClusterLock } from './cluster-lock.ts';
import {
  hasRecord,
  readRecord,
  recordOfEarlierRelease,
  removeRecord,
  writeRecord,
  type ClusterRecord,
} from './cluster-record.ts';
import { changeableFields, checkSpec, settingsOf, withChanges, type ClusterSpec } from '../settings/cluster-spec.ts';
import { freePort, isFreePort } from '../host/free-port.ts';
import { withoutGonePaths } from './host-paths.ts';
import { waitForMappings } from './host-ports.ts';
import type { ClusterPaths } from './namespaces-options.ts';
import { checkRestoredWorkers, checkStart, writeSettingFiles } from './prepare-start.ts';
import { resetNodes, restoreCluster, saveCluster, withForkFile, type SaveResult } from './snapshots.ts';
import { driverTraits, supports, requireFeatures } from '../contracts/driver-features.ts';
import { WorkloadsNotReadyError } from '../bootstrap/wait-for-pods.ts';
import { platformDriver } from './drivers.ts';
import {
  isHalfStopped,
  shutDown,
  shutDownFirst,
  type ShutdownHost,
  type ShutdownResult,
} from '../shutdown/shut-down.ts';
import { stopWorkloads } from '../shutdown/stop-workloads.ts';

/** The environment that all clusters of one process share. */
export interface ClusterHost extends Omit<ClusterPaths, 'stateDirectory'>, ShutdownHost {
  readonly driverOf: (spec: ClusterSpec, paths: ClusterPaths, env: Environment) => NodeDriver;
  /** Boots the nodes and waits until they are Ready. Tests replace it. */
  readonly bringUp?: (options: BringUpOptions) => Promise<readonly ClusterNode[]>;
  readonly env: Environment;
  readonly progress: Progress;
}

export interface StartOptions {
  /** A snapshot to restore. */
  readonly from?: string | undefined;
  /** Uses the images in the state directory without checking that they are up to date. */
  readonly hasImages?: boolean;
  /** Whether the API port of a new cluster was chosen automatically. */
  readonly hasAnyPort?: boolean;
}

export type DeleteOptions = StopOptions & Pick<DownOptions, 'keepsSharedImages'>;

export interface RunningCluster {
  readonly options: BringUpOptions;
  readonly nodes: readonly ClusterNode[];
  readonly spec: ClusterSpec;
}

/**
 * The cluster in one state directory. `coxswain create`, `coxswain cluster` and `startCluster()` all work through it.
 * Methods that change the cluster take its lock.
 */
export class LocalCluster {
  readonly stateDirectory: string;
  readonly #host: ClusterHost;
  readonly #requested: ClusterSpec;
  #isLocked = false;

  /** `asked` holds the settings of this command. They override the stored settings. */
  constructor(stateDirectory: string, host: ClusterHost, requested: ClusterSpec = {}) {
    this.stateDirectory = stateDirectory;
    this.#host = host;
    this.#requested = requested;
  }

  get kubeconfigFile(): string {
    return path.join(this.stateDirectory, 'kubeconfig');
  }

  /** The stored record, unless it belongs to another driver: each driver can have a cluster in the same directory. */
  get record(): ClusterRecord | undefined {
    const { driver } = this.#requested;
    const isRequested = (record?: ClusterRecord): boolean => driver === undefined || record?.spec.driver === driver;
    const own = readRecord(this.stateDirectory);
    if (own !== undefined && isRequested(own)) return own;
    const earlier = recordOfEarlierRelease(this.stateDirectory);
    return isRequested(earlier) ? earlier : undefined;
  }

  /** Returns the driver and the settings for a command that does not add or remove nodes. */
  open(): BringUpOptions {
    const { record } = this;
    // The requested version applies only once the cluster has been changed to it.
    return this.#options({ ...this.#specOf(record, {}), kubernetesVersion: record?.spec.kubernetesVersion });
  }

  #specOf(record: ClusterRecord | undefined, changes: ClusterSpec): ClusterSpec {
    const requested = withChanges(this.#requested, changes);
    const spec = withChanges(record?.spec ?? {}, requested);
    // The driver's own node list is authoritative: a reset or an earlier release may have changed it.
    const keepsNodes = record?.isComplete === true && driverTraits[spec.driver ?? platformDriver].isSelfContained;
    return keepsNodes && requested.workers === undefined && requested.controlPlanes === undefined
      ? { ...spec, workers: undefined, controlPlanes: undefined }
      : spec;
  }

  #options(stored: ClusterSpec, hasImages = false): BringUpOptions {
    const { spec } = withoutGonePaths(stored, this.stateDirectory);
    const { deployDirectory, bundle, driverOf, env, progress } = this.#host;
    const paths = { stateDirectory: this.stateDirectory, deployDirectory, bundle };
    const { allInOne = false, disable = [], podNetworkCidr, featureGates, extraArgs, mounts, kubernetesVersion } = spec;
    const options: BringUpOptions = {
      ...{
        ...paths,
        progress,
        hasImages,
        allInOne,
        podNetworkCidr,
        featureGates,
        extraArgs,
        extraVolumes: spec.extraVolumes,
        mounts,
        kubernetesVersion,
      },
      driver: driverOf(spec, paths, env),
      caFiles: spec.caFiles,
      clock: new SystemClock(),
      skipPhases: disable.map((name) => `addon/${name}`),
      shutDown: () => shutDownFirst(options, this.#host),
    };
    return options;
  }

  #warn(warnings: readonly string[]): void {
    for (const warning of warnings) this.#host.print(`Warning: ${warning}`);
  }

  /** Runs `work` while no other command changes the cluster. Calls can be nested. */
  async locked<T>(work: () => Promise<T>): Promise<T> {
    if (this.#isLocked) return work();
    const existed = existsSync(this.stateDirectory);
    const onWait = (pid: number): void => this.#host.print(`Waiting for another command on this cluster (pid ${pid})`);
    try {
      return await withClusterLock(this.stateDirectory, onWait, () => {
        this.#isLocked = true;
        return work().finally(() => (this.#isLocked = false));
      });
    } finally {
      if (!existed) await removeEmpty(this.stateDirectory);
    }
  }

  /** Creates the cluster, or starts and repairs an existing one, and returns when every node is Ready. */
  start(options: StartOptions = {}, changes: ClusterSpec = {}): Promise<RunningCluster> {
    return this.locked(() => this.#start(options, changes));
  }

  async #start({ from, hasImages, hasAnyPort }: StartOptions, given: ClusterSpec): Promise<RunningCluster> {
    if (isHalfStopped(this.stateDirectory)) await shutDownFirst(this.open(), this.#host);
    const { driver: present } = this.open();
    const existing = await present.nodes();
    // A record without nodes is ignored: the start failed early, perhaps because of its settings, or the node files
    // were removed. Only containers and virtual machines that were removed are recreated with the same settings.
    const outlivesNodes = !driverTraits[present.name].isSelfContained && this.record?.isComplete === true;
    const stored = existing.length > 0 || present.isHalted === true || outlivesNodes ? this.record : undefined;
    const changes = withChanges(this.#requested, withChanges(given, await this.#movedPort(stored, present, given)));
    const spec = this.#specOf(stored, changes);
    checkSpec(spec);
    const manifest = from === undefined ? undefined : await readManifest(from);
    const wanted = changes.kubernetesVersion;
    if (from !== undefined && wanted !== undefined && stored?.isComplete !== true)
      await checkSavedVersion(from, wanted, this.#host.bundle);
    const options = this.#options(spec, hasImages);
    const start = {
      spec,
      stored: stored?.isComplete === true ? stored.spec : undefined,
      savedNodes: manifest?.machines,
    };
    this.#warn(await checkStart({ ...start, driver: options.driver, paths: options, env: this.#host.env }));
    const first: ClusterSpec = {
      ...spec,
      driver: options.driver.name,
      // A cluster that was created offline stays offline in a shell without COXSWAIN_OFFLINE.
      offline: spec.offline ?? (settingsOf(spec, this.#host.env).network.offline || undefined),
      ...(manifest !== undefined && { controlPlanes: manifest.machines.filter(isControlPlane).length }),
    };
    const record: ClusterRecord =
      stored?.isComplete === true
        ? {
            ...stored,
            spec: withChanges(stored.spec, changeableFields(changes)),
            ...((given.apiPort ?? this.#requested.apiPort) !== undefined && { hasAnyPort: false }),
          }
        : { ...stored, version: 1, spec: first, isComplete: false, ...(hasAnyPort === true && { hasAnyPort }) };
    if (!record.isComplete) await this.write(record);
    if (from !== undefined && !(await restoreCluster(options, from)))
      this.#host.print(`The cluster was already restored from ${from}; keeping its changes`);
    if (from !== undefined) checkRestoredWorkers(spec, this.stateDirectory);
    await writeSettingFiles(record.spec, this.stateDirectory);
    const { nodes, notReady } = await this.#bringUp(options);
    if (spec.ports !== undefined) this.#warn(await waitForMappings(options.driver, spec.ports));
    const canUpgrade = !isQuick(options) && supports(options.driver.name, 'upgrade');
    if (canUpgrade && wanted === undefined && existing.some(({ isUp }) => isUp) && (await runsOtherRelease(nodes)))
      this.#host.print('The cluster runs another release of Coxswain. Run "coxswain upgrade" to upgrade it.');
    await removeSurplus(options, nodes, this.#host);
    if (spec.registryPort !== undefined) await announceRegistry(this.kubeconfigFile, spec.registryPort);
    const { apiServer } = options.driver;
    const port = apiServer === undefined ? undefined : Number(apiServer.split(':').at(-1));
    if (changes.apiPort !== undefined && port !== undefined && port !== changes.apiPort)
      this.#host.print(`Keeping API server port ${port}: it can change only while a namespaces cluster is stopped`);
    const workers = nodes.filter((node) => !isControlPlane(node)).length;
    if (options.driver.surplus === undefined && workers > (changes.workers ?? workers))
      this.#host.print(`Keeping all ${workers} workers: the ${options.driver.name} driver cannot remove nodes`);
    // During an unfinished upgrade, the record keeps the previous version.
    const running = record.upgradingTo === undefined ? await runningVersion(options, nodes) : undefined;
    const kept = withChanges(record.spec, { apiPort: port, kubernetesVersion: running });
    const complete = { ...record, spec: kept, isComplete: true };
    await this.write(complete);
    const final = await this.#finishVersion(complete, wanted, options, nodes);
    if (notReady !== undefined) throw notReady;
    return { options, nodes, spec: final };
  }

  /** Changes the Kubernetes version of the running cluster unless it has the wanted one, and returns the new spec. */
  async #finishVersion(
    record: ClusterRecord,
    wanted: KubernetesVersion | undefined,
    options: BringUpOptions,
    nodes: readonly ClusterNode[],
  ): Promise<ClusterSpec> {
    const { upgradingTo, spec } = record;
    const { kubernetesVersion: current = unrecordedVersion } = spec;
    if (wanted === undefined && upgradingTo !== undefined)
      this.#host.print(`The change to Kubernetes ${upgradingTo} is unfinished. Run "coxswain upgrade" to resume it.`);
    if (wanted === undefined || (wanted === current && upgradingTo === undefined)) return spec;
    requireFeatures(options.driver.name, 'upgrade --kubernetes-version');
    // Going back from an unfinished change starts at that change's target.
    const from = wanted === current ? (upgradingTo ?? current) : current;
    const begun = { ...record, spec: { ...spec, kubernetesVersion: from }, upgradingTo: wanted };
    await changeVersion(options, nodes, { from, to: wanted }, () => this.write(begun));
    const changed = { ...spec, kubernetesVersion: wanted };
    await this.write({ ...record, spec: changed, upgradingTo: undefined });
    return changed;
  }

  /** A cluster whose workloads do not recover is still complete, so that error is thrown after the record is written. */
  async #bringUp(
    options: BringUpOptions,
  ): Promise<{ readonly nodes: readonly ClusterNode[]; readonly notReady?: WorkloadsNotReadyError }> {
    try {
      return { nodes: await (isQuick(options) ? bringUpQuick(options) : (this.#host.bringUp ?? bringUp)(options)) };
    } catch (err) {
      if (!(err instanceof WorkloadsNotReadyError)) throw err;
      return { nodes: await options.driver.nodes(), notReady: err };
    }
  }

  /** Picks a new API port for a stopped cluster if its automatically chosen port is now in use. */
  async #movedPort(record: ClusterRecord | undefined, driver: NodeDriver, given: ClusterSpec): Promise<ClusterSpec> {
    const port = record?.hasAnyPort === true ? record.spec.apiPort : undefined;
    if (port === undefined || (given.apiPort ?? this.#requested.apiPort) !== undefined) return {};
    if (!driverTraits[driver.name].isSelfContained || driver.isHalted !== true || (await isFreePort(port))) return {};
    return { apiPort: await freePort() };
  }

  /** Writes the record, unless the directory holds the record of another driver's cluster. */
  async write(record: ClusterRecord): Promise<void> {
    const present = readRecord(this.stateDirectory);
    if (present?.isComplete !== true || present.spec.driver === record.spec.driver)
      await writeRecord(this.stateDirectory, record);
  }

  /** Stops the pods gracefully, unless `force` is set, and powers the nodes off. */
  stop({ force = false } = {}): Promise<ShutdownResult> {
    return this.locked(() => shutDown(this.open(), this.#host, force));
  }

  /** Whether pods can write to the host. That data outlives the nodes' disks, so they must be stopped gracefully. */
  get #writesToHost(): boolean {
    const { isComplete = false, spec } = this.record ?? {};
    return isComplete && (spec?.mounts ?? []).some(({ readOnly }) => !readOnly);
  }

  /** Removes the nodes and their data. With `purge`, it also removes the built images and the kubeconfig file. */
  async delete({ purge = false, force = false, keepsSharedImages }: DeleteOptions = {}): Promise<void> {
    await this.locked(async () => {
      const options = this.open();
      const { driver, progress } = options;
      await checkRemovable(this.stateDirectory, purge ? 'everything' : 'nodes');
      if (this.#writesToHost && !force) await shutDownFirst(options, this.#host);
      await progress.phase('nodes deleted', () => driver.down({ purge, keepsSharedImages }));
      if (purge) await removeKubeconfig(this.stateDirectory, driver.apiServer);
      if (readRecord(this.stateDirectory)?.spec.driver === driver.name) await removeRecord(this.stateDirectory);
    });
    if (purge) await removeEmpty(this.stateDirectory);
  }

  /** Upgrades a running cluster to this release, and to a Kubernetes version if one is given or a change is unfinished. */
  upgrade(kubernetesVersion = this.#requested.kubernetesVersion): Promise<void> {
    return this.locked(async () => {
      const options = this.open();
      const wanted = kubernetesVersion ?? this.record?.upgradingTo;
      if (wanted !== undefined) {
        requireFeatures(options.driver.name, 'upgrade --kubernetes-version');
        await requireRunning(options.driver);
        const { nodes } = await this.start({}, { kubernetesVersion: wanted });
        // A cluster that already had this version may still run an earlier release.
        if (isQuick(options) || !supports(options.driver.name, 'upgrade') || !(await runsOtherRelease(nodes))) return;
      }
      if (isQuick(options))
        throw new ClusterError(
          'command-failed',
          'a quick cluster cannot be upgraded while it is running',
          'run "coxswain stop" and "coxswain start": the cluster then runs this release, and its pods restart',
        );
      this.#warn(withoutGonePaths(this.record?.spec ?? {}, this.stateDirectory).warnings);
      return upgradeCluster(options);
    });
  }

  save(file: string): Promise<SaveResult> {
    return this.locked(() => saveCluster(this.#openForCopy(), file));
  }

  /** A snapshot has one Kubernetes version. */
  #openForCopy(): BringUpOptions {
    const upgradingTo = this.record?.upgradingTo;
    if (upgradingTo === undefined) return this.open();
    const problem = `the change to Kubernetes ${upgradingTo} is unfinished`;
    throw new ClusterError('command-failed', problem, 'run "coxswain upgrade" to resume it');
  }

  /** Restores the initial state: the snapshot that the cluster was created from, or an empty cluster. */
  reset({ force = false } = {}): Promise<RunningCluster> {
    return this.locked(async () => {
      const lab = path.join(this.stateDirectory, 'lab');
      const origin = await openedManifest(lab);
      const knowsStart =
        hasRecord(this.stateDirectory) || existsSync(path.join(lab, 'begun.json')) || origin !== undefined;
      if (!knowsStart && this.record !== undefined)
        throw new ClusterError(
          'command-failed',
          'an earlier release created this cluster, and did not record its settings',
          'run "coxswain delete" and "coxswain create" for a new cluster',
        );
      const options = this.open();
      const [own = unrecordedVersion, saved = unrecordedVersion] = [
        options.kubernetesVersion,
        origin?.kubernetesVersion,
      ];
      const hasImages = await resetNodes(options, () =>
        this.#writesToHost && !force
          ? shutDownFirst(options, this.#host)
          : options.progress.phase('nodes stopped', () => options.driver.halt()),
      );
      const { record } = this;
      if (record?.upgradingTo !== undefined) await this.write({ ...record, upgradingTo: undefined });
      // The cluster keeps its version, unless the snapshot may have data that needs a later one.
      const kubernetesVersion = this.#requested.kubernetesVersion ?? (isAtLeast(own, saved) ? own : saved);
      return this.start({ hasImages }, { kubernetesVersion });
    });
  }

  /**
   * Snapshots this running cluster for a copy in `stateDirectory`, and calls `create` with the snapshot and with the
   * cluster's settings, except its ports.
   */
  fork<T>(stateDirectory: string, create: (spec: ClusterSpec, options: StartOptions) => Promise<T>): Promise<T> {
    return this.locked(async () => {
      const { spec, warnings } = withoutGonePaths(this.record?.spec ?? {}, this.stateDirectory);
      this.#warn(warnings);
      const registryPort = spec.registryPort === undefined ? undefined : await freePort();
      const inherited = {
        ...spec,
        apiPort: undefined,
        ports: undefined,
        workers: undefined,
        controlPlanes: undefined,
        kubernetesVersion: undefined,
        registryPort,
      };
      return withForkFile(this.#openForCopy(), stateDirectory, (from) => create(inherited, { from, hasImages: true }));
    });
  }
}

/** Drains and removes the workers that the user no longer wants. */
async function removeSurplus(
  options: BringUpOptions,
  nodes: readonly ClusterNode[],
  { print }: ShutdownHost,
): Promise<void> {
  const { driver, progress } = options;
  const [control] = nodes.filter(isControlPlane);
  const workers = driver.surplus ?? [];
  if (control === undefined) return;
  const left = nodes.length - nodes.filter(isControlPlane).length - workers.length;
  const remove = async (node: ClusterNode): Promise<void> => {
    // A drain leaves the pods of DaemonSets and static pods.
    if (node.isUp) await stopWorkloads([node], { ...options, print });
    await driver.remove?.(node);
  };
  await removeWorkers({ control, workers, left, remove, progress });
}
