import { stub } from '../../../base/testing/stub.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import type { Endpoint, EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import type { PlannedPort, Target } from './forward-plan.ts';
import { nodesWithPodsFirst, podTargets } from './pod-targets.ts';

const ports = [
  { name: 'metrics', port: 9090 },
  { name: 'web', port: 8080 },
];
const first = { addresses: ['10.244.1.2'], nodeName: 'w1-k8s' };
const second = { addresses: ['10.244.2.2'], nodeName: 'dev-worker2' };

function targets(endpoints: readonly Endpoint[], spec: Service['spec'] = {}, randomFraction = 0): readonly Target[] {
  const service = stub<Service>({ spec: { ports: [{ name: 'web', port: 80 }], ...spec } });
  const slices = [
    stub<EndpointSlice>({ addressType: 'IPv4', ports, endpoints }),
    stub<EndpointSlice>({ addressType: 'IPv6', ports, endpoints: [{ addresses: ['fd00::2'], nodeName: 'w1-k8s' }] }),
  ];
  return podTargets(service, { servicePort: 80, protocol: 'TCP' }, slices, { anyNode: '192.0.2.10', randomFraction });
}

test('each ready pod is reached through its node, at the target port', () => {
  const unready = { addresses: ['10.244.1.3'], nodeName: 'w1-k8s', conditions: { ready: false } };
  expect(targets([second, unready, first])).toEqual([
    { host: '10.244.1.2', port: 8080, via: '192.0.2.101' },
    { host: '10.244.2.2', port: 8080, via: '192.0.2.102' },
  ]);
});

test('connections are spread over the pods, unless the Service has session affinity', () => {
  expect(targets([first, second], {}, 0.9)[0]?.host).toBe('10.244.2.2');
  expect(targets([first, second], { sessionAffinity: 'ClientIP' }, 0.9)[0]?.host).toBe('10.244.1.2');
});

test("an IPv6 pod is reached through its node's IPv6 address", () => {
  expect(targets([first], { ipFamilies: ['IPv6'] })).toEqual([
    { host: 'fd00::2', port: 8080, via: 'fd63:192:0:2::101' },
  ]);
});

test('an endpoint on the node network gets no route', () => {
  expect(targets([{ addresses: ['192.0.2.10'], nodeName: 'w1-k8s' }])).toEqual([{ host: '192.0.2.10', port: 8080 }]);
});

test('an endpoint that names no node is reached through the cluster IP', () => {
  expect(targets([{ addresses: ['10.244.2.2'] }], { clusterIPs: ['10.96.0.7'] })).toEqual([
    { host: '10.96.0.7', port: 80, via: '192.0.2.10' },
  ]);
});

test.each([undefined, 'rack-7'])(
  'an endpoint of a headless Service on the node %s is reached through any node',
  (nodeName) => {
    expect(targets([{ addresses: ['10.244.2.2'], nodeName }], { clusterIPs: ['None'] })).toEqual([
      { host: '10.244.2.2', port: 8080, via: '192.0.2.10' },
    ]);
  },
);

test('the second family counts if the first has no endpoints', () => {
  expect(targets([], { ipFamilies: ['IPv4', 'IPv6'] })).toMatchObject([{ host: 'fd00::2' }]);
});

test.each([
  ['Local', ['192.0.2.102', '192.0.2.10', '192.0.2.101']],
  ['Cluster', ['192.0.2.10', '192.0.2.101', '192.0.2.102']],
] as const)('with the external traffic policy %s, the nodes are tried in the order %j', (policy, expected) => {
  const service = stub<Service>({ spec: { ports: [{ name: 'web', port: 80 }], externalTrafficPolicy: policy } });
  const onNodes = ['192.0.2.10', '192.0.2.101', '192.0.2.102'].map((host) => ({ host, port: 30080 }));
  const plan = stub<PlannedPort>({ servicePort: 80, protocol: 'TCP', targets: onNodes });
  const slices = [stub<EndpointSlice>({ addressType: 'IPv4', ports, endpoints: [second] })];
  expect(nodesWithPodsFirst(service, plan, slices, '192.0.2.10').map(({ host }) => host)).toEqual(expected);
});
