import { statSync, writeFileSync } from 'node:fs';
import { must } from '../../base/assert.ts';
import { SeededRandom } from '../../base/random.ts';
import { linux, testWith } from '../../base/testing/host-features.ts';
import { stub } from '../../base/testing/stub.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { webPod } from '../testing/web-pod.ts';
import { blockDevices, containerMounts } from './container-mounts.ts';

test('the path of a block device in a container must be absolute', () => {
  const devices = (devicePath: string): unknown =>
    blockDevices({
      pod: { spec: { containers: [] } } as unknown as Pod,
      container: { name: 'c', volumeDevices: [{ name: 'disk', devicePath }] },
      volumes: new Map([['disk', '/dev/sdb']]),
    });
  expect(devices('/dev/data')).toEqual([{ container_path: '/dev/data', host_path: '/dev/sdb', permissions: 'mrw' }]);
  expect(() => devices('dev/data')).toThrow('error DevicePath `dev/data` must be an absolute path');
});

describe('a volume mount', () => {
  async function mountWith(mount: object, source: object = { emptyDir: {} }) {
    const podDir = temporaryDirectory('pod-');
    const volume = temporaryDirectory('volume-');
    writeFileSync(`${volume}/file`, '');
    const mounter = { below: async () => [], bind: jest.fn(), bindReadOnly: jest.fn() };
    const inputs = {
      pod: webPod({ volumes: [{ name: 'v', ...source }] }),
      container: { name: 'app', volumeMounts: [{ name: 'v', mountPath: 'data', ...mount }] },
      volumes: new Map([['v', volume]]),
      persistentNames: new Map([['v', 'pv']]),
      images: new Map('image' in source ? [['v', undefined]] : []),
      environment: new Map([['PARENT', '..']]),
      podDir,
      mounter,
      random: new SeededRandom(1),
    };
    return { podDir, mounter, mounts: await containerMounts(stub(inputs)) };
  }

  test.each([
    [{}, { emptyDir: {} }, false],
    [{ readOnly: true }, { emptyDir: {} }, true],
    [{}, { secret: {} }, true],
    [{}, { image: {} }, true],
    [{}, { nfs: { readOnly: true } }, true],
  ])('%j of %j is read-only: %s', async (mount, source, readonly) => {
    const { mounts } = await mountWith(mount, source);
    expect(mounts).toMatchObject([
      { container_path: '/data', readonly },
      { container_path: '/etc/hosts' },
      { container_path: '/dev/termination-log' },
    ]);
  });

  test('can replace /etc/hosts, and any user can write the termination message', async () => {
    const { mounts } = await mountWith({ mountPath: '/etc/hosts' });
    expect(mounts).toHaveLength(2);
    expect(statSync(must(mounts[1]?.host_path, 'the message file')).mode & 0o777).toBe(0o666);
  });

  test.each([
    [{ name: 'other' }, 'cannot find volume "other"'],
    [{ subPath: '/etc' }, 'must not be an absolute path'],
    [{ subPathExpr: '$(PARENT)/a' }, "must not contain '..'"],
    [{ subPath: 'absent' }, 'the image of volume "v" has no "absent"'],
  ])('%j is rejected', async (mount, message) => {
    await expect(mountWith(mount, { image: {} })).rejects.toThrow(message);
  });

  testWith(linux).each([
    ['file', 'Enabled'],
    ['directory', 'IfPossible'],
  ])('of the subpath %s can be recursively read-only', async (subPath, recursiveReadOnly) => {
    const { podDir, mounter, mounts } = await mountWith({ subPath, recursiveReadOnly });
    const target = `${podDir}/volume-readonly/v/app/0`;
    expect(mounter.bindReadOnly).toHaveBeenCalledWith(`${podDir}/volume-subpaths/pv/app/0`, target);
    expect(mounts[0]?.host_path).toBe(target);
    expect(statSync(target).isFile()).toBe(subPath === 'file');
  });
});
