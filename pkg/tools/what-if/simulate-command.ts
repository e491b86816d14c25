import { commands } from '../../kubectl/commands.ts';
import { findCommand } from '../../kubectl/find-command.ts';
import type { ClusterCopy } from './copy/copy-cluster.ts';
import { CopyError } from './copy/copy-error.ts';
import { ClusterView, newlyWaiting } from './outcome/cluster-view.ts';
import { comparePods, refusedPods } from './outcome/compare.ts';
import { drainFlags, neededDrainFlags } from './outcome/drain-flags.ts';
import { blockedPods } from './outcome/blocked-pods.ts';
import { notesOn } from './outcome/notes.ts';
import type { Outcome } from './outcome/outcome.ts';
import { type CommandEnvironment, longPatienceMs, type Simulation } from './simulation/simulation.ts';
import { UncopiedObjects } from './simulation/uncopied-objects.ts';

/** The command failed, and would fail in the real cluster too. The message is kubectl's. */
export class CommandError extends Error {
  override readonly name = 'CommandRefused';
  readonly code = 'REFUSED';
}

/** Appends the flags that the user has not set, so that --force=false is respected. */
export function withFlags(args: readonly string[], flags: readonly string[]): readonly string[] {
  return [...args, ...flags.filter((flag) => !args.some((word) => word === flag || word.startsWith(`${flag}=`)))];
}

/** Runs a kubectl command in the simulation and returns its outcome. Throws CommandError. */
export async function simulateCommand(
  simulation: Simulation,
  args: readonly string[],
  environment: CommandEnvironment,
  { webhooks, resources }: ClusterCopy,
): Promise<Outcome> {
  await simulation.settle(longPatienceMs);
  simulation.gaps.begin();
  const before = new ClusterView(simulation.snapshot());
  const earlierTimers = simulation.timers;
  const uncopied = new UncopiedObjects(resources);
  const isDrain = findCommand(args, commands).words[0] === 'drain';
  environment.progress?.('simulating the change');
  const { exitCode, errors, evictions } = await simulation.run(
    isDrain ? withFlags(args, drainFlags) : args,
    environment,
    longPatienceMs,
    uncopied,
  );
  const absent = [...uncopied.resources].sort().join(', ');
  if (exitCode !== undefined && exitCode !== 0 && evictions.refused.size === 0) {
    if (absent !== '') throw new CopyError(`cannot simulate: the command needs ${absent}, which are not copied`);
    throw new CommandError(errors.trim() || `the command exited with code ${exitCode}`);
  }
  const isFinal = await simulation.followTimers(earlierTimers);
  const after = new ClusterView(simulation.snapshot());
  const pods = comparePods(before, after);
  const waiting = newlyWaiting(before, after);
  const blocked = blockedPods(before, after, evictions.refused);
  const services = new Set(
    after.list('services').map(({ metadata }) => `${metadata.namespace ?? ''}/${metadata.name ?? ''}`),
  );
  const { lasting, passing } = simulation.gaps.found;
  const flags = neededDrainFlags(before.pods, evictions.evicted);
  const isOpen = exitCode === undefined && blocked.length === 0;
  return {
    change: args.join(' '),
    ...pods,
    waiting,
    refused: refusedPods(before, after, simulation.refusals),
    blocked,
    services: { noEndpoints: lasting.filter((name) => services.has(name)), interrupted: passing },
    notes: [
      ...(isOpen ? ['The command would wait forever, because the cluster stops changing before it completes.'] : []),
      ...(isFinal ? [] : ['Pods would keep changing after the simulated period, so the result is not final.']),
      ...(absent === '' ? [] : [`The copy has no ${absent}: the command's effect on them is not checked.`]),
      ...(isDrain && flags.length > 0 ? [`The real kubectl drain needs ${flags.join(' ')}.`] : []),
      ...notesOn({ ...pods, waiting }, before, webhooks),
    ],
  };
}
