import { stub } from '../../base/testing/stub.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import { serviceEnvironment, servicesForPod } from './service-env.ts';

const service = (namespace: string, name: string, clusterIP: string): Service =>
  stub({ metadata: { namespace, name }, spec: { clusterIP, ports: [{ port: 443 }] } });
const api = service('default', 'kubernetes', '192.0.2.1');

test.each([
  [service('shop', 'db', '192.0.2.2'), ['192.0.2.1', '192.0.2.2']],
  [service('shop', 'kubernetes', '192.0.2.2'), ['192.0.2.2']],
  [service('shop', 'kubernetes', 'None'), ['192.0.2.1']],
  [service('other', 'kubernetes', '192.0.2.2'), ['192.0.2.1']],
  [service('default', 'db', '192.0.2.2'), ['192.0.2.1']],
])("a pod gets the API server's address and those of its namespace, with %j", (other, hosts) => {
  const variables = serviceEnvironment(servicesForPod([api, other], 'shop', true));
  expect([...variables].filter(([name]) => name.endsWith('_HOST')).map(([, host]) => host)).toEqual(hosts);
});
