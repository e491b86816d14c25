import type { ContainerStatus, Pod } from '../../../generated/types/core-v1.ts';
import { crashingSince } from './failing-since.ts';

const epoch = Date.parse('2026-12-24T01:00:00Z');
const at = (seconds: number): string => new Date(epoch + seconds * 1000).toISOString();

/** Returns the estimates after each crash of a series that starts at the epoch. */
function estimates(podStartSeconds: number, earlierRestarts: number): readonly number[] {
  const pod = { status: { startTime: at(podStartSeconds) } } as Pod;
  return [
    [12, '20s'],
    [34, '40s'],
    [76, '1m20s'],
    [158, '2m40s'],
  ].map(([seconds, delay], index) => {
    const status = {
      restartCount: earlierRestarts + index + 2,
      state: { waiting: { message: `back-off ${delay} restarting failed container` } },
      lastState: { terminated: { exitCode: 1, startedAt: at(Number(seconds)), finishedAt: at(Number(seconds)) } },
    } as ContainerStatus;
    return ((crashingSince(status, pod) ?? NaN) - epoch) / 1000;
  });
}

test('a container that never worked has been crashing since its pod started', () => {
  expect(estimates(0, 0)).toEqual([0, 0, 0, 0]);
});

test.each([0, 30])('a later crash loop keeps its start, after %d earlier restarts', (restarts) => {
  for (const seconds of estimates(-86_400, restarts)) expect(Math.abs(seconds)).toBeLessThan(20);
});
