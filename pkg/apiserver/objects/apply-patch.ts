import { DecodeError } from '../../api/decode/errors.ts';
import { parseJson, parsedValue, plainValue, repeatedFields, type ParsedJson } from '../../api/decode/json-text.ts';
import { splitApiVersion } from '../../api/meta/accessors.ts';
import { goText } from '../../api/patch/element-order.ts';
import { jsonPatchFailureMessage, PatchError } from '../../api/patch/errors.ts';
import { applyJsonPatch, strictJsonPatch } from '../../api/patch/json-patch.ts';
import { applyMergePatch, invalidMergePatchMessage } from '../../api/patch/merge-patch.ts';
import { typeMismatch } from '../../api/patch/type-mismatch.ts';
import { applyStrategicMergePatch } from '../../api/patch/strategic-merge.ts';
import { sortKeysDeep } from '../../api/structural/custom-object.ts';
import { quoteAsGo } from '../../api/text.ts';
import { must } from '../../base/assert.ts';
import { textOrEmpty, type JsonObject, type JsonValue } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import {
  ApiError,
  badRequest,
  invalidObject,
  plainError,
  shortMessage,
  unsupportedMediaType,
} from '../contracts/api-error.ts';
import { tooLarge } from './read-body.ts';
import type { FieldValidation } from './request-options.ts';
import { isRetired, shareKind } from '../resources/retired-kinds.ts';
import { type ExpectedKind, foreignKind, kindMismatch, withKind } from './decode.ts';
import { warn, type Exchange } from '../responses/exchange.ts';
import type { Sliced } from '../../base/work.ts';
import { checkSize } from './check-size.ts';
import { isHeavy } from '../responses/slices.ts';
import type { DecodeOptions } from '../../api/decode/decode.ts';

export type PatchType = 'json' | 'merge' | 'strategic' | 'apply';

const patchTypes: Readonly<Record<string, PatchType>> = {
  'application/json-patch+json': 'json',
  'application/merge-patch+json': 'merge',
  'application/strategic-merge-patch+json': 'strategic',
  'application/apply-patch+yaml': 'apply',
};

/** Throws 415. Custom kinds do not support strategic merge patches, and have an error message of their own. */
export function patchTypeOf(contentType: string | undefined, isCustom: boolean): PatchType {
  const type = patchTypes[(contentType ?? '').split(';')[0]?.trim() ?? ''];
  if (isCustom && (type === undefined || type === 'strategic'))
    throw unsupportedMediaType(Object.keys(patchTypes).filter((known) => patchTypes[known] !== 'strategic'));
  if (type === undefined) throw new ApiError(415, 'UnsupportedMediaType', '415: Unsupported Media Type', {});
  return type;
}

/**
 * The kind that a patched object must have. The patch may name another served version: `inVersion` returns it, or
 * undefined when the kind does not have it.
 */
export interface PatchedKind extends ExpectedKind {
  readonly inVersion?: (apiVersion: string) => ExpectedKind | undefined;
}

/** A patch body, parsed once and applied as often as the write is retried. */
export class Patch {
  readonly type: Exclude<PatchType, 'apply'>;
  readonly #body: Buffer;
  #parsed: { readonly parsed: ParsedJson; readonly patch: JsonValue } | undefined;
  constructor(type: Exclude<PatchType, 'apply'>, body: Buffer) {
    this.type = type;
    this.#body = body;
  }

  /** Parsed lazily: upstream reports invalid JSON only when the object to patch exists. */
  #read(validation: FieldValidation): { readonly parsed: ParsedJson; readonly patch: JsonValue } {
    if (this.#parsed !== undefined) return this.#parsed;
    try {
      const parsed = parseJson(this.#body.toString());
      return (this.#parsed = {
        parsed,
        patch: parsed.hasRawNumbers ? plainValue(parsed.value) : (parsed.value as JsonValue),
      });
    } catch (err) {
      if (!(err instanceof DecodeError)) throw err;
      if (this.type === 'merge' && validation === 'Ignore') throw badRequest(invalidMergePatchMessage);
      throw badRequest(
        `${this.type === 'strategic' || validation === 'Ignore' ? '' : 'error decoding patch: '}${err.message}`,
      );
    }
  }

  /**
   * Returns the patched object, decoded as `expected` or in the version that the patch names. `document` is in the
   * version of the URL. Throws 400, 413, 422 and 500.
   */
  *apply(
    exchange: Exchange,
    document: JsonObject,
    expected: PatchedKind,
    validation: FieldValidation,
  ): Sliced<JsonObject> {
    const { parsed, patch } = this.#read(validation);
    yield;
    const patched = patchErrors(() => this.#apply(document, patch, expected));
    yield;
    if (isHeavy(exchange)) checkSize(patched, document);
    const result = this.type === 'strategic' ? expected : resultKind(patched, document, expected);
    const strict =
      validation === 'Ignore' ? [] : this.type === 'json' ? strictJsonPatch(parsed) : repeatedFields(parsed);
    yield;
    if (this.type !== 'strategic') {
      const shown = (): string => jsonText(expected.schema.typeName === undefined ? sortKeysDeep(patched) : patched);
      return decodePatched(exchange, patched, result, { validation, strict, shown });
    }
    const misfit = typeMismatch(
      must(expected.schema.typeName, 'strategic merge patches apply only to built-in kinds'),
      patched,
    );
    if (misfit !== undefined) throw patchInvalid(goText(patch), misfit);
    yield;
    return decodePatched(exchange, patched, expected, {
      validation,
      strict,
      shown: () => goText(patch),
      wrapsIntegers: true,
    });
  }

  #apply(document: JsonObject, patch: JsonValue, expected: ExpectedKind): JsonObject {
    switch (this.type) {
      case 'json':
        return applyJsonPatch(document, patch);
      case 'merge':
        return applyMergePatch(document, patch);
      case 'strategic':
        return applyStrategicMergePatch(
          document,
          patch,
          must(expected.schema.typeName, 'strategic merge patches apply only to built-in kinds'),
        );
    }
  }
}

/**
 * Returns the kind to decode the result as. A patch cannot change the kind of an object, but may change its version.
 */
function resultKind(patched: JsonObject, document: JsonObject, expected: PatchedKind): ExpectedKind {
  if (expected.schema.typeName === undefined) return customResultKind(patched, expected);
  const kind = textOrEmpty(patched['kind']) || expected.kind;
  const apiVersion = textOrEmpty(patched['apiVersion']);
  if (apiVersion === '' && kind === document['kind']) throw badRequest('the patched object has no apiVersion');
  if (kind === document['kind'] && apiVersion === document['apiVersion']) return expected;
  const other = kind === document['kind'] ? expected.inVersion?.(apiVersion) : undefined;
  if (other !== undefined) return other;
  const { group, version } = splitApiVersion(apiVersion);
  if (kind === document['kind'] && isRetired(group, version, kind) && shareKind(group, expected.group, kind))
    return expected;
  throw patchInvalid(jsonText(patched), foreignKind(group, version, kind, expected));
}

/** A custom kind accepts a patched object only in the version of the URL. */
function customResultKind(patched: JsonObject, expected: ExpectedKind): ExpectedKind {
  const { kind, apiVersion } = patched;
  if (typeof kind !== 'string' || kind === '') {
    const shown = jsonText(sortKeysDeep(patched));
    throw patchInvalid(shown, `Object 'Kind' is missing in '${shown}'`);
  }
  if (typeof apiVersion !== 'string' || apiVersion === '') {
    const message = "Object 'apiVersion' is missing in 'unstructured object has no version'";
    throw new ApiError(500, 'InternalError', `Internal error occurred: ${message}`, { causes: [{ message }] });
  }
  if (kind !== expected.kind || apiVersion !== `${expected.group}/${expected.version}`)
    throw kindMismatch(patched, expected);
  return expected;
}

function patchErrors<T>(run: () => T): T {
  try {
    return run();
  } catch (err) {
    if (!(err instanceof PatchError)) throw err;
    switch (err.code) {
      case 'badRequest':
        throw badRequest(err.message);
      case 'invalid':
        throw new ApiError(422, 'Invalid', jsonPatchFailureMessage, {});
      case 'tooLarge':
        throw Object.assign(tooLarge(), { message: err.message });
      case 'internal':
        throw plainError(err.message);
    }
  }
}

interface Reading extends DecodeOptions {
  readonly validation: FieldValidation;
  /** Repeated and unknown fields of the patch itself. */
  readonly strict: readonly string[];
  /** The document that an error message contains. */
  readonly shown: () => string;
}

/**
 * Decodes the result of a patch. Wrong types in it are reported as 422 with the whole document, or with the patch where
 * it is a strategic merge patch.
 */
function decodePatched(
  exchange: Exchange,
  patched: JsonObject,
  expected: ExpectedKind,
  { validation, strict, shown, wrapsIntegers }: Reading,
): JsonObject {
  try {
    const decoded = expected.schema.decode(parsedValue(patched), { wrapsIntegers });
    exchange.emptyFields = decoded.emptyFields;
    const problems = [...strict, ...decoded.strict];
    if (problems.length > 0 && validation === 'Strict')
      throw patchInvalid(shown(), `strict decoding error: ${problems.join(', ')}`);
    if (validation === 'Warn') for (const text of problems) warn(exchange, text);
    return withKind(decoded.object, expected);
  } catch (err) {
    if (err instanceof DecodeError) throw patchInvalid(shown(), err.message);
    throw err;
  }
}

function patchInvalid(shown: string, why: string): ApiError {
  return invalidObject('', '', '', [
    {
      reason: 'FieldValueInvalid',
      field: 'patch',
      message: `Invalid value: ${quoteAsGo(shortMessage(shown))}: ${why}`,
    },
  ]);
}
