import type { ApiObject } from '../../client/resource.ts';
import { configMaps, events, namespaces, pods, secrets } from '../../client/resources.ts';
import type { ConfigMap, Namespace, Pod, Secret } from '../../generated/types/core-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { namespaceController } from '../namespace/namespace-controller.ts';
import { withRig, type ControllerRig } from '../testing/rig.ts';
import { garbageCollector } from './garbage-collector.ts';
import { decide, OwnerGraph } from './graph.ts';

const fastNamespaceController: ControllerFactory = (context) =>
  namespaceController({ ...context, tuning: { ...context.tuning, fastTimers: true } });

function map(name: string, owners: readonly ConfigMap[] = [], extra: object = {}): ConfigMap {
  const ownerReferences = owners.map((owner) => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    name: owner.metadata.name ?? '',
    uid: owner.metadata.uid ?? '',
    blockOwnerDeletion: true,
  }));
  return {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { namespace: 'x', name, ...(owners.length === 0 ? {} : { ownerReferences }), ...extra },
  };
}
/** Creates namespace x with the finalizer of the namespace controller. */
function addNamespace(rig: ControllerRig): void {
  rig.server.store.create(rig.server.store.collection('', 'v1', 'namespaces'), '', {
    metadata: { name: 'x' },
    spec: { finalizers: ['kubernetes'] },
    status: { phase: 'Active' },
  });
}
const has = (rig: ControllerRig, name: string): boolean => rig.server.get(configMaps, `x/${name}`) !== undefined;
async function remove(rig: ControllerRig, name: string, propagationPolicy: string): Promise<void> {
  await fetch(`${rig.server.url}/api/v1/namespaces/x/configmaps/${name}`, {
    method: 'DELETE',
    body: JSON.stringify({ propagationPolicy }),
  });
}

describe('garbage collector', () => {
  test('background: dependents are deleted after their owner; one with a second owner is kept and loses the reference', async () => {
    await withRig([garbageCollector], async (rig) => {
      const [a, b] = [rig.server.seed(configMaps, map('a')), rig.server.seed(configMaps, map('b'))];
      const child = rig.server.seed(configMaps, map('child', [a]));
      rig.server.seed(configMaps, map('grandchild', [child]));
      rig.server.seed(configMaps, map('shared', [a, b]));
      await remove(rig, 'a', 'Background');
      await rig.until('children gone', () => !has(rig, 'child') && !has(rig, 'grandchild'));
      await rig.until(
        'reference gone',
        () => rig.server.get(configMaps, 'x/shared')?.metadata.ownerReferences?.length === 1,
      );
      expect(has(rig, 'b')).toBe(true);
    });
  });

  test('foreground: the owner is deleted last', async () => {
    await withRig([garbageCollector], async (rig) => {
      const a = rig.server.seed(configMaps, map('a'));
      rig.server.seed(configMaps, map('held', [a], { finalizers: ['test/hold'] }));
      rig.server.seed(configMaps, map('free', [a]));
      await remove(rig, 'a', 'Foreground');
      await rig.until(
        'the free one is gone',
        () => !has(rig, 'free') && rig.server.get(configMaps, 'x/held')?.metadata.deletionTimestamp !== undefined,
      );
      expect(has(rig, 'a')).toBe(true);
      rig.server.change(configMaps, 'x/held', (old) => ({ ...old, metadata: { ...old.metadata, finalizers: [] } }));
      await rig.until('all gone', () => rig.server.all(configMaps).length === 0);
    });
  });

  test('orphan: dependents are kept and lose the reference', async () => {
    await withRig([garbageCollector], async (rig) => {
      const a = rig.server.seed(configMaps, map('a'));
      rig.server.seed(configMaps, map('child', [a]));
      await rig.until('seen', () => rig.server.requests.some((line) => line === 'GET /api/v1/configmaps'));
      await remove(rig, 'a', 'Orphan');
      await rig.until('owner gone', () => !has(rig, 'a'));
      expect(rig.server.get(configMaps, 'x/child')?.metadata.ownerReferences ?? []).toEqual([]);
    });
  });

  test('an owner that does not exist or has another uid is looked up before dependents are deleted; an owner of unknown kind counts as existing', async () => {
    await withRig([garbageCollector], async (rig) => {
      const real = rig.server.seed(configMaps, map('real'));
      const ghost = { ...real, metadata: { ...real.metadata, uid: 'other' } };
      rig.server.seed(configMaps, map('wrong-uid', [ghost]));
      rig.server.seed(secrets, {
        apiVersion: 'v1',
        kind: 'Secret',
        metadata: {
          namespace: 'x',
          name: 'kept',
          ownerReferences: [{ apiVersion: 'example.com/v1', kind: 'Thing', name: 't', uid: 'u' }],
        },
      } as Secret);
      rig.server.seed(configMaps, map('right', [real]));
      await rig.until('gone', () => !has(rig, 'wrong-uid'));
      expect(has(rig, 'right')).toBe(true);
      expect(rig.server.get(secrets, 'x/kept')).toBeDefined();
    });
  });

  test('an owner in another namespace is reported and counts as absent; a cluster-scoped dependent of it is kept', async () => {
    await withRig([garbageCollector], async (rig) => {
      const owner = rig.server.seed(configMaps, map('owner'));
      const { ownerReferences } = map('any', [owner]).metadata;
      rig.server.seed(namespaces, {
        apiVersion: 'v1',
        kind: 'Namespace',
        metadata: { name: 'kept', ownerReferences },
        spec: {},
        status: {},
      } as Namespace);
      await rig.until('seen', () => rig.server.requests.some((line) => line === 'GET /api/v1/configmaps'));
      rig.server.seed(configMaps, map('far', [], { namespace: 'y', ownerReferences }));
      await rig.until('gone', () => rig.server.get(configMaps, 'y/far') === undefined);
      await rig.until('the event', () =>
        rig.server
          .all(events)
          .some(
            ({ reason, message }) =>
              reason === 'OwnerRefInvalidNamespace' &&
              message ===
                `ownerRef [v1/ConfigMap, namespace: y, name: owner, uid: ${owner.metadata.uid ?? ''}] does not exist in namespace "y"`,
          ),
      );
      expect(rig.server.get(namespaces, 'kept')).toBeDefined();
    });
  });

  test('only the first invalid reference of each change is reported', () => {
    const graph = new OwnerGraph();
    const owners = ['a', 'b', 'c'].map((name) => map(name, [], { uid: name }));
    for (const owner of owners) graph.observe(owner);
    const reportedOwners = (count: number) => {
      const { misplaced } = graph.observe(map('far', owners.slice(0, count), { namespace: 'y', uid: 'far' }));
      return misplaced?.map(({ reference }) => reference.name);
    };
    expect(reportedOwners(2)).toEqual(['a']);
    expect(reportedOwners(3)).toEqual(['c']);
  });

  test('a deleted namespace is emptied, reports remaining content in conditions, and is removed', async () => {
    await withRig([fastNamespaceController], async (rig) => {
      addNamespace(rig);
      rig.server.seed(configMaps, map('plain'));
      rig.server.seed(configMaps, map('held', [], { finalizers: ['a.com/f'] }));
      rig.server.seed(pods, {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { namespace: 'x', name: 'p' },
        spec: {},
        status: {},
      } as Pod);
      await fetch(`${rig.server.url}/api/v1/namespaces/x`, { method: 'DELETE' });
      const conditions = (): Record<string, string> =>
        Object.fromEntries(
          ((rig.server.get(namespaces, 'x') as Namespace).status.conditions ?? []).map(({ type, message }) => [
            type,
            message ?? '',
          ]),
        );
      await rig.until('remaining content reported', () => conditions()['NamespaceContentRemaining'] !== undefined);
      expect(conditions()).toEqual({
        NamespaceDeletionDiscoveryFailure: 'All resources successfully discovered',
        NamespaceDeletionGroupVersionParsingFailure: 'All legacy kube types successfully parsed',
        NamespaceDeletionContentFailure: 'All content successfully deleted, may be waiting on finalization',
        NamespaceContentRemaining: 'Some resources are remaining: configmaps. has 1 resource instances',
        NamespaceFinalizersRemaining:
          'Some content in the namespace has finalizers remaining: a.com/f in 1 resource instances',
      });
      expect(rig.server.all(pods)).toEqual([]);
      rig.server.change(configMaps, 'x/held', (old) => ({ ...old, metadata: { ...old.metadata, finalizers: [] } }));
      await rig.until('gone', () => rig.server.get(namespaces, 'x') === undefined);
    });
  });

  test('a deleted namespace is removed as soon as its last pod has terminated, regardless of its grace period', async () => {
    await withRig([fastNamespaceController], async (rig) => {
      addNamespace(rig);
      rig.server.seed(pods, {
        apiVersion: 'v1',
        kind: 'Pod',
        metadata: { namespace: 'x', name: 'p' },
        spec: { nodeName: 'n', terminationGracePeriodSeconds: 600 },
        status: { phase: 'Running' },
      } as Pod);
      await fetch(`${rig.server.url}/api/v1/namespaces/x`, { method: 'DELETE' });
      const conditions = (): Namespace['status']['conditions'] =>
        (rig.server.get(namespaces, 'x') as Namespace).status.conditions;
      await rig.until('the pod is waited for', () => conditions() !== undefined);
      expect(rig.server.get(pods, 'x/p')?.metadata.deletionTimestamp).toBeDefined();
      rig.server.remove(pods, 'x/p');
      await rig.until('gone', () => rig.server.get(namespaces, 'x') === undefined);
    });
  });
});

describe('owner graph', () => {
  const object = (uid: string, owners: readonly string[] = [], extra: object = {}): ApiObject => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: {
      uid,
      name: uid,
      namespace: 'x',
      ownerReferences: owners.map((owner) => ({
        apiVersion: 'v1',
        kind: 'ConfigMap',
        name: owner,
        uid: owner,
        blockOwnerDeletion: true,
      })),
      ...extra,
    },
  });

  test('an unobserved owner is checked; it becomes real when observed; when it is deleted its dependents are checked', () => {
    const graph = new OwnerGraph();
    expect(graph.observe(object('child', ['owner'])).check).toEqual(['owner']);
    expect(graph.node('owner')?.virtual).toBe(true);
    expect(graph.observe(object('owner')).check).toEqual([]);
    expect(graph.node('owner')?.virtual).toBe(false);
    expect(graph.forget('owner').check).toEqual(['child']);
    expect(graph.observe(object('child', [])).check).toEqual([]);
    expect(graph.size).toBe(1);
  });

  test('observing an owner late rechecks dependents with mismatched references', () => {
    const graph = new OwnerGraph();
    graph.observe(object('right', ['owner']));
    graph.observe(object('copied', ['owner'], { namespace: 'y' }));
    expect(graph.observe(object('owner')).check).toEqual(['copied']);
  });

  test('a cycle of owners is unblocked once, then deleted', () => {
    const graph = new OwnerGraph();
    graph.observe(object('dependent', ['middle'], { deletionTimestamp: 't', finalizers: ['foregroundDeletion'] }));
    const middle = object('middle', ['owner']);
    const decision = (given: ApiObject): unknown =>
      decide(given, new Map([['owner', 'waiting']]), graph.dependentsOf('middle'));
    expect(decision(middle)).toEqual({ kind: 'delete', policy: 'Foreground', unblock: true });
    const ownerReferences = middle.metadata.ownerReferences?.map((owner) => ({ ...owner, blockOwnerDeletion: false }));
    const unblocked = { ...middle, metadata: { ...middle.metadata, ownerReferences } } as ApiObject;
    expect(decision(unblocked)).toEqual({ kind: 'delete', policy: 'Foreground', unblock: false });
  });

  test('a dependent that a finalizer keeps after its foreground deletion still unblocks its owner', () => {
    const graph = new OwnerGraph();
    for (const finalizers of [['foregroundDeletion', 'hold'], ['hold']]) {
      graph.observe(object('dependent', ['middle'], { deletionTimestamp: 't', finalizers }));
    }
    const decision = decide(object('middle', ['owner']), new Map([['owner', 'waiting']]), graph.dependentsOf('middle'));
    expect(decision).toEqual({ kind: 'delete', policy: 'Foreground', unblock: true });
  });

  test('foreground deletion checks the dependents, and the owner again when a dependent is gone', () => {
    const graph = new OwnerGraph();
    graph.observe(object('owner'));
    graph.observe(object('child', ['owner']));
    expect(
      graph.observe(object('owner', [], { deletionTimestamp: 't', finalizers: ['foregroundDeletion'] })).check,
    ).toEqual(['owner', 'child']);
    expect(graph.forget('child').check).toEqual(['owner']);
  });

  test.each([
    ['no owner left', { a: 'dangling', b: 'dangling' }, { kind: 'delete', policy: 'Background', unblock: false }],
    ['one of two left', { a: 'dangling', b: 'solid' }, { kind: 'dropReferences', uids: ['a'] }],
    ['both left', { a: 'solid', b: 'solid' }, { kind: 'keep' }],
    ['one waits, one left', { a: 'waiting', b: 'solid' }, { kind: 'dropReferences', uids: ['a'] }],
  ])('%s', (_, states, decision) => {
    expect(decide(object('child', ['a', 'b']), new Map(Object.entries(states)) as never, [])).toEqual(decision);
  });
});
