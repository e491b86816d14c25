import type { DaemonSet } from '../../generated/types/apps-v1.ts';
import { FailedPods } from './failed-pods.ts';

const set = (generation: number): DaemonSet =>
  ({ metadata: { namespace: 'x', name: 'agent', generation } }) as unknown as DaemonSet;
const minuteMs = 60_000;

/** Fails a node's pods as soon as they are replaced, and returns the delays between them in seconds. */
function pauses(failed: FailedPods, count: number, fromMs: number): readonly number[] {
  let nowMs = fromMs;
  return Array.from({ length: count }, () => {
    failed.replace(set(1), 'n', nowMs);
    const waitMs = failed.replace(set(1), 'n', nowMs);
    nowMs += waitMs;
    return waitMs / 1000;
  });
}

test('consecutive failures back off per node, until the set changes or half an hour has passed', () => {
  const failed = new FailedPods();
  expect(pauses(failed, 12, 0)).toEqual([1, 2, 4, 8, 16, 32, 64, 128, 256, 512, 900, 900]);
  const nowMs = 2823_000 - 1;
  expect(failed.replace(set(1), 'n', nowMs)).toBeGreaterThan(0);
  expect(failed.replace(set(1), 'another', nowMs)).toBe(0);
  expect(failed.replace(set(2), 'n', nowMs)).toBe(0);
  expect(failed.replace(set(2), 'n', nowMs)).toBe(1000);
  expect(pauses(failed, 2, nowMs + 31 * minuteMs)).toEqual([1, 2]);
});
