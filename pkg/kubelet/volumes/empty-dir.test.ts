import type { Pod } from '../../generated/types/core-v1.ts';
import { memoryVolumeBytes, pageBytes } from './empty-dir.ts';

const mi = 2 ** 20;
const allocatable = { memory: '512Mi' };

function pod(...limits: readonly (Readonly<Record<string, string>> | undefined)[]): Pod {
  const containers = limits.map((each, i) => ({ name: `c${i}`, resources: { limits: each, requests: each } }));
  return { metadata: {}, spec: { containers } } as unknown as Pod;
}

test.each([
  ['the node', pod(undefined), undefined, 512],
  ['its own limit', pod(undefined), '64Mi', 64],
  ['the pod', pod({ memory: '100Mi' }, { memory: '28Mi' }), '200Mi', 128],
  ['the node, since one container has no limit', pod({ memory: '100Mi' }, undefined), undefined, 512],
])('the size of a volume in memory is limited by %s', (_, user, sizeLimit, expected) => {
  expect(memoryVolumeBytes(user, { sizeLimit }, { allocatable })).toBe(expected * mi);
});

test('huge pages have the size that the pod requests', () => {
  const one = pod({ 'hugepages-2Mi': '4Mi' });
  expect([pageBytes(one, 'HugePages'), pageBytes(one, 'HugePages-2Mi')]).toEqual([2 * mi, 2 * mi]);
  expect(() => pageBytes(one, 'HugePages-1Gi')).toThrow('there is no resource request for huge pages');
  expect(() => pageBytes(pod({}), 'HugePages')).toThrow('there is no resource request for huge pages');
  expect(pageBytes(one, 'HugePages-2048Ki')).toBe(2 * mi);
  expect(() => pageBytes(pod({ 'hugepages-2Mi': '4Mi', 'hugepages-1Gi': '1Gi' }), 'HugePages')).toThrow('multiple');
});
