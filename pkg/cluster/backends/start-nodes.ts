/** What the back ends share that bootstrap Kubernetes from the host. */
import { SystemClock } from '../../base/clock.ts';
import type { Bootstrap } from '../bootstrap/bring-up.ts';
import { recoverEtcd } from '../bootstrap/recover-etcd.ts';
import { WorkloadsNotReadyError } from '../bootstrap/wait-for-pods.ts';
import type { ClusterNode, NodeDriver } from '../contracts/node.ts';
import { isControlPlane } from '../contracts/topology.ts';
import { isHalfStopped, shutDown, shutDownFirst } from '../shutdown/shut-down.ts';
import { changeVersion } from '../upgrade/change-version.ts';
import type { BackendContext, ClusterBackend, ClusterStart, StartedCluster, Versions } from './backend.ts';
import { unrecordedVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { BackendOptions, ClusterMode } from './cluster-mode.ts';

export function bringUpOptions<Driver extends NodeDriver>(
  { stateDirectory, spec, host }: BackendContext,
  driver: Driver,
  mode: ClusterMode,
): BackendOptions & { readonly driver: Driver } {
  const { deployDirectory, bundle, progress, signal } = host;
  const options = {
    ...{ stateDirectory, deployDirectory, bundle, spec, driver, mode, progress, signal },
    clock: new SystemClock(),
    shutDown: (): Promise<void> => shutDownFirst(options, host),
  };
  return options;
}

/** The steps that boot the nodes, and complete whatever Kubernetes lacks on them. */
export class NodeStart implements ClusterStart {
  protected readonly context: BackendContext;
  protected options: BackendOptions;
  #bootstrap: Bootstrap | undefined;
  #notReady: readonly string[] | undefined;

  constructor(options: BackendOptions, context: BackendContext) {
    this.options = options;
    this.context = context;
  }

  /** Created on first use, because providing the disks can change the options. */
  protected get bootstrap(): Bootstrap {
    this.#bootstrap ??= this.options.mode.createBootstrap(this.options);
    return this.#bootstrap;
  }

  async buildImages(): Promise<void> {
    if (isHalfStopped(this.options.stateDirectory)) await this.options.shutDown();
    await this.bootstrap.buildImages();
  }

  bootNodes(): Promise<void> {
    return this.bootstrap.bootNodes();
  }

  async recoverEtcd(): Promise<void> {
    const { progress, print } = this.context.host;
    const controlPlanes = this.bootstrap.nodes.filter(isControlPlane);
    print(await progress.phase('etcd (etcdutl recover)', () => recoverEtcd(controlPlanes)));
  }

  startControlPlane(): Promise<void> {
    return this.bootstrap.startControlPlane();
  }

  joinNodes(): Promise<void> {
    return this.bootstrap.joinNodes();
  }

  async waitUntilReady(): Promise<void> {
    this.#notReady = await workloadsNotReady(this.bootstrap.waitUntilReady());
  }

  async finish(): Promise<StartedCluster> {
    const { nodes } = this.bootstrap;
    this.bootstrap.close();
    const versions = await versionsOfNodes(this.options, this.context, nodes);
    return { nodes, notReady: this.#notReady, versions, actual: {} };
  }

  async close(): Promise<void> {
    this.#bootstrap?.close();
  }
}

async function versionsOfNodes(
  options: BackendOptions,
  { versions }: BackendContext,
  nodes: readonly ClusterNode[],
): Promise<Versions> {
  const stored = versions.read();
  if (stored.upgradingTo !== undefined) return stored;
  return { kubernetesVersion: await options.mode.runningVersion(options, nodes) };
}

/** Repairs a running cluster before an upgrade. The upgrade may be what repairs the workloads that are not ready. */
export async function repairNodes(
  options: BackendOptions,
  context: BackendContext,
): Promise<Pick<StartedCluster, 'nodes' | 'versions'>> {
  if (isHalfStopped(options.stateDirectory)) await options.shutDown();
  const bootstrap = options.mode.createBootstrap(options);
  await workloadsNotReady(bootstrap.run());
  return { nodes: bootstrap.nodes, versions: await versionsOfNodes(options, context, bootstrap.nodes) };
}

/** Changes the Kubernetes version of a cluster that has started, and records the change before and after. */
export async function moveToVersion(
  options: BackendOptions,
  { versions }: BackendContext,
  started: Pick<StartedCluster, 'nodes' | 'versions'>,
  to: KubernetesVersion,
): Promise<void> {
  const { kubernetesVersion: current = options.spec.kubernetesVersion, upgradingTo } = started.versions;
  // Going back from an unfinished change starts at that change's target.
  const from = to === current ? (upgradingTo ?? current) : current;
  const record = (kubernetesVersion: KubernetesVersion): Promise<void> =>
    versions.write({ kubernetesVersion, upgradingTo: to });
  if (to !== current || upgradingTo !== undefined) await changeVersion(options, started.nodes, { from, to }, record);
  await versions.write({ kubernetesVersion: to });
}

/** Waits for a start, and returns the workloads that did not recover. */
export function workloadsNotReady(start: Promise<unknown>): Promise<readonly string[] | undefined> {
  return start.then(
    () => undefined,
    (err: unknown) => {
      if (err instanceof WorkloadsNotReadyError) return err.missing;
      throw err;
    },
  );
}

/** The start of a cluster whose driver cannot remove nodes. */
class FixedNodeStart extends NodeStart {
  override async finish(): Promise<StartedCluster> {
    const started = await super.finish();
    const { spec, host } = this.context;
    const workers = started.nodes.filter((node) => !isControlPlane(node)).length;
    if (workers > spec.workers) {
      host.print(`Keeping all ${workers} workers: the ${spec.driver} driver cannot remove nodes`);
    }
    return { ...started, actual: { workers } };
  }
}

/** Returns the operations for a driver that lists its nodes even while they are off, and cannot remove any. */
export function fixedNodeOperations(
  options: BackendOptions,
  context: BackendContext,
): Pick<ClusterBackend, 'status' | 'prepareStart' | 'stop'> {
  return {
    async status() {
      const nodes = await options.driver.nodes();
      const state = nodes.some(({ isUp }) => isUp) ? 'running' : nodes.length > 0 ? 'stopped' : 'none';
      return { state, nodes, unrecorded: state === 'none' ? undefined : { kubernetesVersion: unrecordedVersion } };
    },
    prepareStart: ({ hasImages = false }) => new FixedNodeStart({ hasImages, ...options }, context),
    stop: (force) => shutDown(options, context.host, force),
  };
}
