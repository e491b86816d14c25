// Runs checkpoints and rollbacks on the real in-memory storage, with a node that records its calls.
import { MemoryStorage } from '../../apiserver/storage/memory-storage.ts';
import { VirtualClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import type { Lease } from '../../generated/types/coordination-v1.ts';
import type { Endpoints, Node, Pod } from '../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import type { ClusterAgents, NodeCalls, NodeExpectations } from './contracts.ts';
import { MemoryCheckpoints } from '../../node/checkpoint/objects/memory-checkpoints.fixture.ts';
import { MemoryObjectStore } from '../../node/checkpoint/objects/memory-store.ts';
import { ObjectSession } from '../../node/checkpoint/objects/object-session.ts';
import { objectsIn } from './stored/object-store.ts';
import { rollBack } from './roll-back.ts';
import { deleteCheckpoint, takeCheckpoint } from './take-checkpoint.ts';

const volumePath = '/var/lib/coxswain/volumes/pvc-1';
const ready = [{ type: 'Ready', status: 'True' }];
const container = { name: 'main', restartCount: 1, containerID: 'containerd://first' };
const running = { phase: 'Running', conditions: ready, podIPs: [{ ip: '10.0.0.1' }], containerStatuses: [container] };
const volumes = [
  { name: 'data', persistentVolumeClaim: { claimName: 'data' } },
  { name: 'config', configMap: { name: 'config' } },
  { name: 'token', projected: { sources: [{ secret: { name: 'token' } }] } },
];
const podSpec = { nodeName: 'node', containers: [{ name: 'main' }], volumes };
const webReference = { kind: 'Pod', uid: 'web' };
const deletionTimestamp = '2027-01-01T00:00:00Z';

let clock: VirtualClock;
let storage: MemoryStorage;
let store: MemoryObjectStore;
let checkpoints: MemoryCheckpoints;
let calls: string[];
let changedVolumes: string[];
let expectations: NodeExpectations;
let discovered: string[];
let notes: string[];
let unchangedSandboxes: string[];
let images: { readonly [Name in keyof ClusterAgents['images']]: jest.Mock };
let node: NodeCalls;

/** `id` is NAMESPACE/NAME or NAME. The UID is the name, unless `fields` has one. Null deletes the object. */
function set(collection: string, id: string, fields: JsonObject | null = {}) {
  const [name = '', namespace] = id.split('/').reverse();
  const prefix = `/registry/${collection}`;
  const resource = { name: collection, prefix, group: '', kind: '', namespaced: id !== name, storageVersion: 'v1' };
  const object = { ...fields, metadata: { namespace, name, uid: name, ...(fields?.['metadata'] as JsonObject) } };
  storage.overwrite(resource, { namespace: namespace ?? '', name }, fields === null ? undefined : object);
}

const setWeb = (fields: JsonObject = {}) => set('pods', 'shop/web', { spec: podSpec, status: running, ...fields });
const get = async <T>(key: string) => (await store.read()).get(key)?.object as T;
const writes = () => calls.filter((call) => /^(put|delete) /.test(call));

function setLease(id: string, holderIdentity: string) {
  const renewTime = new Date(clock.nowMs()).toISOString();
  set('leases', id, { spec: { holderIdentity, leaseDurationSeconds: 15, renewTime } });
}

const leaseHolder = async (id: string) => (await get<Lease>(`leases/${id}`)).spec?.holderIdentity;

function note(call: string, values?: readonly string[]) {
  if (values?.length !== 0) calls.push([call, ...(values ?? [])].join(' '));
}

function recordingNode(): NodeCalls {
  return {
    async stopControllers() {
      note('stop controllers');
      return true;
    },
    pausePods: async (uids) => note('pause', uids),
    resumePods: async () => note('resume pods'),
    startControllers: async () => note('resume'),
    listImages: async () => [],
    recordSandboxes: async (uids) => void unchangedSandboxes.push(...uids),
    checkSandboxes: jest.fn(),
    findForeignVolumes: async () => [],
    shutDownPods: async (_, uids) => note('shut down', uids),
    prepareCopy: jest.fn(),
    discardCopies: async () => note('discard'),
    restoreIdleVolumes: jest.fn(),
    readLateFiles: async () => [],
    writeLateFiles: jest.fn(),
    listPendingBoots: async () => [],
    finishBoots: jest.fn(),
    restorePodFiles: jest.fn(),
    listeningPorts: async () => ({ web: [80, 9999] }),
    async holdStarts() {
      note('hold');
      return true;
    },
    async clearPods(uids, losingSandbox) {
      note('kill', uids);
      note('clear', uids);
      note(
        'remove sandbox',
        uids.filter((uid) => losingSandbox.includes(uid)),
      );
    },
    releaseStarts: async (_, { awaitedPods }) => note(['release', ...awaitedPods].join(' ')),
    end: async () => note('end'),
    copyVolumes: async (_, { volumes: [first] }) => note(`copy ${first?.path} on ${first?.nodes}`),
    syncVolumes: async () => note('sync'),
    removeCopiesExcept: async (ids) => note(`keep ${ids.length} copies`),
    async inspect() {
      const pods = objectsIn<Pod>(await store.read(), 'pods/').filter(({ spec }) => spec.nodeName !== undefined);
      const uids = pods.map(({ metadata }) => String(metadata.uid));
      return { node: 'node', presentPods: uids, unchangedSandboxes, isHeld: true, changedVolumes };
    },
    killPods: async (uids) => note('kill', uids),
    waitForRemoval: async (uids) => note('wait for', uids),
    async restoreVolumes(_, directories) {
      note('restore', directories);
      changedVolumes = [];
    },
    async findDelays(expected) {
      expectations = expected;
      return { silentPods: [], isBehind: false };
    },
  };
}

function agents(nodeName = 'node'): ClusterAgents {
  const client = { raw: async <T>() => ({ resources: discovered.map((name) => ({ name })) }) as T };
  return {
    objects: new ObjectSession({ store, checkpoints, client, clock }),
    images,
    nodes: new Map([[nodeName, node]]),
  };
}

const take = (restartPods = false) =>
  takeCheckpoint(agents(), 'clean', { clock, progress() {}, note() {}, restartPods });

async function checkpoint() {
  await take();
  calls = [];
}

/** Starts a rollback, and returns a function that lets time pass and then tells how far it has come. */
function startRollback(nodeName?: string) {
  let status = '';
  rollBack(agents(nodeName), 'clean', {
    clock,
    progress: (detail) => (status = detail),
    note: (text) => notes.push(text),
  }).then(
    () => (status = 'done'),
    (err: Error) => (status = err.message),
  );
  return async (ms = 500) => {
    await new Promise(setImmediate);
    await clock.advanceAsync(ms);
    return status;
  };
}

const runRollback = () => startRollback()();

function setSlice(address: string) {
  const labels = {
    'kubernetes.io/service-name': 'web',
    'endpointslice.kubernetes.io/managed-by': 'endpointslice-controller.k8s.io',
  };
  const endpoints = [{ addresses: [address], targetRef: webReference }];
  set('endpointslices', 'shop/web', { metadata: { labels }, addressType: 'IPv4', endpoints, ports: [{ port: 80 }] });
}

beforeEach(async () => {
  clock = new VirtualClock();
  storage = new MemoryStorage();
  store = new MemoryObjectStore(storage);
  checkpoints = new MemoryCheckpoints();
  calls = [];
  changedVolumes = [];
  discovered = [];
  notes = [];
  unchangedSandboxes = [];
  images = { save: jest.fn(), restore: jest.fn(), removeExcept: jest.fn() };
  node = recordingNode();
  const write = store.write.bind(store);
  store.write = (changes) => {
    for (const { type, entry } of changes) note(`${type} ${entry.key}`);
    return write(changes);
  };
  set('namespaces', 'shop');
  const status = { conditions: ready, capacity: { cpu: '2' }, allocatable: { cpu: '2' } };
  set('minions', 'node', { metadata: { managedFields: [] }, spec: {}, status });
  const nodeAffinity = {
    required: {
      nodeSelectorTerms: [{ matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: ['node'] }] }],
    },
  };
  const claimRef = { namespace: 'shop', name: 'data' };
  set('persistentvolumes', 'pvc-1', { spec: { local: { path: volumePath }, claimRef, nodeAffinity } });
  set('configmaps', 'shop/config', { data: { color: 'blue' } });
  set('secrets', 'shop/token');
  setWeb();
  await checkpoint();
});

describe('a checkpoint that keeps pods running', () => {
  test('copies the volumes while their pods are paused, and replaces its namesake', async () => {
    await take();
    expect(calls).toEqual(['pause web', `copy ${volumePath} on node`, 'resume pods', 'sync', 'keep 1 copies', 'end']);
  });

  test('that fails frees its space before it resumes the pods, and keeps the earlier one', async () => {
    const ids = await checkpoints.listVolumesIds();
    node.copyVolumes = () => Promise.reject(new Error('the disk is full'));
    await expect(take()).rejects.toThrow('the disk is full');
    expect(calls).toEqual(['pause web', 'discard', 'resume pods', 'end']);
    expect(await checkpoints.listVolumesIds()).toEqual(ids);
  });

  test('is deleted with its volumes', async () => {
    await deleteCheckpoint(agents(), 'clean');
    expect(calls).toEqual(['keep 0 copies']);
    expect(await runRollback()).toBe('the cluster has no checkpoint named "clean"');
  });
});

describe('objects', () => {
  test('are not written if they have not changed', async () => {
    expect(await runRollback()).toBe('done');
    expect(calls).toEqual(['stop controllers', 'hold', 'release', 'resume', 'end']);
    expect(notes).toEqual(['These pods keep running, with their memory: shop/web']);
  });

  test('are deleted before their namespace, and custom resources first', async () => {
    set('namespaces', 'test');
    set('secrets', 'test/new', { metadata: { finalizers: ['keep'] } });
    set('example.com/widgets', 'test/new');
    await runRollback();
    expect(writes()).toEqual([
      'delete example.com/widgets/test/new',
      'delete secrets/test/new',
      'delete namespaces/test',
    ]);
  });

  test('are created after their namespace', async () => {
    set('namespaces', 'shop', null);
    set('secrets', 'shop/token', { type: 'other' });
    await runRollback();
    expect(writes()).toEqual(['put namespaces/shop', 'put secrets/shop/token']);
  });

  test.each([{ uid: 'other' }, { deletionTimestamp }])('with %j are deleted and created again', async (metadata) => {
    set('secrets', 'shop/token', { metadata });
    await runRollback();
    expect(writes()).toEqual(['delete secrets/shop/token', 'put secrets/shop/token']);
  });

  test('that an operator creates meanwhile are deleted too, but not for ever', async () => {
    set('secrets', 'shop/new');
    node.waitForRemoval = async () => set('secrets', 'shop/new');
    expect(await runRollback()).toBe('done');
    expect(writes()).toEqual(Array(4).fill('delete secrets/shop/new'));
  });

  test('of running components are left alone, and expired Events return', async () => {
    set('clusterrolebindings', 'system:controller:job-controller');
    set('events', 'shop/expired');
    await checkpoint();
    set('events', 'shop/expired', null);
    set('events', 'shop/new');
    set('serviceaccounts', 'kube-system/job-controller');
    set('serviceaccounts', 'kube-system/new');
    set('masterleases', '10.0.0.9');
    set('pods', 'kube-system/etcd', {
      metadata: { annotations: { 'kubernetes.io/config.mirror': '1' } },
      spec: { containers: [] },
    });
    await runRollback();
    expect(writes()).toEqual([
      'delete events/shop/new',
      'delete serviceaccounts/kube-system/new',
      'put events/shop/expired',
    ]);
  });

  test('of nodes lose the changes of a test, and keep the status from the kubelet', async () => {
    const heartbeat = { type: 'Ready', status: 'True', lastHeartbeatTime: 'later' };
    const status = { conditions: [heartbeat, { type: 'Custom' }], capacity: { cpu: '4', 'example.com/gpu': '1' } };
    set('minions', 'node', { spec: { taints: [{ key: 'test' }] }, status });
    await runRollback();
    const restored = await get<Node>('minions/node');
    expect(restored.spec).toEqual({});
    expect(restored.status.conditions).toEqual([heartbeat]);
    expect(restored.status.capacity).toEqual({ cpu: '4' });
  });

  test.each([
    { saved: 'web_1', live: 'web_2', restarts: false, holder: 'web_2' },
    { saved: 'node_1', live: 'node_2', restarts: true, holder: 'node_2' },
    { saved: 'web_1', live: 'web_1', restarts: true, holder: '' },
    { saved: 'laptop', live: 'laptop', restarts: true, holder: 'laptop' },
    { saved: 'laptop', live: 'test', restarts: false, holder: '' },
  ])(
    'of a Lease that went from $saved to $live get the holder "$holder"',
    async ({ saved, live, restarts, holder }) => {
      setLease('shop/leader', saved);
      await checkpoint();
      await clock.advanceAsync(60_000);
      setLease('shop/leader', live);
      if (restarts) set('pods', 'shop/web', null);
      await runRollback();
      expect(await leaseHolder('shop/leader')).toBe(holder);
    },
  );

  test.each(['former-pod_1', '0b5ec1de'])('of a Lease that %s no longer renews have no holder', async (holder) => {
    setLease('shop/leader', holder);
    await checkpoint();
    await runRollback();
    expect(await leaseHolder('shop/leader')).toBe('');
  });

  test("of a Lease lose a holder that has its node's name only through hostNetwork", async () => {
    set('namespaces', 'kube-system');
    setWeb({ spec: { ...podSpec, hostNetwork: true } });
    setLease('shop/leader', 'node_1');
    setLease('kube-system/kube-scheduler', 'node_2');
    await checkpoint();
    set('pods', 'shop/web', null);
    await runRollback();
    expect(await leaseHolder('shop/leader')).toBe('');
    expect(await leaseHolder('kube-system/kube-scheduler')).toBe('node_2');
  });

  test('leave the history after twenty rollbacks', async () => {
    const compact = jest.spyOn(storage, 'compact');
    const revision = await storage.currentRevision();
    for (let count = 0; count < 21; count++) {
      await runRollback();
      set('secrets', 'shop/new');
    }
    expect(compact.mock.calls).toEqual([[revision]]);
  });
});

describe('a pod that is to keep running', () => {
  test('whose volume has changed is gone before the volume is restored, and starts afterwards', async () => {
    changedVolumes = [volumePath];
    await runRollback();
    expect(calls).toEqual([
      'stop controllers',
      'hold',
      'kill web',
      'put pods/shop/web',
      'delete pods/shop/web',
      'wait for web',
      `restore ${volumePath}`,
      'put pods/shop/web',
      'release web',
      'resume',
    ]);
  });

  test.each<[string, JsonObject]>([
    ['is terminating', { metadata: { deletionTimestamp } }],
    ['was replaced', { metadata: { uid: 'other' } }],
    ['has another spec', { spec: { ...podSpec, activeDeadlineSeconds: 5 } }],
    ['has failed', { status: { ...running, phase: 'Failed' } }],
    ['is no longer ready', { status: { ...running, conditions: [] } }],
  ])('that %s starts again', async (_, fields) => {
    setWeb(fields);
    expect(await runRollback()).toBe('waiting for pod shop/web (ContainerCreating)');
    const { metadata, spec, status } = await get<Pod>('pods/shop/web');
    expect(metadata.uid).toBe('web');
    expect(metadata.deletionTimestamp).toBeUndefined();
    expect(spec).toEqual(podSpec);
    expect(status).toMatchObject({ phase: 'Pending', conditions: [], containerStatuses: [{ restartCount: 1 }] });
  });

  test('is killed if it is starting without an object', async () => {
    const inspection = { node: 'node', presentPods: ['deleted'], unchangedSandboxes, isHeld: true, changedVolumes };
    jest.spyOn(node, 'inspect').mockResolvedValueOnce(inspection);
    await runRollback();
    expect(calls).toContain('kill deleted');
  });

  test('that mounts a part of a changed volume as a hostPath starts again', async () => {
    setWeb({ spec: { ...podSpec, volumes: [{ name: 'data', hostPath: { path: `${volumePath}/tables` } }] } });
    await checkpoint();
    changedVolumes = [volumePath];
    await runRollback();
    expect(calls).toContain('kill web');
  });

  test('that keeps running gets its labels back, and its endpoints have its present address', async () => {
    setSlice('10.0.0.1');
    set('services/endpoints', 'shop/web', { subsets: [{ addresses: [{ ip: '10.0.0.1', targetRef: webReference }] }] });
    await checkpoint();
    setWeb({ metadata: { labels: { test: 'yes' } }, status: { ...running, podIPs: [{ ip: '10.0.0.2' }] } });
    expect(await runRollback()).toBe('done');
    expect((await get<Pod>('pods/shop/web')).metadata.labels).toBeUndefined();
    expect((await get<EndpointSlice>('endpointslices/shop/web')).endpoints?.[0]?.addresses).toEqual(['10.0.0.2']);
    expect((await get<Endpoints>('services/endpoints/shop/web')).subsets?.[0]?.addresses?.[0]?.ip).toBe('10.0.0.2');
  });

  test('that had completed does not run again, and one that was terminating stays away', async () => {
    setWeb({ status: { phase: 'Succeeded' } });
    set('pods', 'shop/old', { metadata: { deletionTimestamp }, spec: podSpec });
    await checkpoint();
    set('pods', 'shop/web', null);
    expect(await runRollback()).toBe('done');
    expect((await get<Pod>('pods/shop/web')).status).toEqual({ phase: 'Succeeded' });
    expect(await get('pods/shop/old')).toBeUndefined();
  });

  test('that is pending cannot take the place of one that starts again', async () => {
    set('pods', 'shop/pending', { spec: { containers: [] }, status: { phase: 'Pending' } });
    await checkpoint();
    changedVolumes = [volumePath];
    await runRollback();
    expect(writes()).toContain('delete pods/shop/pending');
    expect(writes().slice(-2)).toEqual(['put pods/shop/web', 'put pods/shop/pending']);
  });
});

describe('a checkpoint that restarts pods', () => {
  const keep = (value: string) => ({ metadata: { labels: { 'coxswain.io/keep-running': value } } });

  async function restartingCheckpoint() {
    await checkpoint();
    await checkpoints.save('clean', { ...(await checkpoints.load('clean')), restartPods: true });
    unchangedSandboxes = ['web', 'operator'];
  }

  async function takeAndRestart() {
    const taken = take(true);
    await new Promise(setImmediate);
    await clock.advanceAsync(500);
    expect(calls.slice(-2)).toEqual(['release web', 'resume']);
    setWeb();
    await clock.advanceAsync(500);
    await taken;
  }

  test('shuts them down before it copies, and ends with a rollback', async () => {
    await takeAndRestart();
    expect(calls.slice(0, 4)).toEqual(['stop controllers', 'hold', 'shut down web', `copy ${volumePath} on node`]);
    expect(calls).toContain('clear web');
    expect(node.restorePodFiles).toHaveBeenCalledWith(expect.objectContaining({ hasEmptyDirs: true }), ['web']);
    expect(images.restore).toHaveBeenCalledWith(images.save.mock.lastCall[0], { node: [] }, { keepsNewImages: false });
  });

  test('has what a pod writes while it shuts down', async () => {
    node.shutDownPods = async () => set('configmaps', 'shop/last-words');
    await takeAndRestart();
    expect(await get('configmaps/shop/last-words')).toBeDefined();
  });

  test('does not stop the controllers if the user has no pods', async () => {
    set('pods', 'shop/web', null);
    await take(true);
    expect(calls).not.toContain('stop controllers');
  });

  test('is not taken if a kubelet cannot do that', async () => {
    node.holdStarts = async () => false;
    await expect(take(true)).rejects.toThrow('cannot restart the pods of node');
    expect(calls).toEqual(['stop controllers', 'end']);
  });

  describe.each<[string, JsonObject]>([
    ['the CSI driver disks has its data', { csi: { driver: 'disks' } }],
    ['its data is not on a node', { nfs: { server: 'files', path: '/' } }],
    ['/src is not a data directory on the own disk of node', { hostPath: { path: '/src/' } }],
  ])('with a volume for which "%s"', (reason, source) => {
    const spec = { ...source, claimRef: { namespace: 'shop', name: 'data' } };

    beforeEach(() => {
      node.findForeignVolumes = async (directories) => directories;
      set('persistentvolumes', 'pvc-1', { spec });
    });

    test('fails before it stops anything, and names the label', async () => {
      await expect(take(true)).rejects.toMatchObject({
        message: expect.stringContaining(reason),
        fix: expect.stringContaining('kubectl label pv pvc-1 coxswain.io/keep-running=true'),
      });
      expect(calls).toEqual(['end']);
    });

    test.each([
      ['the volume', () => set('persistentvolumes', 'pvc-1', { spec, ...keep('true') })],
      ['its claim', () => set('persistentvolumeclaims', 'shop/data', keep('true'))],
    ])('succeeds if %s has the label', async (_, label) => {
      label();
      await takeAndRestart();
    });

    test('succeeds if all of its pods keep running', async () => {
      setWeb(keep('true'));
      await take(true);
      expect(calls).toContain('sync');
    });
  });

  test('keeps the object and the address of a pod, and restores its restart count', async () => {
    await restartingCheckpoint();
    const podIPs = [{ ip: '10.0.0.2' }];
    setWeb({ status: { ...running, podIPs, containerStatuses: [{ ...container, restartCount: 5 }] } });
    changedVolumes = [volumePath];
    await runRollback();
    expect(calls.slice(1, -1)).toEqual([
      'hold',
      'kill web',
      'clear web',
      'put pods/shop/web',
      `restore ${volumePath}`,
      'release web',
    ]);
    const { status } = await get<Pod>('pods/shop/web');
    expect(status).toMatchObject({ phase: 'Pending', podIPs, containerStatuses: [{ restartCount: 1 }] });
  });

  test.each<[string, JsonObject, JsonObject, boolean]>([
    ['on the pod', {}, keep('true'), false],
    ['on the namespace', keep('true'), {}, false],
    ['that the pod overrides', keep('true'), keep('false'), true],
  ])('follows a label %s', async (_, namespace, pod, restarts) => {
    set('namespaces', 'shop', namespace);
    setWeb(pod);
    await restartingCheckpoint();
    await runRollback();
    expect(calls.includes('clear web')).toBe(restarts);
  });

  test('follows a label on the workload that controls the pod', async () => {
    const ownedBy = (name: string) => [{ name, uid: name, controller: true }];
    set('deployments', 'shop/front', keep('true'));
    set('replicasets', 'shop/front-1', { metadata: { ownerReferences: ownedBy('front') } });
    setWeb({ metadata: { ownerReferences: ownedBy('front-1') } });
    await restartingCheckpoint();
    expect(await runRollback()).toBe('done');
    expect(calls).not.toContain('kill web');
  });

  test('keeps the volume that a Pending claim with the label has got, and its files', async () => {
    const claim = { ...keep('true'), spec: {}, status: { phase: 'Pending' } };
    set('persistentvolumeclaims', 'shop/results', claim);
    await restartingCheckpoint();
    const claimRef = { namespace: 'shop', name: 'results', uid: 'results' };
    set('persistentvolumes', 'pvc-2', { spec: { local: { path: '/results' }, claimRef } });
    set('persistentvolumeclaims', 'shop/results', { spec: { volumeName: 'pvc-2' }, status: { phase: 'Bound' } });
    const inspect = jest.spyOn(node, 'inspect');
    await runRollback();
    expect(await get('persistentvolumes/pvc-2')).toBeDefined();
    expect(await get('persistentvolumeclaims/shop/results')).toMatchObject({
      ...keep('true'),
      spec: { volumeName: 'pvc-2' },
    });
    expect(inspect.mock.lastCall?.[1].volumes).toContainEqual({ path: '/results', pods: [], isExcluded: true });
  });

  test('names a pod that can write to an inline volume outside the nodes', async () => {
    const containers = [{ name: 'main', volumeMounts: [{ name: 'files' }] }];
    setWeb({ spec: { ...podSpec, containers, volumes: [{ name: 'files', nfs: { server: 'files', path: '/' } }] } });
    await expect(take(true)).rejects.toThrow('the pod shop/web, because it can write to the volume files');
  });

  test('does not trust the readOnly of an NFS PersistentVolume that a pod mounts for writing', async () => {
    const nfs = { server: 'files', path: '/', readOnly: true };
    set('persistentvolumes', 'pvc-1', { spec: { nfs, claimRef: { namespace: 'shop', name: 'data' } } });
    const mounting = (readOnly: boolean) => [{ name: 'main', volumeMounts: [{ name: 'data', readOnly }] }];
    setWeb({ spec: { ...podSpec, containers: mounting(false) } });
    await expect(take(true)).rejects.toThrow('its data is not on a node');
    setWeb({ spec: { ...podSpec, containers: mounting(true) } });
    await takeAndRestart();
  });

  test('tells the nodes which remote storage the checkpoint has exempted', async () => {
    const containers = [{ name: 'main', volumeMounts: [{ name: 'files' }] }];
    const inline = [{ name: 'files', nfs: { server: 'files', path: '/kept' } }];
    set('pods', 'shop/kept', { ...keep('true'), spec: { nodeName: 'node', containers, volumes: inline } });
    set('persistentvolumes', 'labelled', { ...keep('true'), spec: { csi: { driver: 'disks', volumeHandle: 'a' } } });
    set('persistentvolumes', 'read', { spec: { csi: { driver: 'disks', volumeHandle: 'b', readOnly: true } } });
    await restartingCheckpoint();
    set('persistentvolumes', 'later', { ...keep('true'), spec: { csi: { driver: 'disks', volumeHandle: 'c' } } });
    const inspect = jest.spyOn(node, 'inspect');
    await runRollback();
    expect(inspect.mock.lastCall?.[1].exemptStorage).toEqual(['csi://disks/a', 'nfs://files/kept']);
  });

  test("tells an add-on from a user's critical pod in kube-system", async () => {
    for (const name of ['coxswain', 'operator']) {
      const spec = { nodeName: 'node', priority: 2e9, containers: [{ command: [name] }] };
      set('pods', `kube-system/${name}`, { spec, status: running });
    }
    await restartingCheckpoint();
    await runRollback();
    expect(
      calls
        .find((call) => call.startsWith('clear'))
        ?.split(' ')
        .sort(),
    ).toEqual(['clear', 'operator', 'web']);
  });

  test('restarts a CSI driver after the removal of the pods that may need it', async () => {
    setWeb({ spec: { ...podSpec, volumes: [{ hostPath: { path: '/var/lib/kubelet/plugins' } }] } });
    await restartingCheckpoint();
    set('pods', 'shop/new', { spec: podSpec });
    await runRollback();
    expect(calls.filter((call) => /^(kill|wait)/.test(call))).toEqual(['kill new', 'wait for new', 'kill web']);
  });

  test('gives a new sandbox to a pod whose own is not known to be unchanged', async () => {
    await restartingCheckpoint();
    unchangedSandboxes = [];
    await runRollback();
    expect(calls).toContain('remove sandbox web');
    expect(writes()).not.toContain('delete pods/shop/web');
    expect((await get<Pod>('pods/shop/web')).status?.podIPs).toBeUndefined();
  });

  test.each<JsonObject>([
    { capabilities: { add: ['NET_ADMIN'] } },
    { capabilities: { add: ['SYS_ADMIN'] } },
    { privileged: true },
  ])('gives a new sandbox to a pod with %j', async (securityContext) => {
    setWeb({ spec: { ...podSpec, initContainers: [{ securityContext }] } });
    await restartingCheckpoint();
    await runRollback();
    expect(calls).toContain('remove sandbox web');
    expect(writes()).not.toContain('delete pods/shop/web');
  });

  test('removes a published endpoint whose pod gets a new sandbox', async () => {
    set('services/specs', 'shop/web', { spec: { publishNotReadyAddresses: true } });
    setSlice('10.0.0.1');
    await restartingCheckpoint();
    unchangedSandboxes = [];
    await runRollback();
    expect((await get<EndpointSlice>('endpointslices/shop/web')).endpoints).toHaveLength(0);
  });

  test.each([false, true])('keeps an endpoint only if publishNotReadyAddresses is true (%s)', async (isPublished) => {
    set('services/specs', 'shop/web', { spec: { publishNotReadyAddresses: isPublished } });
    setSlice('10.0.0.1');
    await restartingCheckpoint();
    await runRollback();
    expect((await get<EndpointSlice>('endpointslices/shop/web')).endpoints).toHaveLength(isPublished ? 1 : 0);
  });

  test('reports a pod that fails for good', async () => {
    await restartingCheckpoint();
    const advance = startRollback();
    await advance();
    setWeb({ status: { phase: 'Failed' } });
    expect(await advance()).toBe('pod shop/web has failed after its restart');
  });

  test('skips the runs that a CronJob has missed', async () => {
    clock = new VirtualClock(Date.parse('2027-01-01T00:12:00Z'));
    const metadata = { creationTimestamp: '2027-01-01T00:01:00Z' };
    set('cronjobs', 'shop/missed', { metadata, spec: { schedule: '*/5 * * * *' } });
    set('cronjobs', 'shop/later', { metadata, spec: { schedule: '0 0 1 6 *' } });
    await restartingCheckpoint();
    await runRollback();
    expect(await get('cronjobs/shop/missed')).toMatchObject({ status: { lastScheduleTime: '2027-01-01T00:10:00Z' } });
    expect(writes()).not.toContain('put cronjobs/shop/later');
  });
});

describe('a rollback waits', () => {
  test('for a pod, its Service, its Deployment, its port and kube-proxy', async () => {
    const metadata = { labels: { app: 'web' } };
    const setDeployment = (readyReplicas: number) =>
      set('deployments', 'shop/web', { kind: 'Deployment', spec: { replicas: 1 }, status: { readyReplicas } });
    setWeb({ metadata });
    setSlice('10.0.0.1');
    setDeployment(1);
    set('services/specs', 'shop/web', { spec: { selector: metadata.labels } });
    await checkpoint();
    set('pods', 'shop/web', null);
    const findDelays = jest.spyOn(node, 'findDelays').mockResolvedValue({ silentPods: ['web'], isBehind: true });
    const advance = startRollback();
    expect(await advance()).toBe('waiting for pod shop/web (ContainerCreating)');
    setWeb({ metadata });
    setDeployment(0);
    expect(await advance()).toBe('waiting for service shop/web');
    setSlice('10.0.0.1');
    expect(await advance()).toBe('waiting for deployment shop/web');
    setDeployment(1);
    expect(await advance()).toBe('waiting for pod shop/web (not listening on the port of its Service)');
    expect(findDelays.mock.lastCall?.[0].servedPorts).toEqual({ web: [80] });
    findDelays.mockResolvedValue({ silentPods: [], isBehind: true });
    expect(await advance()).toBe('waiting for kube-proxy and the kubelet');
    findDelays.mockRestore();
    expect(await advance()).toBe('done');
  });

  test('for the files of mounted ConfigMaps and Secrets', async () => {
    set('configmaps', 'shop/config', { data: { color: 'red' } });
    set('secrets', 'shop/token', { data: { key: 'a2V5' } });
    await runRollback();
    expect(expectations.refreshedVolumes).toEqual([
      '/var/lib/kubelet/pods/web/volumes/kubernetes.io~configmap/config',
      '/var/lib/kubelet/pods/web/volumes/kubernetes.io~projected/token',
    ]);
  });

  test('until a restored CRD is served', async () => {
    const definitions = 'apiextensions.k8s.io/customresourcedefinitions';
    const spec = { group: 'example.com', names: { plural: 'widgets' }, versions: [{ name: 'v1', served: true }] };
    set(definitions, 'widgets', { spec, status: { conditions: [{ type: 'Established', status: 'True' }] } });
    await checkpoint();
    set(definitions, 'widgets', null);
    const advance = startRollback();
    expect(await advance()).toBe('waiting for CRD widgets');
    discovered = ['widgets'];
    expect(await advance()).toBe('done');
  });

  test('for two minutes, and then names what is missing', async () => {
    set('pods', 'shop/web', null);
    const advance = startRollback();
    expect(await advance(119_000)).toContain('waiting');
    expect(await advance(2_000)).toContain('did not become ready again: pod shop/web');
  });
});

test("a rollback to a checkpoint of another build keeps this build's roles, and takes no checkpoint", async () => {
  set('clusterroles', 'coxswain:node-network', { rules: ['former'] });
  await checkpoint();
  const former = { ...(await checkpoints.load('clean')), build: '-0123abcd' };
  await checkpoints.save('clean', former);
  set('clusterroles', 'coxswain:node-network', { rules: ['current'] });
  expect(await runRollback()).toBe('done');
  expect(await get('clusterroles/coxswain:node-network')).toMatchObject({ rules: ['current'] });
  expect(await checkpoints.load('clean')).toBe(former);
});

describe('a rollback changes nothing', () => {
  const silent = { spec: {}, status: { conditions: [{ type: 'Ready', status: 'Unknown' }] } };

  beforeEach(async () => {
    await checkpoint();
    set('secrets', 'shop/new');
  });

  test.each<[string, () => unknown]>([
    ['has been deleted or has joined again', () => set('minions', 'node', null)],
    ['the kubelet of node does not respond', () => set('minions', 'node', silent)],
    ['encryption configuration has changed', () => Object.assign(store, { fingerprint: 'other' })],
    ['kube-controller-manager is not running', () => jest.spyOn(node, 'stopControllers').mockResolvedValue(false)],
    ['no API server', () => jest.spyOn(node, 'holdStarts').mockRejectedValue(new Error('no API server'))],
    ['a copy is missing', () => jest.spyOn(node, 'inspect').mockRejectedValue(new Error('a copy is missing'))],
  ])('and says "%s"', async (reason, change) => {
    change();
    expect(await runRollback()).toContain(reason);
    expect(writes()).toEqual([]);
  });

  test('if the cluster has other nodes', async () => {
    expect(await startRollback('other')()).toContain('has the nodes node, and the cluster now has other');
    expect(calls).toEqual([]);
  });
});
