import type { Driver } from './cluster/driver.ts';
import { describeStep } from './model/sequence.ts';
import { shrink } from './model/shrink.ts';
import { type Failure, runSequence } from './run-sequence.ts';

/** Returns the shortest sequence with the same fault that it finds. It starts no attempt after `budgetMs`. */
export async function shortestFailure(driver: Driver, first: Failure, budgetMs: number): Promise<Failure> {
  const endMs = performance.now() + budgetMs;
  let shortest = first;
  await shrink(first.sequence, async (candidate) => {
    const failure = performance.now() < endMs ? await runSequence(driver, candidate) : undefined;
    if (failure?.subject !== first.subject) return undefined;
    shortest = failure;
    return failure.sequence;
  });
  return shortest;
}

export function describeFailure({ sequence, message }: Failure): string {
  const steps = sequence.steps.map((step, index) => `${index + 1}. ${describeStep(step)}`);
  return [`setup ${JSON.stringify(sequence.setup)}`, ...steps, message].join('\n');
}
