/**
 * Limits synchronous work by counting steps. Code whose cost depends on client input calls `spend` before doing the
 * work, and a server runs that code inside `withinWork`. A step is about 0.1 microseconds. Unlike time, step counts are
 * the same on every host, under load and under a virtual clock.
 */

/** The step budget for one synchronous part of a request. */
export const sliceStepsMax = 1_500_000;

export class WorkLimitError extends Error {
  override readonly name = 'WorkLimitError';
  readonly code = 'work';
  constructor() {
    super('it is too expensive to process; send fewer or simpler items at once');
  }
}

/** Work that can pause at each `yield`. It must not resume before a promise that it has yielded is fulfilled. */
export type Sliced<T> = Generator<Promise<void> | void, T, void>;

/** The `await` of sliced work. */
export function* awaited<T>(value: T | Promise<T>): Sliced<T> {
  if (!(value instanceof Promise)) return value;
  let outcome: PromiseSettledResult<T> | undefined;
  yield Promise.allSettled([value]).then(([settled]) => void (outcome = settled));
  if (outcome?.status === 'fulfilled') return outcome.value;
  throw outcome?.reason ?? new Error('sliced work was resumed before its promise was settled');
}

let left = Infinity;

/** Throws WorkLimitError when the limit of the enclosing `withinWork` is exceeded. Does nothing outside of one. */
export function spend(steps: number): void {
  left -= steps;
  if (left < 0) throw new WorkLimitError();
}

/** Reports whether `spend` counts at the moment. */
export function isMetered(): boolean {
  return left !== Infinity;
}

/** Reports whether `Sliced` work has used enough of the step limit that it should yield. */
export function shouldYield(): boolean {
  return left < sliceStepsMax - 50_000;
}

/**
 * Runs synchronous work and adds its steps to `meter`. Throws WorkLimitError when it exceeds `sliceStepsMax`, also if the
 * work has caught that error. Nested calls share the outer limit.
 */
export function withinWork<T>(work: () => T, meter?: { steps?: number }): T {
  if (isMetered()) return work();
  left = sliceStepsMax;
  try {
    const result = work();
    spend(0);
    return result;
  } catch (err) {
    throw left < 0 && !(err instanceof WorkLimitError) ? new WorkLimitError() : err;
  } finally {
    if (meter !== undefined) meter.steps = (meter.steps ?? 0) + sliceStepsMax - left;
    left = Infinity;
  }
}

/** Runs the steps without pausing. */
export function runSliced<T>(steps: Sliced<T>): T {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
  }
}
