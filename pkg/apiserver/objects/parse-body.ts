import { DecodeError, TooLargeError } from '../../api/decode/errors.ts';
import { parseJson, parsedValue, plainValue, strictMessagesMax, type ParsedJson } from '../../api/decode/json-text.ts';
import { objectLimits } from '../../api/object-size.ts';
import { YamlError } from '../../api/yaml/errors.ts';
import { isJsonObject, type JsonValue } from '../../base/json.ts';
import { spend, type Sliced } from '../../base/work.ts';
import { inSlice, inSlices, type Workload } from '../responses/slices.ts';
import { checkSize } from './check-size.ts';
import { bodyBytesMax } from './read-body.ts';
import type { WireFormat } from '../responses/negotiate.ts';
import { sortKeysDeep } from '../../api/structural/custom-object.ts';
import { mayBeJson } from '../../api/yaml/limits.ts';

/** A parsed body whose kind has not been checked yet. */
export interface ParsedBody {
  readonly parsed: ParsedJson;
  /** Errors of the YAML parser that count as strict decoding errors. */
  readonly strict: readonly string[];
  /** The body was protobuf, which cannot have unknown fields. */
  readonly binary: boolean;
}

const jsonPrefixBytes = 30;

/**
 * Returns the beginning of an unreadable body as upstream's messages show it: JSON as text, anything else in
 * hexadecimal.
 */
export function bodyPreview(body: Buffer): string {
  if (body.length === 0) return '<empty>';
  if (body[0] === 0x7b)
    return body.length > jsonPrefixBytes ? `${body.subarray(0, jsonPrefixBytes).toString()} ...` : body.toString();
  const hex = body.toString('hex', 0, 513);
  return hex.length > 1024 ? `${hex.slice(0, 1024)}...` : hex;
}

/** Throws DecodeError with upstream's message. Protobuf has a decoder of its own: see protobuf-body.ts. */
export async function parseText(
  body: Buffer,
  format: Exclude<WireFormat, 'protobuf'>,
  load: Workload = {},
): Promise<ParsedBody> {
  if (format === 'json') {
    const parsed = await inSlice(load, () => parseJson(body.toString()));
    return { parsed: { ...parsed, value: checkHead(parsed.value) }, strict: [], binary: false };
  }
  const { value, strict } = await parseYaml(body, load);
  return { parsed: parsedValue(checkHead(value)), strict, binary: false };
}

/** Checks kind and apiVersion. Upstream reads them first, with another decoder that has its own messages. */
function checkHead(value: unknown): unknown {
  const target =
    'Go value of type struct { APIVersion string "json:\\"apiVersion,omitempty\\""; Kind string "json:\\"kind,omitempty\\"" }';
  if (value === null || value === undefined) return {};
  const kind = Array.isArray(value) ? 'array' : typeof value === 'boolean' ? 'bool' : typeof value;
  if (kind !== 'object' || !isJsonObject(value))
    throw new DecodeError('type', `json: cannot unmarshal ${kind === 'object' ? 'number' : kind} into ${target}`);
  for (const key of ['apiVersion', 'kind']) {
    const item = value[key];
    if (item === undefined || item === null || typeof item === 'string') continue;
    const found = Array.isArray(item) ? 'array' : typeof item === 'boolean' ? 'bool' : typeof item;
    throw new DecodeError('type', `json: cannot unmarshal ${found} into Go struct field .${key} of type string`);
  }
  return value;
}

/** Enough for any object within `objectLimits` as kubectl and Helm write it. */
export const yamlBodyLimits = {
  tokensMax: 1_200_000,
  quotedLengthMax: 1536 * 1024,
  // The reader counts keys as values.
  valuesMax: 2 * objectLimits.valuesMax,
  aliasBytesMax: bodyBytesMax,
} as const;

export interface ParsedYaml {
  readonly value: unknown;
  readonly strict: readonly string[];
}

/**
 * Parses the first document of a body. Of repeated keys, which are reported, the last one counts. Keys are sorted,
 * because upstream converts YAML to JSON first: that decides which unknown field is reported first.
 */
export async function parseYaml(body: Buffer | string, load: Workload = {}): Promise<ParsedYaml> {
  const json = await inSlice(load, () => asJson(body.toString()));
  if (json !== undefined) return { value: await inSlice(load, () => sortKeysDeep(json)), strict: [] };
  // Most servers never get YAML, and a browser loads the parser separately.
  const { readYamlSteps } = await import('../../api/yaml/read-yaml.ts');
  const strict: string[] = [];
  const steps = readYamlSteps(body, {
    limits: yamlBodyLimits,
    sortKeys: true,
    onInvalidText: () => undefined,
    onRepeatedKey: (message) => {
      spend(message.length / 4);
      if (strict.length < strictMessagesMax) strict.push(message);
    },
  });
  try {
    const value = await inSlices(load, eachCounted(steps));
    await inSlice(load, () => checkSize(value));
    return { value, strict };
  } catch (err) {
    if (!(err instanceof YamlError)) throw err;
    throw err.code === 'limit' ? new TooLargeError(err.message) : new DecodeError('syntax', err.message);
  }
}

/** Returns undefined for other YAML, and for JSON with repeated keys, whose lines only the YAML parser knows. */
function asJson(text: string): JsonValue | undefined {
  if (!mayBeJson(text)) return undefined;
  try {
    const { value, duplicates, hasRawNumbers } = parseJson(text);
    if (duplicates !== undefined) return undefined;
    return hasRawNumbers ? plainValue(value) : (value as JsonValue);
  } catch (err) {
    if (err instanceof DecodeError) return undefined;
    throw err;
  }
}

const stepsPerYield = 20_000;

/** The reader yields after a fixed amount of work, and does not count it. */
function* eachCounted<T>(steps: Sliced<T>): Sliced<T> {
  for (;;) {
    const step = steps.next();
    if (step.done === true) return step.value;
    spend(stepsPerYield);
    yield;
  }
}
