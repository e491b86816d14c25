import { FaultyRun } from '../../base/testing/faulty-run.ts';
import { ClusterSession } from '../cluster/session.ts';
import type { InitSettings } from '../config/load.ts';
import type { InitContext } from '../init/init-context.ts';
import { initPhases } from '../init/init-phases.ts';
import { runPhases } from '../phases/phase.ts';
import { kubeadmPaths } from '../config/constants.ts';
import { LivingMachine } from './simulated-node.ts';
import { nodeOf, settingsOf } from './fixture.ts';

export function initContextOf(
  machine: LivingMachine,
  life: FaultyRun,
  settings: InitSettings = settingsOf(),
): InitContext {
  const context = machine.context(life);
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

/** A machine on which `kubeadm init` has run, or some of its phases. */
export async function initializedMachine({
  settings = settingsOf(),
  only,
}: {
  readonly settings?: InitSettings;
  readonly only?: readonly string[];
} = {}): Promise<LivingMachine> {
  const machine = new LivingMachine();
  const context = initContextOf(machine, new FaultyRun(machine.folder), settings);
  await runPhases(initPhases, context, only === undefined ? {} : { only });
  return machine;
}
