/** What the back ends share that bootstrap Kubernetes from the host. */
import { SystemClock } from '../../base/clock.ts';
import type { Bootstrap } from '../modes/bootstrap.ts';
import type { ClusterNode, NodeDriver } from '../model/contracts/node.ts';
import { isHalfStopped, shutDownFirst } from '../modes/shutdown/shut-down.ts';
import { changeVersion } from '../modes/upgrade/change-version.ts';
import type { BackendContext, Versions } from './backend.ts';
import type { KubernetesVersion } from '../../base/kubernetes-version.ts';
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

export async function versionsOfNodes({ versions }: BackendContext, bootstrap: Bootstrap): Promise<Versions> {
  const stored = versions.read();
  if (stored.upgradingTo !== undefined) return stored;
  return { kubernetesVersion: await bootstrap.runningVersion() };
}

/** Changes the Kubernetes version of a cluster that has started, and records the change before and after. */
export async function moveToVersion(
  options: BackendOptions,
  { versions }: BackendContext,
  nodes: readonly ClusterNode[],
  to: KubernetesVersion,
): Promise<void> {
  const { kubernetesVersion: current = options.spec.kubernetesVersion, upgradingTo } = versions.read();
  // Going back from an unfinished change starts at that change's target.
  const from = to === current ? (upgradingTo ?? current) : current;
  const record = (kubernetesVersion: KubernetesVersion): Promise<void> =>
    versions.write({ kubernetesVersion, upgradingTo: to });
  if (to !== current || upgradingTo !== undefined) await changeVersion(options, nodes, { from, to }, record);
  await versions.write({ kubernetesVersion: to });
}
