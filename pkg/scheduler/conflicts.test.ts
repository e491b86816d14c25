import { claimFinalizer } from '../api/devices/resource-claims.ts';
import { checkDns1123Subdomain } from '../api/names.ts';
import { runServices } from '../base/lifecycle.ts';
import {
  deviceClasses,
  namespaces,
  nodes,
  persistentVolumeClaims,
  persistentVolumes,
  pods,
  resourceClaims,
  resourceSlices,
  storageClasses,
} from '../client/resources.ts';
import type { Trial } from '../client/testing/idempotence/component-idempotence.ts';
import { runTrial, testConflicts } from '../client/testing/idempotence/conflicts.ts';
import { type Component, MemoryCluster } from '../client/testing/idempotence/memory-cluster.ts';
import { change, create, inOrder, remove, type Step } from '../client/testing/idempotence/steps.ts';
import { uncoveredWrites } from '../client/testing/idempotence/uncovered-writes.ts';
import { buildScheduler } from './scheduler-parts.ts';

const scheduler: Component = (client, deps, signal) => {
  const parts = buildScheduler(client, 'host', deps);
  return runServices([...parts.informers, parts.scheduler], signal);
};

const node = inOrder(
  create(namespaces, 'default'),
  create(nodes, 'one', { spec: {}, status: { allocatable: { cpu: '2', memory: '4Gi', pods: '10' } } }),
);
const pod = (name: string, requests: object, spec: object = {}): Step =>
  create(pods, name, {
    spec: { schedulerName: 'default-scheduler', containers: [{ name: 'c', resources: { requests } }], ...spec },
    status: { phase: 'Pending' },
  });
const gpu = inOrder(
  create(deviceClasses, 'gpu', { spec: { extendedResourceName: 'example.com/gpu' } }),
  create(resourceSlices, 'one', {
    spec: {
      driver: 'gpu.com',
      nodeName: 'one',
      pool: { name: 'one', generation: 1, resourceSliceCount: 1 },
      devices: [{ name: 'a' }],
    },
  }),
);
const claimSpec = { devices: { requests: [{ name: 'r', exactly: { deviceClassName: 'gpu' } }] } };
const claimUser = pod('user', {}, { resourceClaims: [{ name: 'gpu', resourceClaimName: 'gpu' }] });
const elsewhere = {
  devices: { results: [{ request: 'r', driver: 'gpu.com', pool: 'gone', device: 'a' }] },
  nodeSelector: { nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['gone'] }] }] },
};
const storage = { accessModes: ['ReadWriteOnce'], storageClassName: 'late' };

/** Terminates deleted pods, and completes the binding of a reserved volume. */
const others: Step = (cluster) => {
  const { server } = cluster;
  for (const { metadata } of server.all(pods))
    if (metadata.deletionTimestamp !== undefined) remove(pods, metadata.name ?? '')(cluster);
  if (server.get(persistentVolumes, 'disk')?.spec.claimRef !== undefined)
    change(persistentVolumeClaims, 'data', {
      metadata: { annotations: { 'pv.kubernetes.io/bind-completed': 'yes' } },
      spec: { volumeName: 'disk' },
      status: { phase: 'Bound' },
    })(cluster);
};

const starts: Readonly<Record<string, Step>> = {
  preemption: inOrder(
    pod('cheap', { cpu: '2' }, { nodeName: 'one' }),
    pod('important', { cpu: '1' }, { priority: 1000 }),
  ),
  'a pod that does not fit': pod('large', { cpu: '3' }),
  'a volume': inOrder(
    create(storageClasses, 'late', { provisioner: 'disk.com', volumeBindingMode: 'WaitForFirstConsumer' }),
    create(persistentVolumes, 'disk', {
      spec: { ...storage, capacity: { storage: '1Gi' } },
      status: { phase: 'Available' },
    }),
    create(persistentVolumeClaims, 'data', {
      spec: { ...storage, resources: { requests: { storage: '1Gi' } } },
      status: { phase: 'Pending' },
    }),
    pod('user', {}, { volumes: [{ name: 'v', persistentVolumeClaim: { claimName: 'data' } }] }),
  ),
  'a device': inOrder(gpu, create(resourceClaims, 'gpu', { spec: claimSpec, status: {} }), claimUser),
  'a device of another node': inOrder(
    gpu,
    create(resourceClaims, 'gpu', {
      metadata: { finalizers: [claimFinalizer] },
      spec: claimSpec,
      status: { allocation: elsewhere },
    }),
    claimUser,
  ),
};
const trials = Object.entries(starts).map(([name, step]): readonly [string, Trial] => [
  name,
  { start: inOrder(node, step), others },
]);

for (const [name, trial] of trials) testConflicts(name, scheduler, trial);

const extended = (name: string): Trial => ({
  start: inOrder(node, gpu, pod(name, { 'example.com/gpu': '1' })),
  others,
});

test('every write is covered', async () => {
  // The next test includes this conflict, after which the scheduler removes the claim again.
  const conflict: Step = ({ server }) => server.failNext(1, 409, 'Conflict', (_, url) => url.endsWith('/user/status'));
  const undone = { others, start: inOrder(extended('user').start as Step, conflict) };
  const cases = [...trials.map(([, trial]) => trial), undone].map((trial) => [scheduler, trial] as const);
  // The count of a repeated Event is not part of the state that the trials compare.
  expect(await uncoveredWrites(__dirname, cases)).toEqual([expect.stringMatching(/^framework.pod-events/)]);
});

// The name of the claim is random, so the states of two runs differ.
test.each(['x', 'e.', '.o'])(
  'an extended resource gets one claim with a valid name after any conflict',
  async (filler) => {
    const trial = extended(`${'p'.padEnd(252, filler)}z`);
    for (let atWrite = 0; ; atWrite++) {
      const cluster = new MemoryCluster();
      await trial.start(cluster);
      await runTrial(cluster, scheduler, trial, { kind: 'conflicting', atWrite });
      const names = cluster.server.all(resourceClaims).map(({ metadata }) => metadata.name ?? '');
      expect(names.map(checkDns1123Subdomain)).toEqual([[]]);
      expect(cluster.server.all(pods)).toMatchObject([
        { spec: { nodeName: 'one' }, status: { extendedResourceClaimStatus: { resourceClaimName: names[0] } } },
      ]);
      if (cluster.traffic.failed.size === 0) break;
    }
  },
);
