import { rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import type { Pod } from '../../generated/types/core-v1.ts';
import { KubeletRig } from '../testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;
beforeEach(async () => {
  rig = new KubeletRig();
  await rig.prepare();
});
afterEach(async () => {
  await rig.end();
});

async function writeManifest(command: string): Promise<void> {
  const spec = { containers: [{ name: 'static', image: 'busybox:1', command: [command] }] };
  const manifest = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'static' }, spec };
  await writeFile(path.join(rig.directory, 'manifests', 'static.json'), JSON.stringify(manifest));
}

const mirror = (): Pod | undefined => rig.pod('static-w1');

test('an edited static pod gets a new mirror pod without errors', async () => {
  await writeManifest('first');
  rig.settings = { staticPodPath: path.join(rig.directory, 'manifests') };
  rig.startKubelet();
  await rig.until('it is ready', () => rig.isReady('static-w1'));
  rig.runtime.exit('static', 1);
  await rig.until('it was restarted', () => mirror()?.status?.containerStatuses?.[0]?.restartCount === 1);
  await rig.advanceSeconds(60);
  const { uid, startTime } = { uid: mirror()?.metadata.uid, startTime: mirror()?.status?.startTime };
  rig.problems.length = 0;

  await writeManifest('second');
  await rig.until('another pod is ready', () => mirror()?.metadata.uid !== uid && rig.isReady('static-w1'));
  await rig.advanceSeconds(10);
  expect(rig.problems).toEqual([]);
  expect(mirror()?.spec.containers[0]?.command).toEqual(['second']);
  expect(mirror()?.status?.containerStatuses?.[0]?.restartCount).toBe(0);
  expect(Date.parse(mirror()?.status?.startTime ?? '')).toBeGreaterThan(Date.parse(startTime ?? ''));
});

test('a static pod whose manifest cannot be read after a restart keeps its mirror, and others get theirs', async () => {
  await writeManifest('first');
  rig.settings = { staticPodPath: path.join(rig.directory, 'manifests') };
  rig.startKubelet();
  await rig.until('it is ready', () => rig.isReady('static-w1'));
  const uid = mirror()?.metadata.uid;
  await rig.stopKubelet();
  const file = path.join(rig.directory, 'manifests', 'static.json');
  await rm(file);
  await symlink(file, file);
  const spec = { containers: [{ name: 'other', image: 'busybox:1' }] };
  const other = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'other' }, spec };
  await writeFile(path.join(rig.directory, 'manifests', 'other.json'), JSON.stringify(other));
  rig.startKubelet();
  await rig.until('the other is ready', () => rig.isReady('other-w1'));
  await rig.advanceSeconds(60);
  expect([mirror()?.metadata.uid, rig.isReady('static-w1')]).toEqual([uid, true]);
  expect(rig.runtime.running).toHaveLength(2);
});
