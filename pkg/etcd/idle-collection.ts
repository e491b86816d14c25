import type { Clock } from '../base/clock.ts';
import { relaxed } from '../base/coalescing-clock.ts';
import * as heap from '../base/memory/heap.ts';

/** The subset of a member that idle detection uses. */
export interface MemberActivity {
  readonly appliedIndex: number;
  readonly state: { readonly store: { readonly bytes: number } };
}

/** An idle cluster still renews its Leases, so a member is idle with this many entries between two checks. */
const idleEntriesMax = 20;

/** Collects garbage when the member is idle after a burst of work, or after a compaction that has freed much. */
export function collectWhenMemberIdle(
  member: MemberActivity,
  clock: Clock,
  options: { readonly signal: AbortSignal },
  collect = heap.collectGarbage,
): Promise<void> {
  let lastIndex = member.appliedIndex;
  const isIdle = (): boolean => {
    const entries = member.appliedIndex - lastIndex;
    lastIndex = member.appliedIndex;
    return entries <= idleEntriesMax;
  };
  // A compaction makes garbage without allocating anything, so the bytes that it frees count as growth.
  let storedBytes = member.state.store.bytes;
  let freedBytes = 0;
  const usedBytes = (): number => {
    freedBytes += Math.max(0, storedBytes - member.state.store.bytes);
    storedBytes = member.state.store.bytes;
    return heap.heapAndBuffers() + freedBytes;
  };
  return heap.collectWhenIdle({ isIdle, usedBytes, collect, clock: relaxed(clock) }, options);
}
