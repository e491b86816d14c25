import { searched } from '../../list-search.ts';
/** Sets of completion indexes in text form: "0-3,5,7-9". */

type Interval = readonly [first: number, last: number];

function parseIndex(text: string, completions: number): number | string {
  if (!/^[+-]?[0-9]+$/.test(text) || !Number.isSafeInteger(Number(text)))
    return `cannot convert string to integer for index: ${JSON.stringify(text)}`;
  return Number(text) >= completions ? `too large index: ${JSON.stringify(text)}` : Number(text);
}

function parseInterval(text: string, completions: number): Interval | string {
  const parts = text.split('-');
  if (parts.length > 2)
    return `the fragment ${JSON.stringify(text)} violates the requirement that an index interval can have at most two parts separated by '-'`;
  const first = parseIndex(parts[0] ?? '', completions);
  if (typeof first === 'string' || parts.length === 1) return typeof first === 'string' ? first : [first, first];
  const last = parseIndex(parts[1] ?? '', completions);
  if (typeof last === 'string') return last;
  return first >= last ? `non-increasing order, previous: ${String(first)}, current: ${String(last)}` : [first, last];
}

/** Returns the number of indexes in a set, or an error message. */
export function countIndexes(text: string, completions: number): number | string {
  let total = 0;
  let previous = -1;
  for (const part of text === '' ? [] : text.split(',')) {
    const interval = parseInterval(part, completions);
    if (typeof interval === 'string') return interval;
    const [first, last] = interval;
    if (previous >= first) return `non-increasing order, previous: ${String(previous)}, current: ${String(first)}`;
    total += last - first + 1;
    previous = last;
  }
  return total;
}

/** Returns the first index that both sets have. Invalid intervals are skipped. */
export function commonIndex(left: string, right: string, completions: number): number | undefined {
  const read = (text: string): readonly Interval[] =>
    text.split(',').flatMap((part) => {
      const interval = parseInterval(part, completions);
      return typeof interval === 'string' ? [] : [interval];
    });
  const others = read(right);
  for (const [first, last] of read(left)) {
    const other = searched(others).find(([otherFirst, otherLast]) => first <= otherLast && otherFirst <= last);
    if (other !== undefined) return Math.max(first, other[0]);
  }
  return undefined;
}
