import { defaultFeatures } from '../../api/testing/default-features.ts';
import type { JsonObject } from '../../base/json.ts';
import { must } from '../../base/assert.ts';
import { behaviorOf } from '../../api/kinds/behaviors.ts';
import { planDeletion } from './deletion.ts';
import type { DeleteOptions } from './delete-options.ts';
import { ResourceTable } from '../resources/served-resource.ts';

const table = new ResourceTable(behaviorOf, defaultFeatures);
const pods = must(table.find('', 'v1', 'pods'), 'pods are served');
const configMaps = must(table.find('', 'v1', 'configmaps'), 'config maps are served');
const namespaces = must(table.find('', 'v1', 'namespaces'), 'namespaces are served');
const none: DeleteOptions = {
  dryRun: false,
  gracePeriodSeconds: undefined,
  uid: undefined,
  resourceVersion: undefined,
  orphanDependents: undefined,
  propagation: undefined,
};
const nowMs = Date.parse('2026-01-01T00:00:00Z');

const pod = (metadata: JsonObject = {}): JsonObject => ({
  metadata: { name: 'p', generation: 1, ...metadata },
  spec: { nodeName: 'n', terminationGracePeriodSeconds: 30 },
  status: { phase: 'Running' },
});

describe('planDeletion', () => {
  test('an object without finalizers and grace period is removed at once', () => {
    const object = { metadata: { name: 'a' } };
    expect(planDeletion(configMaps, object, none, nowMs)).toEqual({ object, remove: true });
  });
  test('an object with finalizers is marked as deleted', () => {
    const plan = planDeletion(configMaps, { metadata: { name: 'a', finalizers: ['a.com/x'] } }, none, nowMs);
    expect(plan).toMatchObject({
      remove: false,
      object: { metadata: { deletionTimestamp: '2026-01-01T00:00:00Z', deletionGracePeriodSeconds: 0 } },
    });
  });
  test('propagation becomes a finalizer', () => {
    expect(
      planDeletion(configMaps, { metadata: { name: 'a' } }, { ...none, propagation: 'Foreground' }, nowMs).object[
        'metadata'
      ],
    ).toMatchObject({ finalizers: ['foregroundDeletion'] });
    expect(
      planDeletion(configMaps, { metadata: { name: 'a' } }, { ...none, orphanDependents: true }, nowMs).object[
        'metadata'
      ],
    ).toMatchObject({ finalizers: ['orphan'] });
    expect(
      planDeletion(
        configMaps,
        { metadata: { name: 'a', finalizers: ['orphan'] } },
        { ...none, propagation: 'Background' },
        nowMs,
      ).remove,
    ).toBe(true);
  });
  test('a pod on a node gets its grace period; the kubelet ends it with 0', () => {
    const first = planDeletion(pods, pod(), none, nowMs);
    expect(first).toMatchObject({
      remove: false,
      object: {
        metadata: { deletionTimestamp: '2026-01-01T00:00:30Z', deletionGracePeriodSeconds: 30, generation: 2 },
      },
    });
    expect(planDeletion(pods, first.object, { ...none, gracePeriodSeconds: 60 }, nowMs).object).toEqual(first.object);
    const shorter = planDeletion(pods, first.object, { ...none, gracePeriodSeconds: 5 }, nowMs);
    expect(shorter).toMatchObject({
      remove: false,
      object: { metadata: { deletionTimestamp: '2026-01-01T00:00:05Z', deletionGracePeriodSeconds: 5, generation: 2 } },
    });
    expect(planDeletion(pods, first.object, { ...none, gracePeriodSeconds: 0 }, nowMs).remove).toBe(true);
  });
  test('a second deletion without a grace period changes nothing, a shorter one counts from the first', () => {
    const first = planDeletion(pods, pod(), { ...none, gracePeriodSeconds: 600 }, nowMs).object;
    const later = nowMs + 60_000;
    expect(planDeletion(pods, first, none, later)).toEqual({ object: first, remove: false });
    expect(planDeletion(pods, first, { ...none, propagation: 'Orphan' }, later).object).toEqual(first);
    expect(planDeletion(pods, { ...first, status: { phase: 'Succeeded' } }, none, later).remove).toBe(false);
    const shortened = (gracePeriodSeconds: number): unknown =>
      planDeletion(pods, first, { ...none, gracePeriodSeconds }, later).object['metadata'];
    expect(shortened(100)).toMatchObject({
      deletionTimestamp: '2026-01-01T00:01:40Z',
      deletionGracePeriodSeconds: 100,
    });
    expect(shortened(10)).toMatchObject({ deletionTimestamp: '2026-01-01T00:01:00Z', deletionGracePeriodSeconds: 1 });
  });
  test('a grace period of centuries overflows, as in 64 bits of nanoseconds', () => {
    const ages = (seconds: number | bigint): JsonObject =>
      planDeletion(pods, pod(), { ...none, gracePeriodSeconds: seconds }, nowMs).object;
    expect(ages(9223372036854775807n)['metadata']).toMatchObject({
      deletionTimestamp: '2025-12-31T23:59:59Z',
      deletionGracePeriodSeconds: 9223372036854775807n,
    });
    expect(ages(10_000_000_000_000)['metadata']).toMatchObject({ deletionGracePeriodSeconds: 10_000_000_000_000 });
  });
  test('a pod without a node gets no grace period', () => {
    const plan = planDeletion(pods, { ...pod(), spec: {} }, none, nowMs);
    expect(plan).toMatchObject({
      remove: true,
      object: { metadata: { deletionGracePeriodSeconds: 0, generation: 2 } },
    });
  });
  test('a pod without a node gets no grace period even on request', () => {
    expect(planDeletion(pods, { ...pod(), spec: {} }, { ...none, gracePeriodSeconds: 1 }, nowMs)).toMatchObject({
      remove: true,
      object: { metadata: { deletionGracePeriodSeconds: 0 } },
    });
    expect(
      planDeletion(pods, { ...pod(), status: { phase: 'Succeeded' } }, { ...none, gracePeriodSeconds: 30 }, nowMs)
        .remove,
    ).toBe(true);
  });
  test('the first deletion only marks a namespace, even one without finalizers', () => {
    expect(planDeletion(namespaces, { metadata: { name: 'a' }, spec: {} }, none, nowMs)).toMatchObject({
      remove: false,
      object: { status: { phase: 'Terminating' } },
    });
  });
  test('a namespace is terminating until its spec has no finalizers', () => {
    const object = { metadata: { name: 'a' }, spec: { finalizers: ['kubernetes'] }, status: { phase: 'Active' } };
    const first = planDeletion(namespaces, object, none, nowMs);
    expect(first).toMatchObject({
      remove: false,
      object: { status: { phase: 'Terminating' }, metadata: { deletionTimestamp: '2026-01-01T00:00:00Z' } },
    });
    expect(planDeletion(namespaces, first.object, { ...none, propagation: 'Orphan' }, nowMs)).toEqual({
      object: first.object,
      remove: false,
    });
    expect(planDeletion(namespaces, { ...first.object, spec: {} }, none, nowMs).remove).toBe(true);
  });
});
