import { equalExceptTimes } from '../../api/apply/equal-except-times.ts';
import { at } from '../../api/behavior.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import type { JsonObject } from '../../base/json.ts';
import { admit, validationForm, mutate, runValidation, validateChanged, warningsOf } from './write-steps.ts';
import { warn } from '../responses/exchange.ts';
import { admissionAttributes, keyFor, storageOf, type Target } from './target.ts';
import { StorageError, type Stored } from '../storage/storage.ts';
import {
  checkMutated,
  checkNew,
  defaultAndTrack,
  dryRunResult,
  mayFitUntracked,
  optionsObject,
  prepareNew,
  ttl,
  unreserved,
  type Written,
  withoutSelfLink,
} from './creation.ts';
import { authorizeCreation } from './extra-authorization.ts';
import type { Reservation } from './kind-hooks.ts';
import { uint64Problem } from './list-options.ts';
import { carryMeta, finalizersOf, metaText, setMeta } from '../contracts/object-meta.ts';
import type { AdmissionAttributes } from '../contracts/admission-plugin.ts';
import { attributesOf } from '../contracts/request-attributes.ts';
import {
  alreadyExists,
  conflict,
  invalidObject,
  modifiedMessage,
  notFound,
  plainError,
} from '../contracts/api-error.ts';
import { withoutRepeatedOwners } from './repeated-owners.ts';
import type { WriteOptions } from './request-options.ts';
import type { ServedResource } from '../resources/served-resource.ts';
import { setChangedTimes } from './timestamps.ts';
import { inSlices, isHeavy, pause } from '../responses/slices.ts';
import type { Sliced } from '../../base/work.ts';
import { withEmptyFields, withCheckedEmptyFields } from '../../api/decode/empty-fields.ts';

/**
 * An update as a function of the current object. `compute` runs again after each conflict, so it must have no side
 * effects. All objects are in the stored version.
 */
export interface ObjectChange {
  readonly compute: (current: Stored) => JsonObject | Promise<JsonObject>;
  /** Returns the object to create when none exists; absent: 404. */
  readonly createAbsent?: () => JsonObject | Promise<JsonObject>;
  readonly options: WriteOptions;
  /** `compute` and `createAbsent` return objects whose defaults and managedFields are already up to date. */
  readonly hasManagedFields?: boolean;
  /** `compute` has run mutating admission, on the object of a subresource. */
  readonly isMutated?: boolean;
  /** Prepares and validates the part of the object behind a subresource; absent: the whole object. */
  readonly rules?: ChangeRules;
}

export interface ChangeRules {
  prepare(object: JsonObject, old: JsonObject): JsonObject;
  validate(served: ServedResource, object: JsonObject, old: JsonObject): Sliced<void> | void;
}

const objectRules = (served: ServedResource): ChangeRules => ({
  prepare: (object, old) => served.behavior.prepareForUpdate?.(object, old) ?? object,
  validate: validateChanged,
});

export interface Changed {
  readonly written: Written;
  readonly created: boolean;
}

/** The result of one attempt of the optimistic loop. */
interface Attempt {
  readonly object: JsonObject;
  readonly created: boolean;
  /** The last finalizer of a deleted object was removed: the object is deleted instead of written. */
  readonly remove: boolean;
  /** The update has removed a default of `whenStored`, which upstream counts as a change. */
  readonly isRewritten?: boolean;
}

/**
 * Reads, computes, validates and writes, retrying on conflict. An update that changes nothing writes nothing and keeps
 * the resourceVersion.
 */
export async function changeObject(target: Target, change: ObjectChange): Promise<Changed> {
  const { server, served } = target;
  const resource = storageOf(target);
  const key = keyFor(target, target.name);
  let reservation: Reservation | undefined;
  let attempt: Attempt | undefined;
  const run = async (current: Stored | undefined): Promise<JsonObject> => {
    if (reservation !== undefined) await reservation.rollback();
    reservation = undefined;
    const made =
      current === undefined ? await creationAttempt(target, change) : await changeAttempt(target, change, current);
    reservation = made.reservation;
    attempt = made;
    if (isHeavy(target.exchange)) await pause(target.exchange);
    return made.object;
  };
  const untracked = (err: unknown): Promise<Written> => {
    if (change.hasManagedFields === true || !mayFitUntracked(err, attempt?.object)) throw err;
    return store(target, async (current) => setMeta(await run(current), { managedFields: undefined }));
  };
  try {
    for (;;) {
      const written = await (change.options.dryRun
        ? dryRun(target, run)
        : store(target, run, () => attempt?.isRewritten === true).catch(untracked));
      const { created, remove } = attempt as Attempt;
      let { object } = attempt as Attempt;
      if (remove && !change.options.dryRun && 'stored' in written) {
        const removal = await removeExactly(target, written.stored);
        if (removal === undefined) continue;
        // From 1.38 on, the response has the resource version of the deletion.
        if (server.table.features.atLeast('1.38')) object = setMeta(object, removal);
        await server.hooks(resource.group, served.resource)?.afterDelete?.(written.stored.object);
      }
      await (change.options.dryRun ? reservation?.rollback() : reservation?.commit());
      if (!remove) return { written, created };
      // The response has not been through storage, which drops empty lists.
      const shown = target.exchange.emptyFields?.filter(({ isShown }) => isShown && target.subresource === '');
      return { written: { object: withEmptyFields(object, shown) }, created };
    }
  } catch (err) {
    await reservation?.rollback();
    if (err instanceof StorageError && err.code === 'exists') throw alreadyExists(served, key.name);
    throw err;
  }
}

/** An object that is to be deleted is not written first; the response shows the result of `run`. */
async function store(
  target: Target,
  run: (current: Stored | undefined) => Promise<JsonObject>,
  rewrites = (): boolean => false,
): Promise<Written> {
  const resource = storageOf(target);
  const key = keyFor(target, target.name);
  const stored = await target.server.storage.update(
    resource,
    key,
    async (current) => {
      const next = await run(current);
      if (current !== undefined && mayBeRemoved(target, next)) return current.object;
      return withoutSelfLink(next);
    },
    { ...ttl(target), rewrites },
  );
  return { stored };
}

async function dryRun(target: Target, run: (current: Stored | undefined) => Promise<JsonObject>): Promise<Written> {
  const current = await target.server.storage.get(storageOf(target), keyFor(target, target.name));
  return dryRunResult(target, await run(current));
}

/** Returns undefined if the object has changed, and no resource version if another request has deleted it. */
async function removeExactly(
  target: Target,
  stored: Stored,
): Promise<{ resourceVersion: string | undefined } | undefined> {
  try {
    const { revision } = await target.server.storage.delete(storageOf(target), stored.key, (current) => {
      if (current.revision !== stored.revision) throw new StorageError('conflict', 'changed meanwhile');
    });
    return { resourceVersion: String(revision) };
  } catch (err) {
    if (err instanceof StorageError && err.code === 'conflict') return undefined;
    if (err instanceof StorageError && err.code === 'notFound') return { resourceVersion: undefined };
    throw err;
  }
}

async function creationAttempt(
  target: Target,
  change: ObjectChange,
): Promise<Attempt & { readonly reservation: Reservation }> {
  if (change.createAbsent === undefined) throw notFound(target.served, target.name);
  const wanted = await change.createAbsent();
  checkUid(target, wanted, {});
  const prepared = await prepareNew(target, wanted, change.options, change.hasManagedFields);
  const reservation = await checkNew(target, prepared, change.options, () => authorizeCreation(target));
  return { object: reservation.object, created: true, remove: false, reservation };
}

function updateAttributes(
  target: Target,
  object: JsonObject,
  oldObject: JsonObject,
  options: WriteOptions,
): AdmissionAttributes {
  const about = { name: target.name, dryRun: options.dryRun, options: optionsObject('UpdateOptions', target, options) };
  return admissionAttributes(target, 'UPDATE', { object, oldObject, ...about });
}

/** Runs mutating admission for an update. */
export async function mutateUpdate(
  target: Target,
  object: JsonObject,
  old: JsonObject,
  options: WriteOptions,
): Promise<JsonObject> {
  const mutated = await mutate(target.server, updateAttributes(target, object, old, options), object);
  return withoutRepeatedOwners(target.exchange, mutated, true);
}

async function changeAttempt(
  target: Target,
  change: ObjectChange,
  current: Stored,
): Promise<Attempt & { readonly reservation: Reservation }> {
  const { server, served, exchange } = target;
  const { options } = change;
  const old = current.object;
  const rules = change.rules ?? objectRules(served);
  const computed = await change.compute(current);
  // A patch keeps repeated owners until after admission, and its uid is a field like any other, not a precondition.
  const isPatch = options.kind === 'PatchOptions';
  const wanted = isPatch ? computed : withoutRepeatedOwners(exchange, computed, false);
  if (!isPatch) checkUid(target, wanted, old);
  const owned = await inSlices(
    exchange,
    defaultAndTrack(target, wanted, old, options, change.hasManagedFields === true),
  );
  if (isHeavy(exchange)) await pause(exchange);
  exchange.stages?.mark('defaults');
  const mutated = change.isMutated === true ? owned : await mutateUpdate(target, owned, old, options);
  exchange.stages?.mark('mutation');
  checkVersion(target, mutated, current);
  const hooks = server.hooks(storageOf(target).group, served.resource);
  function* prepare(): Sliced<JsonObject> {
    const carried = carryMeta(checkMutated(target, mutated, owned, old), old);
    const counted =
      served.behavior.countsEmptyFields === true
        ? withEmptyFields(
            carried,
            exchange.emptyFields?.filter(({ path }) => path[0] !== 'metadata'),
          )
        : carried;
    const changed = setChangedTimes(served, rules.prepare(counted, old), old, server.clock.nowMs());
    yield;
    return served.storedSchema.canonical(setMeta(changed, { managedFields: metadataOf(carried)['managedFields'] }));
  }
  const prepared = await inSlices(exchange, prepare());
  if (target.subresource === 'status')
    await hooks?.checkStatus?.(prepared, old, attributesOf(exchange.info, exchange.user));
  const allocating = target.subresource === '' ? hooks?.beforeUpdate?.(prepared, old, options) : undefined;
  const reservation = (allocating && (await allocating)) ?? unreserved(prepared);
  const isUnchanged = equalExceptTimes(reservation.object, old);
  try {
    const checked = withCheckedEmptyFields(reservation.object, exchange.emptyFields, target.subresource || 'update');
    await runValidation(exchange, served, checked, () => rules.validate(served, checked, old));
    const warnings = change.rules === undefined ? served.behavior.warnings : served.behavior.statusWarnings;
    const texts = await warningsOf(exchange, () => warnings?.(validationForm(served, reservation.object), old));
    for (const text of texts) warn(exchange, text);
    if (isHeavy(exchange)) await pause(exchange);
    exchange.stages?.mark('validation');
    await admit(server, updateAttributes(target, isUnchanged ? old : reservation.object, old, options));
    exchange.stages?.mark('admission');
    if (isHeavy(exchange)) await pause(exchange);
  } catch (err) {
    await reservation.rollback();
    throw err;
  }
  const remove = mayBeRemoved(target, reservation.object);
  const stored = (remove ? undefined : served.behavior.whenStored?.(reservation.object)) ?? reservation.object;
  const next = stored === prepared ? prepared : served.storedSchema.canonical(stored);
  const object = (next === reservation.object ? isUnchanged : equalExceptTimes(next, old)) ? old : next;
  const isRewritten = stored !== reservation.object && !isUnchanged;
  return { object, created: false, remove, isRewritten, reservation: { ...reservation, object } };
}

/** Throws 409 or 422 unless the resourceVersion that the client sent matches the stored object. */
function checkVersion(target: Target, wanted: JsonObject, current: Stored): void {
  const { served, name } = target;
  const version = metaText(wanted, 'resourceVersion');
  const problem = version === '' ? undefined : uint64Problem(version);
  if (problem !== undefined) throw plainError(problem);
  if (Number(version) === 0) {
    const { allowUnconditionalUpdate: isAllowed = true } = served.behavior;
    if (!(typeof isAllowed === 'function' ? isAllowed(served.version) : isAllowed)) {
      throw invalidObject(served.group, served.resource, name, [
        {
          reason: 'FieldValueInvalid',
          field: 'metadata.resourceVersion',
          message: 'Invalid value: 0: must be specified for an update',
        },
      ]);
    }
  } else if (Number(version) !== current.revision) throw conflict(served, name, modifiedMessage);
}

function checkUid(target: Target, object: JsonObject, old: JsonObject): void {
  const wanted = metaText(object, 'uid');
  const stored = metaText(old, 'uid');
  if (wanted === '' || wanted === stored) return;
  const { prefix } = storageOf(target);
  const { namespace, name } = keyFor(target, target.name);
  const path = namespace === '' ? name : `${namespace}/${name}`;
  throw conflict(
    target.served,
    name,
    `StorageError: invalid object, Code: 4, Key: ${prefix}/${path}, ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: ${wanted}, UID in object meta: ${stored}`,
  );
}

/**
 * Reports whether this write completes the deletion: the object is marked deleted, without finalizers and without grace
 * left.
 */
function mayBeRemoved({ served }: Target, object: JsonObject): boolean {
  const metadata = metadataOf(object);
  if (typeof metadata['deletionTimestamp'] !== 'string' || finalizersOf(object).length > 0) return false;
  if (served.group === '' && served.resource === 'namespaces') {
    const kept = at(object, 'spec', 'finalizers');
    return !Array.isArray(kept) || kept.length === 0;
  }
  return (metadata['deletionGracePeriodSeconds'] ?? 0) === 0;
}
