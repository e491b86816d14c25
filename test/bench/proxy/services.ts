import type { JsonObject } from '../../../pkg/base/json.ts';
import type { ApiClient } from '../../../pkg/client/api-client.ts';

/** The address range of the backends. All of it is local, so two servers respond for every backend. */
export const backendRange = '10.200.0.0/16';
export const backendPorts = [8001, 8002] as const;
export const nodeName = 'bench';

const servicesUrl = '/api/v1/namespaces/default/services';
const slicesUrl = '/apis/discovery.k8s.io/v1/namespaces/default/endpointslices';
/** The number of concurrent requests. */
const clients = 16;

/** Names sort in numerical order. */
const nameOf = (n: number): string => `s${String(n).padStart(6, '0')}`;

/** Service number `n` has two or three backends with addresses of their own. */
function sliceBody(n: number, port: number): JsonObject {
  const addresses = Array.from({ length: 2 + (n % 2) }, (_, i) => {
    const host = n * 3 + i + 1;
    return `10.200.${host >> 8}.${host & 255}`;
  });
  return {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: `${nameOf(n)}-1`, labels: { 'kubernetes.io/service-name': nameOf(n) } },
    addressType: 'IPv4',
    ports: [{ port, protocol: 'TCP' }],
    endpoints: addresses.map((address) => ({
      addresses: [address],
      conditions: { ready: true },
      nodeName: 'elsewhere',
    })),
  };
}

/** Creates the Services and EndpointSlices, and returns the cluster IPs in name order. */
export async function makeServices(client: ApiClient, count: number): Promise<readonly string[]> {
  const ips: string[] = [];
  let next = 0;
  const work = async (): Promise<void> => {
    while (next < count) {
      const n = next++;
      const service = await client.raw('POST', servicesUrl, {
        apiVersion: 'v1',
        kind: 'Service',
        metadata: { name: nameOf(n) },
        spec: { ports: [{ port: 80 }] },
      });
      ips[n] = (service as { readonly spec: { readonly clusterIP: string } }).spec.clusterIP;
      await client.raw('POST', slicesUrl, sliceBody(n, backendPorts[0]));
    }
  };
  await Promise.all(Array.from({ length: clients }, work));
  return ips;
}

/** Moves all backends of one Service to another port. */
export async function moveBackends(client: ApiClient, n: number, port: number): Promise<void> {
  await client.raw('PUT', `${slicesUrl}/${nameOf(n)}-1`, sliceBody(n, port));
}

export async function makeNode(client: ApiClient): Promise<void> {
  await client.raw('POST', '/api/v1/nodes', {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: nodeName },
    status: { addresses: [{ type: 'InternalIP', address: '127.0.0.1' }] },
  });
}
