import { releaseLeases } from './release-leases.ts';

test('after all nodes have rebooted, only Leases from before the boot are released', async () => {
  const lease = (name: string, holderIdentity: string, renewTime: string, namespace = 'kube-system'): object => ({
    metadata: { name, namespace, resourceVersion: '7' },
    spec: { holderIdentity, renewTime },
  });
  const [before, since] = ['2026-12-24T05:00:00.000000Z', '2026-12-24T05:00:10.000000Z'];
  const items = [
    lease('old', 'a', before),
    lease('taken', 'b', since),
    lease('free', '', before),
    lease('m-k8s', 'm-k8s', before, 'kube-node-lease'),
  ];
  const patches: unknown[] = [];
  const raw = <T>(method: string, path: string, body?: unknown): Promise<T> => {
    if (method === 'GET') return Promise.resolve({ items } as T);
    patches.push([path, body]);
    return Promise.reject(new Error('conflict'));
  };
  await releaseLeases({ raw }, Date.parse('2026-12-24T05:00:05Z'));
  expect(patches).toEqual([
    [
      '/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/old',
      { metadata: { resourceVersion: '7' }, spec: { holderIdentity: '' } },
    ],
  ]);
});
