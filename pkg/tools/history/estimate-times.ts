import type { ApiObject } from '../../client/resource.ts';
import type { Change } from './change.ts';

/** Returns the newest time in `managedFields`, in whole seconds, or 0 if there is none. */
export function managedFieldsTime(after: ApiObject | undefined): number {
  const times = (after?.metadata.managedFields ?? []).map(({ time }) => Date.parse(time ?? ''));
  return Math.max(0, ...times.filter((time) => !Number.isNaN(time)));
}

/**
 * Assigns times to changes whose time is only known to the second, or not at all. Changes within one second are spread
 * evenly over it in revision order. Exact times are kept.
 *
 *     known      12:01:03  12:01:03  -       12:01:04.1 (exact)
 *     estimated  .25       .50       .75     12:01:04.1
 */
export function estimateTimes(changes: readonly Change[], isEstimated: (change: Change) => boolean): Change[] {
  const known = changes.map((change) => (isEstimated(change) ? managedFieldsTime(change.after) : change.at));
  const first = known.find((time) => time > 0) ?? 0;
  let floor = first;
  const ordered = known.map((time) => (floor = Math.max(floor, time)));
  const estimated = [...changes];
  for (let index = 0; index < changes.length;) {
    const second = Math.floor((ordered[index] as number) / 1000);
    let end = index + 1;
    const follows = (at: number): boolean =>
      at < changes.length &&
      isEstimated(changes[at] as Change) &&
      Math.floor((ordered[at] as number) / 1000) === second;
    if (isEstimated(changes[index] as Change)) while (follows(end)) end += 1;
    const from = Math.max(second * 1000, estimated[index - 1]?.at ?? 0);
    const to = Math.min(second * 1000 + 1000, ordered[end] ?? Infinity);
    for (let at = index; at < end; at++) {
      const change = changes[at] as Change;
      const exact = Math.max(estimated[at - 1]?.at ?? 0, change.at);
      const share = (at - index + 1) / (end - index + 1);
      estimated[at] = { ...change, at: isEstimated(change) ? from + (Math.max(from, to) - from) * share : exact };
    }
    index = end;
  }
  return estimated;
}
