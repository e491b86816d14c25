import type { Container, PodSpec } from '../generated/types/core-v1.ts';
import type { DeviceClass } from '../generated/types/resource-v1.ts';
import { classesByResource, extendedRequests } from './extended-claims.ts';

const gpu = 'example.com/gpu';
const container = (name: string, count: number, more: object = {}): Container =>
  ({ name, resources: { requests: { cpu: '1', [gpu]: `${count}` } }, ...more }) as Container;
const requestsOf = (spec: Pick<PodSpec, 'initContainers' | 'containers'>): readonly (readonly string[])[] => {
  const { requests, mappings } = extendedRequests(spec, new Map([[gpu, 'gpu']]));
  return [
    requests.map(({ name, exactly }) => `${name}: ${String(exactly?.count)}`),
    mappings.map(({ containerName, requestName }) => `${containerName}: ${requestName}`),
  ];
};

test('every long-running container gets its own devices', () => {
  expect(requestsOf({ containers: [container('a', 1), container('b', 2), container('none', 0)] })).toEqual([
    ['container-0-request-1: 1', 'container-1-request-1: 2'],
    ['a: container-0-request-1', 'b: container-1-request-1'],
  ]);
});

test('init containers reuse the devices of later containers, and share any additional ones', () => {
  const initContainers = [
    container('first', 4),
    container('sidecar', 1, { restartPolicy: 'Always' }),
    container('last', 2),
  ];
  expect(requestsOf({ initContainers, containers: [container('main', 1)] })).toEqual([
    ['container-0-request-1: 2', 'container-1-request-1: 1', 'container-3-request-1: 1'],
    [
      'sidecar: container-1-request-1',
      'main: container-3-request-1',
      'first: container-1-request-1',
      'first: container-3-request-1',
      'first: container-0-request-1',
      'last: container-3-request-1',
      'last: container-0-request-1',
    ],
  ]);
});

test('a class has an implicit resource name and an optional explicit one, which the newest class wins', () => {
  const named = (name: string, creationTimestamp: string, extendedResourceName?: string): DeviceClass =>
    ({ metadata: { name, creationTimestamp }, spec: { extendedResourceName } }) as unknown as DeviceClass;
  const classes = classesByResource([
    named('new', '2020-01-02T00:00:00Z', gpu),
    named('old', '2020-01-01T00:00:00Z', gpu),
    named('plain', '2020-01-03T00:00:00Z'),
  ]);
  expect([...classes].map(([resource, { metadata }]) => `${resource} ${metadata.name ?? ''}`).sort()).toEqual([
    'deviceclass.resource.kubernetes.io/new new',
    'deviceclass.resource.kubernetes.io/old old',
    'deviceclass.resource.kubernetes.io/plain plain',
    'example.com/gpu new',
  ]);
});
