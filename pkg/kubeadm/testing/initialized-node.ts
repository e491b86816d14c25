import { FaultyRun } from '../../base/testing/faulty-run.ts';
import { ClusterSession } from '../cluster/session.ts';
import type { InitSettings } from '../config/load.ts';
import type { InitContext } from '../init/init-context.ts';
import { initPhases } from '../init/init-phases.ts';
import { runPhases } from '../phases/phase.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { SimulatedNode } from './simulated-node.ts';
import { fastSettings, nodeOf } from './fixture.ts';

export function initContextOf(
  simulated: SimulatedNode,
  faultyRun: FaultyRun,
  settings: InitSettings = fastSettings(),
): InitContext {
  const context = simulated.context(faultyRun);
  return {
    ...context,
    settings,
    node: nodeOf(settings),
    session: new ClusterSession({ ...context, timeoutMs: 5000 }),
    resumed: false,
    ignoredChecks: new Set(['all']),
    begin: () => Promise.resolve(),
    kubeconfigDirectory: kubeadmPaths.kubernetes,
    uploadCerts: true,
    certificateKey: 'ab'.repeat(32),
    hides: { token: false, certificateKey: false },
  };
}

/** Returns a node on which `kubeadm init`, or some of its phases, has run. */
export async function initializedNode({
  settings = fastSettings(),
  only,
}: {
  readonly settings?: InitSettings;
  readonly only?: readonly string[];
} = {}): Promise<SimulatedNode> {
  const simulated = new SimulatedNode();
  const context = initContextOf(simulated, new FaultyRun(simulated.folder), settings);
  await runPhases(initPhases, context, only === undefined ? {} : { only });
  return simulated;
}
