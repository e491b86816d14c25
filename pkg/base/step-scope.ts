import type { Clock } from './clock.ts';
import { HighResolutionTime } from './high-resolution-time.ts';
import type { Step, StepRecorder } from './step.ts';
import { workListener, type WorkRecord } from './work-listener.ts';

const times = new WeakMap<Clock, HighResolutionTime>();

/** Milliseconds since 1970 with a fraction, as steps have them. */
export function stepTimeMs(clock: Clock): number {
  let time = times.get(clock);
  if (time === undefined) times.set(clock, (time = new HighResolutionTime(clock)));
  return time.nowMs();
}

/** 0 for an answer that is no object, such as a Status. */
function revisionOf(response: unknown): number {
  const object = response as { readonly metadata?: { readonly resourceVersion?: string } } | undefined;
  return Number(object?.metadata?.resourceVersion ?? 0);
}

function listen(): void {
  workListener.answered = (method, response) => {
    const revision = method === 'GET' ? 0 : revisionOf(response);
    if (revision > 0) workListener.follower?.current()?.wrote.push(revision);
  };
  workListener.called = (name, tookMs) => void workListener.follower?.current()?.parts.push({ name, tookMs });
}

/**
 * To be called when no page follows any more: to follow work across its promises costs every promise of the process.
 */
export function stopTracing(): void {
  workListener.answered = undefined;
  workListener.called = undefined;
  workListener.follower?.rest();
}

/**
 * Does some work. While a page follows the cluster, it is noted as a step with its time, what it wrote and what it
 * called; `describe` says the rest behind the work, and undefined if it was not worth a step.
 */
export async function traceWork<T>(
  notes: StepRecorder | undefined,
  clock: Clock,
  work: () => Promise<T>,
  describe: (done: WorkRecord) => Omit<Step, 'at' | 'tookMs' | 'wrote' | 'parts'> | undefined,
): Promise<T> {
  if (notes?.wanted !== true) return work();
  listen();
  const done: WorkRecord = { wrote: [], parts: [] };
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
