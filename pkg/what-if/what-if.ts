import type { Clock } from '../base/clock.ts';
import { ApiClient } from '../client/api-client.ts';
import type { Transport } from '../client/transport.ts';
import { copyCluster } from './copy/copy-cluster.ts';
import { readOnlyTransport } from './copy/read-only-transport.ts';
import { simulateCommand } from './simulate-command.ts';
import type { Outcome } from './outcome/outcome.ts';
import { type CommandEnvironment, Simulation } from './simulation/simulation.ts';
import { simulateUpgrade } from './simulate-upgrade.ts';

/**
 * Tells what a command of kubectl, or `upgrade`, leads to in the cluster behind the transport, which is only read from.
 * Rejects with CopyError, CommandRefused, or ClientError when there is no answer.
 */
export async function whatIf(
  words: readonly string[],
  cluster: { readonly transport: Transport; readonly clock: Clock },
  world: CommandEnvironment,
  signal: AbortSignal,
): Promise<Outcome> {
  const { transport, clock } = cluster;
  const reader = new ApiClient(
    { server: 'https://cluster', userAgent: 'coxswain-what-if' },
    readOnlyTransport(transport),
    { token: () => undefined },
    { clock },
  );
  world.progress?.('reading the cluster');
  const copy = await copyCluster(reader, clock, signal);
  world.progress?.('starting the copy');
  const simulation = await Simulation.start(copy.snapshot, words, clock.nowMs(), signal);
  try {
    const outcome =
      words[0] === 'upgrade'
        ? await simulateUpgrade(simulation, world, copy.webhooks)
        : await simulateCommand(simulation, words, world, copy);
    return { ...outcome, notes: [...outcome.notes, ...copy.gaps] };
  } finally {
    await simulation.stop();
  }
}
