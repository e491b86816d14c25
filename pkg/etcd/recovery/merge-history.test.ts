import { mergeHistory } from './merge-history.ts';
import type { SalvagedEntry } from './salvage-log.ts';

/** Reads the terms of a log's entries. "-" is a lost entry, and "?" marks one whose predecessor is in doubt. */
function log(text: string): SalvagedEntry[] {
  const words = text.split(' ');
  const termAt = (position: number) => parseInt(words[position] ?? '-') || undefined;
  return words.flatMap((word, position) => {
    const term = termAt(position);
    if (term === undefined) return [];
    const links = { previousTerm: termAt(position - 1), isPreviousInDoubt: word.endsWith('?') };
    return { type: 'normal', data: Buffer.alloc(0), index: position + 1, term, ...links };
  });
}

test.each([
  [['1 - 1 2', '1 1 - -'], '1 1 1 2'],
  [['1 1 1 1', '1 2'], '1 2'],
  [['1 1', '1 - 2'], '1 1'],
  [['1 1 1', '- 2 2 2'], '1 1 1'],
  [['1 1 2?'], '1 1'],
  [['1 1 1?'], '1 1 1'],
])('the logs %j prove the history %s', (logs, terms) => {
  const history = mergeHistory({ index: 0, term: 0 }, logs.flatMap(log), true);
  expect(history.map(({ term }) => term).join(' ')).toBe(terms);
});
