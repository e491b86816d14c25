import { servesPods } from './wait-for-kubelets.ts';

const pods = (...names: readonly string[]) => ({
  items: names.map((name) => ({ metadata: { namespace: 'a', name } })),
});

test.each([
  ['does not respond', undefined, pods(), false],
  ['has not listed its pods yet', pods('static'), pods('static', 'web'), false],
  ['has no pods', { items: null }, pods(), true],
  ['knows all running pods', pods('pending', 'web'), pods('web'), true],
])('a kubelet that %s', async (_, known, running, expected) => {
  const poll = <T>(path: string): Promise<T> =>
    Promise.resolve((path.endsWith('/m-k8s/proxy/pods') ? known : running) as T);
  expect(await servesPods(poll, 'm-k8s')).toBe(expected);
});
