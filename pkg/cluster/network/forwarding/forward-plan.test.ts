import type { Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import { hostNetworkPorts, planPorts, portsOnNode, type PlannedPort } from './forward-plan.ts';

const nodes = ['192.0.2.10'];
const web: Service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { namespace: 'default', name: 'web' },
  spec: { type: 'LoadBalancer', clusterIP: '10.96.0.7', ports: [{ port: 80, nodePort: 30080 }] },
  status: {},
};

function planWithEndpoint(address: string, port: number, serving = ['default/web']): readonly PlannedPort[] {
  const slice: EndpointSlice = {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: {},
    addressType: 'IPv4',
    endpoints: [{ addresses: [address] }],
    ports: [{ port, protocol: 'TCP' }],
  };
  return portsOnNode(planPorts([web], nodes), [web], serving, hostNetworkPorts([slice], nodes));
}

test("a node opens a load balancer's port while it has endpoints, and leaves its node port to kube-proxy", () => {
  expect(planWithEndpoint('172.16.0.5', 80)).toMatchObject([
    { address: '0.0.0.0', candidates: [80, 8080, 0], targets: [{ host: '10.96.0.7', port: 80 }] },
  ]);
  expect(planWithEndpoint('172.16.0.5', 80, [])).toEqual([]);
});

test('a node leaves the port of a pod with its network free', () => {
  expect(planWithEndpoint('192.0.2.10', 80)).toEqual([]);
  expect(planWithEndpoint('192.0.2.10', 8080)).toMatchObject([{ candidates: [80, 0] }]);
});
