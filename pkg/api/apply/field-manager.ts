/**
 * Entry points of server-side apply and of managed fields.
 *
 *   trackUpdate(scope, before, after)        -> metadata.managedFields of the object after any other write
 *   applyConfiguration(scope, live, config)  -> the merged object, and its managedFields
 *
 * Objects are in the scope's version and in canonical form (see decode/decode.ts); managedFields are passed separately.
 * For a new object, `before` is the canonical form of an empty one, so that no manager owns the fields that every
 * object of the kind has.
 */
import { type JsonObject, type JsonValue, jsonObjects } from '../../base/json.ts';
import { metadataOf, splitApiVersion } from '../meta/accessors.ts';
import { appliedProblem, hasShape } from './check-applied.ts';
import { conflictError, pathsOfConflicts, withoutAllowed } from './conflicts.ts';
import { ApplyError } from './errors.ts';
import { difference, hasNoFields } from './field-set.ts';
import type { FieldsFormat } from './fields-v1.ts';
import { fieldsOfLastApplied, migratingManager, withLastApplied } from './last-applied.ts';
import {
  decodeManagers,
  encodeManagers,
  poolUpdaters,
  type ManagerName,
  type Managers,
  type ManagerOperation,
} from './managers.ts';
import { applyOwnership, updateOwnership, type FieldFilter, type Versions, type WriteContext } from './ownership.ts';
import type { Shape } from './schema.ts';
import type { Sliced } from '../../base/work.ts';
import { hasValueAt } from '../without-paths.ts';
import { sameJson } from '../../base/same-json.ts';

/** The writer, the kind and the request's subresource. */
export interface WriteScope extends FieldsFormat {
  readonly isCustom?: boolean;
  readonly kind: string;
  /** The version of the request: v1, apps/v1. */
  readonly apiVersion: string;
  readonly shape: Shape;
  readonly versions: Versions;
  /** '' for the object itself. */
  readonly subresource: string;
  readonly filter: FieldFilter | undefined;
  /** An empty name is recorded as `unknown`. */
  readonly manager: string;
  /** The time of the write, RFC 3339. */
  readonly now: string;
  /** An update whose fields cannot be tracked keeps the stored managers, as from 1.37. Otherwise it removes them. */
  readonly keepsManagersOnFailure?: boolean;
}

/** Owns the fields that were set before the object had managed fields. */
const firstManager = 'before-first-apply';

function writerOf(scope: WriteScope, operation: ManagerOperation, manager = scope.manager): ManagerName {
  return {
    manager: manager === '' ? 'unknown' : manager,
    operation,
    apiVersion: operation === 'Update' ? scope.apiVersion : '',
    subresource: scope.subresource,
  };
}

function contextOf(scope: WriteScope, writer: ManagerName): WriteContext {
  const { versions, apiVersion, shape, filter } = scope;
  return { versions, apiVersion, shape, filter, writer };
}

export type ManagedFields = readonly JsonObject[] | undefined;

/** Reports whether the client sent an empty list or one empty entry, which removes all managed fields. */
function isReset(entries: JsonValue | undefined): boolean {
  return sameJson(entries, []) || sameJson(entries, [{}]);
}

/** Returns the managers before the write: those that the client sends with the object, else the stored ones. */
function startingManagers(scope: WriteScope, before: JsonValue | undefined, after: JsonValue | undefined): Managers {
  if (scope.subresource === '') {
    if (isReset(after)) return new Map();
    const sent = decodeManagers(after);
    if (sent !== undefined && sent.size > 0) return sent;
  }
  return decodeManagers(before) ?? new Map();
}

/**
 * Returns the managed fields after a write other than an apply. An existing object without managed fields stays
 * untracked until its first apply. `sent` is the client's metadata.managedFields, `stored` those of the previous
 * object.
 */
export function* trackUpdate(
  scope: WriteScope,
  before: JsonObject,
  after: JsonObject,
  fields: { readonly stored: JsonValue | undefined; readonly sent: JsonValue | undefined },
): Sliced<ManagedFields> {
  const managers = startingManagers(scope, fields.stored, fields.sent);
  const exists = typeof metadataOf(before)['uid'] === 'string';
  if (managers.size === 0 && exists) return undefined;
  if (hasMistypedPart(scope, before, after)) return managersAfterFailure(scope, fields.stored);
  // An apply to the scale gives managers to an untracked object, whose unchanged parts have never been checked.
  const isUnchecked = exists && jsonObjects(fields.stored).every(({ subresource }) => subresource === 'scale');
  if (isUnchecked && !hasShape(scope.shape, withoutManagedFields(after)))
    return managersAfterFailure(scope, fields.stored);
  yield;
  const writing = contextOf(scope, writerOf(scope, 'Update'));
  try {
    const next = yield* updateOwnership(
      writing,
      withoutManagedFields(before),
      withoutManagedFields(after),
      managers,
      scope.now,
    );
    yield;
    return encodeManagers(poolUpdaters(next), scope);
  } catch (err) {
    // Upstream accepts a list item that has no key, but cannot track that write.
    if (err instanceof ApplyError) return managersAfterFailure(scope, fields.stored);
    throw err;
  }
}

function managersAfterFailure(scope: WriteScope, stored: JsonValue | undefined): ManagedFields {
  return scope.keepsManagersOnFailure === true && stored !== undefined ? jsonObjects(stored) : undefined;
}

const templatesByKind = {
  PodTemplate: ['template'],
  ReplicationController: ['spec.template'],
  ReplicaSet: ['spec.template'],
  Deployment: ['spec.template'],
  DaemonSet: ['spec.template'],
  StatefulSet: ['spec.template', 'spec.volumeClaimTemplates.*'],
  Job: ['spec.template'],
  CronJob: ['spec.jobTemplate', 'spec.jobTemplate.spec.template'],
};

/** The managed fields of templates are not validated, so a webhook can have stored any value in them. */
const opaquePaths = new Map(
  Object.entries(templatesByKind).map(([kind, templates]) => [
    kind,
    templates.map((template) => `${template}.metadata.managedFields`.split('.')),
  ]),
);

function hasMistypedPart({ kind, isCustom, shape }: WriteScope, before: JsonObject, after: JsonObject): boolean {
  // An apply can store a secret without its key, which the comparison skips while it is unchanged.
  if (kind === 'ServiceAccount' && jsonObjects(after['secrets']).some(({ name }) => name === undefined)) return true;
  if (opaquePaths.get(kind)?.some((path) => hasValueAt(after, path)) === true)
    return !hasShape(shape, withoutManagedFields(after));
  if (isCustom !== true) return false;
  // Validation misses the parts that a write resets, and accepts a list for a string that has a format.
  const changed = Object.keys(after).filter((part) => part !== 'metadata' && !sameJson(before[part], after[part]));
  return changed.some((part) => !hasShape(shape, { [part]: after[part] }));
}

export interface AppliedResult {
  /** Not decoded yet: emptied fields are null. Absent when the live object does not change. */
  readonly object?: JsonObject;
  /** The configuration has changed the object. kubectl's annotation can also change without that. */
  readonly isMerged: boolean;
  readonly managedFields: ManagedFields;
}

/**
 * Merges an applied configuration into the live object. Throws ApplyError: badRequest for a configuration of another
 * kind or with managedFields, internal for one that does not fit the schema, conflict for fields of other managers that
 * it would change, unless `force`.
 */
export function* applyConfiguration(
  scope: WriteScope,
  live: JsonObject,
  applied: JsonObject,
  options: { readonly force: boolean; readonly empty: JsonObject },
): Sliced<AppliedResult> {
  checkApplied(scope, applied);
  yield;
  const before = withoutManagedFields(live);
  let managers = decodeManagers(metadataOf(live)['managedFields']);
  if (managers === undefined)
    throw new ApplyError('internal', 'failed to decode managed fields: the stored entries cannot be read');
  if (managers.size === 0) {
    const first = contextOf(scope, writerOf(scope, 'Update', firstManager));
    managers = poolUpdaters(
      yield* updateOwnership(first, withoutManagedFields(options.empty), before, managers, scope.now),
    );
  }
  yield;
  const writing = contextOf(scope, writerOf(scope, 'Apply'));
  let result = yield* applyOwnership(writing, before, applied, managers, { force: options.force, now: scope.now });
  if (result.kind === 'conflict') {
    if (scope.manager !== migratingManager) throw conflictError(result.conflicts);
    const allowed = fieldsOfLastApplied(scope.shape, before, scope.apiVersion);
    const contested = withoutAllowed(result.conflicts, allowed);
    if (!hasNoFields(difference(pathsOfConflicts(result.conflicts), allowed))) throw conflictError(contested);
    result = yield* applyOwnership(writing, before, applied, managers, { force: true, now: scope.now });
    if (result.kind === 'conflict') throw conflictError(result.conflicts);
  }
  yield;
  const managedFields = encodeManagers(result.managers, scope);
  yield;
  const object =
    scope.manager === migratingManager ? withLastApplied(result.object ?? before, applied) : (result.object ?? before);
  return { managedFields, isMerged: result.object !== undefined, ...(object !== before && { object }) };
}

function checkApplied({ kind, apiVersion, shape }: WriteScope, applied: JsonObject): void {
  const [ownVersion, ownKind] = [applied['apiVersion'], applied['kind']];
  const { group, version } = splitApiVersion(typeof ownVersion === 'string' ? ownVersion : '');
  const described = `${group}/${version}, Kind=${typeof ownKind === 'string' ? ownKind : ''}`;
  if (ownVersion !== apiVersion || ownKind !== kind)
    throw new ApplyError('badRequest', `invalid object type: ${described}`);
  const { managedFields, namespace, name } = metadataOf(applied);
  if (managedFields !== undefined && managedFields !== null)
    throw new ApplyError('badRequest', 'metadata.managedFields must be nil');
  const problem = appliedProblem(shape, applied);
  if (problem === undefined) return;
  const where = `${typeof namespace === 'string' ? namespace : ''}/${typeof name === 'string' ? name : ''}; ${described}`;
  throw new ApplyError('internal', `failed to create typed patch object (${where}): ${problem}`);
}

/** Removes the managed fields, which are compared separately. */
export function withoutManagedFields(object: JsonObject): JsonObject {
  const metadata = metadataOf(object);
  if (metadata['managedFields'] === undefined) return object;
  const { managedFields: _, ...rest } = metadata;
  return { ...object, metadata: rest };
}
