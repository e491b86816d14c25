import { applyJsonPatch } from '../../api/patch/json-patch.ts';
import { applyMergePatch } from '../../api/patch/merge-patch.ts';
import { errorMessage } from '../../base/errors.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { formatFieldErrors } from '../../api/field-errors.ts';
import { event } from '../../api/kinds/core/event.ts';
import { validateObjectMeta } from '../../api/meta/validate.ts';
import { applyStrategicMergePatch } from '../../api/patch/strategic-merge.ts';
import { matchesFields, parseFieldSelector } from '../../api/selectors/field-selector.ts';
import { matchesLabels } from '../../api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../api/selectors/parse-label-selector.ts';
import type { KindRow } from '../../generated/schema-types.ts';
import { typeNames } from '../../generated/schema.ts';
import type { DeleteOptions, LabelSelector } from '../../generated/types/meta-v1.ts';
import { checkStatus } from './check-status.ts';
import { qualified, FakeStatusError, type FakeCollection, type FakeStore, type StoredObject } from './fake-store.ts';

export interface Target {
  readonly collection: FakeCollection;
  readonly namespace: string;
  readonly name: string;
  readonly subresource: string;
}

export type Matcher = (object: StoredObject) => boolean;

export function matcherOf(namespace: string, query: URLSearchParams): Matcher {
  const labels = parseLabelSelector(query.get('labelSelector') ?? '');
  const fields = parseFieldSelector(query.get('fieldSelector') ?? '');
  return (object) =>
    (namespace === '' || object.metadata.namespace === namespace) &&
    matchesLabels(labels, object.metadata.labels) &&
    matchesFields(fields, Object.fromEntries(fields.map(({ field }) => [field, fieldValue(object, field)])));
}

function fieldValue(object: JsonObject, field: string): string {
  const value = field
    .split('.')
    .reduce<unknown>((current, step) => (current as Record<string, unknown> | undefined)?.[step], object);
  return value === undefined || value === null
    ? field === 'spec.unschedulable'
      ? 'false'
      : ''
    : String(value as string);
}

export function listObjects(store: FakeStore, { collection, namespace }: Target, query: URLSearchParams): JsonObject {
  const { row } = collection;
  const matches = matcherOf(namespace, query);
  const all = [...collection.objects]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, object]) => object)
    .filter(matches);
  const limit = Number(query.get('limit') ?? '0');
  const from = Number(query.get('continue') ?? '0');
  const items = limit === 0 ? all.slice(from) : all.slice(from, from + limit);
  const more = from + items.length < all.length;
  const strip = ({ apiVersion: _a, kind: _k, ...rest }: StoredObject): JsonObject => rest;
  return {
    kind: `${row.kind}List`,
    apiVersion: row.group === '' ? row.version : `${row.group}/${row.version}`,
    metadata: {
      resourceVersion: String(store.revision),
      ...(more ? { continue: String(from + items.length), remainingItemCount: all.length - from - items.length } : {}),
    },
    items: items.map(strip),
  };
}

export function createObject(store: FakeStore, { collection, namespace }: Target, body: JsonObject): StoredObject {
  const { kind } = collection.row;
  if (namespace !== '' && kind !== 'Namespace') {
    const space = store.collection('', 'v1', 'namespaces').objects.get(namespace);
    if (space?.metadata.deletionTimestamp !== undefined)
      throw new FakeStatusError(
        403,
        'Forbidden',
        `unable to create new content in namespace ${namespace} because it is being terminated`,
        { causes: [{ reason: 'NamespaceTerminating' }] },
      );
  }
  if (kind === 'Event') checkEvent(collection, body);
  if (kind === 'Namespace')
    return store.create(collection, '', {
      status: { phase: 'Active' },
      ...body,
      spec: { finalizers: ['kubernetes'], ...(body['spec'] as JsonObject | undefined) },
    });
  if (kind === 'Pod') return store.create(collection, namespace, { status: { phase: 'Pending' }, ...body });
  return store.create(collection, namespace, { ...(hasStatus(collection) ? { status: {} } : {}), ...body });
}

/** Events are the only kind that is validated, because their writers ignore errors. */
function checkEvent({ row }: FakeCollection, body: JsonObject): void {
  const errors = [...validateObjectMeta(body, { ...row, namespaced: true }), ...(event.validate?.(body) ?? [])];
  if (errors.length > 0) throw new FakeStatusError(422, 'Invalid', `Event is invalid: ${formatFieldErrors(errors)}`);
}

function hasStatus(collection: FakeCollection): boolean {
  return collection.row.subresources?.some(({ name }) => name === 'status') ?? false;
}

export function putObject(store: FakeStore, target: Target, body: StoredObject): StoredObject {
  const { collection, subresource } = target;
  const key = keyOf(target);
  const old = store.get(collection, key);
  const version = body.metadata.resourceVersion;
  if (version !== undefined && version !== old.metadata.resourceVersion) {
    throw new FakeStatusError(
      409,
      'Conflict',
      `Operation cannot be fulfilled on ${qualified(collection.row)} "${target.name}": the object has been modified; please apply your changes to the latest version and try again`,
    );
  }
  return store.put(collection, key, selectParts(collection, subresource, old, body));
}

/** Returns the scale subresource of an object. */
export function scaleOf({ metadata, ...object }: StoredObject): JsonObject {
  const { replicas = 1, selector } = (object['spec'] ?? {}) as { replicas?: number; selector?: LabelSelector };
  const status = (object['status'] ?? {}) as { replicas?: number };
  const labels = Object.entries(selector?.matchLabels ?? {}).map(([name, value]) => `${name}=${value}`);
  const { name = '', namespace = '', uid = '', resourceVersion = '' } = metadata;
  return {
    apiVersion: 'autoscaling/v1',
    kind: 'Scale',
    metadata: { name, namespace, uid, resourceVersion },
    spec: { replicas },
    status: { replicas: status.replicas ?? 0, selector: labels.join() },
  };
}

/** Combines the old object with the parts that a write to the object or to a subresource may change. */
function selectParts(
  collection: FakeCollection,
  subresource: string,
  old: StoredObject,
  next: StoredObject,
): StoredObject {
  const status = { ...(next['status'] === undefined ? {} : { status: next['status'] }) };
  if (subresource === '')
    return hasStatus(collection) && old['status'] !== undefined ? { ...next, status: old['status'] } : next;
  if (subresource === 'status' || subresource === 'approval') {
    if (subresource === 'status') checkStatus(collection.row, { ...old, ...status }, old);
    // Like the real server: a status update may also change annotations and finalizers.
    const { annotations, finalizers } = next.metadata;
    return {
      ...old,
      metadata: {
        ...old.metadata,
        ...(annotations === undefined ? {} : { annotations }),
        ...(finalizers === undefined ? {} : { finalizers }),
      },
      ...status,
    } as StoredObject;
  }
  if (subresource === 'scale') {
    const { replicas = 0 } = next['spec'] as { readonly replicas?: number };
    return { ...old, spec: { ...(old['spec'] as JsonObject), replicas } };
  }
  if (subresource === 'finalize' || subresource === 'resize') return { ...old, spec: next['spec'] };
  throw new FakeStatusError(404, 'NotFound', 'the server could not find the requested resource');
}

export function patchObject(store: FakeStore, target: Target, contentType: string, body: JsonValue): StoredObject {
  const { collection, subresource } = target;
  const old = store.get(collection, keyOf(target));
  const object = patched(old, collection.row, contentType, body) as StoredObject;
  if (object.metadata.uid !== old.metadata.uid)
    throw new FakeStatusError(
      409,
      'Conflict',
      `Precondition failed: UID in precondition: ${object.metadata.uid ?? ''}, UID in object meta: ${old.metadata.uid ?? ''}`,
    );
  if (object.metadata.resourceVersion !== old.metadata.resourceVersion)
    throw new FakeStatusError(
      409,
      'Conflict',
      'the object has been modified; please apply your changes to the latest version and try again',
    );
  return store.put(collection, keyOf(target), selectParts(collection, subresource, old, object));
}

function patched(
  old: StoredObject,
  { group, version, kind }: KindRow,
  contentType: string,
  patch: JsonValue,
): JsonObject {
  // With one field manager that never removes fields, apply is the same as merge.
  if (/^application\/(merge|apply)-patch/.test(contentType)) return applyMergePatch(old, patch);
  if (contentType.startsWith('application/json-patch')) {
    try {
      return applyJsonPatch(old, patch);
    } catch (err) {
      throw new FakeStatusError(422, 'Invalid', errorMessage(err));
    }
  }
  if (!contentType.startsWith('application/strategic-merge-patch'))
    throw new FakeStatusError(415, 'UnsupportedMediaType', `the fake API server does not support ${contentType}`);
  const type = typeNames[`${group}/${version}/${kind}`];
  if (type === undefined)
    throw new FakeStatusError(415, 'UnsupportedMediaType', 'custom objects have no strategic merge patch');
  return applyStrategicMergePatch(old, patch, type);
}

export function deleteObject(
  store: FakeStore,
  target: Target,
  options: Partial<DeleteOptions>,
): StoredObject | undefined {
  const { collection } = target;
  const object = store.get(collection, keyOf(target));
  const scheduledPod =
    collection.row.kind === 'Pod' &&
    fieldValue(object, 'spec.nodeName') !== '' &&
    !['Succeeded', 'Failed'].includes(fieldValue(object, 'status.phase'));
  const finalizer =
    options.propagationPolicy === 'Foreground'
      ? 'foregroundDeletion'
      : options.propagationPolicy === 'Orphan'
        ? 'orphan'
        : undefined;
  return store.delete(collection, keyOf(target), {
    graceSeconds: scheduledPod ? (options.gracePeriodSeconds ?? 30) : 0,
    ...(finalizer === undefined ? {} : { addFinalizer: finalizer }),
    ...(options.preconditions?.uid === undefined ? {} : { uid: options.preconditions.uid }),
    ...(options.preconditions?.resourceVersion === undefined
      ? {}
      : { resourceVersion: options.preconditions.resourceVersion }),
  });
}

export function createSubresource(store: FakeStore, target: Target, body: JsonObject): JsonObject {
  const { collection, subresource, namespace } = target;
  const old = store.get(collection, keyOf(target));
  if (subresource === 'binding') {
    const node = (body['target'] as JsonObject)['name'] as string;
    const spec = old['spec'] as JsonObject;
    if ((spec['nodeName'] ?? '') !== '')
      throw new FakeStatusError(
        409,
        'Conflict',
        `pod ${target.name} is already assigned to node "${spec['nodeName'] as string}"`,
      );
    const { nominatedNodeName: _, ...status } = old['status'] as JsonObject;
    const scheduled = { type: 'PodScheduled', status: 'True', lastTransitionTime: store.now() };
    const conditions = [
      ...((status['conditions'] as JsonObject[] | undefined) ?? []).filter(
        (condition) => condition['type'] !== 'PodScheduled',
      ),
      scheduled,
    ];
    store.put(collection, keyOf(target), {
      ...old,
      spec: { ...spec, nodeName: node },
      status: { ...status, conditions },
    });
    return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', code: 201 };
  }
  if (subresource === 'eviction') {
    deleteObject(store, target, (body['deleteOptions'] as Partial<DeleteOptions> | undefined) ?? {});
    return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', code: 201 };
  }
  if (subresource === 'token') {
    return {
      ...body,
      metadata: { name: target.name, namespace },
      status: { token: `token-of-${namespace}-${target.name}`, expirationTimestamp: '2100-01-01T00:00:00Z' },
    };
  }
  throw new FakeStatusError(404, 'NotFound', 'the server could not find the requested resource');
}

export function keyOf({ namespace, name }: Target): string {
  return namespace === '' ? name : `${namespace}/${name}`;
}
