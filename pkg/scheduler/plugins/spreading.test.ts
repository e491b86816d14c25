import { afterEach, describe, expect, test } from '@jest/globals';
import { defaultFeatures } from '../../api/testing/default-features.ts';
import { SeededRandom } from '../../base/random.ts';
import type { Node, Pod, PodAffinityTerm, PodSpec } from '../../generated/types/core-v1.ts';
import { ClusterCache } from '../cluster-cache.ts';
import { unschedulableMessage, scheduleOne } from '../cycle.ts';
import { volumesOf } from '../testing/volume-view.ts';
import { defaultPlugins } from './registry.ts';

const nodes: readonly Node[] = ['a1', 'a2', 'b1'].map((name) => ({
  apiVersion: 'v1',
  kind: 'Node',
  metadata: { name, labels: { 'kubernetes.io/hostname': name, zone: name[0] as string } },
  spec: {},
  status: { allocatable: { cpu: '64', memory: '64Gi', pods: '110' } },
}));

function pod(name: string, labels: Readonly<Record<string, string>>, spec: Partial<PodSpec> = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, namespace: 'default', labels },
    spec: { containers: [{ name: 'c', image: 'x' }], ...spec },
    status: {},
  };
}

/** The selectors of the Services. */
let selectors: readonly Readonly<Record<string, string>>[] = [];
afterEach(() => {
  selectors = [];
});

function place(placed: readonly (readonly [Pod, string])[], wanted: Pod, more: readonly Node[] = []): string {
  const cache = new ClusterCache(
    {
      namespaceLabels: (namespace) => ({ name: namespace }),
      serviceSelectors: () => selectors,
      volumes: volumesOf(),
    },
    defaultFeatures,
  );
  for (const node of [...nodes, ...more]) cache.setNode(node);
  for (const [one, nodeName] of placed) cache.setPod({ ...one, spec: { ...one.spec, nodeName } });
  const result = scheduleOne(wanted, cache.snapshot(), defaultPlugins, new SeededRandom(3));
  return result.kind === 'chosen'
    ? result.nodeName
    : unschedulableMessage(result.nodeCount, result.explanation.refusals, result.everywhere);
}

const term = (topologyKey: string, app: string): PodAffinityTerm => ({
  topologyKey,
  labelSelector: { matchLabels: { app } },
});
const near = (topologyKey: string, app: string): Partial<PodSpec> => ({
  affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term(topologyKey, app)] } },
});
const apart = (topologyKey: string, app: string): Partial<PodSpec> => ({
  affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term(topologyKey, app)] } },
});

describe('inter-pod affinity', () => {
  test('places pods with affinity together, by host or by zone', () => {
    expect(
      place([[pod('db', { app: 'db' }), 'b1']], pod('web', { app: 'web' }, near('kubernetes.io/hostname', 'db'))),
    ).toBe('b1');
    expect(['a1', 'a2']).toContain(
      place([[pod('db', { app: 'db' }), 'a1']], pod('web', { app: 'web' }, near('zone', 'db'))),
    );
  });

  test('a pod waits if no matching pod exists, but the first of a group can use any node', () => {
    expect(place([], pod('web', { app: 'web' }, near('zone', 'db')))).toBe(
      "0/3 nodes are available: 3 node(s) didn't match pod affinity rules.",
    );
    expect(['a1', 'a2', 'b1']).toContain(place([], pod('web', { app: 'web' }, near('zone', 'web'))));
  });

  test('anti-affinity works in both directions', () => {
    expect(place([[pod('x', { app: 'x' }), 'a1']], pod('y', { app: 'y' }, apart('zone', 'x')))).toBe('b1');
    expect(place([[pod('x', { app: 'x' }, apart('zone', 'y')), 'a1']], pod('y', { app: 'y' }))).toBe('b1');
    const everywhere = [
      ['x1', 'a1'],
      ['x2', 'b1'],
    ].map(([name, node]) => [pod(name as string, { app: 'x' }), node as string] as const);
    expect(place(everywhere, pod('y', { app: 'y' }, apart('zone', 'x')))).toBe(
      "0/3 nodes are available: 3 node(s) didn't match pod anti-affinity rules.",
    );
  });

  test('other namespaces count only if they are named or selected', () => {
    const elsewhere = {
      ...pod('db', { app: 'db' }),
      metadata: { name: 'db', namespace: 'other', labels: { app: 'db' } },
    };
    expect(place([[elsewhere, 'b1']], pod('web', {}, near('zone', 'db')))).toContain('0/3');
    const selected = { ...term('zone', 'db'), namespaceSelector: { matchLabels: { name: 'other' } } };
    expect(
      place(
        [[elsewhere, 'b1']],
        pod('web', {}, { affinity: { podAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [selected] } } }),
      ),
    ).toBe('b1');
  });
});

describe('topology spread', () => {
  const spread = (whenUnsatisfiable: 'DoNotSchedule' | 'ScheduleAnyway', topologyKey = 'zone'): Partial<PodSpec> => ({
    topologySpreadConstraints: [
      { maxSkew: 1, topologyKey, whenUnsatisfiable, labelSelector: { matchLabels: { app: 'web' } } },
    ],
  });
  const web = (name: string): Pod => pod(name, { app: 'web' });

  test('a hard constraint evens out the domains', () => {
    expect(
      place(
        [
          [web('1'), 'a1'],
          [web('2'), 'b1'],
          [web('3'), 'a2'],
        ],
        pod('4', { app: 'web' }, spread('DoNotSchedule')),
      ),
    ).toBe('b1');
  });

  test('a node without the label is unresolvable', () => {
    expect(place([], pod('1', { app: 'web' }, spread('DoNotSchedule', 'rack')))).toBe(
      "0/3 nodes are available: 3 node(s) didn't match pod topology spread constraints (missing required label).",
    );
  });

  test('a node without the label of a soft constraint is the last choice', () => {
    const [node] = nodes;
    const bare = { ...node, metadata: { name: 'c1', labels: { 'kubernetes.io/hostname': 'c1' } } } as Node;
    const placed = ['a1', 'a2', 'b1'].map((name) => [web(name), name] as const);
    expect(place(placed, pod('4', { app: 'web' }, spread('ScheduleAnyway')), [bare])).not.toBe('c1');
  });

  test('pods of a Service are spread over hosts by default, regardless of their owner', () => {
    const member = (index: number): Pod => {
      const one = pod(`db-${index}`, { app: 'db', instance: String(index) });
      const owner = { apiVersion: 'db.example/v1', kind: 'Cluster', name: 'db', uid: 'u', controller: true };
      return index % 2 === 0 ? one : { ...one, metadata: { ...one.metadata, ownerReferences: [owner] } };
    };
    const hosts = (first: string, second: string): string =>
      place(
        [
          [member(0), first],
          [member(1), second],
        ],
        member(2),
      );
    selectors = [{ app: 'db' }, { app: 'web' }];
    expect([hosts('a1', 'a2'), hosts('a1', 'b1'), hosts('a2', 'b1')]).toEqual(['b1', 'a2', 'a1']);
  });

  test('pods of a StatefulSet go to different hosts by default', () => {
    const member = (index: number): Pod => {
      const one = pod(`db-${index}`, { app: 'db', 'apps.kubernetes.io/pod-index': String(index) });
      const owner = { apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'db', uid: 'u', controller: true };
      return { ...one, metadata: { ...one.metadata, ownerReferences: [owner] } };
    };
    const others = [0, 1].flatMap((index) => [member(index)]);
    expect(
      place(
        [
          ...others.map((each, index) => [each, ['a1', 'b1'][index] as string] as const),
          // Otherwise the other nodes would be preferred for their free capacity.
          [pod('big', {}), 'a2'],
          [pod('big-2', {}), 'a2'],
        ],
        member(2),
      ),
    ).toBe('a2');
  });

  test('a soft constraint affects only the score', () => {
    expect(
      place(
        [
          [web('1'), 'a1'],
          [web('2'), 'a2'],
        ],
        pod('3', { app: 'web' }, spread('ScheduleAnyway')),
      ),
    ).toBe('b1');
  });
});
