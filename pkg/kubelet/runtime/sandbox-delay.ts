import { backoffMs } from '../../base/backoff.ts';
import type { PodRuntimeState } from '../pod/runtime-state.ts';

/** Upstream waits 10 to 15 seconds after every failure. The first retries come sooner, because many failures pass. */
const leastAges = { baseMs: 500, factor: 2, maxMs: 12_500, jitter: 0 };

/**
 * Returns how long the pod must wait before its sandbox is replaced. The first one is replaced at once. Later ones must
 * reach an age, so that a pod whose sandboxes break as soon as they are created does not keep the runtime busy.
 */
export function sandboxDelayMs({ sandboxes: [latest] }: PodRuntimeState, nowMs: number): number {
  if (latest === undefined || latest.metadata.attempt === 0) return 0;
  const remainingMs = Math.ceil(latest.createdAtNs / 1e6 + backoffMs(leastAges, latest.metadata.attempt) - nowMs);
  // A sandbox from the future means that the clock was set back.
  return remainingMs > 2 * leastAges.maxMs ? 0 : Math.max(0, remainingMs);
}
