import { DecodeError } from '../../api/decode/errors.ts';
import { parsedValue } from '../../api/decode/json-text.ts';
import { shapeMismatch } from '../../api/apply/check-applied.ts';
import { ApplyError } from '../../api/apply/errors.ts';
import {
  applyConfiguration,
  trackUpdate,
  withoutManagedFields,
  type AppliedResult,
  type WriteScope,
} from '../../api/apply/field-manager.ts';
import type { FieldsFormat } from '../../api/apply/fields-v1.ts';
import type { Versions } from '../../api/apply/ownership.ts';
import { customFieldFilterOf, fieldFilterOf } from '../../api/apply/reset-fields.ts';
import { metadataOf, splitApiVersion } from '../../api/meta/accessors.ts';
import { formatTime, parseTime } from '../../api/meta/time.ts';
import type { JsonObject } from '../../base/json.ts';
import { ApiError, badRequest, plainError } from '../contracts/api-error.ts';
import type { VersionConverter } from '../contracts/version-converter.ts';
import { withKind } from './decode.ts';
import type { Target } from './target.ts';
import { toServed, toStored } from '../resources/conversion.ts';
import { metaText, setMeta } from '../contracts/object-meta.ts';
import { clientName } from '../contracts/header-lines.ts';
import type { Shape } from '../../api/apply/schema.ts';
import { isPlainManager, type WriteOptions } from './request-options.ts';
import {
  subresourceRow,
  type CustomServing,
  type ResourceTable,
  type ServedResource,
} from '../resources/served-resource.ts';
import { awaited, runSliced, type Sliced } from '../../base/work.ts';
import type { Exchange } from '../responses/exchange.ts';
import { withTrackedEmptyFields } from '../../api/decode/empty-fields.ts';
import { orderFields } from '../../api/codec/canonical.ts';
import { setDefaults } from './write-steps.ts';

/**
 * Tracks which writer owns which field of an object. The algorithm is in pkg/api/apply; this file gives it the versions
 * of the kind, its schema and the request.
 */

/** The writer of an object: a request, or a control loop of this server. */
export interface WriterTarget extends Pick<Target, 'served' | 'subresource'> {
  readonly server: { readonly table: ResourceTable; readonly clock: { nowMs(): number } };
  readonly exchange: Pick<Exchange, 'emptyFields'> & {
    readonly headers: { readonly 'user-agent'?: string | undefined };
  };
}

const managerBytesMax = 128;

/** Returns the `fieldManager` parameter, or else the client name from the User-Agent header. */
export function managerOf(
  { exchange }: Pick<WriterTarget, 'exchange'>,
  options: Pick<WriteOptions, 'fieldManager'>,
): string {
  if (options.fieldManager !== '') return options.fieldManager;
  const client = clientName(exchange.headers['user-agent']);
  if (isPlainManager(client)) return client;
  let name = '';
  for (const char of client) {
    if (/[\p{C}\p{Z}]/u.test(char) && char !== ' ') continue;
    if (Buffer.byteLength(name + char) > managerBytesMax) break;
    name += char;
  }
  return name;
}

function builtInVersions(table: ResourceTable, { resource }: ServedResource): Versions {
  const find = (apiVersion: string): ServedResource | undefined => {
    const { group, version } = splitApiVersion(apiVersion);
    return table.find(group, version, resource);
  };
  return {
    shape: (apiVersion) => find(apiVersion)?.schema.shape,
    convert(object, from, to) {
      const source = find(from);
      const wanted = find(to);
      return awaited(
        source === undefined || wanted === undefined ? object : inVersion(wanted, toStored(source, object)),
      );
    },
  };
}

/** As in upstream, a manager of a version that the CRD has lost makes every apply fail. */
function customVersions({ schemas, converter }: CustomServing): Versions {
  const shape = (apiVersion: string): Shape => {
    const schema = schemas.get(apiVersion);
    if (schema !== undefined) return schema.shape;
    throw new ApplyError('internal', `request to convert CR to an invalid group/version: ${apiVersion}`);
  };
  return {
    shape,
    *convert(object, _from, to) {
      const converted = yield* convertCustom(converter, object, to);
      const problem = shapeMismatch(shape(to), converted);
      if (problem !== undefined) throw new ApplyError('internal', problem);
      return converted;
    },
  };
}

/** Unlike a conversion for storage, this one keeps the fields that the other version lacks. */
function* convertCustom(converter: VersionConverter, object: JsonObject, apiVersion: string): Sliced<JsonObject> {
  if (converter.immediate !== undefined) return converter.immediate(object, apiVersion);
  try {
    const [converted = object] = yield* awaited(converter.convert([object], apiVersion));
    return converted;
  } catch (err) {
    throw err instanceof ApiError ? new ApplyError('internal', err.message) : err;
  }
}

const madeVersions = new WeakMap<ServedResource, Versions>();

export function fieldsFormatOf({ server }: WriterTarget): FieldsFormat {
  return { hasUnescapedKeys: server.table.features.atLeast('1.38') };
}

function scopeOf(target: WriterTarget, manager: string): WriteScope {
  const { served, server, subresource } = target;
  let versions = madeVersions.get(served);
  if (versions === undefined) {
    versions = served.custom === undefined ? builtInVersions(server.table, served) : customVersions(served.custom);
    madeVersions.set(served, versions);
  }
  const hasStatus = subresourceRow(served, 'status') !== undefined;
  return {
    isCustom: served.custom !== undefined,
    kind: served.kind,
    apiVersion: served.apiVersion,
    shape: served.schema.shape,
    versions,
    subresource,
    filter:
      served.custom === undefined
        ? fieldFilterOf(served.qualified, subresource, hasStatus, server.table.features)
        : customFieldFilterOf(subresource, hasStatus, server.table.features),
    manager,
    now: formatTime(server.clock.nowMs()),
    keepsManagersOnFailure: server.table.features.atLeast('1.37'),
    ...fieldsFormatOf(target),
  };
}

/** Converts the stored object to this version, in canonical form. */
function inVersion(served: ServedResource, stored: JsonObject): JsonObject {
  const object = toServed(served, stored);
  return served.convertible ? served.schema.canonical(object) : object;
}

const empties = new WeakMap<ServedResource, JsonObject>();

/** Returns an object of the kind with only zero values, and without defaults: the state before the first write. */
function emptyOf(served: ServedResource): JsonObject {
  const known = empties.get(served);
  if (known !== undefined) return known;
  const { kind, apiVersion, schema } = served;
  const made =
    schema.typeName === undefined
      ? schema.canonical({ kind, apiVersion })
      : orderFields(schema.typeName, { kind, apiVersion });
  empties.set(served, made);
  return made;
}

/**
 * Returns the object with its managedFields after this write. `object` has been decoded and defaulted; both objects are
 * in the stored version.
 */
export function* withManagedFields(
  target: WriterTarget,
  object: JsonObject,
  old: JsonObject | undefined,
  options: Pick<WriteOptions, 'fieldManager'>,
): Sliced<JsonObject> {
  const { served } = target;
  // The managed fields are not compared, so they need no canonical form.
  const compared = served.custom === undefined ? withoutManagedFields(object) : object;
  const after = withTrackedEmptyFields(
    inVersion(served, served.storedSchema.canonical(compared)),
    target.exchange.emptyFields,
  );
  yield;
  const before = old === undefined ? emptyOf(served) : inVersion(served, old);
  const empty = target.exchange.emptyFields?.find(({ path }) => path.join('.') === 'metadata.managedFields');
  const fields = {
    stored: old === undefined ? undefined : metadataOf(old)['managedFields'],
    sent: metadataOf(object)['managedFields'] ?? empty?.value,
  };
  return setMeta(object, {
    managedFields: yield* trackUpdate(scopeOf(target, managerOf(target, options)), before, after, fields),
  });
}

/** Updates managedFields as a write through /status would: this server owns the status fields that it writes. */
export function withOwnedStatus(
  server: WriterTarget['server'],
  group: string,
  resource: string,
  object: JsonObject,
  old: JsonObject,
): JsonObject {
  const served = server.table.find(group, 'v1', resource);
  if (served === undefined) return object;
  const target = { served, subresource: 'status', server, exchange: { headers: {} } };
  // The spec is unchanged, and that of a CRD is large.
  const withoutSpec = ({ spec: _, ...rest }: JsonObject): JsonObject => rest;
  const options = { fieldManager: 'kube-apiserver' };
  const tracked = runSliced(withManagedFields(target, withoutSpec(object), withoutSpec(old), options));
  return setMeta(object, { managedFields: metadataOf(tracked)['managedFields'] });
}

/**
 * Returns the result of a server-side apply to the current object, or to none; in the stored version, with defaults
 * and managedFields.
 */
export function* applyConfig(
  target: WriterTarget,
  config: JsonObject,
  current: JsonObject | undefined,
  options: Pick<WriteOptions, 'fieldManager' | 'force'>,
): Sliced<JsonObject> {
  const { served } = target;
  const empty = emptyOf(served);
  const live = current === undefined ? empty : inVersion(served, current);
  const scope = scopeOf(target, options.fieldManager);
  let result: AppliedResult;
  try {
    result = yield* applyConfiguration(scope, live, config, { force: options.force === true, empty });
  } catch (err) {
    throw responseFor(err);
  }
  yield;
  const stored =
    result.object === undefined ? (current ?? empty) : toStored(served, decodeApplied(target, config, result.object));
  // An unchanged custom resource does not get the defaults of this version, if it is stored in another.
  return setMeta(result.isMerged ? setDefaults(served, stored) : stored, { managedFields: result.managedFields });
}

/** Upstream never decodes the times in the metadata of an applied custom resource, so it ignores invalid ones. */
function withoutInvalidTimes(object: JsonObject): JsonObject {
  const isInvalid = (name: string): boolean =>
    name in metadataOf(object) && parseTime(metaText(object, name)) === undefined;
  return ['creationTimestamp', 'deletionTimestamp']
    .filter(isInvalid)
    .reduce((rest, name) => setMeta(rest, { [name]: undefined }), object);
}

function decodeApplied({ served, exchange }: WriterTarget, config: JsonObject, merged: JsonObject): JsonObject {
  try {
    // Validation also rejects the null that is left where an apply has emptied a field of a custom resource.
    const options = { isUnpruned: true, wrapsIntegers: true };
    const value = served.custom === undefined ? merged : withoutInvalidTimes(merged);
    const { object, emptyFields } = served.schema.decode(parsedValue(value), options);
    exchange.emptyFields = emptyFields;
    return withKind(object, served);
  } catch (err) {
    if (!(err instanceof DecodeError)) throw err;
    if (served.custom !== undefined) throw new ApiError(422, 'Invalid', err.message, {});
    const kind = `${served.group}/${served.version}, Kind=${served.kind}`;
    throw plainError(
      `failed to convert new object (${metaText(config, 'namespace')}/${metaText(config, 'name')}; ${kind}) to proper version: unable to convert unstructured object to ${kind}: ${err.message}`,
    );
  }
}

/** Runs `run` and turns its ApplyError into the response for it. */
export function applyErrors<T>(run: () => T): T {
  try {
    return run();
  } catch (err) {
    throw responseFor(err);
  }
}

function responseFor(err: unknown): unknown {
  if (!(err instanceof ApplyError)) return err;
  switch (err.code) {
    case 'badRequest':
      return badRequest(err.message);
    case 'internal':
      return plainError(err.message);
    case 'conflict':
      return new ApiError(409, 'Conflict', err.message, {
        causes: err.causes.map(({ message, field }) => ({ reason: 'FieldManagerConflict', message, field })),
      });
  }
}
