import type { Row } from './contracts.ts';
import { Recorder } from './recorder.ts';
import { rankedTable } from './report.ts';

const timed = (id: string, seconds: number): Row => ({ id, title: 'title', seconds });
const withSingleSpaces = (line: string): string => line.trim().replaceAll(/ +/g, ' ');

test('rows are ordered by their ratio to the best peer that they have, after the failures', () => {
  const rows: readonly Row[] = [
    timed('a/alone', 1),
    timed('a/slow-alone', 9),
    timed('a/upstream', 1),
    timed('a/checkout', 6),
    { id: 'a/own', title: 'title', seconds: 2, peer: { name: 'tar', seconds: 1 } },
    { id: 'a/failed', title: 'title', error: 'reason' },
  ];
  const upstream = [timed('a/upstream', 4), timed('a/own', 100)];
  const checkout = [timed('a/checkout', 2), timed('a/upstream', 2)];
  const lines = rankedTable([{ rows, upstream, checkout }]).map(withSingleSpaces);
  expect(lines).toEqual([
    "ratio checkout seconds peer's peer row",
    'FAILED a/failed: title: reason',
    '3.00 3.00 6.000 2.000 checkout a/checkout title',
    '2.00 2.000 1.000 tar a/own title',
    '0.25 0.50 1.000 4.000 upstream a/upstream title',
    '9.000 a/slow-alone title',
    '1.000 a/alone title',
  ]);
});

test('a row shows the round with the median ratio, unless it has failed in any round', () => {
  const failure: Row = { id: 'a/flaky', title: 'title', error: 'reason' };
  const rounds = [
    { rows: [timed('a/row', 9), timed('a/flaky', 1)], upstream: [timed('a/row', 3)], checkout: [] },
    { rows: [timed('a/row', 1), timed('a/flaky', 1)], upstream: [timed('a/row', 1)], checkout: [] },
    { rows: [timed('a/row', 4), failure], upstream: [timed('a/row', 1)], checkout: [] },
  ];
  expect(rankedTable(rounds).slice(1).map(withSingleSpaces)).toEqual([
    'FAILED a/flaky: title: reason',
    '3.00 9.000 3.000 upstream a/row title',
  ]);
});

test('only selected rows are reported, but a step always runs', async () => {
  const rows: Row[] = [];
  const recorder = new Recorder(
    { only: ['a/wanted'], scale: 1 },
    (row) => rows.push(row),
    new AbortController().signal,
  );
  const skipped = jest.fn(() => Promise.resolve());
  await recorder.row('a/other', 'title', skipped);
  expect(await recorder.step('a/step', 'title', () => Promise.resolve(3))).toBe(3);
  await recorder.row('a/wanted-first', 'title', () => Promise.reject(new Error('reason')));
  await recorder.row('a/wanted-second', 'title', () => Promise.resolve(2));
  expect(skipped).not.toHaveBeenCalled();
  expect(rows).toEqual([{ id: 'a/wanted-first', title: 'title', error: 'reason' }, timed('a/wanted-second', 2)]);
  expect(recorder.selectsAnyOf('a/')).toBe(true);
  expect(recorder.selectsAnyOf('b/')).toBe(false);
});
