import { decodeEnvelope } from '../../api/codec/codec.ts';
import type { FieldError } from '../../api/behavior.ts';
import { DecodeError } from '../../api/decode/errors.ts';
import { metadataOf, splitApiVersion } from '../../api/meta/accessors.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { bodyFormat } from '../responses/negotiate.ts';
import { readRequestBody } from './read-body.ts';
import { badRequest, invalidObject, unsupportedMediaType } from '../contracts/api-error.ts';
import type { KindSchema } from '../resources/kind-schema.ts';
import { shareKind } from '../resources/retired-kinds.ts';
import { toServed, toStored } from '../resources/conversion.ts';
import { isRegistered } from '../resources/type-names.ts';
import type { FieldValidation } from './request-options.ts';
import { warn, type Exchange } from '../responses/exchange.ts';
import { bodyPreview, parseText, type ParsedBody } from './parse-body.ts';
import { decodeProtobuf, looksLikeProtobuf } from './protobuf-body.ts';
import type { Target } from './target.ts';
import { setDefaults } from './write-steps.ts';
import { inSlice } from '../responses/slices.ts';
import { checkSize } from './check-size.ts';

/** The kind that a request body must have, and how it is decoded. */
export interface ExpectedKind {
  readonly group: string;
  readonly version: string;
  readonly kind: string;
  readonly schema: KindSchema;
  /** An older version that is accepted as well. */
  readonly olderVersion?: string;
}

const accepted = ['application/json', 'application/yaml', 'application/vnd.kubernetes.protobuf'];
const scheme = 'pkg/api/legacyscheme/scheme.go:30';

/**
 * Reads the body and decodes it as `expected`; throws 413, 415 and 400 with upstream's messages. Unknown and repeated
 * fields are dropped, and rejected or warned about according to `validation`. The result has the expected apiVersion
 * and kind, the defaults of its schema, and its fields in output order.
 */
export async function decodeBody(
  exchange: Exchange,
  expected: ExpectedKind,
  validation: FieldValidation,
): Promise<JsonObject> {
  const format = bodyFormat(exchange.headers['content-type']);
  const known = expected.schema.typeName === undefined ? accepted.slice(0, 2) : accepted;
  if (format === undefined || (format === 'protobuf' && known.length < accepted.length))
    throw unsupportedMediaType(known);
  const body = await readRequestBody(exchange);
  let parsed: ParsedBody;
  try {
    if (format === 'protobuf') parsed = await inSlice(exchange, () => decodeProtobuf(body, expected));
    else parsed = await parseText(body, format, exchange);
  } catch (err) {
    if (err instanceof DecodeError) throw badRequest(unrecognized(expected, err.message, format === 'json', body));
    throw err;
  }
  const given = isJsonObject(parsed.parsed.value) ? parsed.parsed.value : {};
  if (expected.schema.typeName === undefined) checkCustomKind(given, expected, body);
  else checkKind(given, expected);
  // The protobuf decoder reads the fields of all Kubernetes versions. Those of other versions are skipped silently.
  const strictness =
    format === 'protobuf' && decodeEnvelope(body).contentType !== 'application/json' ? 'Ignore' : validation;
  const object = await inSlice(exchange, () => decodeParsed(exchange, expected, parsed, strictness));
  exchange.audit?.request(object);
  return object;
}

function unrecognized(expected: ExpectedKind, message: string, json: boolean, body: Buffer): string {
  return `the object provided is unrecognized (must be of type ${expected.kind}): ${readingProblem(message, json)} (${bodyPreview(body)})`;
}

/**
 * Returns the message for a body that cannot be parsed. Syntax errors name the parser in JSON only; type errors in kind
 * and apiVersion name it in both formats.
 */
export function readingProblem(message: string, json: boolean): string {
  return !looksLikeProtobuf(message) && (json || message.startsWith('json: '))
    ? `couldn't get version/kind; json parse error: ${message}`
    : message;
}

function decodeParsed(
  exchange: Exchange,
  expected: ExpectedKind,
  body: ParsedBody,
  validation: FieldValidation,
): JsonObject {
  try {
    const { object, strict, emptyFields } = expected.schema.decode(body.parsed, { wrapsIntegers: body.binary });
    exchange.emptyFields = emptyFields;
    reportStrictErrors(exchange, expected, body.strict, strict, validation);
    return withKind(object, expected);
  } catch (err) {
    if (err instanceof DecodeError) throw cannotHandle(expected.kind, expected.version, expected.kind, err.message);
    throw err;
  }
}

export function withKind(object: JsonObject, expected: Pick<ExpectedKind, 'group' | 'version' | 'kind'>): JsonObject {
  const { kind: _, apiVersion: __, ...rest } = object;
  return {
    kind: expected.kind,
    apiVersion: expected.group === '' ? expected.version : `${expected.group}/${expected.version}`,
    ...rest,
  };
}

function cannotHandle(kind: string, version: string, expected: string, why: string): Error {
  return badRequest(`${kind} in version "${version}" cannot be handled as a ${expected}: ${why}`);
}

/**
 * Rejects strict decoding errors or sends them as warnings. The errors of the YAML parser are one text in an error, and
 * a warning each.
 */
function reportStrictErrors(
  exchange: Exchange,
  expected: ExpectedKind,
  yaml: readonly string[],
  strict: readonly string[],
  validation: FieldValidation,
): void {
  if (yaml.length + strict.length === 0 || validation === 'Ignore') return;
  if (validation === 'Warn') {
    for (const text of [...yaml, ...strict]) warn(exchange, text);
    return;
  }
  const all = [...(yaml.length === 0 ? [] : [yamlErrorText(yaml)]), ...strict];
  throw cannotHandle(expected.kind, expected.version, expected.kind, `strict decoding error: ${all.join(', ')}`);
}

export function yamlErrorText(lines: readonly string[]): string {
  return `yaml: unmarshal errors:\n${lines.map((line) => `  ${line}`).join('\n')}`;
}

/** Checks kind and apiVersion. A body without them is decoded as the expected kind. */
function checkKind(given: JsonObject, expected: ExpectedKind): void {
  const apiVersion = textOf(given['apiVersion']);
  const kind = textOf(given['kind']) ?? expected.kind;
  const { group, version } = apiVersion === undefined ? expected : splitApiVersion(apiVersion);
  if (
    group === expected.group &&
    (version === expected.version || version === expected.olderVersion) &&
    kind === expected.kind
  )
    return;
  if (
    kind === expected.kind &&
    (kind === 'Scale' ||
      (shareKind(group, expected.group, kind) && isRegistered(group, version, kind, expected.schema.kubernetesVersion)))
  )
    throw versionMismatch(apiVersion, expected);
  throw cannotHandle(kind, version, expected.kind, foreignKind(group, version, kind, expected));
}

function textOf(value: JsonValue | undefined): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

/** Returns why an object of this kind cannot be converted to the expected one. */
export function foreignKind(
  group: string,
  version: string,
  kind: string,
  expected: Pick<ExpectedKind, 'group' | 'kind' | 'schema'>,
): string {
  const itemKind = kind.endsWith('List') ? kind.slice(0, -4) : kind;
  if (![kind, itemKind].some((each) => isRegistered(group, version, each, expected.schema.kubernetesVersion)))
    return `no kind "${kind}" is registered for version "${group === '' ? version : `${group}/${version}`}" in scheme "${scheme}"`;
  return `converting (${version}.${kind}) to (${internalPackage(expected.group)}.${expected.kind}): unknown conversion`;
}

function versionMismatch(apiVersion: string | undefined, { group, version }: ExpectedKind): Error {
  return badRequest(
    `the API version in the data (${apiVersion ?? ''}) does not match the expected API version (${group === '' ? version : `${group}/${version}`})`,
  );
}

/** A custom object must name its kind and apiVersion; built-in kinds may leave them out. */
function checkCustomKind(given: JsonObject, expected: ExpectedKind, body: Buffer): void {
  const kind = textOf(given['kind']);
  if (kind === undefined)
    throw badRequest(
      `the object provided is unrecognized (must be of type ${expected.kind}): Object 'Kind' is missing in '${body.toString()}' (${bodyPreview(body)})`,
    );
  const apiVersion = textOf(given['apiVersion']);
  if (apiVersion !== `${expected.group}/${expected.version}`) throw versionMismatch(apiVersion, expected);
  if (kind !== expected.kind) throw kindMismatch(given, expected);
}

/**
 * Returns the error for an object whose kind or version differs from what the CRD serves at this URL. The message names
 * the kind that the object claims.
 */
export function kindMismatch(given: JsonObject, expected: Pick<ExpectedKind, 'group' | 'version' | 'kind'>): Error {
  const kind = textOf(given['kind']) ?? '';
  const apiVersion = textOf(given['apiVersion']) ?? '';
  const wrong = (field: string, is: string, must: string): readonly FieldError[] =>
    is === must
      ? []
      : [{ reason: 'FieldValueInvalid', field, message: `Invalid value: ${JSON.stringify(is)}: must be ${must}` }];
  return invalidObject(splitApiVersion(apiVersion).group, kind, String(metadataOf(given)['name'] ?? ''), [
    ...wrong('kind', kind, expected.kind),
    ...wrong('apiVersion', apiVersion, `${expected.group}/${expected.version}`),
  ]);
}

/** Returns the package of upstream's internal types, as messages name it: core, apps, rbac. */
function internalPackage(group: string): string {
  return group === '' ? 'core' : (group.split('.')[0] as string);
}

/** Decodes the body as the kind of the resource itself, in the version of the URL. */
export async function withExpected({ exchange, served }: Target, validation: FieldValidation): Promise<JsonObject> {
  const { group, version, kind, schema } = served;
  const object = await decodeBody(exchange, { group, version, kind, schema }, validation);
  // The audit log shows what was sent with its defaults, as upstream decodes it.
  if (exchange.audit?.wantsRequest === true)
    exchange.audit.request(
      await inSlice(exchange, () => {
        const defaulted = setDefaults(served, toStored(served, object));
        checkSize(defaulted);
        return schema.canonical(toServed(served, defaulted));
      }),
    );
  return object;
}
