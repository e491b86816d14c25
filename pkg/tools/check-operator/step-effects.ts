import { CheckError } from './check-options.ts';
import type { StepWrites } from './report/finding.ts';
import { describeWrite, hasEffect, type Write } from './run/activity.ts';
import { repeatedError, stepOutput, withLogTail } from './run/operator-log.ts';
import type { RunResult } from './run/run.ts';
import { describes } from './setup/manifests.ts';
import type { Step } from './setup/steps.ts';
import { deletedSince } from './state/capture.ts';

type Effects = Pick<RunResult, 'states' | 'activity' | 'log'>;

/** Returns one line for each distinct write, with the number of repetitions. */
export function writeLines(writes: readonly Write[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const write of writes.filter(hasEffect)) {
    const line = describeWrite(write, write.effect === 'update' ? write.fields : []);
    counts.set(line, (counts.get(line) ?? 0) + 1);
  }
  return [...counts].map(([line, count]) => (count === 1 ? line : `${line} (${count} times)`));
}

/** Returns what the operator did in each completed step. The startup is omitted if it did nothing. */
export function stepWrites(steps: readonly Step[], { states, activity }: Effects): readonly StepWrites[] {
  return states.flatMap(({ commands }, step) => {
    const writes = [
      ...writeLines(activity.writes.filter((write) => write.step === step)),
      ...commands.map((command) => `exec ${command}`),
    ];
    return step === 0 && writes.length === 0 ? [] : [{ step: steps[step]?.name ?? '', writes }];
  });
}

/** Warns about the steps in which the operator changed nothing but the step's own custom resources. */
export function idleStepWarnings(steps: readonly Step[], { states, activity, log }: Effects): readonly string[] {
  return steps.flatMap(({ name, objects, primary, deletes }, step) => {
    const [before, after] = [states[step - 1], states[step]];
    if (before === undefined || after === undefined || after.commands.length > 0) return [];
    const own = [...before.objects, ...after.objects]
      .filter(({ object }) => primary.some((manifest) => describes(manifest, object)))
      .map(({ id }) => id);
    const writes = activity.writes.filter((write) => write.step === step && hasEffect(write));
    // Owner references let the garbage collector do the operator's work.
    const isCollected =
      deletes && deletedSince(before, after).some(({ object }) => !objects.some((one) => describes(one, object)));
    if (isCollected || writes.some(({ id }) => !own.includes(id))) return [];
    const output = stepOutput(log, name, 1).map((line) => `; its last output was: ${line}`);
    return [
      `step ${name} may have had no effect, because the operator made no writes${writes.length > 0 ? ' to other objects' : ''}${output.join('')}`,
    ];
  });
}

/** Warns about the steps that only seem finished, because the operator backs off from an error. */
export function stuckStepWarnings(steps: readonly Step[], log: string): readonly string[] {
  return steps.flatMap(({ name }) => {
    const error = repeatedError(log, name);
    return error === undefined ? [] : [`step ${name} may be incomplete, because the operator kept logging: ${error}`];
  });
}

/** Throws if the operator did nothing in any step, which leaves nothing to check. */
export function requireEffect({ activity, states, exits, log }: RunResult): void {
  if (activity.writes.some(({ step }) => step > 0)) return;
  if (states.some(({ commands }) => commands.length > 0)) return;
  const cause = exits[0]?.reason ?? 'changed nothing in any step; check --steps, and the namespace that it watches';
  throw new CheckError(withLogTail(`the operator ${cause}`, log));
}
