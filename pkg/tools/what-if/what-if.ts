import type { Clock } from '../../base/clock.ts';
import { ApiClient } from '../../client/api-client.ts';
import type { Transport } from '../../client/transport.ts';
import { copyCluster } from './copy/copy-cluster.ts';
import { readOnlyTransport } from './copy/read-only-transport.ts';
import { simulateCommand } from './simulate-command.ts';
import type { Outcome } from './outcome/outcome.ts';
import { type CommandEnvironment, Simulation } from './simulation/simulation.ts';
import { simulateUpgrade } from './simulate-upgrade.ts';

/**
 * Simulates a kubectl command, or `upgrade`, on a copy of the cluster. The cluster itself is only read. Rejects with
 * CopyError, CommandError or ClientError if the change cannot be simulated.
 */
export async function whatIf(
  args: readonly string[],
  cluster: { readonly transport: Transport; readonly clock: Clock },
  environment: CommandEnvironment,
  signal: AbortSignal,
): Promise<Outcome> {
  const { transport, clock } = cluster;
  const reader = new ApiClient(
    { server: 'https://cluster', userAgent: 'coxswain-what-if' },
    readOnlyTransport(transport),
    { token: () => undefined },
    { clock },
  );
  environment.progress?.('reading the cluster');
  const copy = await copyCluster(reader, clock, signal);
  environment.progress?.('starting the simulation');
  const simulation = await Simulation.start(copy.snapshot, args, clock.nowMs(), signal);
  try {
    const outcome =
      args[0] === 'upgrade'
        ? await simulateUpgrade(simulation, environment, copy.webhooks)
        : await simulateCommand(simulation, args, environment, copy);
    return { ...outcome, notes: [...outcome.notes, ...copy.gaps] };
  } finally {
    await simulation.stop();
  }
}
