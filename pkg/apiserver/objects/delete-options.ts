import { decodeTyped } from '../../api/decode/decode.ts';
import { DecodeError } from '../../api/decode/errors.ts';
import type { FieldError } from '../../api/behavior.ts';
import { splitApiVersion } from '../../api/meta/accessors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { bodyFormat } from '../responses/negotiate.ts';
import { readRequestBody } from './read-body.ts';
import { readingProblem } from './decode.ts';
import type { Exchange } from '../responses/exchange.ts';
import { parseText } from './parse-body.ts';
import { decodeProtobuf } from './protobuf-body.ts';
import { badRequest, invalidOptions, unsupportedMediaType } from '../contracts/api-error.ts';
import { secondsOf } from '../contracts/object-meta.ts';
import { dryRunErrors, queryInt64 } from './request-options.ts';
import { isRegistered, metaTypePrefix } from '../resources/type-names.ts';
import { inSlice } from '../responses/slices.ts';
import { invalid } from '../../api/field-errors.ts';

export type Propagation = 'Background' | 'Foreground' | 'Orphan';

export interface DeleteOptions {
  readonly dryRun: boolean;
  readonly gracePeriodSeconds: number | bigint | undefined;
  readonly uid: string | undefined;
  readonly resourceVersion: string | undefined;
  readonly orphanDependents: boolean | undefined;
  readonly propagation: Propagation | undefined;
  /** The object is to be deleted only if it cannot be read. */
  readonly ignoresReadError?: boolean;
}

export const ignoreReadErrorField = 'ignoreStoreReadErrorWithClusterBreakingPotential';

const expected = { group: '', version: 'v1', kind: 'DeleteOptions' };

async function fromBody(exchange: Exchange): Promise<JsonObject | undefined> {
  const body = await readRequestBody(exchange);
  if (body.length === 0) return undefined;
  const format = bodyFormat(exchange.headers['content-type']);
  if (format === undefined)
    throw unsupportedMediaType(['application/json', 'application/yaml', 'application/vnd.kubernetes.protobuf']);
  let reading = true;
  try {
    const { parsed } =
      format === 'protobuf'
        ? await inSlice(exchange, () => decodeProtobuf(body, expected))
        : await parseText(body, format, exchange);
    reading = false;
    checkKind(parsed.value);
    const { object } = await inSlice(exchange, () => decodeTyped(`${metaTypePrefix}DeleteOptions`, parsed));
    exchange.audit?.request(object);
    return object;
  } catch (err) {
    if (!(err instanceof DecodeError)) throw err;
    throw badRequest(reading ? readingProblem(err.message, format === 'json') : err.message);
  }
}

function checkKind(value: unknown): void {
  const { kind, apiVersion } = isJsonObject(value) ? value : {};
  if (typeof kind !== 'string' || kind === '' || kind === 'DeleteOptions') return;
  const { group, version } = splitApiVersion(typeof apiVersion === 'string' ? apiVersion : 'v1');
  if (kind.endsWith('DeleteOptions') && isRegistered(group, version, kind, undefined)) return;
  throw badRequest(
    `no kind "${kind}" is registered for version "${typeof apiVersion === 'string' ? apiVersion : 'v1'}" in scheme "pkg/api/legacyscheme/scheme.go:30"`,
  );
}

/** Reads the options from the body, or from the query when there is no body. Throws 400, 415 and 422. */
export async function readDeleteOptions(exchange: Exchange, allowsUnsafe: boolean): Promise<DeleteOptions> {
  const { query } = exchange.info;
  const body = await fromBody(exchange);
  const isTrue = (text: string): boolean => text.toLowerCase() !== 'false' && text !== '0';
  const orphanText = query.get('orphanDependents');
  const preconditions = ['uid', 'resourceVersion']
    .map((name) => [name, query.get(name) ?? ''] as const)
    .filter(([, value]) => value !== '');
  const fromQuery = (): JsonObject => ({
    gracePeriodSeconds: queryInt64(query, 'gracePeriodSeconds'),
    ...(query.get('propagationPolicy') === null ? {} : { propagationPolicy: query.get('propagationPolicy') }),
    ...(orphanText === null ? {} : { orphanDependents: isTrue(orphanText) }),
    [ignoreReadErrorField]: isTrue(query.get(ignoreReadErrorField) ?? 'false'),
    ...(preconditions.length === 0 ? {} : { preconditions: Object.fromEntries(preconditions) }),
    ...(query.has('dryRun') ? { dryRun: query.getAll('dryRun') } : {}),
  });
  return checkedDeleteOptions(body ?? fromQuery(), allowsUnsafe);
}

/** Throws 422 when the options are invalid. */
export function checkedDeleteOptions(given: JsonObject, allowsUnsafe = false): DeleteOptions {
  const errors: FieldError[] = [];
  const policy = given['propagationPolicy'];
  const orphan = given['orphanDependents'];
  if (typeof policy === 'string' && typeof orphan === 'boolean') {
    errors.push({
      reason: 'FieldValueInvalid',
      field: 'propagationPolicy',
      message: `Invalid value: ${JSON.stringify(policy)}: orphanDependents and deletionPropagation cannot be both set`,
    });
  }
  if (typeof policy === 'string' && !['Foreground', 'Background', 'Orphan'].includes(policy)) {
    errors.push({
      reason: 'FieldValueNotSupported',
      field: 'propagationPolicy',
      message: `Unsupported value: ${JSON.stringify(policy)}: supported values: "Foreground", "Background", "Orphan", "nil"`,
    });
  }
  const dryRun = Array.isArray(given['dryRun']) ? (given['dryRun'] as readonly string[]) : [];
  errors.push(...dryRunErrors(dryRun));
  const ignoresReadError = allowsUnsafe && given[ignoreReadErrorField] === true;
  for (const field of ignoresReadError
    ? ['propagationPolicy', 'orphanDependents', 'gracePeriodSeconds', 'preconditions']
    : [])
    if ((given[field] ?? null) !== null)
      errors.push(invalid(ignoreReadErrorField, true, `cannot be set together with .${field}`));
  if (errors.length > 0) throw invalidOptions('DeleteOptions', errors);
  const preconditions = isJsonObject(given['preconditions']) ? given['preconditions'] : {};
  return {
    dryRun: dryRun.length > 0,
    gracePeriodSeconds: secondsOf(given['gracePeriodSeconds']),
    uid: typeof preconditions['uid'] === 'string' ? preconditions['uid'] : undefined,
    resourceVersion:
      typeof preconditions['resourceVersion'] === 'string' ? preconditions['resourceVersion'] : undefined,
    orphanDependents: typeof orphan === 'boolean' ? orphan : undefined,
    propagation: typeof policy === 'string' ? (policy as Propagation) : undefined,
    ...(ignoresReadError && { ignoresReadError }),
  };
}
