import type { Transport } from '../../../client/transport.ts';
import { listOtherObjects } from './other-objects.ts';

const resource = (name: string, scope = 'Namespaced'): object => ({
  ...{ resource: name, scope, verbs: ['list'] },
  responseKind: { group: 'example.com', version: 'v1', kind: name },
});
const discovery = (name: string, resources: readonly object[]): object => ({
  kind: 'APIGroupDiscoveryList',
  apiVersion: 'apidiscovery.k8s.io/v2',
  items: [{ metadata: { name }, versions: [{ version: 'v1', resources }] }],
});
const page = (name: string, token = ''): object => ({
  metadata: { continue: token },
  items: [{ metadata: { name, namespace: 'shop' }, spec: { password: 'hunter2' } }],
});

/** Rejects every other path with 403. */
const bodies: Readonly<Record<string, object>> = {
  '/api': discovery('', [resource('secrets')]),
  '/apis': discovery('example.com', [resource('widgets'), resource('vaults'), resource('zones', 'Cluster')]),
  '/apis/example.com/v1/namespaces/shop/widgets?limit=500': page('a', 'next'),
  '/apis/example.com/v1/namespaces/shop/widgets?limit=500&continue=next': page('b'),
};

const transport = {
  send: ({ path }: { readonly path: string }) =>
    Promise.resolve({
      status: path in bodies ? 200 : 403,
      header: (name: string) => (name === 'content-type' ? 'application/json' : undefined),
      body: [JSON.stringify(bodies[path] ?? {})],
    }),
} as unknown as Transport;
const { signal } = new AbortController();

test("lists all pages of a namespace's custom resources, keeps no spec, and names what is forbidden", async () => {
  const { objects, unlisted } = await listOtherObjects(transport, 'shop', signal);
  expect(objects.map(([id]) => id)).toEqual(['widgets.example.com/shop/a', 'widgets.example.com/shop/b']);
  expect(JSON.stringify(objects)).not.toContain('hunter2');
  expect(unlisted).toEqual(['vaults.example.com']);
});

test('a resource that exceeds the budget is unlisted, and not partly listed', async () => {
  expect(await listOtherObjects(transport, 'shop', signal, 10)).toEqual({
    objects: [],
    unlisted: ['vaults.example.com', 'widgets.example.com'],
  });
});
