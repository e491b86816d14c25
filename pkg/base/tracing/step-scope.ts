import type { Clock } from '../clock.ts';
import { HighResolutionTime } from './high-resolution-time.ts';
import type { Step, StepRecorder } from './step.ts';
import { workListener, type TracedWork } from './work-listener.ts';

const times = new WeakMap<Clock, HighResolutionTime>();

/** Returns the timestamp for a step: fractional milliseconds since the Unix epoch. */
export function stepTimeMs(clock: Clock): number {
  let time = times.get(clock);
  if (time === undefined) times.set(clock, (time = new HighResolutionTime(clock)));
  return time.nowMs();
}

/** Returns 0 for a response that is not an object, such as a Status. */
function revisionOf(response: unknown): number {
  const object = response as { readonly metadata?: { readonly resourceVersion?: string } } | undefined;
  return Number(object?.metadata?.resourceVersion ?? 0);
}

function listen(): void {
  workListener.onResponse = (method, response) => {
    const revision = method === 'GET' ? 0 : revisionOf(response);
    if (revision > 0) workListener.follower?.current()?.wrote.push(revision);
  };
  workListener.called = (name, tookMs) => void workListener.follower?.current()?.parts.push({ name, tookMs });
}

/** Call this when the last dashboard disconnects. Async context tracking slows down every promise in the process. */
export function stopTracing(): void {
  workListener.onResponse = undefined;
  workListener.called = undefined;
  workListener.follower?.rest();
}

/**
 * Runs `work`. While a dashboard is connected, records it as a step with its duration, writes and calls. `describe` is
 * called afterwards to supply the remaining fields, and returns undefined to skip the step.
 */
export async function traceWork<T>(
  notes: StepRecorder | undefined,
  clock: Clock,
  work: () => Promise<T>,
  describe: (done: TracedWork) => Omit<Step, 'at' | 'tookMs' | 'wrote' | 'parts'> | undefined,
): Promise<T> {
  if (notes?.wanted !== true) return work();
  listen();
  const done: TracedWork = { wrote: [], parts: [] };
  const at = stepTimeMs(clock);
  const startMs = clock.monotonicMs();
  try {
    return await (workListener.follower?.run(done, work) ?? work());
  } finally {
    const step = describe(done);
    const { wrote, parts } = done;
    const lists = { ...(wrote.length > 0 && { wrote }), ...(parts.length > 0 && { parts }) };
    if (step !== undefined) notes.note({ ...step, at, tookMs: clock.monotonicMs() - startMs, ...lists });
  }
}
