import {
  persistentVolumeClaims,
  pods,
  resourceClaims,
  resourceSlices,
  storageClasses,
} from '../../../client/resources.ts';
import type { PersistentVolumeClaim, Pod } from '../../../generated/types/core-v1.ts';
import type { Device, DeviceClaim, ResourceSlice } from '../../../generated/types/resource-v1.ts';
import type { StorageClass } from '../../../generated/types/storage-v1.ts';
import { deviceSteps, driver, gpu, model, one, seedNodes } from '../../testing/device-steps.ts';
import { SchedulerRig } from '../../testing/scheduler-rig.ts';

let rig: SchedulerRig;

beforeEach(() => {
  rig = new SchedulerRig();
  seedNodes(rig);
});
afterEach(async () => rig.end());

const { slice, claim, user, allocated, free, isPlaced, message, rejected } = deviceSteps(() => rig);

test('a claim is allocated, written and reserved before its pod is bound', async () => {
  slice('n1', [gpu('a', 'small')]);
  slice('n2', [gpu('b', 'large')]);
  claim('c', one(model('large')));
  user('p', ['c']);
  await rig.until('it is placed', () => isPlaced('p'));
  const found = rig.server.get(resourceClaims, 'x/c');
  expect(found?.metadata.finalizers).toEqual(['resource.kubernetes.io/delete-protection']);
  expect(found?.status).toEqual({
    allocation: {
      devices: {
        results: [{ request: 'r', driver, pool: 'n2', device: 'b' }],
        config: [{ source: 'FromClass', opaque: { driver, parameters: { mode: 'fast' } } }],
      },
      nodeSelector: {
        nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In', values: ['n2'] }] }],
      },
      allocationTimestamp: expect.any(String),
    },
    reservedFor: [{ resource: 'pods', name: 'p', uid: rig.get('p')?.metadata.uid }],
  });
  expect(rig.get('p')?.spec.nodeName).toBe('n2');
});

test('a pod whose volume could not be bound at first gets its device with the next attempt', async () => {
  slice('n1', [gpu('a', 'small')]);
  claim('c', one());
  rig.server.seed(storageClasses, {
    metadata: { name: 'late' },
    provisioner: 'folders',
    volumeBindingMode: 'WaitForFirstConsumer',
  } as unknown as StorageClass);
  rig.server.seed(persistentVolumeClaims, {
    metadata: { namespace: 'x', name: 'data' },
    spec: { storageClassName: 'late', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
    status: { phase: 'Pending' },
  } as unknown as PersistentVolumeClaim);
  rig.transport.conflicts.set('update persistentvolumeclaims', 1);
  rig.pod('p', 0, '1', undefined, {
    resourceClaims: [{ name: 'c', resourceClaimName: 'c' }],
    volumes: [{ name: 'data', persistentVolumeClaim: { claimName: 'data' } }],
  } as Partial<Pod['spec']>);
  const data = (): PersistentVolumeClaim | undefined => rig.server.get(persistentVolumeClaims, 'x/data');
  await rig.until('a node is chosen for its volume', () => data()?.metadata.annotations !== undefined);
  rig.server.change(persistentVolumeClaims, 'x/data', (held) => ({ ...held, status: { phase: 'Bound' as const } }));
  await rig.until('it is placed', () => isPlaced('p'));
  expect(allocated('c')).toEqual(['r=n1/a']);
});

test('detects an unsatisfiable request before trying all choices for the others', async () => {
  slice(
    'n1',
    Array.from({ length: 24 }, (_, index) => gpu(`g${index}`, 'small')),
  );
  claim('c', {
    requests: [
      ...(one({ count: 12 }).requests ?? []),
      { name: 'n', exactly: { deviceClassName: 'gpu', ...model('nic') } },
    ],
  });
  user('p', ['c']);
  await rejected('p', 'cannot allocate all claims');
  expect(message('p')).not.toContain('given up');
});

test('no device is allocated twice; a pod waits until one is free', async () => {
  slice('n1', [gpu('a', 'small')]);
  for (const name of ['first', 'second']) {
    claim(name, one());
    user(name, [name]);
  }
  await rig.until('one is placed', () => isPlaced('first') || isPlaced('second'));
  const [winner, other] = isPlaced('first') ? ['first', 'second'] : ['second', 'first'];
  await rejected(other, 'cannot allocate all claims');
  free(winner);
  await rig.until('the other is placed', () => isPlaced(other));
});

test('pods can share a claim, on the node of its devices', async () => {
  slice('n2', [gpu('a', 'small')]);
  claim('c', one());
  for (const name of ['p', 'q']) user(name, ['c']);
  await rig.until('both are placed', () => isPlaced('p') && isPlaced('q'));
  expect([rig.get('p')?.spec.nodeName, rig.get('q')?.spec.nodeName]).toEqual(['n2', 'n2']);
  expect(rig.server.get(resourceClaims, 'x/c')?.status.reservedFor).toHaveLength(2);
});

test('chooses the first available alternative, and all devices in allocationMode All', async () => {
  slice('n1', [gpu('a', 'small'), gpu('b', 'small')]);
  claim('c', {
    requests: [
      {
        name: 'r',
        firstAvailable: [
          { name: 'best', deviceClassName: 'gpu', ...model('large') },
          { name: 'rest', deviceClassName: 'gpu', allocationMode: 'All' },
        ],
      },
    ],
  });
  user('p', ['c']);
  await rig.until('it is placed', () => isPlaced('p'));
  expect(allocated('c')).toEqual(['r/rest=n1/a', 'r/rest=n1/b']);
});

test('constraints apply across requests', async () => {
  slice('n1', [gpu('a', 'x'), gpu('b', 'y'), gpu('c', 'y')]);
  claim('c', {
    requests: ['r', 's'].map((name) => ({ name, exactly: { deviceClassName: 'gpu' } })),
    constraints: [{ requests: [], matchAttribute: `${driver}/model` }],
  });
  user('p', ['c']);
  await rig.until('it is placed', () => isPlaced('p'));
  expect(allocated('c')).toEqual(['r=n1/b', 's=n1/c']);
});

test('admin access also gets devices in use', async () => {
  slice('n1', [gpu('a', 'x')]);
  claim('worker', one());
  user('worker', ['worker']);
  await rig.until('the worker has the device', () => isPlaced('worker'));
  claim('monitor', one({ adminAccess: true, allocationMode: 'All' }));
  user('monitor', ['monitor']);
  await rig.until('the monitor has it, too', () => isPlaced('monitor'));
  expect(allocated('monitor')).toEqual(['r=n1/a']);
});

test('only the latest complete generation of a pool counts; taints need a toleration', async () => {
  slice('n1', [gpu('old', 'x')]);
  slice('n1', [gpu('new', 'x', { taints: [{ key: 'broken', effect: 'NoSchedule' }] })], {
    generation: 2,
    resourceSliceCount: 2,
  });
  await rig.pass(1);
  claim('c', one());
  claim('d', one({ tolerations: [{ key: 'broken', operator: 'Exists' }] }));
  user('p', ['c']);
  user('q', ['d']);
  await rejected('p', 'cannot allocate all claims');
  await rejected('q', 'cannot allocate all claims');
  rig.server.change(resourceSlices, 'n1-2', (found) => ({
    ...found,
    spec: { ...found.spec, pool: { ...found.spec.pool, resourceSliceCount: 1 } },
  }));
  await rig.until('the pod that tolerates it is placed', () => isPlaced('q'));
  expect(allocated('d')).toEqual(['r=n1/new']);
  expect(isPlaced('p')).toBe(false);
});

test('allocates partitions of a device while their shared counters suffice', async () => {
  const uses = (memory: string): Partial<Device> => ({
    consumesCounters: [{ counterSet: 'card', counters: { memory: { value: memory } } }],
  });
  const pool = { generation: 1, resourceSliceCount: 2 };
  slice(
    'n1',
    [gpu('half-1', 'part', uses('20Gi')), gpu('half-2', 'part', uses('20Gi')), gpu('whole', 'all', uses('40Gi'))],
    pool,
  );
  rig.server.seed(resourceSlices, {
    apiVersion: 'resource.k8s.io/v1',
    kind: 'ResourceSlice',
    metadata: { name: 'n1-counters' },
    spec: {
      driver,
      nodeName: 'n1',
      pool: { name: 'n1', ...pool },
      sharedCounters: [{ name: 'card', counters: { memory: { value: '40Gi' } } }],
    },
  } as unknown as ResourceSlice);
  claim('first', one(model('part')));
  user('p', ['first']);
  await rig.until('a half is given', () => isPlaced('p'));
  claim('all', one(model('all')));
  user('q', ['all']);
  await rejected('q', 'cannot allocate all claims');
  claim('second', one());
  user('r', ['second']);
  await rig.until('the other half is given', () => isPlaced('r'));
  expect([allocated('first'), allocated('second')]).toEqual([['r=n1/half-1'], ['r=n1/half-2']]);
  free('first');
  free('second');
  await rig.until('the whole device is given when both are free', () => isPlaced('q'));
  // Both halves in one claim would fit, a half and the whole would not.
  free('all');
  const both = (...models: readonly string[]): DeviceClaim => ({
    requests: models.map((each, index) => ({ name: `r${index}`, exactly: { deviceClassName: 'gpu', ...model(each) } })),
  });
  claim('mixed', both('part', 'all'));
  user('s', ['mixed']);
  await rejected('s', 'cannot allocate all claims');
  claim('halves', both('part', 'part'));
  user('t', ['halves']);
  await rig.until('both halves are given', () => isPlaced('t'));
});

test("a selector that fails on one node's device makes the pod unschedulable on all nodes", async () => {
  slice('n1', [gpu('a', 'small')]);
  slice('n2', [{ name: 'b' }]);
  await rig.pass(1);
  claim('c', one(model('small')));
  user('p', ['c']);
  await rejected('p', `claim x/c: selector #0 on device ${driver}/n2/b: CEL runtime error: no such key: model`);
});

/** A gated pod has neither a condition nor an event, so that cluster autoscalers ignore it. */
async function expectGated(name: string): Promise<void> {
  await rig.pass(5);
  expect(rig.get(name)?.status).toEqual({ phase: 'Pending' });
  expect(rig.count(`FailedScheduling ${name}`)).toBe(0);
}

test('waits for a missing claim, and reports a missing class', async () => {
  user('p', ['absent']);
  await expectGated('p');
  claim('absent', one({ deviceClassName: 'nothing' }));
  await rejected('p', 'request r: device class nothing does not exist. no new claims to deallocate, preemption: 0/');
});

test('a pod waits for the claim of its template', async () => {
  slice('n1', [gpu('a', 'x')]);
  rig.pod('p', 0, '1', undefined, { resourceClaims: [{ name: 'mine', resourceClaimTemplateName: 't' }] });
  await expectGated('p');
  claim('p-mine', one());
  const pod = rig.get('p');
  rig.server.change(resourceClaims, 'x/p-mine', (made) => ({
    ...made,
    metadata: {
      ...made.metadata,
      ownerReferences: [{ apiVersion: 'v1', kind: 'Pod', name: 'p', uid: pod?.metadata.uid ?? '', controller: true }],
    },
  }));
  rig.server.change(pods, 'x/p', (found) => ({
    ...found,
    status: { ...found.status, resourceClaimStatuses: [{ name: 'mine', resourceClaimName: 'p-mine' }] },
  }));
  await rig.until('it is placed', () => isPlaced('p'));
});

test("a claim is deallocated when its only pod cannot use the devices' node", async () => {
  slice('n1', [gpu('a', 'x')]);
  slice('n2', [gpu('b', 'x')]);
  claim('c', one());
  rig.pod('p', 0, '1', undefined, {
    nodeSelector: { 'kubernetes.io/hostname': 'n2' },
    resourceClaims: [{ name: 'c', resourceClaimName: 'c' }],
  });
  rig.server.change(resourceClaims, 'x/c', (found) => ({
    ...found,
    status: {
      allocation: {
        devices: { results: [{ request: 'r', driver, pool: 'n1', device: 'a' }] },
        nodeSelector: {
          nodeSelectorTerms: [{ matchFields: [{ key: 'metadata.name', operator: 'In' as const, values: ['n1'] }] }],
        },
      },
    },
  }));
  await rig.until('it is placed', () => isPlaced('p'));
  expect(allocated('c')).toEqual(['r=n2/b']);
});
