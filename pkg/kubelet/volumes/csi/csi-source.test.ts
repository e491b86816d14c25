import { stub } from '../../../base/testing/stub.ts';
import { webPod } from '../../testing/web-pod.ts';
import { givesToGroup, inlineSource, volumeCapability } from './csi-source.ts';

const source = inlineSource(webPod(), 'data', { driver: 'disk', fsType: 'ext4' });

test.each([
  [{}, undefined, true],
  [{ accessModes: ['ReadWriteOncePod'] }, undefined, true],
  [{ accessModes: ['ReadWriteMany'] }, undefined, false],
  [{ fsType: '' }, undefined, false],
  [{ fsType: '' }, 'File', true],
  [{ readOnly: true }, 'File', false],
  [{ isBlock: true }, 'File', false],
  [{}, 'None', false],
])('the kubelet applies fsGroup to %j with the policy %s: %s', (changes, fsGroupPolicy, expected) => {
  expect(givesToGroup({ ...source, ...changes }, stub({ spec: { fsGroupPolicy } }), new Set())).toBe(expected);
});

test('a driver with VOLUME_MOUNT_GROUP applies fsGroup itself', () => {
  const capabilities = new Set(['VOLUME_MOUNT_GROUP'] as const);
  expect(givesToGroup(source, undefined, capabilities)).toBe(false);
  expect(volumeCapability(source, capabilities, 7).mount?.volume_mount_group).toBe('7');
  expect(volumeCapability(source, new Set(), 7).mount?.volume_mount_group).toBeUndefined();
});
