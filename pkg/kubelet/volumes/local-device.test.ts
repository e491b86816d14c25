import { mkdirSync, rmSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { localVolumeDirectory, mountedLocalDevices, mountLocalDevice, releaseLocalDevice } from './local-device.ts';

const onNode = 'plugins/kubernetes.io/local-volume/mounts/data';
const inPod = (uid: string): string => `pods/${uid}/volumes/kubernetes.io~local-volume/data`;

let rootDir: string;
let mounts: Set<string>;
let calls: string[];
beforeEach(() => {
  rootDir = temporaryDirectory('local-device-');
  mounts = new Set();
  calls = [];
});

async function record(...words: readonly string[]): Promise<void> {
  calls.push(words.join(' ').replaceAll(`${rootDir}/`, ''));
  return Promise.resolve();
}
async function mount(source: string, target: string, options: readonly string[] = []): Promise<void> {
  mounts.add(target);
  return record(source, target, options.join());
}
const mounter = {
  below: async (directory: string) => Promise.resolve([...mounts].filter((point) => point.startsWith(directory))),
  bind: mount,
  device: async (device: string, target: string, _: string, options: readonly string[]) =>
    mount(device, target, options),
  unmount: async (target: string) => record('unmount', target),
};

async function setUp(uid: string, options: readonly string[]): Promise<void> {
  const directory = localVolumeDirectory(rootDir, uid, 'data');
  mkdirSync(directory, { recursive: true });
  await mountLocalDevice(mounter, rootDir, { name: 'data', device: '/dev/data', fsType: 'ext4', options }, directory);
}

test('a device is mounted once for the node, until its last pod is gone', async () => {
  await setUp('a', ['noatime']);
  await setUp('b', ['noatime', 'ro']);
  expect(calls.splice(0)).toEqual([
    `/dev/data ${onNode} noatime`,
    `${onNode} ${inPod('a')} rw`,
    `${onNode} ${inPod('b')} ro`,
  ]);
  rmSync(path.join(rootDir, 'pods/a'), { recursive: true });
  await releaseLocalDevice(mounter, rootDir, 'data');
  expect([calls, await mountedLocalDevices(rootDir)]).toEqual([[], ['data']]);
  rmSync(path.join(rootDir, 'pods/b'), { recursive: true });
  await releaseLocalDevice(mounter, rootDir, 'data');
  expect([calls, await mountedLocalDevices(rootDir)]).toEqual([[`unmount ${onNode}`], []]);
});

test("a device that is mounted only in another pod's directory is shared from there", async () => {
  mkdirSync(path.join(rootDir, inPod('a')), { recursive: true });
  mounts.add(path.join(rootDir, inPod('a')));
  await setUp('b', ['ro']);
  expect(calls).toEqual([`${inPod('a')} ${inPod('b')} ro`]);
});
