import { revisionAfterRestore } from './restored-revision.ts';

const nowMs = Date.UTC(2026, 2, 1, 10);
const minute = 60_000;

test('each restore starts beyond what 50,000 writes per second could have added since the previous one', () => {
  const first = revisionAfterRestore(120_000, 1_000_000_000, nowMs);
  expect(first).toBe(3_666_960_000_000);
  expect(revisionAfterRestore(120_000, 1_000_000_000, nowMs + minute)).toBeGreaterThan(first + 60 * 50_000);
});

test('adds the configured number if the snapshot is ahead of the clock, or the clock is off by centuries', () => {
  expect(revisionAfterRestore(9_000_000_000_000, 1000, nowMs)).toBe(9_000_000_001_000);
  expect(revisionAfterRestore(5, 1000, 0)).toBe(1005);
  expect(revisionAfterRestore(5, 1000, Date.UTC(2500, 0, 1))).toBe(1005);
});
