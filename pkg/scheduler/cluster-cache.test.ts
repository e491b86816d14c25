import { describe, expect, test } from '@jest/globals';
import { defaultFeatures } from '../api/testing/default-features.ts';
import { randomInt, SeededRandom } from '../base/random.ts';
import type { Node, Pod, PodAffinityTerm, PodSpec } from '../generated/types/core-v1.ts';
import { ClusterCache } from './cluster-cache.ts';
import { scheduleOne } from './cycle.ts';
import { defaultPlugins } from './plugins/registry.ts';
import { volumesOf } from './testing/volume-view.ts';

const others = {
  namespaceLabels: (namespace: string) => ({ name: namespace }),
  serviceSelectors: () => [],
  volumes: volumesOf(),
};

/** Generates nodes and pods that exercise everything that the cache tracks between cycles. */
class Generator {
  readonly random: SeededRandom;
  #pods = 0;
  constructor(seed: number) {
    this.random = new SeededRandom(seed);
  }
  pick<T>(...values: readonly T[]): T {
    return values[randomInt(this.random, 0, values.length)] as T;
  }
  node(name: string): Node {
    const labels = { host: name, zone: this.pick('a', 'b'), ...(this.pick(true, false) ? { rack: 'r' } : {}) };
    const images = this.pick([], [{ names: ['i:1'], sizeBytes: 400_000_000 }]);
    return {
      apiVersion: 'v1',
      kind: 'Node',
      metadata: { name, labels },
      spec: {},
      status: { allocatable: { cpu: '4', memory: '4Gi', pods: '9' }, images },
    };
  }
  #term(): PodAffinityTerm {
    return {
      topologyKey: this.pick('host', 'zone', 'rack'),
      labelSelector: { matchLabels: { app: this.pick('x', 'y') } },
      ...this.pick({}, { namespaceSelector: { matchLabels: { name: 'two' } } }),
    };
  }
  pod(): Pod {
    const name = `p${this.#pods++}`;
    const required = { requiredDuringSchedulingIgnoredDuringExecution: [this.#term()] };
    const preferred = {
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 50, podAffinityTerm: this.#term() }],
    };
    const spread = {
      maxSkew: 1,
      topologyKey: this.pick('host', 'zone'),
      whenUnsatisfiable: this.pick('DoNotSchedule' as const, 'ScheduleAnyway' as const),
      labelSelector: { matchLabels: { app: this.pick('x', 'y') } },
    };
    const more: Partial<PodSpec> = this.pick(
      {},
      { affinity: { podAffinity: preferred } },
      { affinity: { podAntiAffinity: this.pick<object>(required, preferred) } },
      { affinity: { podAffinity: required } },
      { topologySpreadConstraints: [spread] },
    );
    return {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name, uid: name, namespace: this.pick('one', 'two'), labels: { app: this.pick('x', 'y', 'z') } },
      spec: { containers: [{ name: 'c', image: 'i:1', resources: { requests: { cpu: '500m' } } }], ...more },
      status: {},
    };
  }
}

/** The verdicts and the scores of every node. */
function decision(cache: ClusterCache, pod: Pod): unknown {
  const snapshot = cache.snapshot();
  const { kind, explanation } = scheduleOne(pod, snapshot, defaultPlugins, new SeededRandom(1));
  const refusals = [...explanation.refusals].map(([nodeIndex, rejection]) => [
    snapshot.nodes[nodeIndex]?.name,
    rejection,
  ]);
  const scores = [...explanation.scores.points].map(([plugin, points]) => [plugin, [...points]]);
  return { kind, refusals, scores: scores.filter(([, points]) => (points as readonly number[]).some(Boolean)) };
}

describe('ClusterCache', () => {
  test.each([1, 2, 3, 4])('after any changes, decides like a fresh cache with the same content: seed %i', (seed) => {
    const make = new Generator(seed);
    const cache = new ClusterCache(others, defaultFeatures);
    const nodes = new Map<string, Node>();
    const placed = new Map<string, Pod>();
    const setNode = (name: string): void => {
      nodes.set(name, make.node(name));
      cache.setNode(nodes.get(name) as Node);
    };
    for (const name of ['a', 'b', 'c', 'd', 'e', 'f']) setNode(name);
    const changes: readonly (() => void)[] = [
      () => setNode(make.pick('a', 'c', 'g', 'h')),
      () => {
        const name = make.pick('a', 'b', 'h');
        nodes.delete(name);
        cache.removeNode(name);
      },
      // Relabelled, terminating or finished.
      () => {
        const pod = make.pick(...placed.values());
        if (pod === undefined) return;
        const changed = make.pick<Pod>(
          { ...pod, metadata: { ...pod.metadata, labels: { app: 'y' } } },
          { ...pod, metadata: { ...pod.metadata, deletionTimestamp: '2020-01-01T00:00:00Z' } },
          { ...pod, status: { phase: 'Succeeded' } },
        );
        cache.setPod(changed);
        if (changed.status.phase === 'Succeeded') placed.delete(pod.metadata.name ?? '');
        else placed.set(pod.metadata.name ?? '', changed);
      },
      () => {
        const pod = make.pick(...placed.values());
        if (pod === undefined) return;
        placed.delete(pod.metadata.name ?? '');
        cache.removePod(pod);
      },
      // Deleted after the decision and before the binding, which then fails.
      () => {
        const pod = make.pod();
        cache.assume(pod, 'c');
        if (make.pick(true, false)) cache.snapshot();
        cache.removePod(pod);
        cache.forget(pod);
      },
    ];
    for (let step = 0; step < 150; step++) {
      make.pick(...changes)();
      const pod = make.pod();
      const nodeName = make.pick('a', 'b', 'c', 'd', 'e', 'f');
      const bound = { ...pod, spec: { ...pod.spec, nodeName } };
      cache.assume(pod, nodeName);
      placed.set(pod.metadata.name ?? '', bound);
      if (make.pick(true, false)) cache.setPod(structuredClone(bound));
      const fresh = new ClusterCache(others, defaultFeatures);
      for (const node of nodes.values()) fresh.setNode(node);
      for (const one of placed.values()) fresh.setPod(one);
      const wanted = make.pod();
      expect(decision(cache, wanted)).toEqual(decision(fresh, wanted));
    }
  });

  test('loses no changes when the change log overflows between two snapshots', () => {
    const make = new Generator(5);
    const cache = new ClusterCache(others, defaultFeatures);
    cache.setNode(make.node('a'));
    const owner = { ...make.pod(), spec: { containers: [{ name: 'c' }] } } as Pod;
    const foe = {
      ...owner,
      metadata: { name: 'foe', uid: 'foe', namespace: 'one', labels: {} },
      spec: {
        ...owner.spec,
        affinity: {
          podAntiAffinity: {
            requiredDuringSchedulingIgnoredDuringExecution: [{ topologyKey: 'host', labelSelector: {} }],
          },
        },
      },
    };
    const wanted = { ...owner, metadata: { name: 'w', uid: 'w', namespace: 'one' } };
    const kindNow = (): unknown => scheduleOne(wanted, cache.snapshot(), defaultPlugins, new SeededRandom(1)).kind;
    expect(kindNow()).toBe('chosen');
    for (let i = 0; i < 6000; i++) {
      cache.assume(foe, 'a');
      if (i < 5999) cache.forget(foe);
    }
    expect(kindNow()).toBe('none');
    cache.forget(foe);
    expect(kindNow()).toBe('chosen');
  });
});
