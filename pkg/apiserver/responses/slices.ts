import { shouldYield, withinWork, type Sliced } from '../../base/work.ts';

/**
 * Keeps one request from blocking the event loop. Each synchronous part runs under a step limit, and a request that
 * turns out to be heavy yields between its parts. Ordinary requests never pause.
 */

/** The work that a request has done so far. Exchange implements it. */
export interface Workload {
  steps?: number;
  /** The request's position in the queue of heavy requests. */
  turn?: number;
  readonly cancellation?: { readonly aborted: boolean; readonly signal: AbortSignal };
}

/** A request is heavy from this many steps on. A byte of its body counts as one. */
const heavySteps = 50_000;

export const isHeavy = ({ steps = 0 }: Workload): boolean => steps >= heavySteps;

/** For work that is known to be heavy before it begins. */
export const heavyLoad = (): Workload => ({ steps: heavySteps });

let turns = 0;
/** In the order in which the requests became heavy. */
const paused: { readonly turn: number; readonly resume: () => void }[] = [];

/**
 * Yields to the event loop if the request is heavy, and rejects if it was cancelled meanwhile. Only the oldest request
 * resumes in each turn, so the others wait with unparsed bodies and do not fill the heap.
 */
export function pause(load: Workload): Promise<void> | undefined {
  if (!isHeavy(load)) return undefined;
  const turn = (load.turn ??= ++turns);
  return new Promise<void>((resume) => {
    if (paused.length === 0) setImmediate(resumeOldest);
    paused.splice(paused.findLastIndex((other) => other.turn < turn) + 1, 0, { turn, resume });
  }).then(() => {
    if (load.cancellation?.aborted === true) throw load.cancellation.signal.reason;
  });
}

function resumeOldest(): void {
  paused.shift()?.resume();
  if (paused.length > 0) setImmediate(resumeOldest);
}

/** Runs each step under the limit of work, and pauses between the steps of a heavy request. */
export async function inSlices<T>(load: Workload, steps: Sliced<T>): Promise<T> {
  const advance = (): IteratorResult<Promise<void> | void, T> => {
    let step = steps.next();
    while (step.done !== true && step.value === undefined && !isHeavy(load) && !shouldYield()) step = steps.next();
    return step;
  };
  for (;;) {
    if (isHeavy(load)) await pause(load);
    const step = withinWork(advance, load);
    if (step.done === true) return step.value;
    if (step.value !== undefined) await step.value;
  }
}

/** Runs one part under the limit of work, after a pause if the request is heavy. */
export function inSlice<T>(load: Workload, work: () => T): Promise<T> | T {
  return pause(load)?.then(() => withinWork(work, load)) ?? withinWork(work, load);
}
