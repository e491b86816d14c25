/**
 * Moves fields between managers when an object is written. Takes the object before, the object
 * after or the applied configuration, and the managers; returns the managers after the write.
 *
 *   update: the writer owns the fields that it changed or added. Other managers lose those fields, and removed ones.
 *   apply:  the writer owns exactly the fields of its configuration. Fields that it applied before and that are no
 *           longer there are removed from the object, unless another manager owns them. Changing a field of another
 *           manager is a conflict, or takes the field over with force. Applying the value that a field already has
 *           shares it.
 */
import type { JsonObject } from '../../base/json.ts';
import { withAtomicFields } from './atomic-fields.ts';
import { compareObjects, type FieldComparison } from './compare.ts';
import { conflictsOf, type Conflict, type ConflictingFields } from './conflicts.ts';
import { ApplyError } from './errors.ts';
import {
  difference,
  differenceWithBelow,
  intersection,
  hasNoFields,
  noFields,
  union,
  type FieldSet,
} from './field-set.ts';
import { managerId, withoutEmptyManagers, type ManagerName, type Managers, type Ownership } from './managers.ts';
import { mergeObjects } from './merge.ts';
import { fieldsOfObject } from './owned-fields.ts';
import { removeFields } from './remove-fields.ts';
import { memberShape, type Shape } from './schema.ts';
import { sameJson } from '../../base/same-json.ts';
import type { Sliced } from '../../base/work.ts';

/** The versions of one kind. */
export interface Versions {
  /**
   * Returns undefined for a version that Kubernetes has removed; managers lose their fields in it. Throws ApplyError for
   * a version that a CRD lacks.
   */
  readonly shape: (apiVersion: string) => Shape | undefined;
  /** Converts an object to another version that has a shape. Throws ApplyError if it cannot. */
  readonly convert: (object: JsonObject, from: string, to: string) => Sliced<JsonObject>;
}

/**
 * Fields that a write cannot change, so it does not own them either: the status in a write of the object, the spec in a
 * write of the status.
 */
export interface FieldFilter {
  readonly without: FieldSet;
  /** Upstream does not filter the changes of a custom resource for the managers of other versions. */
  readonly isForOwnVersion?: boolean;
}

export interface WriteContext {
  readonly versions: Versions;
  readonly apiVersion: string;
  readonly shape: Shape;
  readonly filter: FieldFilter | undefined;
  readonly writer: ManagerName;
}

function filtered(fields: FieldSet, filter: FieldFilter | undefined): FieldSet {
  return filter === undefined ? fields : differenceWithBelow(fields, filter.without);
}

function filteredComparison(
  { added, removed, modified }: FieldComparison,
  filter: FieldFilter | undefined,
): FieldComparison {
  return { added: filtered(added, filter), removed: filtered(removed, filter), modified: filtered(modified, filter) };
}

/** Returns the managers with the fields that they own under the current schemas. */
function reconciled({ versions }: WriteContext, managers: Managers): Managers {
  let changed: Map<string, Ownership> | undefined;
  for (const [id, owner] of managers) {
    const fields = withAtomicFields(owner.fields, versions.shape(owner.apiVersion) ?? {});
    if (fields !== owner.fields) (changed ??= new Map(managers)).set(id, { ...owner, fields });
  }
  return changed ?? managers;
}

interface Released {
  readonly managers: Map<string, Ownership>;
  readonly comparison: FieldComparison;
  readonly conflicting: ConflictingFields;
}

/** Compares the objects in another version. Returns undefined if Kubernetes has removed that. */
function* compareIn(
  version: string,
  { versions, apiVersion, filter }: WriteContext,
  before: JsonObject,
  after: JsonObject,
): Sliced<FieldComparison | undefined> {
  const shape = versions.shape(version);
  if (shape === undefined) return undefined;
  const convertedBefore = yield* versions.convert(before, apiVersion, version);
  try {
    const comparison = compareObjects(shape, convertedBefore, yield* versions.convert(after, apiVersion, version));
    return filteredComparison(comparison, filter?.isForOwnVersion === true ? undefined : filter);
  } catch (err) {
    throw err instanceof ApplyError ? new ApplyError(err.code, `failed to convert new object: ${err.message}`) : err;
  }
}

/** Compares the objects and removes the changed fields from every manager but the writer. */
function* releaseChangedFields(
  writing: WriteContext,
  before: JsonObject,
  after: JsonObject,
  managers: Managers,
): Sliced<Released> {
  const { apiVersion, shape, filter } = writing;
  const self = managerId(writing.writer);
  const comparison = filteredComparison(compareObjects(shape, before, after), filter);
  yield;
  const comparisons = new Map<string, FieldComparison | undefined>([[apiVersion, comparison]]);
  const kept = new Map<string, Ownership>();
  const contested = new Map<string, { readonly owner: ManagerName; readonly fields: FieldSet }>();
  for (const [id, owner] of managers) {
    if (id === self) {
      kept.set(id, owner);
      continue;
    }
    yield;
    if (!comparisons.has(owner.apiVersion)) {
      comparisons.set(owner.apiVersion, yield* compareIn(owner.apiVersion, writing, before, after));
    }
    const changes = comparisons.get(owner.apiVersion);
    if (changes === undefined) continue;
    const lost = union(intersection(owner.fields, changes.modified), intersection(owner.fields, changes.added));
    if (!hasNoFields(lost)) contested.set(id, { owner: owner.name, fields: lost });
    const fields = difference(difference(owner.fields, lost), changes.removed);
    if (!hasNoFields(fields)) kept.set(id, fields === owner.fields ? owner : { ...owner, fields });
  }
  return { managers: kept, comparison, conflicting: contested };
}

/** Returns the managers after an update. The writer gets a new time only when it changed or added a field. */
export function* updateOwnership(
  writing: WriteContext,
  before: JsonObject,
  after: JsonObject,
  managers: Managers,
  now: string,
): Sliced<Managers> {
  const { managers: next, comparison } = yield* releaseChangedFields(
    writing,
    before,
    after,
    reconciled(writing, managers),
  );
  const id = managerId(writing.writer);
  const mine = next.get(id);
  const taken = union(comparison.modified, comparison.added);
  const fields = difference(mine?.fields ?? noFields, comparison.removed);
  const stripped = difference(taken, serverOwned);
  if (hasNoFields(stripped)) {
    // Nothing changed or added: the entry may lose removed fields but keeps its time.
    if (mine !== undefined && fields !== mine.fields) next.set(id, { ...mine, fields });
  } else
    next.set(id, {
      name: writing.writer,
      apiVersion: writing.apiVersion,
      fields: difference(union(fields, stripped), serverOwned),
      time: now,
    });
  return withoutEmptyManagers(next);
}

export type OwnershipResult =
  | { readonly kind: 'conflict'; readonly conflicts: readonly Conflict[] }
  /** `object` is absent when the live object already matches the configuration. */
  | { readonly kind: 'applied'; readonly object?: JsonObject; readonly managers: Managers };

export function* applyOwnership(
  writing: WriteContext,
  live: JsonObject,
  applied: JsonObject,
  stored: Managers,
  options: { readonly force: boolean; readonly now: string },
): Sliced<OwnershipResult> {
  const { shape, apiVersion } = writing;
  const id = managerId(writing.writer);
  const managers = reconciled(writing, stored);
  const last = managers.get(id);
  const fields = filtered(fieldsOfObject(shape, applied), writing.filter);
  const wanted = new Map(managers).set(id, { name: writing.writer, apiVersion, fields, time: last?.time });
  yield;
  const whole = mergeObjects(shape, live, applied);
  yield;
  const merged = yield* prune(writing, whole, wanted, last);
  yield;
  const settled = yield* releaseChangedFields(writing, live, merged, wanted);
  if (settled.conflicting.size > 0 && !options.force)
    return { kind: 'conflict', conflicts: conflictsOf(settled.conflicting) };
  yield;
  const changed = !sameJson(live, merged);
  const own = difference(fields, serverOwned);
  if (hasNoFields(own)) settled.managers.delete(id);
  else
    settled.managers.set(id, {
      name: writing.writer,
      apiVersion,
      fields: own,
      time: changed ? options.now : last?.time,
    });
  return { kind: 'applied', managers: withoutEmptyManagers(settled.managers), ...(changed ? { object: merged } : {}) };
}

/** Removes the fields that the writer applied the last time and does not apply now. */
function* prune(
  writing: WriteContext,
  merged: JsonObject,
  managers: Managers,
  last: Ownership | undefined,
): Sliced<JsonObject> {
  if (last === undefined || hasNoFields(last.fields)) return merged;
  const { versions, apiVersion } = writing;
  const shape = versions.shape(last.apiVersion);
  if (shape === undefined) return merged;
  const whole = last.apiVersion === apiVersion ? merged : yield* versions.convert(merged, apiVersion, last.apiVersion);
  const lastFields = withParents(last.fields, shape);
  let pruned = removeFields(shape, whole, lastFields);
  yield;
  const claimed = new Map<string, FieldSet>([[last.apiVersion, noFields]]);
  for (const owner of managers.values()) {
    claimed.set(owner.apiVersion, union(claimed.get(owner.apiVersion) ?? noFields, owner.fields));
  }
  for (const [version, fields] of claimed) {
    if (!hasNoFields(fields))
      pruned = yield* addBackClaimed(versions, { whole, pruned, of: last.apiVersion }, version, fields);
  }
  const had = yield* fieldsWithParents(shape, whole);
  const dangling = intersection(difference(had, yield* fieldsWithParents(shape, pruned)), lastFields);
  yield;
  const result = removeFields(shape, whole, dangling);
  return last.apiVersion === apiVersion ? result : yield* versions.convert(result, last.apiVersion, apiVersion);
}

interface Pruning {
  readonly whole: JsonObject;
  readonly pruned: JsonObject;
  readonly of: string;
}

/**
 * Puts the fields that managers own in this version back into the pruned object. Returns it in the version of the
 * pruning.
 */
function* addBackClaimed(
  versions: Versions,
  { whole, pruned, of }: Pruning,
  version: string,
  claimed: FieldSet,
): Sliced<JsonObject> {
  const shape = versions.shape(version);
  if (shape === undefined) return pruned;
  const there = version === of ? whole : yield* versions.convert(whole, of, version);
  const left = version === of ? pruned : yield* versions.convert(pruned, of, version);
  const had = yield* fieldsWithParents(shape, there);
  const gone = difference(had, union(yield* fieldsWithParents(shape, left), withParents(claimed, shape)));
  yield;
  const result = removeFields(shape, there, gone);
  return version === of ? result : yield* versions.convert(result, version, of);
}

function* fieldsWithParents(shape: Shape, object: JsonObject): Sliced<FieldSet> {
  yield;
  const fields = withParents(fieldsOfObject(shape, object), shape);
  yield;
  return fields;
}

/** Returns the set with the named parents of its paths added. */
function withParents(fields: FieldSet, shape: Shape | undefined): FieldSet {
  if (fields.children.size === 0) return fields;
  const members = new Set(fields.members);
  const children = new Map<string, FieldSet>();
  for (const [element, child] of fields.children) {
    let below: Shape | undefined;
    if (element.startsWith('f:') && shape?.map !== undefined) {
      const name = element.slice(2);
      if (shape.map.field(name) !== undefined) members.add(element);
      below = memberShape(shape.map, name);
    } else if (element.startsWith('k:') && shape?.list !== undefined) below = shape.list.item();
    children.set(element, withParents(child, below));
  }
  return { members, children };
}

/** Fields that only the server sets. */
const serverOwned: FieldSet = (() => {
  const metadata = [
    'name',
    'namespace',
    'creationTimestamp',
    'selfLink',
    'uid',
    'clusterName',
    'generation',
    'managedFields',
    'resourceVersion',
  ];
  return {
    members: new Set(['f:apiVersion', 'f:kind', 'f:metadata']),
    children: new Map([
      ['f:metadata', { members: new Set(metadata.map((name) => `f:${name}`)), children: new Map<string, FieldSet>() }],
    ]),
  };
})();
