/** What the back ends share that bootstrap Kubernetes from the host. */
import { SystemClock } from '../../base/clock.ts';
import type { BringUpOptions } from '../bootstrap/bring-up.ts';
import { KubeadmBootstrap } from '../bootstrap/kubeadm-bootstrap.ts';
import { WorkloadsNotReadyError } from '../bootstrap/wait-for-pods.ts';
import type { ClusterNode, NodeDriver } from '../contracts/node.ts';
import { isControlPlane } from '../contracts/topology.ts';
import { isQuick, QuickBootstrap } from '../quick/quick-cluster.ts';
import type { ClusterSpec } from '../settings/cluster-spec.ts';
import { isHalfStopped, shutDown, shutDownFirst } from '../shutdown/shut-down.ts';
import { changeVersion, runningVersion } from '../upgrade/change-version.ts';
import type { BackendContext, ClusterBackend, StartedCluster } from './backend.ts';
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

/**
 * Returns the operations for a driver that lists its nodes even while they are off, and cannot remove any.
 * `settingsOf` returns the settings that the nodes are known to have.
 */
export function fixedNodeOperations(
  options: BringUpOptions,
  context: BackendContext,
  settingsOf: (nodes: readonly ClusterNode[]) => ClusterSpec,
): Pick<ClusterBackend, 'status' | 'start' | 'stop'> {
  return {
    async status() {
      const nodes = await options.driver.nodes();
      const state = nodes.some(({ isUp }) => isUp) ? 'running' : nodes.length > 0 ? 'stopped' : 'none';
      return { state, nodes, installed: settingsOf(nodes) };
    },
    async start({ changes, hasImages = false }) {
      const started = await startNodes({ hasImages, ...options }, context);
      const count = started.nodes.filter((node) => !isControlPlane(node)).length;
      if (count > (changes.workers ?? count))
        context.host.print(`Keeping all ${count} workers: the ${context.spec.driver} driver cannot remove nodes`);
      return { ...started, actual: settingsOf(started.nodes) };
    },
    stop: (force) => shutDown(options, context.host, force),
  };
}
