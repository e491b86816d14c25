import { VirtualClock } from '../../base/clock.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import { ClusterObjects } from '../cluster/cluster-objects.ts';
import { LocalSizes } from './local-sizes.ts';
import { growCommand } from './mounts.ts';

let claim: PersistentVolumeClaim;
let size: string;
beforeEach(() => {
  size = '1Gi';
  claim = {
    metadata: { namespace: 'ns', name: 'c' },
    spec: { volumeName: 'v' },
    status: { phase: 'Bound', capacity: { storage: '1Gi' } },
  } as unknown as PersistentVolumeClaim;
});

class Objects extends ClusterObjects {
  override claim: ClusterObjects['claim'] = async () => Promise.resolve(claim);
  override volume: ClusterObjects['volume'] = async () =>
    Promise.resolve({ spec: { capacity: { storage: size } } } as unknown as PersistentVolume);
  override setClaimStatus: ClusterObjects['setClaimStatus'] = async (next) => {
    claim = next;
    return Promise.resolve(next);
  };
}

test('the file system of a local device grows while the pod runs, once the volume is larger', async () => {
  const clock = new VirtualClock();
  const calls: string[] = [];
  const events: string[] = [];
  const sizes = new LocalSizes({
    nodeName: 'w1',
    clock,
    objects: new Objects(clock),
    mounter: { grow: async (...paths) => Promise.resolve(void calls.push(paths.join(' '))) },
    events: {
      pod: (_, type, reason) => void events.push(`${type} ${reason}`),
      claim: (_, __, reason) => void events.push(`claim ${reason}`),
    },
  });
  const pod = { metadata: { uid: 'a' } } as unknown as Pod;
  await sizes.add(pod, { claim, path: '/mnt', device: '/dev/sdb' });
  expect(await sizes.refresh(pod)).toEqual([]);
  expect(calls).toEqual([]);
  size = '2Gi';
  expect(await sizes.refresh(pod)).toEqual([]);
  expect(await sizes.refresh(pod)).toEqual([]);
  expect(calls).toEqual(['/dev/sdb /mnt']);
  expect(claim.status.capacity).toEqual({ storage: '2Gi' });
  expect(events).toEqual(['Normal FileSystemResizeSuccessful', 'claim FileSystemResizeSuccessful']);
});

test("a grown directory volume updates its claim's size", async () => {
  const clock = new VirtualClock();
  const sizes = new LocalSizes({
    nodeName: 'w1',
    clock,
    objects: new Objects(clock),
    mounter: { grow: async () => Promise.reject(new Error('there is no device')) },
    events: { pod: () => undefined, claim: () => undefined },
  });
  size = '2Gi';
  await sizes.add({ metadata: { uid: 'a' } } as unknown as Pod, { claim, path: '/srv/data' });
  expect(claim.status.capacity).toEqual({ storage: '2Gi' });
});

test('each file system is grown with its own tool, and others are rejected', () => {
  expect(growCommand('ext4', '/dev/sdb', '/mnt')).toEqual(['resize2fs', '/dev/sdb']);
  expect(growCommand('xfs', '/dev/sdb', '/mnt')).toEqual(['xfs_growfs', '-d', '/mnt']);
  expect(() => growCommand('vfat', '/dev/sdb', '/mnt')).toThrow('resize of format vfat is not supported');
});
