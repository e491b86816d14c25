import { isSmallChange } from '../../api/object-size.ts';
import { must } from '../../base/assert.ts';
import type { JsonObject } from '../../base/json.ts';
import { ApiError, alreadyExists, forbiddenRequest, generatedNameTaken, plainError } from '../contracts/api-error.ts';
import { admit, validationForm, mutate, runValidation, setDefaults, validateNew, warningsOf } from './write-steps.ts';
import { warn } from '../responses/exchange.ts';
import { admissionAttributes, keyFor, storageOf, type Target } from './target.ts';
import { StorageError, type Stored } from '../storage/storage.ts';
import type { AdmissionAttributes } from '../contracts/admission-plugin.ts';
import type { Reservation } from './kind-hooks.ts';
import { checkNamespace, metaText, setMeta, stampNew, withoutSystemFields } from '../contracts/object-meta.ts';
import { withManagedFields } from './managed-fields.ts';
import { withoutRepeatedOwners } from './repeated-owners.ts';
import { setTaintTimes, setStatusTimes } from './timestamps.ts';
import { uint64Problem } from './list-options.ts';
import type { WriteOptions } from './request-options.ts';
import { inSlice, inSlices, isHeavy, pause } from '../responses/slices.ts';
import type { Sliced } from '../../base/work.ts';
import { checkSize, exceededLimit } from './check-size.ts';
import { metadataOf } from '../../api/meta/accessors.ts';
import { withCheckedEmptyFields } from '../../api/decode/empty-fields.ts';

const generatedNameTriesMax = 8;

/** The result of a write: the stored object, or that of a dry run. */
export type Written = { readonly stored: Stored } | { readonly object: JsonObject };

/** Admission sees the options of the operation, not those of the verb: a patch is an update or a create. */
export function optionsObject(
  kind: 'CreateOptions' | 'UpdateOptions',
  { exchange }: Target,
  options: WriteOptions,
): JsonObject {
  return {
    kind,
    apiVersion: 'meta.k8s.io/v1',
    ...(options.dryRun ? { dryRun: ['All'] } : {}),
    ...(options.fieldManager === '' ? {} : { fieldManager: options.fieldManager }),
    ...(exchange.info.query.get('fieldValidation') ? { fieldValidation: options.fieldValidation } : {}),
  };
}

export function creationAttributes(
  target: Target,
  name: string,
  object: JsonObject,
  options: WriteOptions,
): AdmissionAttributes {
  const about = { name, dryRun: options.dryRun, options: optionsObject('CreateOptions', target, options) };
  return admissionAttributes(target, 'CREATE', { object, ...about });
}

/** Checks the size of an object. Unless it `isTracked`, sets its defaults before, and its managedFields after. */
export function* defaultAndTrack(
  target: Target,
  given: JsonObject,
  old: JsonObject | undefined,
  options: WriteOptions,
  isTracked: boolean,
): Sliced<JsonObject> {
  const { server, served, exchange } = target;
  const defaulted = setTaintTimes(served, isTracked ? given : setDefaults(served, given), server.clock.nowMs());
  yield;
  // An object near the limits marks its request as heavy. Only custom resource defaults can enlarge an object cheaply.
  if (isHeavy(exchange) || served.custom !== undefined) checkSize(defaulted, old);
  yield;
  if (isTracked) return defaulted;
  const tracked = yield* withManagedFields(target, defaulted, old, options);
  yield;
  // A client must be able to send back what it has read.
  const isTooLarge = isHeavy(exchange) && exceededLimit(tracked, old) !== undefined;
  return isTooLarge ? setMeta(tracked, { managedFields: undefined }) : tracked;
}

/** Checks the namespace and the size, if mutating admission has changed `submitted`. */
export function checkMutated(
  { served, exchange, namespace }: Target,
  mutated: JsonObject,
  submitted: JsonObject,
  old: JsonObject | undefined,
): JsonObject {
  if (mutated === submitted) return mutated;
  const object = checkNamespace(mutated, served.namespaced, namespace);
  // The object of a light request is far below the limits, and stays there after a small change.
  if (isHeavy(exchange) || !isSmallChange(object, submitted)) checkSize(object, old);
  return object;
}

/** Reports whether storage rejected an object that may fit without its managedFields. Upstream retries without them. */
export function mayFitUntracked(err: unknown, object: JsonObject | undefined): boolean {
  return (
    err instanceof StorageError &&
    err.code === 'tooLarge' &&
    object !== undefined &&
    metadataOf(object)['managedFields'] !== undefined
  );
}

/**
 * Runs the steps of a create up to `prepare` (see createObject), on an object in the stored version. With `isTracked`
 * the managedFields of the object are already up to date.
 */
export async function prepareNew(
  target: Target,
  given: JsonObject,
  options: WriteOptions,
  isTracked = false,
): Promise<JsonObject> {
  const { server, exchange } = target;
  const decoded = withoutRepeatedOwners(exchange, given, false);
  const attributes = creationAttributes(target, metaText(decoded, 'name'), decoded, options);
  const own = await inSlices(exchange, defaultAndTrack(target, decoded, undefined, options, isTracked));
  exchange.stages?.mark('defaults');
  if (isHeavy(exchange)) await pause(exchange);
  const mutated = withoutRepeatedOwners(exchange, await mutate(server, attributes, own), true);
  exchange.stages?.mark('mutation');
  return inSlice(exchange, () => stampAndPrepare(target, checkMutated(target, mutated, own, undefined)));
}

function stampAndPrepare(target: Target, mutated: JsonObject): JsonObject {
  const { server, served } = target;
  const stamped = stampNew(mutated, server);
  const prepared = served.behavior.prepareForCreate?.(stamped) ?? stamped;
  const hooks = server.hooks(storageOf(target).group, served.resource);
  const owned = hooks?.prepareCreate?.(prepared, target.exchange.user) ?? prepared;
  return served.storedSchema.canonical(setStatusTimes(served, owned, server.clock.nowMs()));
}

/**
 * Runs the steps of a create from `reserve` to `admit` (see createObject). Addresses and ports are allocated before the
 * object is validated, so allocation errors are reported before validation errors. The caller commits the reservation
 * or rolls it back. `authorize` runs before admission.
 */
export async function checkNew(
  target: Target,
  prepared: JsonObject,
  options: WriteOptions,
  authorize?: () => Promise<void>,
): Promise<Reservation> {
  const { server, served, exchange } = target;
  // A Service that a write to its status creates gets no address, as upstream.
  const hooks = target.subresource === '' ? server.hooks(storageOf(target).group, served.resource) : undefined;
  const reserved = await hooks?.beforeCreate?.(prepared, options);
  const reservation =
    reserved === undefined
      ? unreserved(prepared)
      : { ...reserved, object: served.storedSchema.canonical(reserved.object) };
  try {
    const object = withCheckedEmptyFields(reservation.object, exchange.emptyFields, 'create');
    await runValidation(exchange, served, object, () => validateNew(served, object));
    const warnings = await warningsOf(exchange, () => served.behavior.warnings?.(validationForm(served, object)));
    for (const text of warnings) warn(exchange, text);
    if (isHeavy(exchange)) await pause(exchange);
    exchange.stages?.mark('validation');
    const name = metaText(reservation.object, 'name');
    if (served.custom?.terminating() === true)
      throw forbiddenRequest(served, name, 'create not allowed while custom resource definition is terminating');
    await authorize?.();
    await admit(server, creationAttributes(target, name, object, options));
    exchange.stages?.mark('admission');
    const stored = served.behavior.whenStored?.(reservation.object) ?? reservation.object;
    if (stored === reservation.object) return reservation;
    return { ...reservation, object: served.storedSchema.canonical(stored) };
  } catch (err) {
    await reservation.rollback();
    throw err;
  }
}

export function unreserved(object: JsonObject): Reservation {
  return { object, commit: () => undefined, rollback: () => undefined };
}

/**
 * Creates an object. The steps, from the decoded object to storage:
 *
 *   default   the defaults of the kind
 *   track     managedFields: the caller owns what it sent
 *   mutate    mutating admission; only the patch of a webhook or policy is followed by the defaults
 *   stamp     name, uid, creationTimestamp
 *   prepare   clear fields that clients may not set (KindBehavior.prepareForCreate, KindHooks.prepareCreate)
 *   reserve   addresses and ports (KindHooks.beforeCreate)
 *   validate  the rules of metadata and of the kind, then its warnings
 *   admit     validating admission
 *   store     write, and commit the reservation; any error rolls it back
 *
 * If a generated name is taken, another one is generated. Updates and patches have the same steps, in change.ts.
 */
export async function createObject(target: Target, given: JsonObject, options: WriteOptions): Promise<Written> {
  const decoded = withoutSystemFields(given);
  const generates = metaText(decoded, 'name') === '' && metaText(decoded, 'generateName') !== '';
  for (let tries = 1; ; tries++) {
    const prepared = await prepareNew(target, decoded, options);
    const reservation = await checkNew(target, prepared, options);
    try {
      const written = await storeNew(target, reservation.object, options);
      await (options.dryRun ? reservation.rollback() : reservation.commit());
      return written;
    } catch (err) {
      await reservation.rollback();
      if (!(err instanceof StorageError) || err.code !== 'exists') throw err;
      if (!generates || tries >= generatedNameTriesMax) throw await nameTaken(target, prepared);
    }
  }
}

/** Returns the 409 for a name that is taken; the message says so when the existing object is being deleted. */
async function nameTaken({ server, served }: Target, wanted: JsonObject): Promise<ApiError> {
  const name = metaText(wanted, 'name');
  const { status, reason, message, details } = (
    metaText(wanted, 'generateName') === '' ? alreadyExists : generatedNameTaken
  )(served, name);
  const there = await server.storage.get(
    must(served.storage, 'a created resource has storage'),
    keyFor({ served, namespace: metaText(wanted, 'namespace') }, name),
  );
  const isTerminating = there !== undefined && metaText(there.object, 'deletionTimestamp') !== '';
  return new ApiError(status, reason, isTerminating ? `object is being deleted: ${message}` : message, details);
}

async function storeNew(target: Target, object: JsonObject, { dryRun }: WriteOptions): Promise<Written> {
  const { server } = target;
  const resource = storageOf(target);
  const key = keyFor({ served: target.served, namespace: metaText(object, 'namespace') }, metaText(object, 'name'));
  if (isHeavy(target.exchange)) await pause(target.exchange);
  if (!dryRun) {
    // Upstream ignores a version that is not a positive number.
    const version = metaText(object, 'resourceVersion');
    if (Number(version) !== 0 && uint64Problem(version) === undefined)
      throw plainError('resourceVersion should not be set on objects to be created');
    try {
      return {
        stored: await server.storage.create(resource, key, withoutSelfLink(withoutVersion(object)), ttl(target)),
      };
    } catch (err) {
      if (!mayFitUntracked(err, object)) throw err;
      return {
        stored: await server.storage.create(resource, key, setMeta(object, { managedFields: undefined }), ttl(target)),
      };
    }
  }
  if ((await server.storage.get(resource, key)) !== undefined) throw new StorageError('exists', 'key exists');
  return dryRunResult(target, object);
}

/** Returns the object as a read would: a custom resource is converted to the storage version, defaulted, and back. */
export async function dryRunResult({ served }: Target, object: JsonObject): Promise<Written> {
  const translator = served.storage?.translator;
  if (translator === undefined) return { object };
  const [read = object] = await translator.fromStored([await translator.toStored(object)]);
  return { object: read };
}

/** Events expire: they are stored with a time to live. */
export function ttl(target: Target): { readonly ttlSeconds?: number } {
  return target.served.row.etcdLease === true ? { ttlSeconds: target.server.eventTtlSeconds } : {};
}

function withoutVersion(object: JsonObject): JsonObject {
  return metaText(object, 'resourceVersion') === '' ? object : setMeta(object, { resourceVersion: undefined });
}

/** Storage drops a selfLink, so only a dry run returns one. */
export function withoutSelfLink(object: JsonObject): JsonObject {
  return metaText(object, 'selfLink') === '' ? object : setMeta(object, { selfLink: undefined });
}
