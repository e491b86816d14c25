import { keyOf, type Resource } from '../client/resource.ts';
import {
  controllerRevisions,
  daemonSets,
  events,
  jobs,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  resourceQuotas,
  statefulSets,
  volumeAttachments,
} from '../client/resources.ts';
import { runTrial } from '../client/testing/idempotence/conflicts.ts';
import { MemoryCluster } from '../client/testing/idempotence/memory-cluster.ts';
import { change, changeAll, create, inOrder, type Step } from '../client/testing/idempotence/steps.ts';
import { cleanupTrials } from './testing/idempotence/cleanup-trials.ts';
import { type ControllerTrial, managerOf } from './testing/idempotence/controller-trial.ts';
import { nodeTrials } from './testing/idempotence/node-trials.ts';
import { usualOptions } from './testing/idempotence/options.ts';
import { workloadTrials } from './testing/idempotence/workload-trials.ts';

// In each test, the requests for one object fail, usually forever. The rest of the work must not notice.

const options = usualOptions();
const trials = { ...workloadTrials, ...nodeTrials };

/** Runs a controller for one trial before each step, and once more after the last. */
async function run(name: string, trial: ControllerTrial, ...steps: readonly Step[]): Promise<MemoryCluster> {
  const cluster = new MemoryCluster();
  for (const step of [trial.start, ...steps]) {
    await step(cluster);
    await runTrial(cluster, managerOf([name], options), trial);
  }
  return cluster;
}
const usual = (name: string, ...steps: readonly Step[]): Promise<MemoryCluster> =>
  run(name, trials[name] as ControllerTrial, ...steps);

const deny =
  (request: RegExp): Step =>
  ({ server }) =>
    server.failNext(Infinity, 403, 'Forbidden', (method, path) => request.test(`${method} ${path}`));
const denyFirstPod =
  (method: string): Step =>
  (cluster) =>
    deny(new RegExp(`^${method} .*/${cluster.server.all(pods)[0]?.metadata.name ?? ''}$`))(cluster);
const names = ({ server }: MemoryCluster, resource: Resource): readonly string[] =>
  server.all(resource).map(({ metadata }) => metadata.name ?? '');
const running = (nodeName: string, more: object = {}): object => ({
  spec: { nodeName, containers: [], ...more },
  status: { phase: 'Running' },
});

test('the pod garbage collector deletes the other pods', async () => {
  const start = inOrder(create(pods, 'a', running('gone')), create(pods, 'b', running('gone')), deny(/pods\/a/));
  expect(names(await run('pod-garbage-collector-controller', { start, seconds: 90 }), pods)).toEqual(['a']);
});

test('a Job releases its other pods', async () => {
  const succeed = changeAll(pods, { status: { phase: 'Succeeded' } });
  const { server } = await usual('job-controller', inOrder(denyFirstPod('PATCH'), succeed));
  expect(server.get(jobs, 'default/web')?.status).toMatchObject({ succeeded: 1 });
});

test('a suspended Job reports a pod that it cannot delete', async () => {
  const suspend = change(jobs, 'web', { spec: { suspend: true } });
  const { server } = await usual('job-controller', inOrder(denyFirstPod('DELETE'), suspend));
  expect(server.get(jobs, 'default/web')?.status).toMatchObject({ active: 1, conditions: [{ type: 'Suspended' }] });
});

test.each([
  ['daemonset-controller', daemonSets as Resource],
  ['statefulset-controller', statefulSets as Resource],
])('%s writes its status although it cannot delete an old revision', async (name, resource) => {
  const template = { metadata: { labels: { app: 'web' } }, spec: { containers: [{ name: 'web', image: 'web:2' }] } };
  const cluster = await usual(
    name,
    inOrder(deny(/^DELETE .*controllerrevisions/), change(resource, 'web', { spec: { template } })),
    change(resource, 'web', { spec: { minReadySeconds: 1 } }),
  );
  expect(names(cluster, controllerRevisions)).toHaveLength(2);
  expect(cluster.server.all(resource)).toMatchObject([{ status: { observedGeneration: 3 } }]);
});

test('a StatefulSet creates the other claims of a pod', async () => {
  const volumeClaimTemplates = ['a', 'b'].map((name) => ({ metadata: { name }, spec: {} }));
  const cluster = await usual(
    'statefulset-controller',
    inOrder(
      create(persistentVolumeClaims, 'a-web-2', { metadata: { deletionTimestamp: '2030-01-09T12:00:00Z' }, spec: {} }),
      change(statefulSets, 'web', { spec: { replicas: 3, volumeClaimTemplates } }),
    ),
  );
  expect(names(cluster, persistentVolumeClaims)).toContain('b-web-2');
});

test('the pods of a dead node become unready although the node cannot be tainted', async () => {
  const trial = trials['node-lifecycle-controller'] as ControllerTrial;
  const start = inOrder(trial.start as Step, deny(/^PATCH .*nodes\/node-2$/));
  const { server } = await run('node-lifecycle-controller', { ...trial, start });
  expect(server.get(pods, 'default/web-2')?.status.conditions).toMatchObject([{ type: 'Ready', status: 'False' }]);
});

test('a volume is attached to a node although it cannot be detached from another', async () => {
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }];
  const user = (node: string): Step =>
    inOrder(create(nodes, node, { spec: {}, status: {} }), create(pods, node, running(node, { volumes })));
  const volume = create(persistentVolumes, 'one', {
    spec: {
      accessModes: ['ReadWriteMany'],
      csi: { driver: 'disk.com', volumeHandle: 'h' },
      claimRef: { namespace: 'default', name: 'data' },
    },
    status: { phase: 'Bound' },
  });
  const { server } = await run(
    'persistentvolume-attach-detach-controller',
    { start: inOrder(volume, user('a')) },
    inOrder(deny(/^DELETE/), (cluster) => cluster.server.remove(pods, 'default/a'), user('b')),
  );
  expect(server.all(volumeAttachments).map(({ spec }) => spec.nodeName)).toEqual(['a', 'b']);
});

test('quotas are counted although a resource that some of them name cannot be listed', async () => {
  const quota = (name: string, hard: object): Step => create(resourceQuotas, name, { spec: { hard }, status: {} });
  const start = inOrder(
    deny(/^GET \/apis\/batch\/v1\/jobs/),
    create(pods, 'web', running('a')),
    ...['a', 'b', 'c', 'd', 'e'].map((name) => quota(name, { pods: '5', 'count/jobs.batch': '5' })),
    quota('f', { pods: '5' }),
  );
  const { server } = await run('resourcequota-controller', { start });
  for (const found of server.all(resourceQuotas))
    expect([keyOf(found), found.status?.used]).toEqual([keyOf(found), { pods: '1' }]);
});

test('an autoscaler scales at once although its target has just changed', async () => {
  const name = 'horizontal-pod-autoscaler-controller';
  const conflict: Step = ({ server }) =>
    server.failNext(1, 409, 'Conflict', (method, path) => method === 'PUT' && path.endsWith('/scale'));
  const { server } = await run(name, { start: inOrder(cleanupTrials[name]?.start as Step, conflict), seconds: 20 });
  expect(server.all(events).map(({ reason }) => reason)).toEqual(['SuccessfulRescale']);
});
