import { TestServer } from '../testdata/api-server.ts';

const server = new TestServer();
beforeAll(() => server.start());
afterAll(() => server.end());

test('the creator of a pod owns the submitted fields and their defaults, including empty structs', async () => {
  const created = await server.send('POST', '/api/v1/namespaces/default/pods?fieldManager=me', {
    admin: true,
    body: { metadata: { name: 'p' }, spec: { containers: [{ name: 'c', image: 'nginx' }] } },
  });
  const { managedFields } = created.body['metadata'] as { readonly managedFields: readonly object[] };
  const all = (...names: readonly string[]): object => Object.fromEntries(names.map((name) => [`f:${name}`, {}]));
  const container = all(
    'image',
    'imagePullPolicy',
    'name',
    'resources',
    'terminationMessagePath',
    'terminationMessagePolicy',
  );
  expect(managedFields).toEqual([
    expect.objectContaining({
      manager: 'me',
      fieldsV1: {
        'f:spec': {
          'f:containers': { 'k:{"name":"c"}': { '.': {}, ...container } },
          ...all('dnsPolicy', 'enableServiceLinks', 'restartPolicy', 'schedulerName', 'securityContext'),
          ...all('terminationGracePeriodSeconds'),
        },
      },
    }),
  ]);
});
