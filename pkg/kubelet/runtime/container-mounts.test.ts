import type { Pod } from '../../generated/types/core-v1.ts';
import { blockDevices } from './container-mounts.ts';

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
