import { mkdir, readdir, readlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { isMountedDevice, linkDevice, unlinkLocalDevices } from './device-links.ts';

let rootDir: string;
beforeEach(() => {
  rootDir = temporaryDirectory('devices-');
});

test("local device links use upstream's paths and are removed with their pod", async () => {
  const ofVolume = path.join(rootDir, 'plugins/kubernetes.io/local-volume/volumeDevices/disk');
  const ofA = path.join(rootDir, 'pods/a/volumeDevices/kubernetes.io~local-volume/disk');
  // Leftovers from a previous kubelet are replaced.
  await mkdir(ofA, { recursive: true });
  await writeFile(path.join(ofA, 'vol_data.json'), '{}');
  for (const uid of ['a', 'b', 'a'])
    await linkDevice({ rootDir, uid, plugin: 'local-volume', name: 'disk' }, '/dev/vdb');
  expect(await Promise.all([ofA, path.join(ofVolume, 'a')].map(async (link) => readlink(link)))).toEqual([
    '/dev/vdb',
    '/dev/vdb',
  ]);
  await unlinkLocalDevices(rootDir, 'a');
  expect(await readdir(ofVolume)).toEqual(['b']);
  expect(await readdir(path.dirname(ofA))).toEqual([]);
  await unlinkLocalDevices(rootDir, 'b');
  await expect(readdir(ofVolume)).rejects.toThrow('ENOENT');
});

test.each([
  ['plugins/kubernetes.io/csi/volumeDevices/v/dev/a', true],
  ['plugins/kubernetes.io/local-volume/volumeDevices/v/a', true],
  ['plugins/kubernetes.io/csi/volumeDevices/publish/v/a', false],
  ['plugins/kubernetes.io/csi/volumeDevices/v/dev/b', false],
  ['plugins/kubernetes.io/csi/d/a', false],
])('%s is a device that upstream mounted for pod a: %s', (point, expected) => {
  expect(isMountedDevice('/kubelet', 'a', path.join('/kubelet', point))).toBe(expected);
});
