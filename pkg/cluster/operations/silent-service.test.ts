import { formatAdvice } from '../../base/advice.ts';
import { stub } from '../../base/testing/stub.ts';
import type { ApiClient } from '../../client/api-client.ts';
import type { Resource } from '../../client/resource.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import { endpointWarning, requireAdmittedHost } from './silent-service.ts';

const port = { port: 80, targetPort: 'web' };
const metadata = { namespace: 'shop', name: 'web' };
const service = stub<Service>({ metadata, spec: { selector: { app: 'web' }, ports: [port] } });

function clientWith(objects: Readonly<Record<string, readonly object[]>>): Pick<ApiClient, 'list'> {
  return { list: async ({ plural }: Resource) => ({ items: objects[plural] ?? [] }) } as unknown as ApiClient;
}

test.each([
  ['exists', { endpoints: [] }],
  ['has the port web', { endpoints: [{ addresses: ['10.244.0.2'] }], ports: [] }],
  ['is ready', { endpoints: [{ addresses: ['10.244.0.2'], conditions: { ready: false } }], ports: [{ port: 8080 }] }],
])('a warning says that no endpoint %s', async (cause, slice) => {
  const client = clientWith({ endpointslices: [{ addressType: 'IPv4', ...slice }] });
  expect(formatAdvice((await endpointWarning(client, service, port)) ?? '')).toContain(`of shop/web ${cause};`);
});

describe('a NetworkPolicy', () => {
  const pod = {
    metadata,
    spec: { containers: [{ ports: [{ name: 'web', containerPort: 8080 }] }] },
    status: { hostIP: '192.0.2.101' },
  };
  const check = (ingress: readonly object[]): Promise<void> => {
    const policy = { metadata: { namespace: 'shop', name: 'strict' }, spec: { podSelector: {}, ingress } };
    return requireAdmittedHost(clientWith({ pods: [pod], networkpolicies: [policy] }), service, port);
  };

  test.each([
    { from: [{ podSelector: {} }] },
    { ports: [{ port: 80 }] },
    { from: [{ ipBlock: { cidr: '10.0.0.0/8' } }] },
  ])('with the rule %j is reported', (rule) =>
    expect(check([rule])).rejects.toThrow('the NetworkPolicy strict admits no client outside the cluster'),
  );

  test.each([{}, { ports: [{ port: 8080 }] }, { from: [{ ipBlock: { cidr: '192.0.2.0/24' } }] }])(
    'with the rule %j admits the host',
    (rule) => expect(check([rule])).resolves.toBeUndefined(),
  );
});
