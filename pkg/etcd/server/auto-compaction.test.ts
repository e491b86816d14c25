import { PeriodicPlan } from './auto-compaction.ts';

const hour = 3_600_000;

function run(retentionMs: number, checks: number): { readonly at: number; readonly revision: number }[] {
  const plan = new PeriodicPlan(retentionMs, 0);
  const done: { at: number; revision: number }[] = [];
  for (let check = 1; check <= checks; check++) {
    const nowMs = check * plan.intervalMs;
    // One revision per minute.
    const due = plan.due(Math.floor(nowMs / 60_000), nowMs);
    if (due === undefined) continue;
    plan.compacted(due, nowMs);
    done.push({ at: nowMs / hour, revision: due });
  }
  return done;
}

test('a retention of five hours compacts hourly after the first five', () => {
  const done = run(5 * hour, 80);
  expect(done.map(({ at, revision }) => Math.round(60 * at - revision))).toEqual(done.map(() => 300));
  expect(done.slice(1).map(({ at }, i) => Math.round(10 * (at - (done[i]?.at ?? 0))) / 10)).toEqual(
    done.slice(1).map(() => 1),
  );
  expect(done[0]?.at).toBeCloseTo(5.1, 5);
});

test('a retention of ten minutes compacts every ten minutes', () => {
  const done = run(hour / 6, 40);
  expect(done.length).toBe(4 - 1);
  expect(done.map(({ at, revision }) => Math.round(60 * at - revision))).toEqual([10, 10, 10]);
});

test('without new revisions there is no compaction', () => {
  const plan = new PeriodicPlan(hour, 0);
  const dues = Array.from({ length: 40 }, (_, i) => {
    const due = plan.due(7, (i + 1) * plan.intervalMs);
    if (due !== undefined) plan.compacted(due, (i + 1) * plan.intervalMs);
    return due;
  });
  expect(dues.filter((due) => due !== undefined)).toEqual([7]);
});
