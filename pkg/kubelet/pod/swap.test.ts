import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { swapRejection, swapShareBytes } from './swap.ts';

const hostInfo = { memoryBytes: 3 * 2 ** 30, swapBytes: 2 ** 30 };
const container = (request?: string, limit?: string, more: Partial<Container> = {}): Container => ({
  name: 'c',
  resources: {
    ...(request === undefined ? {} : { requests: { memory: request } }),
    ...(limit === undefined ? {} : { limits: { memory: limit } }),
  },
  ...more,
});
const podOf = (containers: readonly Container[], spec: Partial<Pod['spec']> = {}): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'p', uid: 'u' },
  spec: { containers, ...spec },
  status: {},
});
const share = (one: Container, spec?: Partial<Pod['spec']>, others: readonly Container[] = []): number =>
  swapShareBytes(podOf([one, ...others], spec), one, hostInfo);

test("a Burstable container's share of swap is proportional to its memory request, rounded down", () => {
  expect(share(container('100Mi', '200Mi'))).toBe(34_952_533);
  expect(share(container('100Mi'))).toBe(34_952_533);
  expect(share(container('100Mi', '200Mi'), { resources: { limits: { memory: '1Gi' } } })).toBe(34_952_533);
});

test('all other containers get no swap', () => {
  const burstable = container('100Mi', '200Mi', { name: 'other' });
  expect(share(container())).toBe(0);
  expect(share(container(), {}, [burstable])).toBe(0);
  expect(share(container('100Mi', '100Mi'), {}, [burstable])).toBe(0);
  expect(share(container('4Gi'))).toBe(0);
  expect(share(container('100Mi', '200Mi'), { priority: 2_000_000_000 })).toBe(0);
  // Pod-level requests in excess of container requests are not attributed to any container.
  expect(share(container(), { resources: { requests: { memory: '1Gi' } } })).toBe(0);
  const guaranteed = { resources: { requests: { cpu: '1', memory: '1Gi' }, limits: { cpu: '1', memory: '1Gi' } } };
  expect(share(container('100Mi', '200Mi'), guaranteed)).toBe(0);
});

test('sidecars also get a share', () => {
  const sidecar = container('100Mi', '200Mi', { name: 's', restartPolicy: 'Always' });
  expect(swapShareBytes(podOf([container()], { initContainers: [sidecar] }), sidecar, hostInfo)).toBe(34_952_533);
});

test('rejects a resize that would change the swap of a running container', () => {
  const resize = (before: Container, after: Container): string | undefined =>
    swapRejection(podOf([after]), podOf([before]));
  const words = 'In-place resize of containers with swap is not supported.';
  expect(resize(container('100Mi', '200Mi'), container('150Mi', '200Mi'))).toBe(words);
  expect(resize(container('100Mi', '100Mi'), container('50Mi', '100Mi'))).toBe(words);
  expect(resize(container('100Mi', '200Mi'), container('100Mi', '300Mi'))).toBeUndefined();
  expect(resize(container('100Mi', '100Mi'), container('200Mi', '200Mi'))).toBeUndefined();
  const resizePolicy = [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }];
  const restarted = (request: string): Container => container(request, '200Mi', { resizePolicy });
  expect(resize(restarted('100Mi'), restarted('150Mi'))).toBeUndefined();
});
