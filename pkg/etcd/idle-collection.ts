import type { Clock } from '../base/clock.ts';
import { relaxed } from '../base/coalescing-clock.ts';
import * as heap from '../base/memory/heap.ts';

/** The subset of a member that idle detection uses. */
export interface AppliedIndex {
  readonly appliedIndex: number;
}

/** Collects garbage when no entry was applied for a while, which is when the member is idle. */
export function collectWhenMemberIdle(
  member: AppliedIndex,
  clock: Clock,
  options: { readonly signal: AbortSignal },
): Promise<void> {
  let before = member.appliedIndex;
  const isIdle = (): boolean => {
    const same = member.appliedIndex === before;
    before = member.appliedIndex;
    return same;
  };
  return heap.collectWhenIdle({ isIdle, clock: relaxed(clock) }, options);
}
