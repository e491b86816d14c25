import { parseMountinfo } from './mountinfo.ts';

test('mountinfo is read with escapes, flags and propagation', () => {
  const lines = [
    '22 1 254:0 / / rw,relatime shared:1 - ext4 /dev/vda rw',
    '23 22 0:5 /x\\040y /é\\040-\\040b ro,nosuid - tmpfs tmpfs rw,size=4k',
    '24 22 0:6 / /c rw master:7 propagate_from:2 - tmpfs shared:x rw',
  ];
  expect(parseMountinfo(`${lines.join('\n')}\n`)).toMatchObject([
    { path: '/', device: '254:0', options: ['rw', 'relatime'], isShared: true, isSlave: false, type: 'ext4' },
    { path: '/é - b', root: '/x y', options: ['ro', 'nosuid'], isShared: false, fileSystemOptions: ['rw', 'size=4k'] },
    { path: '/c', options: ['rw'], isShared: false, isSlave: true },
  ]);
});
