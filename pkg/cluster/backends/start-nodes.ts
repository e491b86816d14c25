/** What the back ends share that bootstrap Kubernetes from the host. */
import { SystemClock } from '../../base/clock.ts';
import type { BringUpOptions } from '../bootstrap/bring-up.ts';
import { KubeadmBootstrap } from '../bootstrap/kubeadm-bootstrap.ts';
import { WorkloadsNotReadyError } from '../bootstrap/wait-for-pods.ts';
import type { ClusterNode, NodeDriver } from '../contracts/node.ts';
import { isControlPlane } from '../contracts/topology.ts';
import { isQuick, QuickBootstrap } from '../quick/quick-cluster.ts';
import { isHalfStopped, shutDownFirst } from '../shutdown/shut-down.ts';
import { changeVersion, runningVersion } from '../upgrade/change-version.ts';
import type { BackendContext, ClusterStatus, StartedCluster } from './backend.ts';
import { unrecordedVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';

export function bringUpOptions<Driver extends NodeDriver>(
  { stateDirectory, spec, host }: BackendContext,
  driver: Driver,
): BringUpOptions & { readonly driver: Driver } {
  const { deployDirectory, bundle, progress, signal } = host;
  const options = {
    ...{ stateDirectory, deployDirectory, bundle, spec, driver, progress, signal },
    clock: new SystemClock(),
    shutDown: (): Promise<void> => shutDownFirst(options, host),
  };
  return options;
}

/** Returns the state of a cluster whose nodes are listed even while they are off. */
export function stateOfNodes(nodes: readonly ClusterNode[]): ClusterStatus['state'] {
  if (nodes.length === 0) return 'none';
  return nodes.some(({ isUp }) => isUp) ? 'running' : 'stopped';
}

/** Boots the nodes, and completes whatever Kubernetes lacks on them. */
export async function startNodes(
  options: BringUpOptions,
  { versions }: BackendContext,
): Promise<Omit<StartedCluster, 'actual'>> {
  if (isHalfStopped(options.stateDirectory)) await options.shutDown();
  const bootstrap = isQuick(options) ? new QuickBootstrap(options) : new KubeadmBootstrap(options);
  const notReady = await workloadsNotReady(bootstrap.run());
  const { nodes } = bootstrap;
  const stored = versions.read();
  if (stored.upgradingTo !== undefined) return { nodes, notReady, versions: stored };
  return { nodes, notReady, versions: { kubernetesVersion: await runningVersion(options, nodes) } };
}

/** Changes the Kubernetes version of a cluster that has started, and records the change before and after. */
export async function moveToVersion(
  options: BringUpOptions,
  { versions }: BackendContext,
  started: Pick<StartedCluster, 'nodes' | 'versions'>,
  to: KubernetesVersion,
): Promise<void> {
  const { kubernetesVersion: current = unrecordedVersion, upgradingTo } = started.versions;
  // Going back from an unfinished change starts at that change's target.
  const from = to === current ? (upgradingTo ?? current) : current;
  const onBegin = (): Promise<void> => versions.write({ kubernetesVersion: from, upgradingTo: to });
  if (to !== current || upgradingTo !== undefined) await changeVersion(options, started.nodes, { from, to }, onBegin);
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

/** Tells the user if the cluster has more workers than requested, because its driver cannot remove any. */
export function reportKeptWorkers(
  nodes: readonly ClusterNode[],
  wanted: number | undefined,
  context: BackendContext,
): void {
  const count = nodes.filter((node) => !isControlPlane(node)).length;
  if (wanted !== undefined && count > wanted)
    context.host.print(`Keeping all ${count} workers: the ${context.spec.driver} driver cannot remove nodes`);
}
