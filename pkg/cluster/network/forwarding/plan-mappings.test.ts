import { parsePort } from '../../model/settings/spec-values.ts';
import type { Service } from '../../../generated/types/core-v1.ts';
import { planPorts, planRequestedPorts, type PlannedPort } from './forward-plan.ts';
import { withMappings } from './plan-mappings.ts';

const nodes = ['192.0.2.10', '192.0.2.101'];

function balancer(namespace: string, name: string, ip: string): Service {
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { namespace, name },
    spec: { type: 'LoadBalancer', ports: [{ port: 80 }] },
    status: { loadBalancer: { ingress: [{ ip }] } },
  };
}

const services = [balancer('kube-system', 'ingress', '192.0.2.200'), balancer('shop', 'web', '192.0.2.201')];

function plan(mapping: string): readonly PlannedPort[] {
  return withMappings(planPorts(services, nodes, [], ['kube-system/ingress']), [parsePort(mapping)], nodes);
}

const targetHosts = (mapping: string): readonly string[] => plan(mapping)[0]?.targets.map(({ host }) => host) ?? [];

test('"loadbalancer" leads to the load balancer that serves the port, which gets no second port', () => {
  const [mapping, ...others] = plan('9000:80@loadbalancer');
  expect(mapping).toMatchObject({ mappedService: 'kube-system/ingress', targets: [{ host: '192.0.2.200', port: 80 }] });
  expect(others.map(({ service }) => service)).toEqual(['shop/web']);
});

test('"loadbalancer" leads to all nodes if no load balancer has the port', () => {
  expect(targetHosts('9000:30080@loadbalancer')).toEqual(nodes);
});

test('a mapping can name a load balancer', () => {
  expect(targetHosts('9000:80@shop/web')).toEqual(['192.0.2.201']);
});

test('a mapping to another Service leads to its pods', () => {
  expect(plan('5432:5432@shop/job-worker')[0]).toMatchObject({ mappedService: 'shop/job-worker', targets: [] });
});

test('a mapping rejects a malformed Service', () => {
  expect(() => parsePort('80:80@a/b/c')).toThrow('"a/b/c" is not NAMESPACE/SERVICE');
});

test('a mapping to a node falls back only to a load balancer whose port it takes', () => {
  expect(targetHosts('8080:80')).toEqual(['192.0.2.10', '192.0.2.200']);
  expect(targetHosts('9000:80')).toEqual(['192.0.2.10']);
  expect(targetHosts('8080:3000')).toEqual(['192.0.2.10']);
});

test('a load balancer outside the node network is reached at its node port', () => {
  const outside = balancer('shop', 'web', '172.18.255.200');
  const [, port] = planPorts(
    [{ ...outside, spec: { ...outside.spec, ports: [{ port: 80, nodePort: 30080 }] } }],
    nodes,
  );
  expect(port?.targets).toEqual(nodes.map((host) => ({ host, port: 30080 })));
  expect(port?.outsideAddresses).toEqual(['172.18.255.200']);
});

test('a requested port is published only while its Service has it', () => {
  const request = { service: 'shop/web', servicePort: 80, protocol: 'TCP' } as const;
  const others = [
    { ...request, service: 'shop/gone' },
    { ...request, servicePort: 81 },
    { ...request, protocol: 'UDP' as const },
  ];
  expect(planRequestedPorts([request, ...others], services)).toEqual([
    { ...request, kind: 'ClusterIP', candidates: [0], targets: [] },
  ]);
});
