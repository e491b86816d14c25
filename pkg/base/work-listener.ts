import type { Step } from './step.ts';

/** What a piece of work has done so far. */
export interface WorkRecord {
  /** The revisions of its writes. */
  readonly wrote: number[];
  readonly parts: NonNullable<Step['parts']>[number][];
}

/** Knows which of the works that are under way is running now. */
export interface WorkTracker {
  run<T>(done: WorkRecord, work: () => Promise<T>): Promise<T>;
  current(): WorkRecord | undefined;
  /** Ends all that following costs, until the next `run`. */
  rest(): void;
}

/**
 * Gets what the work in progress does through this process's clients: each answer of the API server, each call of the
 * container runtime. Undefined until a page follows the steps.
 */
export const workListener: {
  answered: ((method: string, response: unknown) => void) | undefined;
  called: ((method: string, tookMs: number) => void) | undefined;
  /** Set where a program starts (`node-follower.ts`). Absent, as in a browser: steps do not have what they wrote. */
  follower: WorkTracker | undefined;
} = { answered: undefined, called: undefined, follower: undefined };
