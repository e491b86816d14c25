import { commands } from '../kubectl/commands.ts';
import { findCommand } from '../kubectl/find-command.ts';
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

/** The command cannot be carried out, in the real cluster neither. Its message is kubectl's. */
export class CommandError extends Error {
  override readonly name = 'CommandRefused';
  readonly code = 'REFUSED';
}

/** The words with flags that they lack; who says --force=false keeps it. */
export function withFlags(words: readonly string[], flags: readonly string[]): readonly string[] {
  return [...words, ...flags.filter((flag) => !words.some((word) => word === flag || word.startsWith(`${flag}=`)))];
}

/** Carries out a command of kubectl in the copy, and tells what it leads to. Throws CommandRefused. */
export async function simulateCommand(
  simulation: Simulation,
  words: readonly string[],
  world: CommandEnvironment,
  { webhooks, resources }: ClusterCopy,
): Promise<Outcome> {
  await simulation.settle(longPatienceMs);
  simulation.gaps.begin();
  const before = new ClusterView(simulation.snapshot());
  const earlierTimers = simulation.timers;
  const uncopied = new UncopiedObjects(resources);
  const isDrain = findCommand(words, commands).words[0] === 'drain';
  world.progress?.('making the change in the copy, and following it');
  const { exitCode, errors, evictions } = await simulation.run(
    isDrain ? withFlags(words, drainFlags) : words,
    world,
    longPatienceMs,
    uncopied,
  );
  const absent = [...uncopied.resources].sort().join(', ');
  if (exitCode !== undefined && exitCode !== 0 && evictions.refused.size === 0) {
    if (absent !== '') throw new CopyError(`there is no answer: the command needs ${absent}, which are not copied`);
    throw new CommandError(errors.trim() || `the command ended with ${exitCode}`);
  }
  const isFinal = await simulation.followTimers(earlierTimers);
  const after = new ClusterView(simulation.snapshot());
  const pods = comparePods(before, after);
  const waiting = newlyWaiting(before, after);
  const heldUp = blockedPods(before, after, evictions.refused);
  const services = new Set(
    after.list('services').map(({ metadata }) => `${metadata.namespace ?? ''}/${metadata.name ?? ''}`),
  );
  const { lasting, passing } = simulation.gaps.found;
  const flags = neededDrainFlags(before.pods, evictions.evicted);
  const isOpen = exitCode === undefined && heldUp.length === 0;
  return {
    change: words.join(' '),
    ...pods,
    waiting,
    refused: refusedPods(before, after, simulation.refusals),
    heldUp,
    services: { cutOff: lasting.filter((name) => services.has(name)), interrupted: passing },
    notes: [
      ...(isOpen ? ['The command would wait on and on: nothing changes any more.'] : []),
      ...(isFinal ? [] : ['Pods would go on changing after this: the result is not final.']),
      ...(absent === '' ? [] : [`The copy has no ${absent}: the command's effect on them is not checked.`]),
      ...(isDrain && flags.length > 0 ? [`kubectl drain needs ${flags.join(' ')} for this.`] : []),
      ...notesOn({ ...pods, waiting }, before, webhooks),
    ],
  };
}
