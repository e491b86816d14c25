import { afterAll, expect, test } from '@jest/globals';
import { apply, eventually, kubectl, clusterNode, pods, readyPods, tryKubectl } from './cluster.ts';
import { useCluster } from './use-cluster.ts';

useCluster('destructive');

const count = 100;
const startMs = 900_000;
const membersMetricsPorts: readonly number[] = [2381, 2481, 2581];

/**
 * Returns the number of leader changes that each etcd member has seen. A member that lost contact to its leader counts
 * a change even if the leader stays the same.
 */
async function leaders(): Promise<readonly string[]> {
  return Promise.all(
    membersMetricsPorts.map(async (port) => {
      const { stdout } = await clusterNode('m-k8s').exec([
        'curl',
        '-sS',
        '--max-time',
        '20',
        `http://127.0.0.1:${port}/metrics`,
      ]);
      const seen = /^etcd_server_leader_changes_seen_total (\d+)$/m.exec(stdout)?.[1];
      if (seen === undefined) throw new Error(`the member on port ${port} does not report leader changes`);
      return seen;
    }),
  );
}

/** Returns the containers of the control plane with their restart counts. */
async function controlPlane(): Promise<readonly string[]> {
  const rows = await pods('tier=control-plane', 'kube-system');
  return rows
    .flatMap((row) =>
      (row.status.containerStatuses ?? []).map(
        (status) => `${status.name} ${status.containerID} ${status.restartCount}`,
      ),
    )
    .sort();
}

afterAll(async () => {
  await tryKubectl(['delete', 'deployment', 'load', '--ignore-not-found']);
});

test(
  'starting and deleting a hundred pods at once does not disturb the control plane',
  async () => {
    const [containers, seen] = [await controlPlane(), await leaders()];
    expect(containers).toHaveLength(6);
    await apply(`apiVersion: apps/v1
kind: Deployment
metadata: {name: load}
spec:
  replicas: ${count}
  selector: {matchLabels: {app: load}}
  template:
    metadata: {labels: {app: load}}
    spec:
      terminationGracePeriodSeconds: 1
      containers: [{name: main, image: "busybox:1.35", command: [sleep, "3600"]}]
`);
    await readyPods('app=load', count, 'default', startMs);
    await kubectl('delete', 'deployment', 'load');
    await eventually(
      'the pods are gone',
      () => pods('app=load'),
      (rows) => rows.length === 0,
      startMs,
    ).catch(async (cause: unknown) => {
      // The next file replaces the cluster, with its logs.
      const events = await kubectl('get', 'events', '--field-selector=type=Warning');
      throw new Error(`some pods remain, with these warnings:\n${events}`, { cause });
    });
    expect(await controlPlane()).toEqual(containers);
    expect(await leaders()).toEqual(seen);
  },
  2 * startMs,
);
