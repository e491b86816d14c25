import { parseMountinfo } from '../../../base/mountinfo.ts';
import { unneededMounts } from './release-mounts.ts';

/** Each row is a device, a mount point and the optional fields of mountinfo. */
const mountsOf = (...rows: readonly string[]) =>
  parseMountinfo(rows.map((row) => row.replace(/^(\S+) (\S+)/, '1 1 $1 / $2 rw') + ' - ext4 disk rw\n').join(''));

const system = ['0:9 /', '8:1 /.host', '8:1 /mnt', '8:2 /home', '8:2 /.host/home', '0:5 /dev', '0:6 /dev/shm'];
const disk = ['8:17 /mnt/my\\040disk', '8:17 /.host/mnt/my\\040disk'];

test.each([
  ['whole trees are unmounted where possible', [...system, ...disk], ['/home/a'], ['/.host', '/mnt']],
  [
    'a needed directory keeps the mounts above it',
    [...system, ...disk],
    ['/home/a', '/mnt/b', '/.host/home/a'],
    ['/mnt/my disk', '/.host/mnt/my disk'],
  ],
  ['a needed directory keeps the mounts below it', [...system, ...disk], ['/home', '/mnt', '/.host'], []],
  ['copies of shared mounts need nothing', [...system, ...disk].map((row) => `${row} master:7`), ['/home/a'], []],
])('%s', (_, rows, needed, expected) => {
  expect(unneededMounts(mountsOf(...rows), needed)).toEqual(expected);
});
