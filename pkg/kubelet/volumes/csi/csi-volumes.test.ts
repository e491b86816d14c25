import { existsSync } from 'node:fs';
import { mkdir, readdir, readlink, rename, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { Features } from '../../../api/features/features.ts';
import { type Clock, SystemClock, VirtualClock } from '../../../base/clock.ts';
import { silentLogger } from '../../../base/log.ts';
import { runDuringTest } from '../../../base/testing/service-rig.ts';
import { until } from '../../../base/testing/until.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import type { NodePublishVolumeRequest, NodeServiceCapability_RPC_Type } from '../../../generated/grpc/csi.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../../generated/types/core-v1.ts';
import type { CSIDriver, VolumeAttachment } from '../../../generated/types/storage-v1.ts';
import { CriError } from '../../../cri/client/cri-error.ts';
import { ClusterObjects } from '../../cluster/cluster-objects.ts';
import { SeLinuxLabels } from '../selinux-labels.ts';
import type { CsiDriver } from './csi-driver.ts';
import { CsiDrivers } from './csi-drivers.ts';
import { type CsiSource, inlineSource, persistentSource } from './csi-source.ts';
import { CsiVolumes, type CsiVolumesDeps } from './csi-volumes.ts';

let rootDir: string;
let calls: string[];
let published: NodePublishVolumeRequest[];
let capabilities: Set<NodeServiceCapability_RPC_Type>;
let known: CSIDriver['spec'] | undefined;
let written: PersistentVolumeClaim | undefined;
let capacity: string;
let isRegistered: boolean;
let expandProblem: CriError | undefined;
let stageProblem: CriError | undefined;
let events: string[];
let rejected: string[];
let attachError: object | undefined;
let deletionTimestamp: string | undefined;
/** The handle of a volume that cannot be unpublished. */
let stuck: string | undefined;

let claim: PersistentVolumeClaim;
const claimOf1Gi = {
  metadata: { namespace: 'ns', name: 'c' },
  spec: { volumeName: 'v' },
  status: {
    phase: 'Bound',
    capacity: { storage: '1Gi' },
    conditions: [{ type: 'FileSystemResizePending', status: 'True' }],
  },
} as unknown as PersistentVolumeClaim;
const volume = (spec: object = {}): PersistentVolume =>
  ({
    metadata: { name: 'v' },
    spec: {
      capacity: { storage: capacity },
      accessModes: ['ReadWriteOnce'],
      csi: { driver: 'd', volumeHandle: 'h', volumeAttributes: { a: '1' } },
      ...spec,
    },
  }) as unknown as PersistentVolume;

const pod = (uid: string, spec: object = {}): Pod =>
  ({ metadata: { namespace: 'ns', name: uid, uid }, spec: { containers: [], ...spec } }) as unknown as Pod;

/** A driver whose mounts are plain directories. */
const driver: CsiDriver = {
  info: async () => Promise.resolve({ node_id: 'w1' }),
  capabilities: async () => Promise.resolve(capabilities),
  stage: async () => {
    calls.push('stage');
    return stageProblem === undefined ? Promise.resolve() : Promise.reject(stageProblem);
  },
  unstage: async () => {
    calls.push('unstage');
    return Promise.resolve();
  },
  publish: async (request) => {
    calls.push('publish');
    published.push(request);
    await mkdir(request.target_path ?? '', { recursive: true });
  },
  unpublish: async (handle, target) => {
    if (handle === stuck) throw new CriError('deadline', 'the server does not answer');
    calls.push('unpublish');
    await rm(target, { recursive: true, force: true });
  },
  expand: async ({ capacity_range: range }) => {
    calls.push(`expand ${String(range?.required_bytes)}`);
    return expandProblem === undefined ? Promise.resolve() : Promise.reject(expandProblem);
  },
  stats: async (handle, target) => {
    calls.push(`stats ${handle} ${target}`);
    return Promise.resolve({ usage: [{ unit: 'BYTES', total: 100, available: 60, used: 40 }] });
  },
  close: () => undefined,
};

class Objects extends ClusterObjects {
  override csiDriver: ClusterObjects['csiDriver'] = async () =>
    Promise.resolve(known === undefined ? undefined : ({ spec: known } as unknown as CSIDriver));
  override attachment = async (): Promise<VolumeAttachment | undefined> =>
    Promise.resolve({
      metadata: { deletionTimestamp },
      status: { attached: attachError === undefined, attachError, attachmentMetadata: { disk: 'b' } },
    } as unknown as VolumeAttachment);
  override claim = async (): Promise<PersistentVolumeClaim> => Promise.resolve(claim);
  override volume = async (): Promise<PersistentVolume> => Promise.resolve(volume());
  override setClaimStatus = async (next: PersistentVolumeClaim): Promise<PersistentVolumeClaim> => {
    written = next;
    claim = next;
    return Promise.resolve(next);
  };
}

class Drivers extends CsiDrivers {
  override get(name: string): CsiDriver | undefined {
    return name === 'd' && isRegistered ? driver : undefined;
  }
  override need(name: string): CsiDriver {
    return this.get(name) ?? super.need(name);
  }
}

function volumes(
  clock: Clock = new SystemClock(),
  objects: ClusterObjects = new Objects(clock),
  more: Partial<CsiVolumesDeps> = {},
): CsiVolumes {
  return new CsiVolumes({
    rootDir,
    nodeName: 'w1',
    clock,
    logger: silentLogger,
    drivers: new Drivers({ nodeName: 'w1', connect: () => driver, client: () => undefined }),
    objects,
    // The driver's directories count as mounted.
    mounter: { below: async (directory) => Promise.resolve(existsSync(directory) ? [directory] : []) },
    onChange: () => undefined,
    events: {
      pod: (_, type, reason, message) => void events.push(`${type} ${reason}: ${message}`),
      claim: (_, __, reason) => void events.push(`claim ${reason}`),
    },
    reject: ({ metadata }, { reason }) => void rejected.push(`${metadata.name ?? ''} ${reason}`),
    ...more,
  });
}

/** Returns the volumes of a kubelet that has taken over the root directory. */
async function restart(more: Partial<CsiVolumesDeps> = {}): Promise<CsiVolumes> {
  const csi = volumes(undefined, undefined, more);
  await csi.start();
  runDuringTest(csi);
  return csi;
}

async function tearDownLastPod(csi: CsiVolumes, uid: string): Promise<void> {
  await csi.tearDown(uid);
  await until(() => csi.inUse().length === 0);
}

const source = (spec: object = {}): CsiSource => {
  const found = persistentSource(volume(spec), claim, false);
  if (found === undefined) throw new Error('no source');
  return found;
};

beforeEach(() => {
  rootDir = temporaryDirectory('csi-');
  calls = [];
  published = [];
  capabilities = new Set(['STAGE_UNSTAGE_VOLUME', 'EXPAND_VOLUME']);
  known = undefined;
  written = undefined;
  capacity = '1Gi';
  isRegistered = true;
  claim = claimOf1Gi;
  expandProblem = undefined;
  stageProblem = undefined;
  events = [];
  rejected = [];
  attachError = undefined;
  deletionTimestamp = undefined;
  stuck = undefined;
});

test('a volume stays staged until the last pod on the node is gone, even across a kubelet restart', async () => {
  const first = volumes();
  const target = await first.setUp(pod('a'), source());
  await first.setUp(pod('b'), source());
  expect(published[0]).toMatchObject({
    volume_id: 'h',
    target_path: target,
    publish_context: { disk: 'b' },
    volume_context: { a: '1' },
    volume_capability: { access_mode: { mode: 'SINGLE_NODE_WRITER' }, mount: { fs_type: '' } },
  });
  expect(first.inUse()).toEqual(['kubernetes.io/csi/d^h']);
  const later = await restart();
  expect(later.inUse()).toEqual(['kubernetes.io/csi/d^h']);
  await later.tearDown('a');
  expect(calls).toEqual(['stage', 'publish', 'publish', 'unpublish']);
  await tearDownLastPod(later, 'b');
  expect(calls.slice(-2)).toEqual(['unpublish', 'unstage']);
  expect(later.inUse()).toEqual([]);
  expect(existsSync(target)).toBe(false);
});

test('a block volume is linked in the pod directory, and released even if an earlier kubelet put a directory there', async () => {
  const all = volumes();
  const link = (uid: string): string => path.join(rootDir, 'pods', uid, 'volumeDevices/kubernetes.io~csi/v');
  const devices = path.join(rootDir, 'plugins/kubernetes.io/csi/volumeDevices');
  const target = await all.setUp(pod('a'), source({ volumeMode: 'Block' }));
  expect(target).toBe(path.join(devices, 'publish/v/a'));
  expect([await readlink(link('a')), await readlink(path.join(devices, 'v/dev/a'))]).toEqual([target, target]);
  await tearDownLastPod(await restart(), 'a');
  expect(calls.slice(-2)).toEqual(['unpublish', 'unstage']);
  expect([await readdir(path.dirname(link('a'))), await readdir(devices)]).toEqual([[], ['publish']]);

  await volumes().setUp(pod('b'), source({ volumeMode: 'Block' }));
  await rm(link('b'));
  await mkdir(link('b'));
  await rename(path.join(devices, 'v/data/vol_data.json'), path.join(link('b'), 'vol_data.json'));
  await tearDownLastPod(await restart(), 'b');
  expect(calls.slice(-2)).toEqual(['unpublish', 'unstage']);
  expect(await readdir(path.dirname(link('b')))).toEqual([]);
});

test.each([
  ['Filesystem', 'MountVolume.MountDevice', 'FailedMount'],
  ['Block', 'MapVolume.SetUpDevice', 'FailedMapVolume'],
])('a failure to stage a %s volume names the step %s', async (volumeMode, step, reason) => {
  stageProblem = new CriError('invalidArgument', 'no');
  await expect(volumes().setUp(pod('a'), source({ volumeMode }))).rejects.toMatchObject({
    reason,
    message: `${step} failed for volume "v" : no`,
  });
});

test('a volume that needs no attachment is not listed as in use', async () => {
  known = { attachRequired: false };
  const csi = volumes();
  await csi.setUp(pod('a'), source());
  expect(csi.inUse()).toEqual([]);
});

test('expands a grown volume and updates its PVC', async () => {
  const all = volumes();
  await all.setUp(pod('a'), source());
  expect(written).toBeUndefined();
  capacity = '2Gi';
  await all.refresh(pod('a'));
  expect(calls.at(-1)).toBe('expand 2147483648');
  expect(written?.status).toEqual({ phase: 'Bound', capacity: { storage: '2Gi' }, conditions: [] });
  expect(events).toEqual([
    'Normal FileSystemResizeSuccessful: MountVolume.NodeExpandVolume succeeded for volume "v" w1',
    'claim FileSystemResizeSuccessful',
  ]);
});

test('a running pod gets an event if its volume cannot be expanded', async () => {
  const csi = volumes();
  await csi.setUp(pod('a'), source());
  capacity = '2Gi';
  expandProblem = new CriError('failed', 'no');
  await csi.refresh(pod('a'));
  expect(events).toEqual(['Warning VolumeResizeFailed: NodeExpandVolume.NodeExpandVolume failed for volume "v" : no']);
});

test('a volume that was expanded on another node is also expanded here', async () => {
  const all = volumes();
  await all.setUp(pod('a'), source());
  await all.setUp(pod('b'), source());
  capacity = '2Gi';
  claim = { ...claimOf1Gi, status: { ...claimOf1Gi.status, capacity: { storage: '2Gi' } } };
  calls = [];
  for (const uid of ['a', 'b', 'a']) await all.refresh(pod(uid));
  expect([calls, written]).toEqual([['expand 2147483648'], undefined]);
});

test('a volume that the resizer has expanded without the nodes is not expanded here', async () => {
  const all = volumes();
  await all.setUp(pod('a'), source());
  capacity = '2Gi';
  const metadata = {
    ...claimOf1Gi.metadata,
    annotations: { 'volume.kubernetes.io/node-expansion-not-required': 'true' },
  };
  claim = { ...claimOf1Gi, metadata, status: { ...claimOf1Gi.status, capacity: { storage: '2Gi' } } };
  calls = [];
  await all.refresh(pod('a'));
  expect(calls).toEqual([]);
  expect(events).toEqual([]);
});

const pending = (wanted: string): PersistentVolumeClaim => ({
  ...claimOf1Gi,
  spec: { ...claimOf1Gi.spec, resources: { requests: { storage: wanted } } },
  status: { ...claimOf1Gi.status, allocatedResourceStatuses: { storage: 'NodeResizePending' } },
});
const stage = (): unknown => claim.status.allocatedResourceStatuses?.['storage'];

test('an infeasible size is not retried, and the pod runs', async () => {
  capacity = '2Gi';
  claim = pending('2Gi');
  expandProblem = new CriError('outOfRange', 'rpc error: code = OutOfRange desc = too large');
  await expect(volumes().setUp(pod('a'), source())).rejects.toThrow('too large');
  expect(stage()).toBe('NodeResizeInfeasible');
  expect(claim.status.conditions?.at(-1)).toMatchObject({
    type: 'NodeResizeError',
    message: 'failed to expand pvc with rpc error: code = OutOfRange desc = too large',
  });
  calls = [];
  await volumes().setUp(pod('a'), source());
  expect(calls).toEqual(['stage', 'publish']);
});

test('other driver errors are retried until the user requests another size', async () => {
  capacity = '2Gi';
  claim = pending('2Gi');
  expandProblem = new CriError('failed', 'rpc error: code = Internal desc = no');
  await expect(volumes().setUp(pod('a'), source())).rejects.toThrow('no');
  expect(stage()).toBe('NodeResizeInProgress');
  claim = { ...claim, spec: pending('1500Mi').spec };
  await expect(volumes().setUp(pod('a'), source())).rejects.toThrow('no');
  expect(stage()).toBe('NodeResizeInfeasible');
});

test('a driver that cannot expand volumes in use does not hold up the pod', async () => {
  capacity = '2Gi';
  claim = pending('2Gi');
  expandProblem = new CriError('failedPrecondition', 'rpc error: code = FailedPrecondition desc = in use');
  await volumes().setUp(pod('a'), source());
  expect(stage()).toBe('NodeResizeInProgress');
});

test.each([
  ['File', '', true],
  ['None', 'ext4', false],
  [undefined, 'ext4', true],
  [undefined, '', false],
])('with fsGroupPolicy %s and the file system "%s", fsGroup applies: %s', async (fsGroupPolicy, fsType, applies) => {
  known = { fsGroupPolicy };
  const ownGroup = process.getgid?.() ?? 0;
  // Only root can give a file to any group.
  const fsGroup = process.getuid?.() === 0 ? 2000 : ownGroup;
  const target = await volumes().setUp(pod('a', { securityContext: { fsGroup } }), { ...source(), fsType });
  const { gid, mode } = await stat(target);
  expect({ gid, isSetgid: (mode & 0o2000) !== 0 }).toEqual({ gid: applies ? fsGroup : ownGroup, isSetgid: applies });
});

test('an inline volume requires driver support, and is never staged', async () => {
  const inline = inlineSource(pod('a'), 'v', { driver: 'd' });
  await expect(volumes().setUp(pod('a'), inline)).rejects.toThrow(
    'volume mode "Ephemeral" not supported by driver d (no CSIDriver object)',
  );
  known = { volumeLifecycleModes: ['Ephemeral'], podInfoOnMount: true };
  const all = volumes();
  await all.setUp(pod('a'), inline);
  expect(published[0]?.volume_context).toMatchObject({
    'csi.storage.k8s.io/pod.name': 'a',
    'csi.storage.k8s.io/ephemeral': 'true',
  });
  await all.tearDown('a');
  expect(calls).toEqual(['publish', 'unpublish']);
});

test('a starting pod uses the current CSIDriver', async () => {
  const clock = new VirtualClock();
  const objects = new Objects(clock);
  objects.csiDriver = (...inputs) => ClusterObjects.prototype.csiDriver.apply(objects, inputs);
  const client = { get: async () => Promise.resolve({ spec: known }) };
  objects.connect(client as unknown as ApiClient, () => []);
  const all = volumes(clock, objects);
  known = { podInfoOnMount: true };
  await all.setUp(pod('a'), source());
  known = { podInfoOnMount: false };
  clock.advance(1000);
  await all.setUp(pod('b'), source());
  const names = published.map(({ volume_context: context }) => context?.['csi.storage.k8s.io/pod.name']);
  expect(names).toEqual(['a', undefined]);
});

test("a pod fails if the node's volume limit is exceeded, provided that the limit is refreshed", async () => {
  attachError = { message: 'attachment limit exceeded', errorCode: 8 };
  known = {};
  await expect(volumes().setUp(pod('a'), source())).rejects.toThrow('attachment limit exceeded');
  expect(rejected).toEqual([]);
  known = { nodeAllocatableUpdatePeriodSeconds: 10 };
  await expect(volumes().setUp(pod('a'), source())).rejects.toThrow('attachment limit exceeded');
  expect(rejected).toEqual(['a VolumeAttachmentLimitExceeded']);
});

test('a pod waits for a volume that is being detached, until it is attached again', async () => {
  deletionTimestamp = '2026-01-01T00:00:00Z';
  const clock = new VirtualClock();
  const ready = volumes(clock).setUp(pod('a'), source());
  await clock.advanceAsync(5000);
  expect(calls).toEqual([]);
  deletionTimestamp = undefined;
  await clock.advanceAsync(1000);
  await ready;
  expect(calls).toEqual(['stage', 'publish']);
  deletionTimestamp = '2026-01-01T00:00:00Z';
  const late = volumes(clock).setUp(pod('b'), source());
  const failed = expect(late).rejects.toThrow('the volume attachment of h is being deleted');
  await clock.advanceAsync(21_000);
  await failed;
});

test('a volume with several access modes uses the first one', async () => {
  await volumes().setUp(pod('a'), source({ accessModes: ['ReadWriteOnce', 'ReadOnlyMany'] }));
  expect(published[0]?.volume_capability?.access_mode).toEqual({ mode: 'SINGLE_NODE_WRITER' });
});

test('the error names a missing driver', async () => {
  await expect(volumes().setUp(pod('a'), { ...source(), driver: 'x' })).rejects.toThrow(
    'driver name x not found in the list of registered CSI drivers',
  );
});

test('a running pod keeps its volume while the driver is down', async () => {
  const target = await volumes().setUp(pod('a'), source());
  isRegistered = false;
  const later = await restart();
  expect(await later.setUp(pod('a'), source(), { isSetUp: true })).toBe(target);
  await expect(later.setUp(pod('b'), source())).rejects.toThrow('driver name d not found');
  await expect(later.tearDown('a')).rejects.toThrow('driver name d not found');
});

test.each([{}, undefined])('after a reboot, only its driver releases a volume (CSIDriver: %j)', async (spec) => {
  known = spec;
  await volumes().setUp(pod('a'), source());
  const rebooted = await restart({ mounter: { below: async () => Promise.resolve([]) } });
  [isRegistered, calls] = [false, []];
  await expect(rebooted.tearDown('a')).rejects.toThrow('driver name d not found');
  isRegistered = true;
  await tearDownLastPod(rebooted, 'a');
  expect(calls).toEqual(['unpublish', 'unstage']);
});

test('a block volume, whose staging mounts nothing, stays in use until its restarting driver unstages it', async () => {
  const before = volumes();
  await before.setUp(pod('a'), source({ volumeMode: 'Block' }));
  await before.tearDown('a');
  isRegistered = false;
  calls = [];
  const drivers = new Drivers({ nodeName: 'w1', connect: () => driver, client: () => undefined });
  const lookUp = jest.spyOn(drivers, 'get');
  const csi = await restart({ drivers, mounter: { below: async () => [] } });
  await until(() => lookUp.mock.calls.length > 0);
  isRegistered = true;
  csi.reconcileAll();
  await until(() => csi.inUse().length === 0);
  expect(calls).toEqual(['unstage']);
});

test("a volume that cannot be released does not block the pod's other volumes", async () => {
  const all = await restart();
  const other: CsiSource = { ...source(), name: 'z', handle: 'other' };
  for (const each of [source(), other]) await all.setUp(pod('a'), each);
  stuck = 'h';
  await expect(all.tearDown('a')).rejects.toThrow('the server does not answer');
  await until(() => all.inUse().length === 1);
  expect(calls.slice(-2)).toEqual(['unpublish', 'unstage']);
  expect(await readdir(path.join(rootDir, 'pods/a/volumes/kubernetes.io~csi'))).toEqual(['v']);
  stuck = undefined;
  await all.tearDown('a');
  expect(await readdir(path.join(rootDir, 'pods/a/volumes/kubernetes.io~csi'))).toEqual([]);
});

test('a volume is not unstaged while its users cannot be determined', async () => {
  capabilities.add('STAGE_UNSTAGE_VOLUME');
  const all = volumes();
  for (const uid of ['a', 'b']) await all.setUp(pod(uid), source());
  const records = path.join(rootDir, 'pods/b/volumes/kubernetes.io~csi');
  await rename(records, path.join(rootDir, 'aside'));
  await writeFile(records, 'not a directory');
  runDuringTest(all);
  await all.tearDown('a');
  await expect(volumes().start()).rejects.toThrow('ENOTDIR');
  expect(calls).not.toContain('unstage');
});

test.each(['', '{"driverName":', 'null', '{}'])(
  'records that hold %j are reported, and their volume is released',
  async (text) => {
    await volumes().setUp(pod('a'), source());
    for (const name of await readdir(rootDir, { recursive: true }))
      if (name.endsWith('vol_data.json')) await writeFile(path.join(rootDir, name), text);
    await writeFile(path.join(rootDir, 'pods/stray-file'), '');
    const warn = jest.fn();
    const restarted = await restart({ logger: { ...silentLogger, warn } });
    expect(warn).toHaveBeenCalledWith({ file: expect.stringContaining('pods/a/') as string }, expect.any(String));
    await tearDownLastPod(restarted, 'a');
    expect(calls.slice(-2)).toEqual(['unpublish', 'unstage']);
  },
);

test('an attachable volume is mounted only after the Node lists it as in use', async () => {
  const callsAtRequest: number[] = [];
  const isReported = (): boolean => callsAtRequest.push(calls.length) > 1;
  await volumes(undefined, undefined, { isReported }).setUp(pod('a'), source());
  expect([callsAtRequest, calls.slice(0, 2)]).toEqual([
    [0, 0],
    ['stage', 'publish'],
  ]);
});

describe('on a node with SELinux', () => {
  const host = { fileContext: '', hasLabels: async () => Promise.resolve(true) };
  const labeled = (seLinuxLabel: string): CsiSource => ({ ...source({ mountOptions: ['noatime'] }), seLinuxLabel });
  const flags = (): unknown => published.at(-1)?.volume_capability?.mount?.mount_flags;
  async function started(): Promise<readonly [CsiVolumes, SeLinuxLabels]> {
    const seLinux = new SeLinuxLabels(host, new Features('1.37'));
    const csi = volumes(undefined, undefined, { seLinux });
    await csi.start();
    return [csi, seLinux];
  }

  test('a volume is mounted with one label at a time, also across a restart', async () => {
    known = { seLinuxMount: true };
    const [csi, seLinux] = await started();
    const target = await csi.setUp(pod('a'), labeled('s0:c1,c2'));
    expect([flags(), seLinux.needsRelabel('a', target)]).toEqual([['noatime', 'context="s0:c1,c2"'], false]);
    const [restarted, labels] = await started();
    await expect(restarted.setUp(pod('b'), labeled(''))).rejects.toThrow(
      'conflicting SELinux labels of volume v: "s0:c1,c2" and ""',
    );
    await restarted.tearDown('a');
    labels.forget('a');
    const other = await restarted.setUp(pod('b'), labeled(''));
    expect(calls.slice(-3)).toEqual(['unstage', 'stage', 'publish']);
    expect([flags(), labels.needsRelabel('b', other)]).toEqual([['noatime'], true]);
  });

  test('the runtime relabels the volume of a driver without seLinuxMount', async () => {
    const [csi, seLinux] = await started();
    await csi.setUp(pod('a'), labeled('s0:c1,c2'));
    const target = await csi.setUp(pod('b'), labeled('s0:c3,c4'));
    expect([flags(), seLinux.needsRelabel('b', target)]).toEqual([['noatime'], true]);
  });
});

test.each([true, false])("the pod's readOnly %s decides how a volume is published, not the volume's", (readOnly) => {
  const attachedReadOnly = volume({ csi: { driver: 'd', volumeHandle: 'h', readOnly: true } });
  expect(persistentSource(attachedReadOnly, claim, readOnly)?.readOnly).toBe(readOnly);
});

test.each(['Filesystem', 'Block'])('a driver reports the usage of a %s volume, if it can', async (volumeMode) => {
  const csi = volumes();
  const target = await csi.setUp(pod('a'), source({ volumeMode }));
  expect(await csi.usage(target)).toBeUndefined();
  capabilities.add('GET_VOLUME_STATS');
  expect(await csi.usage(target)).toMatchObject({ capacityBytes: 100, availableBytes: 60, usedBytes: 40, inodes: 0 });
  expect([calls.at(-1), await csi.usage('/other')]).toEqual([`stats h ${target}`, undefined]);
});

test.each([true, false])('a refresh follows requiresRepublish: %s', async (requiresRepublish) => {
  known = { requiresRepublish };
  const all = volumes();
  await all.setUp(pod('a'), source());
  await all.refresh(pod('a'));
  expect(published.slice(1)).toEqual(requiresRepublish ? [published[0]] : []);
});
