import { mountLocalDevice } from './local-device.ts';

const volume = (uid: string, name = 'data'): string => `/pods/${uid}/volumes/kubernetes.io~local-volume/${name}`;

test.each([
  [[], ['noatime'], 'device /dev/data noatime'],
  [[volume('a', 'other'), `${volume('a', 'other')}${volume('x')}`], ['ro'], 'device /dev/data ro'],
  [[volume('a')], ['noatime', 'ro'], `bind ${volume('a')} ro`],
  [[volume('a')], ['noatime'], `bind ${volume('a')} rw`],
])('with the mounts %j, a pod with the options %j gets: %s', async (mounted, options, expected) => {
  const calls: string[] = [];
  await mountLocalDevice(
    {
      below: async () => Promise.resolve(mounted),
      bind: async (source, _, flags = []) => Promise.resolve(void calls.push(`bind ${source} ${flags.join()}`)),
      device: async (device, _, __, flags) => Promise.resolve(void calls.push(`device ${device} ${flags.join()}`)),
    },
    { device: '/dev/data', fsType: 'ext4', options },
    '/pods/b',
    volume('b'),
  );
  expect(calls).toEqual([expected]);
});
