import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { type TestCluster, startTestCluster } from './testing/test-cluster.ts';

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startTestCluster({ nodes: 1 });
});
afterAll(() => cluster.plane.stop());

test('reset removes pods, and restore brings them back with their IPs, container IDs and restart counts', async () => {
  const { kubectl, until, plane } = cluster;
  await kubectl('run web --image=nginx');
  await kubectl(['run', 'crash', '--image=busybox', '--', 'sh', '-c', 'exit 4']);
  await until('get pod crash', /CrashLoopBackOff +1 /);
  await until('get pod web', /1\/1 +Running/);
  const details = 'get pod web -o jsonpath={.status.podIP}{.status.containerStatuses[0].containerID}';
  const before = (await kubectl(details)).out;
  const snapshot = plane.snapshot();
  await plane.reset();
  expect((await kubectl('get pods')).err).toBe('No resources found in default namespace.\n');
  await plane.restore(snapshot);
  await until('exec web -- hostname', /^web\n$/);
  expect((await kubectl(details)).out).toBe(before);
  expect((await kubectl('get pod web')).out).toMatch(/1\/1 +Running +0 /);
  await until('get pod crash', /CrashLoopBackOff +2 /);
  expect((await kubectl('describe pod crash')).out).toMatch(/Exit Code: +4/);
});

test('unknown images fail to pull only in strict mode', async () => {
  const other = await startTestCluster({ nodes: 1, containers: 'simulated-strict' });
  try {
    await other.kubectl('run shop --image=shop-api:1.0');
    await other.until(
      'describe pod shop',
      /pull access denied, repository does not exist or may require authorization/,
    );
    await cluster.kubectl('run shop --image=shop-api:1.0 --port=8080');
    await cluster.until('get pod shop', /1\/1 +Running/);
    await cluster.kubectl('run mistyped --image=shop-api:2.O');
    await cluster.until('get pod mistyped', /ErrImagePull|ImagePullBackOff/);
  } finally {
    await other.plane.stop();
  }
});
