import { formatTime } from '../../api/meta/time.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { at } from '../../api/behavior.ts';
import type { JsonObject } from '../../base/json.ts';
import { warn } from '../responses/exchange.ts';
import { admit } from './write-steps.ts';
import { admissionAttributes, keyFor, storageOf, type Target } from './target.ts';
import { StorageError, type ObjectKey, type Stored } from '../storage/storage.ts';
import type { DeleteOptions } from './delete-options.ts';
import { markCrdTerminating } from './mark-crd-terminating.ts';
import { finalizersOf, metaText, secondsOf, setMeta } from '../contracts/object-meta.ts';
import { conflict, notFound } from '../contracts/api-error.ts';
import type { ServedResource } from '../resources/served-resource.ts';

/**
 * The result of a deletion: the object is gone, or remains with a deletionTimestamp until its grace period and its
 * finalizers end. `object` is its last state.
 */
export interface Deleted {
  readonly object: JsonObject;
  readonly gone: boolean;
  readonly stored?: Stored;
}

interface Plan {
  readonly object: JsonObject;
  readonly remove: boolean;
  /** The deletion starts or shortens a grace period. `object` is stored even if it is then removed. */
  readonly isGraceful?: boolean;
}

export interface Deletion {
  /**
   * The expected UID, for a caller that has already read the object. A different object with the same name counts as
   * missing.
   */
  readonly uid?: string;
  /** The deletion results from another request that was already admitted. Upstream runs no admission for it. */
  readonly isAdmitted?: boolean;
}

/**
 * Deletes the object, or marks it for deletion if it has a grace period or finalizers. Retries on conflict. Throws 404
 * and 409.
 */
export async function deleteObject(
  target: Target,
  name: string,
  options: DeleteOptions,
  { uid, isAdmitted = false }: Deletion = {},
): Promise<Deleted> {
  const { server, served } = target;
  const resource = storageOf(target);
  const key = keyFor(target, name);
  for (;;) {
    const current = await server.storage.get(resource, key);
    if (current === undefined || (uid !== undefined && uid !== metaText(current.object, 'uid')))
      throw notFound(served, name);
    checkPreconditions(served, name, current, options);
    if (isUnderWay(served, current.object, options)) return { object: current.object, gone: false, stored: current };
    const plan = planDeletion(served, current.object, options, server.clock.nowMs());
    if (!isAdmitted) await admitDeletion(target, name, current, withGraceOf(plan, options));
    if (options.dryRun) return { object: plan.object, gone: plan.remove };
    // If the policy removes the last finalizer, upstream replaces the precondition with one that cannot be met.
    if (plan.remove && plan.isGraceful !== true && finalizersOf(current.object).length > 0)
      checkPreconditions(served, name, current, { ...options, resourceVersion: options.resourceVersion && '' });
    try {
      return await carryOut(target, current, plan);
    } catch (err) {
      if (!(err instanceof StorageError) || err.code !== 'conflict')
        throw err instanceof StorageError && err.code === 'notFound' ? notFound(served, name) : err;
    }
  }
}

/**
 * Reports whether the object is a terminating pod whose grace period the request does not shorten, or a namespace whose
 * contents are being deleted. Such a request changes nothing, not even finalizers, and skips admission.
 */
function isUnderWay(served: ServedResource, object: JsonObject, { gracePeriodSeconds }: DeleteOptions): boolean {
  const metadata = metadataOf(object);
  if (typeof metadata['deletionTimestamp'] !== 'string') return false;
  const held = at(object, 'spec', 'finalizers');
  if (isNamespace(served)) return Array.isArray(held) && held.length > 0;
  const before = graceInEffect(served, object);
  const requested = gracePeriodSeconds ?? before;
  return before > 0 && (requested < 0 ? 1 : requested) >= before;
}

/** Only pods have a grace period, whatever a client has put into the metadata of another object. */
function graceInEffect(served: ServedResource, object: JsonObject): number | bigint {
  if (served.behavior.gracePeriodSeconds === undefined) return 0;
  return secondsOf(metadataOf(object)['deletionGracePeriodSeconds']) ?? 0;
}

/** Admission sees the grace period that takes effect. */
function withGraceOf({ object, isGraceful }: Plan, options: DeleteOptions): DeleteOptions {
  if (isGraceful !== true)
    return (options.gracePeriodSeconds ?? 0) < 0 ? { ...options, gracePeriodSeconds: 1 } : options;
  return { ...options, gracePeriodSeconds: secondsOf(metadataOf(object)['deletionGracePeriodSeconds']) };
}

function admitDeletion(target: Target, name: string, current: Stored, options: DeleteOptions): Promise<void> {
  return admit(
    target.server,
    admissionAttributes(target, 'DELETE', {
      name,
      dryRun: options.dryRun,
      oldObject: current.object,
      options: deleteOptionsObject(options),
    }),
  );
}

async function carryOut(target: Target, current: Stored, plan: Plan): Promise<Deleted> {
  const unchanged = (now: Stored | undefined): void => {
    if (now === undefined) throw new StorageError('notFound', 'gone');
    if (now.revision !== current.revision) throw new StorageError('conflict', 'changed meanwhile');
  };
  if (plan.remove && plan.isGraceful !== true) return remove(target, current.key, plan.object, unchanged);
  const stored = await target.server.storage.update(storageOf(target), current.key, (now) => {
    unchanged(now);
    return plan.object;
  });
  return plan.remove ? removeMarked(target, stored) : { object: stored.object, gone: false, stored };
}

/**
 * Removes an object whose grace period of zero has just been stored. Controllers rely on the two writes: watchers see
 * the deletionTimestamp before the object disappears, and the DELETED event has it too. The deletion is already
 * accepted, so it overrides later updates, and it succeeds if another client has completed it first.
 */
async function removeMarked(target: Target, marked: Stored): Promise<Deleted> {
  const uid = metaText(marked.object, 'uid');
  try {
    return await remove(target, marked.key, marked.object, (now) => {
      if (metaText(now.object, 'uid') !== uid) throw new StorageError('notFound', 'replaced');
    });
  } catch (err) {
    if (err instanceof StorageError && err.code === 'notFound') return { object: marked.object, gone: true };
    throw err;
  }
}

async function remove(
  target: Target,
  key: ObjectKey,
  object: JsonObject,
  check: (now: Stored) => void,
): Promise<Deleted> {
  const { server, served } = target;
  const resource = storageOf(target);
  const last = await server.storage.delete(resource, key, check);
  await server.hooks(resource.group, served.resource)?.afterDelete?.(last.object);
  return { object: setMeta(object, { resourceVersion: String(last.revision) }), gone: true };
}

/** Warns when a Job is deleted without a propagation policy: its pods are orphaned by default. */
export function warnOfOrphans({ served, exchange }: Target, options: DeleteOptions): void {
  if (
    served.group !== 'batch' ||
    served.resource !== 'jobs' ||
    options.propagation !== undefined ||
    options.orphanDependents !== undefined
  )
    return;
  warn(
    exchange,
    'child pods are preserved by default when jobs are deleted; set propagationPolicy=Background to remove them or set propagationPolicy=Orphan to suppress this warning',
  );
}

function deleteOptionsObject(options: DeleteOptions): JsonObject {
  const { uid, resourceVersion, orphanDependents } = options;
  return {
    kind: 'DeleteOptions',
    apiVersion: 'meta.k8s.io/v1',
    ...(options.dryRun ? { dryRun: ['All'] } : {}),
    gracePeriodSeconds: options.gracePeriodSeconds,
    ...(uid === undefined && resourceVersion === undefined ? {} : { preconditions: { uid, resourceVersion } }),
    ...(orphanDependents === undefined ? {} : { orphanDependents }),
    propagationPolicy: options.propagation,
  };
}

/** Throws 409 if the object's UID or resourceVersion does not match the preconditions. */
export function checkPreconditions(
  served: ServedResource,
  name: string,
  current: Stored,
  options: DeleteOptions,
): void {
  const subject = {
    group: served.storage?.group ?? served.group,
    qualified: served.qualifiedKind,
    resource: served.kind,
  };
  const uid = metaText(current.object, 'uid');
  if (isNamespace(served) || isDefinition(served)) {
    const pairs = [
      ['UID', options.uid, uid],
      ['ResourceVersion', options.resourceVersion, String(current.revision)],
    ] as const;
    for (const [field, wanted, found] of pairs)
      if (wanted !== undefined && wanted !== found)
        throw conflict(
          served,
          name,
          `Precondition failed: ${field} in precondition: ${wanted}, ${field} in object meta: ${found}`,
        );
  }
  if (options.uid !== undefined && options.uid !== uid) {
    throw conflict(
      subject,
      name,
      `the UID in the precondition (${options.uid}) does not match the UID in record (${uid}). The object might have been deleted and then recreated`,
    );
  }
  if (options.resourceVersion !== undefined && options.resourceVersion !== String(current.revision)) {
    throw conflict(
      subject,
      name,
      `the ResourceVersion in the precondition (${options.resourceVersion}) does not match the ResourceVersion in record (${current.revision}). The object might have been modified`,
    );
  }
}

/** Returns the finalizers that tell the garbage collector how to handle dependents. */
function wantedFinalizers(served: ServedResource, object: JsonObject, options: DeleteOptions): readonly string[] {
  const now = finalizersOf(object);
  const own = now.filter((finalizer) => finalizer !== 'orphan' && finalizer !== 'foregroundDeletion');
  if (served.behavior.defaultPropagation === 'Unsupported') return own;
  const notOrphaned = isNamespace(served) && metaText(object, 'deletionTimestamp') === '' ? 'Foreground' : 'Background';
  const choice =
    options.propagation ??
    (options.orphanDependents === undefined ? undefined : options.orphanDependents ? 'Orphan' : notOrphaned) ??
    (now.includes('orphan')
      ? 'Orphan'
      : now.includes('foregroundDeletion')
        ? 'Foreground'
        : (served.behavior.defaultPropagation ?? 'Background'));
  return choice === 'Orphan' ? [...own, 'orphan'] : choice === 'Foreground' ? [...own, 'foregroundDeletion'] : own;
}

/**
 * Decides what a deletion does. The grace period is the client's, else the default of the kind. Without a grace period
 * and without finalizers the object is removed at once.
 */
export function planDeletion(served: ServedResource, object: JsonObject, options: DeleteOptions, nowMs: number): Plan {
  if (isUnderWay(served, object, options)) return { object, remove: false };
  const metadata = metadataOf(object);
  const finalizers = wantedFinalizers(served, object, options);
  const marked = typeof metadata['deletionTimestamp'] === 'string';
  if (isNamespace(served)) return planNamespace(object, finalizers, marked, nowMs);
  if (isDefinition(served)) return planDefinition(object, finalizers, options, nowMs);
  const before = graceInEffect(served, object);
  if (marked && before > 0) return planShorter(object, finalizers, before, options.gracePeriodSeconds ?? before, nowMs);
  const grace = graceSeconds(served, object, options);
  const isGraceful = served.behavior.gracePeriodSeconds !== undefined;
  if (finalizers.length === 0 && (marked || !isGraceful)) return { object, remove: true };
  if (marked)
    return { object: setMeta(withFinalizers(object, finalizers), { deletionGracePeriodSeconds: 0 }), remove: false };
  const generation = (metadata['generation'] ?? 0) as number | bigint;
  const next = setMeta(withFinalizers(object, finalizers), {
    deletionTimestamp: formatTime(nowMs + spanMs(grace)),
    deletionGracePeriodSeconds: grace,
    ...(generation > 0 && {
      generation: typeof generation === 'bigint' ? BigInt.asIntN(64, generation + 1n) : generation + 1,
    }),
  });
  return { object: next, remove: grace === 0 && finalizers.length === 0, isGraceful };
}

/** A second deletion can shorten the grace period, which is measured from the first deletion. */
function planShorter(
  object: JsonObject,
  finalizers: readonly string[],
  before: number | bigint,
  requested: number | bigint,
  nowMs: number,
): Plan {
  const deletedMs = Date.parse(metaText(object, 'deletionTimestamp')) - spanMs(before);
  const endMs = deletedMs + spanMs(requested < 0 ? 1 : requested);
  const isOver = endMs < nowMs;
  const next = setMeta(withFinalizers(object, finalizers), {
    deletionTimestamp: formatTime(isOver ? nowMs : endMs),
    // The kubelet or controller still completes the deletion; only a grace period of 0 removes the object immediately.
    deletionGracePeriodSeconds: requested !== 0 && (isOver || requested < 0) ? 1 : requested,
  });
  return { object: next, remove: requested === 0 && finalizers.length === 0, isGraceful: true };
}

/**
 * Upstream computes durations as 64-bit nanoseconds. A grace period of centuries overflows to another time, possibly
 * one in the past.
 */
function spanMs(seconds: number | bigint): number {
  return Number(BigInt.asIntN(64, BigInt(seconds) * 1_000_000_000n) / 1_000_000n);
}

/** The list stays as it is if it has the same names, in whatever order and however often. */
function withFinalizers(object: JsonObject, finalizers: readonly string[]): JsonObject {
  const now = new Set(finalizersOf(object));
  if (now.size === new Set(finalizers).size && finalizers.every((finalizer) => now.has(finalizer))) return object;
  return setMeta(object, { finalizers: finalizers.length === 0 ? undefined : finalizers });
}

/**
 * An unscheduled or finished pod gets no grace period, regardless of the request, because no kubelet would finalize it.
 * A negative value means one second.
 */
function graceSeconds(served: ServedResource, object: JsonObject, options: DeleteOptions): number | bigint {
  const own = served.behavior.gracePeriodSeconds?.(object);
  const requested = options.gracePeriodSeconds ?? own ?? 0;
  return own === undefined ? 0 : requested < 0 ? 1 : requested;
}

export function isDefinition(served: ServedResource): boolean {
  return served.qualified === 'customresourcedefinitions.apiextensions.k8s.io';
}

/** A CRD remains until its custom objects are deleted. A dry run returns it unchanged. */
function planDefinition(
  object: JsonObject,
  finalizers: readonly string[],
  options: DeleteOptions,
  nowMs: number,
): Plan {
  if (typeof metadataOf(object)['deletionTimestamp'] === 'string')
    return { object: withFinalizers(object, finalizers), remove: finalizers.length === 0 };
  if (options.dryRun) return { object, remove: false };
  return { object: markCrdTerminating(object, formatTime(nowMs)), remove: false };
}

export function isNamespace(served: ServedResource): boolean {
  return served.group === '' && served.resource === 'namespaces';
}

/** The first deletion only marks a namespace. It stays in phase Terminating until it has no finalizers left. */
function planNamespace(object: JsonObject, finalizers: readonly string[], marked: boolean, nowMs: number): Plan {
  if (marked) return { object: withFinalizers(object, finalizers), remove: finalizers.length === 0 };
  const status = object['status'];
  const terminating = {
    ...(typeof status === 'object' && status !== null ? (status as JsonObject) : {}),
    phase: 'Terminating',
  };
  const next = {
    ...setMeta(withFinalizers(object, [...new Set(finalizers)]), { deletionTimestamp: formatTime(nowMs) }),
    status: terminating,
  };
  return { object: next, remove: false };
}
