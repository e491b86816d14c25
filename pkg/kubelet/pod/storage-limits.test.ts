import { featuresOfVersion } from '../../api/features/features-of-version.ts';
import { Features } from '../../api/features/features.ts';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { exceededStorage, hasStorageLimits } from './storage-limits.ts';

const limited = (name: string, limit?: string) => ({
  name,
  ...(limit === undefined ? {} : { resources: { limits: { 'ephemeral-storage': limit } } }),
});
function pod(spec: Partial<Pod['spec']>): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'p' },
    spec: { containers: [{ name: 'c' }], ...spec },
    status: {},
  };
}
const use = (volumes: Record<string, number>, containers: Record<string, number> = {}) => ({
  volumes: new Map(Object.entries(volumes)),
  containers: new Map(Object.entries(containers)),
});

test("a sidecar's own limit is enforced from 1.37 on", () => {
  const initContainers = [{ ...limited('sidecar', '1Mi'), restartPolicy: 'Always' }] as const;
  const both = pod({ initContainers, containers: [limited('c', '1Gi')] });
  const used = use({}, { sidecar: 2 ** 21 });
  expect(exceededStorage(both, used, featuresOfVersion('1.36'))).toBeUndefined();
  expect(exceededStorage(both, used, new Features('1.37'))?.message).toContain('Container sidecar exceeded');
  expect(hasStorageLimits(pod({ initContainers }), new Features('1.37'))).toBe(true);
});

test('sizeLimit is checked for disk volumes; the kernel enforces it for memory volumes', () => {
  const sized = pod({
    volumes: [
      { name: 'e', emptyDir: { sizeLimit: '5Mi' } },
      { name: 'm', emptyDir: { medium: 'Memory', sizeLimit: '1Mi' } },
      { name: 'free', emptyDir: {} },
    ],
  });
  expect(exceededStorage(sized, use({ e: 5 * 2 ** 20, free: 2 ** 40 }), defaultFeatures)).toBeUndefined();
  expect(exceededStorage(sized, use({ e: 5 * 2 ** 20 + 1 }), defaultFeatures)?.message).toBe(
    'Usage of EmptyDir volume "e" exceeds the limit "5Mi". ',
  );
  expect([
    hasStorageLimits(sized, defaultFeatures),
    hasStorageLimits(pod({ volumes: [{ name: 'free', emptyDir: {} }] }), defaultFeatures),
  ]).toEqual([true, false]);
});

test('limits are checked for each container, and their sum for the pod', () => {
  const both = pod({ containers: [limited('a', '1Mi'), limited('b', '3Mi')], volumes: [{ name: 'e', emptyDir: {} }] });
  expect(hasStorageLimits(both, defaultFeatures)).toBe(true);
  expect(exceededStorage(both, use({}, { a: 2 ** 20, b: 3 * 2 ** 20 }), defaultFeatures)).toBeUndefined();
  expect(exceededStorage(both, use({}, { a: 2 ** 20 + 1, b: 0 }), defaultFeatures)?.message).toBe(
    'Container a exceeded its local ephemeral storage limit "1Mi". ',
  );
  const [written, logged] = [new Map([['a', 2 ** 21]]), new Map([['a', 1]])];
  expect(
    exceededStorage(both, { volumes: new Map(), containers: written, ofContainers: logged }, defaultFeatures),
  ).toBeUndefined();
  expect(exceededStorage(both, use({ e: 2 ** 21 }, { a: 1, b: 2 ** 21 }), defaultFeatures)?.message).toBe(
    'Pod ephemeral local storage usage exceeds the total limit of containers 4Mi. ',
  );
});
