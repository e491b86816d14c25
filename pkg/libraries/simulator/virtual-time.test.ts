import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { VirtualClock } from '../../base/clock.ts';
import { type TestCluster, startTestCluster } from './testing/test-cluster.ts';

// Start in the past, because clients validate certificates against the real time.
const clock = new VirtualClock(Date.parse('2001-01-01T00:30:00Z'));
let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ clock, nodes: 1 });
});
afterAll(() => cluster.plane.stop());

test('CrashLoopBackOff doubles the delay up to five minutes', async () => {
  const { kubectl, plane } = cluster;
  await kubectl(['run', 'crash', '--image=busybox', '--restart=Always', '--', 'sh', '-c', 'sleep 1; exit 1']);
  const restarts: string[] = [];
  // Each run lasts one second. The first restart is immediate.
  for (const seconds of [9, 10, 20, 40, 85, 160, 301, 301]) {
    await plane.advance(seconds * 1000);
    restarts.push((await kubectl('get pod crash -o jsonpath={.status.containerStatuses[0].restartCount}')).out);
  }
  expect(restarts).toEqual(['1', '2', '3', '4', '5', '6', '7', '8']);
  const waiting = '-o jsonpath={.status.containerStatuses[0].state.waiting.message}';
  expect((await kubectl(`get pod crash ${waiting}`)).out).toMatch(
    /^back-off 5m0s restarting failed container=crash pod=crash_/,
  );
  await kubectl('delete pod crash --force --grace-period=0');
});

test('a container logs once per second, and is killed after its grace period', async () => {
  const { kubectl, plane } = cluster;
  await kubectl(['run', 'clock', '--image=busybox', '--', 'sh', '-c', 'while true; do date +%T; sleep 1; done']);
  await plane.advance(60_000);
  const lines = (await kubectl('logs clock')).out.trim().split('\n');
  expect(lines.length).toBeGreaterThan(55);
  expect(new Set(lines).size).toBe(lines.length);
  await kubectl('delete pod clock --wait=false');
  await plane.advance(28_000);
  expect((await kubectl('get pod clock')).out).toMatch(/1\/1 +Terminating/);
  await plane.advance(4_000);
  expect((await kubectl('get pod clock')).err).toMatch(/not found/);
});

test('an hourly CronJob runs on the hour', async () => {
  const { kubectl, plane } = cluster;
  await kubectl(['create', 'cronjob', 'hourly', '--image=busybox', '--schedule=0 * * * *', '--', 'date', '+%H:%M']);
  await plane.advance(2 * 3_600_000);
  const names = (await kubectl('get pods -l batch.kubernetes.io/job-name -o name')).out.trim().split('\n');
  const logs = await Promise.all(names.map((name) => kubectl(['logs', name])));
  expect(logs.map(({ out }) => out).sort()).toEqual([
    expect.stringMatching(/^\d\d:00\n$/),
    expect.stringMatching(/^\d\d:00\n$/),
  ]);
});
