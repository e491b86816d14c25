import { recordedHistory } from '../../../../test/integration/dashboard/recorded-history.ts';
import { History } from '../../history/history.ts';
import { modelOf } from '../../diagnosis/model/model.ts';
import { ProblemIntervals, problemStart } from './problem-intervals.ts';
import { problemsOf } from '../../diagnosis/problems.ts';

const history = recordedHistory();

function timesOf(of: History) {
  const times = new ProblemIntervals(of, problemsOf);
  while (times.step(Infinity));
  return times;
}

test('the intervals agree with the problems found at each revision', () => {
  const { times } = timesOf(history);
  const { changes } = history;
  const kinds = new Set(times.map(({ key }) => key.split('/')[0]));
  expect([...kinds]).toEqual(expect.arrayContaining(['image', 'unschedulable', 'selector', 'quota']));
  for (const { key, from, to = Infinity } of times) {
    const keysAt = (time: number) =>
      problemsOf(modelOf(history.stateAfter(history.countAt(time))), { now: time }).map((one) => one.key);
    expect(keysAt(from)).toContain(key);
    if (to !== Infinity) expect(keysAt(to)).not.toContain(key);
  }
  const open = times.filter(({ to }) => to === undefined).map(({ key }) => key);
  const last = problemsOf(modelOf(history.stateAfter(changes.length)), { now: changes.at(-1)?.at ?? 0 }).map(
    ({ key }) => key,
  );
  expect(open.sort()).toEqual(last.sort());
});

test('handles a change that arrives out of order', () => {
  const [late, ...others] = history.changes.slice(0, 200);
  const again = new History();
  for (const change of others) again.add(change);
  const times = timesOf(again);
  if (late !== undefined) again.add(late);
  while (times.step(Infinity));
  expect(times.times).toEqual(timesOf(again).times);
});

test('a problem keeps its age when its container or pod is replaced, but not after it was resolved', () => {
  const interval = { key: 'crash/a', workload: 'a', sentence: { en: '', ko: '' }, severity: 'error' } as const;
  const intervals = [
    { ...interval, from: 10, to: 20 },
    { ...interval, from: 100, to: undefined },
  ];
  const startAt = (time: number, since: number | undefined, key = 'crash/a'): number | undefined =>
    problemStart({ key, since }, intervals, time);
  expect([startAt(500, 490), startAt(500, undefined), startAt(500, 50), startAt(15, 14)]).toEqual([100, 100, 50, 10]);
  expect([startAt(50, 45), startAt(500, 490, 'crash/b')]).toEqual([45, 490]);
});
