import { expect, test } from '@jest/globals';
import { VirtualClock } from '../../../base/clock.ts';
import type { JsonObject } from '../../../base/json.ts';
import { silentLogger } from '../../../base/log.ts';
import type { ApiClient } from '../../../client/api-client.ts';
import { ClientError } from '../../../client/client-error.ts';
import { bundleVersion, channelAnnotation, gatewayDefinitions, versionAnnotation } from './crds/definitions.ts';
import { installGatewayApi } from './install.ts';

test('CRDs are created, and upgraded if they are older and from the same channel', async () => {
  const present = (version: string, channel: string, served: readonly string[]): JsonObject => ({
    metadata: { annotations: { [versionAnnotation]: version, [channelAnnotation]: channel } },
    spec: { versions: served.map((name) => ({ name, served: true })) },
  });
  const found: Readonly<Record<string, JsonObject>> = {
    gatewayclasses: present('v1.2.0', 'standard', ['v1', 'v1beta1']),
    gateways: present('v99.0.0', 'standard', ['v1']),
    httproutes: present('v1.2.0', 'experimental', ['v1', 'v1beta1']),
    grpcroutes: present(bundleVersion, 'standard', ['v1']),
    tlsroutes: present('v1.2.0', 'experimental', ['v1alpha2']),
    backendtlspolicies: present('v1.3.0', 'experimental', ['v1alpha3']),
  };
  const written: string[] = [];
  const client = {
    config: { userAgent: 'ingress-controller' },
    raw: (method: string, path: string, body?: JsonObject) => {
      const { name } = (body?.['metadata'] ?? { name: path.split('/').at(-1) }) as { readonly name: string };
      const [plural = ''] = name.split('.');
      if (method !== 'GET') written.push(`${method} ${plural}`);
      else if (written.includes(`POST ${plural}`)) return Promise.resolve({ metadata: {} });
      else if (found[plural] === undefined)
        return Promise.reject(new ClientError('notFound', 'not found', { status: 404, reason: 'NotFound' }));
      return Promise.resolve(found[plural]);
    },
    create: () => Promise.resolve(),
  };
  const deps = { clock: new VirtualClock(), logger: silentLogger, signal: new AbortController().signal };
  await installGatewayApi(client as unknown as ApiClient, deps);
  expect(gatewayDefinitions()).toHaveLength(10);
  expect(written).toEqual([
    'PATCH gatewayclasses',
    'POST tcproutes',
    'POST udproutes',
    'POST listenersets',
    'POST referencegrants',
  ]);
});
