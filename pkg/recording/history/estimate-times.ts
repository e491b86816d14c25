import type { ApiObject } from '../../client/resource.ts';
import type { Change } from './change.ts';

/** The newest time in `managedFields`: whole seconds. 0 for a deletion, and for writers that leave no entry. */
export function managedFieldsTime(after: ApiObject | undefined): number {
  const times = (after?.metadata.managedFields ?? []).map(({ time }) => Date.parse(time ?? ''));
  return Math.max(0, ...times.filter((time) => !Number.isNaN(time)));
}

/**
 * Objects tell whole seconds, and of some changes nothing. Revisions tell the order: so changes of one second are spread
 * over it, and those without a time stand between their neighbours. Times that are known exactly stay.
 *
 *     told     12:01:03  12:01:03  -       12:01:04.1 (exactly)
 *     settled  .25       .50       .75     12:01:04.1
 */
export function estimateTimes(changes: readonly Change[], isRough: (change: Change) => boolean): Change[] {
  const told = changes.map((change) => (isRough(change) ? managedFieldsTime(change.after) : change.at));
  const first = told.find((time) => time > 0) ?? 0;
  let floor = first;
  const ordered = told.map((time) => (floor = Math.max(floor, time)));
  const settled = [...changes];
  for (let place = 0; place < changes.length; ) {
    const second = Math.floor((ordered[place] as number) / 1000);
    let end = place + 1;
    const follows = (at: number): boolean =>
      at < changes.length && isRough(changes[at] as Change) && Math.floor((ordered[at] as number) / 1000) === second;
    if (isRough(changes[place] as Change)) while (follows(end)) end += 1;
    const from = Math.max(second * 1000, settled[place - 1]?.at ?? 0);
    const to = Math.min(second * 1000 + 1000, ordered[end] ?? Infinity);
    for (let at = place; at < end; at++) {
      const change = changes[at] as Change;
      const exact = Math.max(settled[at - 1]?.at ?? 0, change.at);
      const share = (at - place + 1) / (end - place + 1);
      settled[at] = { ...change, at: isRough(change) ? from + (Math.max(from, to) - from) * share : exact };
    }
    place = end;
  }
  return settled;
}
