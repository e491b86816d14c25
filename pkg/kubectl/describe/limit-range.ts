import type { LimitRange } from '../../generated/types/core-v1.ts';
import { withoutEvents } from './describer.ts';
import type { Lines } from './lines.ts';
import { nameLines } from './metadata.ts';

const titles = ['Type', 'Resource', 'Min', 'Max', 'Default Request', 'Default Limit', 'Max Limit/Request Ratio'];

/** In the description of a namespace, every line is indented by one space. */
export function limitLines(lines: Lines, ranges: readonly LimitRange[], indent = ''): void {
  lines.add(0, ...titles.map((title, column) => (column === 0 ? indent + title : title)));
  lines.add(0, ...titles.map((title, column) => (column === 0 ? indent : '') + '-'.repeat(title.length)));
  for (const { type, min, max, default: limit, defaultRequest, maxLimitRequestRatio: ratio } of ranges.flatMap(
    ({ spec }) => spec?.limits ?? [],
  )) {
    const columns = [min, max, defaultRequest, limit, ratio];
    const names = new Set(columns.flatMap((amounts) => Object.keys(amounts ?? {})));
    for (const name of names) lines.add(0, indent + type, name, ...columns.map((amounts) => amounts?.[name] ?? '-'));
  }
}

export const limitRange = withoutEvents<LimitRange>((lines, object) => {
  nameLines(lines, object.metadata);
  limitLines(lines, [object]);
});
