/** A user without root fills three nodes with 110 pods each, under the lowest default limits of distributions. */
import { readFileSync, statSync } from 'node:fs';
import type { Pod } from '../../pkg/generated/types/core-v1.ts';
import { TestCluster } from '../support/test-cluster.ts';
import { OrdinaryUser } from '../support/ordinary-user.ts';

jest.setTimeout(1_800_000);

const podCapacity = 3 * 110;
/** The kernel counts keys and processes for each user ID, so no other test may run as this user at the same time. */
const user = new OrdinaryUser({ simulatedUid: 4323 });
/** The kernel's default for open files, and systemd's TasksMax for a user if kernel.pid_max is 32768. */
const cluster = new TestCluster({ user, wrapper: ['prlimit', '--nofile=1024:4096', '--nproc=10813'] });
/** The kernel also enforces these for each user namespace, so the host's own limits can stay as they are. */
const limitInotify = 'cd /proc/sys/user && echo 128 > max_inotify_instances && echo 8192 > max_inotify_watches';

afterAll(() => cluster.remove());

function keysOfUser(): number {
  const { uid } = statSync(cluster.home);
  const row = new RegExp(`^ *${uid}: +\\d+ \\d+/\\d+ (\\d+)/`, 'm').exec(readFileSync('/proc/key-users', 'utf8'));
  return Number(row?.[1] ?? 0);
}

async function allPods(): Promise<readonly Pod[]> {
  return (JSON.parse(await cluster.kubectl('get', 'pods', '--all-namespaces', '-o', 'json')) as { items: Pod[] }).items;
}

const deployment = (replicas: number): string => `
apiVersion: apps/v1
kind: Deployment
metadata: {name: many}
spec:
  replicas: ${replicas}
  progressDeadlineSeconds: 1500
  selector: {matchLabels: {app: many}}
  template:
    metadata: {labels: {app: many}}
    spec:
      tolerations: [{key: node-role.kubernetes.io/control-plane}]
      containers: [{name: sleep, image: busybox, imagePullPolicy: IfNotPresent, command: [sleep, infinity]}]
`;

test('every node runs 110 pods, which take no kernel keys', async () => {
  await cluster.create('--workers=2');
  await cluster.coxswain(['shell', 'm-k8s', '--', 'sh', '-c', limitInotify]);
  const keysBefore = keysOfUser();
  await cluster.apply(deployment(podCapacity - (await allPods()).length));
  await cluster.kubectl('rollout', 'status', 'deployment/many', '--timeout=1500s');

  const pods = await allPods();
  expect(pods.filter(({ status }) => status.phase === 'Running')).toHaveLength(podCapacity);
  const containers = pods.flatMap(({ metadata, status }) =>
    metadata.namespace === 'default' ? (status.containerStatuses ?? []) : [],
  );
  expect(containers.filter(({ restartCount }) => restartCount > 0)).toEqual([]);
  expect(keysOfUser()).toBeLessThanOrEqual(keysBefore);
  expect(await cluster.kubectl('exec', 'deployment/many', '--', 'echo', 'hello')).toBe('hello\n');
});
