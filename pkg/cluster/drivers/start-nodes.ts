/** What the back ends share that bootstrap Kubernetes from the host. */
import { SystemClock } from '../../base/clock.ts';
import { bringUp } from '../modes/bring-up.ts';
import type { ClusterNode, NodeDriver } from '../../cluster-model/contracts/node.ts';
import { isControlPlane } from '../../cluster-model/contracts/topology.ts';
import { stepRunner } from '../../host/step-runner.ts';
import { isHalfStopped, shutDown, shutDownFirst } from '../modes/shutdown/shut-down.ts';
import { changeVersion } from '../modes/upgrade/change-version.ts';
import type { BackendContext, ClusterBackend, StartedCluster, StartRequest, Versions } from './backend.ts';
import { unrecordedVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import type { BackendOptions, ClusterMode } from '../modes/mode.ts';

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

/** An interrupted shutdown leaves nodes whose pods have stopped. They must be off before they can start again. */
export async function finishInterruptedShutdown(options: BackendOptions): Promise<void> {
  if (isHalfStopped(options.stateDirectory)) await options.shutDown();
}

export async function versionsOfNodes(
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
  await finishInterruptedShutdown(options);
  const { nodes } = await bringUp(options, options.mode.createBootstrap);
  return { nodes, versions: await versionsOfNodes(options, context, nodes) };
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

/** Starts a cluster whose driver cannot remove nodes. */
async function startFixedNodes(
  options: BackendOptions,
  context: BackendContext,
  request: StartRequest,
): Promise<StartedCluster> {
  const { stateDirectory, spec, host } = context;
  const step = stepRunner(stateDirectory, host.signal);
  const hasImages = options.hasImages ?? request.hasImages ?? false;
  const etcdRecovery = request.recoversEtcd === true ? { printReport: host.print } : undefined;
  await step(() => finishInterruptedShutdown(options));
  const { nodes, notReady } = await bringUp({ ...options, hasImages }, options.mode.createBootstrap, etcdRecovery);
  const versions = await step(() => versionsOfNodes(options, context, nodes));
  const workers = nodes.filter((node) => !isControlPlane(node)).length;
  if (workers > spec.workers) {
    host.print(`Keeping all ${workers} workers: the ${spec.driver} driver cannot remove nodes`);
  }
  return { nodes, notReady, versions, actual: { workers } };
}

/** Returns the operations for a driver that lists its nodes even while they are off, and cannot remove any. */
export function fixedNodeOperations(
  options: BackendOptions,
  context: BackendContext,
): Pick<ClusterBackend, 'status' | 'start' | 'stop'> {
  return {
    async status() {
      const nodes = await options.driver.nodes();
      const state = nodes.some(({ isUp }) => isUp) ? 'running' : nodes.length > 0 ? 'stopped' : 'none';
      return { state, nodes, unrecorded: state === 'none' ? undefined : { kubernetesVersion: unrecordedVersion } };
    },
    start: (request) => startFixedNodes(options, context, request),
    stop: (force) => shutDown(options, context.host, force),
  };
}
