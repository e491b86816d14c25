import path from 'node:path';
import { replay } from '../../../addons/dns/testing/transcript.ts';
import { must } from '../../../base/assert.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Node, Service } from '../../../generated/types/core-v1.ts';
import { ClusterState } from '../../history/cluster-state.ts';
import { backendsOf, pickBackend, type Backend } from './backends.ts';
import { entryPointKey, entryPointsOf } from './entry-points.ts';
import { kernelRules } from './kernel-rules.ts';
import { routeRequest } from './route.ts';
import { defaultZone } from './dns-records.ts';

const object = (kind: string, name: string, rest: object): ApiObject =>
  ({ apiVersion: 'v1', kind, metadata: { name, namespace: 'default' }, ...rest }) as unknown as ApiObject;

const node = (name: string, address: string): ApiObject =>
  object('Node', name, { status: { addresses: [{ type: 'InternalIP', address }] } });

const service = (name: string, spec: object, status: object = {}): ApiObject =>
  object('Service', name, { spec: { clusterIP: '10.96.0.9', ports: [{ port: 80 }], ...spec }, status });

/** Each pod is written as `198.19.1.2@worker-1`, with a `!` suffix if it is not ready or `~` if it is terminating. */
function slice(name: string, ...pods: readonly string[]): ApiObject {
  const endpoints = pods.map((pod) => {
    const [address = '', nodeName] = pod.replace(/[!~]$/, '').split('@');
    const conditions = pod.endsWith('!')
      ? { ready: false }
      : pod.endsWith('~')
        ? { ready: false, serving: true, terminating: true }
        : { ready: true };
    return { addresses: [address], nodeName, conditions };
  });
  const made = object('EndpointSlice', name, { addressType: 'IPv4', ports: [{ port: 8080 }], endpoints });
  return { ...made, metadata: { ...made.metadata, labels: { 'kubernetes.io/service-name': name } } };
}

const three = ['198.19.1.2@worker-1', '198.19.1.3@worker-1', '198.19.2.2@worker-2'];

const objects: readonly (readonly [string, ApiObject])[] = [
  ['nodes', node('worker-1', '192.0.2.11')],
  ['nodes', node('worker-2', '192.0.2.12')],
  ['nodes', node('worker-3', '192.0.2.13')],
  ['services', service('web', {})],
  ['services', service('starting', {})],
  ['services', service('stopping', {})],
  ['services', service('near', { internalTrafficPolicy: 'Local' })],
  ['services', service('sticky', { sessionAffinity: 'ClientIP' })],
  ['services', service('open', { type: 'NodePort', ports: [{ port: 80, nodePort: 30080 }] })],
  ['services', service('heads', { clusterIP: 'None' })],
  ['services', service('empty-heads', { clusterIP: 'None' })],
  ['services', service('mail', { type: 'ExternalName', clusterIP: undefined, externalName: 'mail.example.com' })],
  [
    'services',
    service(
      'shop',
      {
        type: 'LoadBalancer',
        externalTrafficPolicy: 'Local',
        ports: [{ port: 443, nodePort: 30443 }],
        loadBalancerSourceRanges: ['203.0.113.0/24'],
      },
      { loadBalancer: { ingress: [{ ip: '198.51.100.7' }] } },
    ),
  ],
  ...['web', 'near', 'sticky', 'open', 'heads', 'shop'].map(
    (name) => ['endpointslices.discovery.k8s.io', slice(name, ...three)] as const,
  ),
  ['endpointslices.discovery.k8s.io', slice('starting', '198.19.1.9@worker-1!')],
  ['endpointslices.discovery.k8s.io', slice('stopping', '198.19.1.8@worker-1~')],
];

const cluster = new ClusterState(
  objects.map(([resource, made]) => [`${resource}/${made.metadata.namespace}/${made.metadata.name}`, made]),
);
const find = <T>(resource: string, name: string): T & ApiObject =>
  must(cluster.get(`${resource}/default/${name}`), name) as T & ApiObject;

/** The input names a Service, an entry point and a node, as in `open node-port worker-2`. */
function describeChange(input: string): string {
  const [name = '', key = 'name', node = 'worker-1'] = input.split(' ');
  const requested = find<Service>('services', name);
  const entryPoint = must(
    entryPointsOf(requested, 0).find((one) => entryPointKey(one) === key),
    `door ${key}`,
  );
  const route = routeRequest(cluster, {
    service: requested,
    entryPoint,
    port: 0,
    node: find<Node>('nodes', node),
    zone: defaultZone,
  });
  const stops = [route.name, route.address, route.balancing].flatMap(({ text, raw }) => [
    text.en,
    text.ko,
    ...(raw === '' ? [] : raw.split('\n').map((line) => `    ${line}`)),
  ]);
  const balancing = route.backends.map(
    ({ address, port, probability }) => `${(probability ?? 1).toFixed(2)} ${address}:${port}`,
  );
  return [route.command, ...stops, ...balancing].join('\n');
}

test('routes match the golden file in both languages', () => {
  const { expected, actual } = replay(path.join(__dirname, 'testdata/routes.txt'), describeChange);
  expect(actual).toBe(expected);
});

test('the rule probabilities give every endpoint an equal share', () => {
  const rules = must(
    kernelRules(cluster, find<Service>('services', 'web'), 0, find<Node>('nodes', 'worker-1')),
    'rules',
  );
  const entry = must(rules.of('nat', 'KUBE-SERVICES')[0], 'an entry');
  const backends: readonly Backend[] = backendsOf(rules, / -j (\S+)/.exec(entry.text)?.[1] ?? '');
  // Use evenly spaced numbers instead of random ones, so that the shares are exact.
  const wins = [0, 0, 0];
  for (let i = 0; i < 60; i++)
    for (let j = 0; j < 60; j++) {
      const numbers = [(i + 0.5) / 60, (j + 0.5) / 60];
      const place = pickBackend(backends, () => numbers.shift() ?? 0);
      wins[place] = (wins[place] ?? 0) + 1;
    }
  expect(wins).toEqual([1200, 1200, 1200]);
  expect(pickBackend([], () => 0)).toBe(-1);
});
