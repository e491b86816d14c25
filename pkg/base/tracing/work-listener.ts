import type { Step } from './step.ts';

/** The writes and calls of one traced operation so far. */
export interface TracedWork {
  /** The revisions of its writes. */
  readonly wrote: number[];
  readonly parts: NonNullable<Step['parts']>[number][];
}

/** Tracks which of the concurrent operations is currently running. */
export interface WorkTracker {
  run<T>(done: TracedWork, work: () => Promise<T>): Promise<T>;
  current(): TracedWork | undefined;
  /** Disables tracking and its overhead until the next `run`. */
  rest(): void;
}

/**
 * Hooks that the API and CRI clients call for each response and each runtime call. They are undefined until a dashboard
 * connects.
 */
export const workListener: {
  onResponse: ((method: string, response: unknown) => void) | undefined;
  called: ((method: string, tookMs: number) => void) | undefined;
  /** Set at startup by `async-work-tracker.ts`. It is absent in a browser, where steps do not record their writes. */
  follower: WorkTracker | undefined;
} = { onResponse: undefined, called: undefined, follower: undefined };
