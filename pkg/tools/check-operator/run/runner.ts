import type { Results } from '../report/results.ts';
import { RunQueue } from './run-queue.ts';
import { type Observed, RunError } from './with-session.ts';

type Outcome<T> = T | RunError;

const observedIn = (outcome: Outcome<Observed>): Observed => (outcome instanceof RunError ? outcome.run : outcome);

/** A conflict over a port or a lock lasts as long as the other copy runs, so a single exit is rarely one. */
function mayBeConflict(outcome: Outcome<Observed>): boolean {
  const { exits } = observedIn(outcome);
  const isPortTaken = exits.some((exit) => /address already in use|EADDRINUSE/i.test(exit.output()));
  return outcome instanceof RunError || exits.length > 1 || isPortTaken;
}

/** Starts all runs of a check, so that no exit of the operator goes unreported. */
export class Runner {
  readonly queue: RunQueue;
  readonly #results: Results;
  constructor(jobs: number, results: Results) {
    this.queue = new RunQueue(jobs);
    this.#results = results;
  }

  async run<T extends Observed>(start: () => Promise<T>): Promise<T> {
    const outcome = await this.#attempt(start);
    this.#results.addRun(observedIn(outcome));
    if (outcome instanceof RunError) throw outcome;
    return outcome;
  }

  /** Runs concurrently. If that makes copies of the operator fail, these and all later runs take turns. */
  async runTogether<T extends Observed>(starts: readonly (() => Promise<T>)[]): Promise<readonly T[]> {
    const attempts = await Promise.all(starts.map(async (start) => ({ start, outcome: await this.#attempt(start) })));
    const isConcurrent = this.queue.limit > 1 && starts.length > 1;
    let isConflict: boolean | undefined;
    for (const attempt of attempts) {
      const { start, outcome } = attempt;
      if (isConcurrent && isConflict !== false && mayBeConflict(outcome)) {
        attempt.outcome = await this.#attempt(start);
        isConflict ??= !mayBeConflict(attempt.outcome);
        this.#results.addRun(observedIn(outcome), isConflict ? 'second-copy' : undefined);
      }
      this.#results.addRun(observedIn(attempt.outcome));
    }
    if (isConflict === true) {
      this.queue.limit = 1;
      this.#results.notes.add(
        'plans ran one at a time, because two copies of the operator failed; use {port} for its ports',
      );
    }
    return attempts.map(({ outcome }) => {
      if (outcome instanceof RunError) throw outcome;
      return outcome;
    });
  }

  #attempt<T>(start: () => Promise<T>): Promise<Outcome<T>> {
    return this.queue.add(start).catch((err: unknown) => {
      if (err instanceof RunError) return err;
      throw err;
    });
  }
}
