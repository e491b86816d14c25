/**
 * The reader of manifests, kubeconfigs, component configuration, state dumps and YAML request bodies. It accepts JSON,
 * and YAML 1.1 as go-yaml and sigs.k8s.io/yaml read it: `yes` is true, `0440` is octal, integers keep 64 bits. Pass the
 * bytes of a file, so that it can detect the encoding. No other module parses YAML.
 */
import { compareUtf8 } from '../../base/bytes.ts';
import { decodeText, EncodingError } from '../../base/files/decode-text.ts';
import { isJsonObject, type JsonValue } from '../../base/json.ts';
import { endOfString } from '../../base/json-text.ts';
import { runSliced, type Sliced } from '../../base/work.ts';
import { DecodeError } from '../decode/errors.ts';
import { parseJson, plainValue } from '../decode/json-text.ts';
import { YamlError } from './errors.ts';
import { defaultYamlLimits, type YamlLimits, mayBeJson } from './limits.ts';
import { syntaxTree } from './syntax-tree.ts';
import { notUtf8, TreeReader } from './tree-reader.ts';
import { type Conversion, type ConversionOptions, TreeToJson } from './tree-to-json.ts';
import { decodeNode, type YamlType } from './tree-to-typed.ts';

export interface YamlOptions extends ConversionOptions {
  readonly limits?: Partial<YamlLimits>;
  /**
   * Accepts values that are not UTF-8, with U+FFFD for each invalid byte, and gets the error that they cause otherwise.
   * Such bytes are always accepted in comments.
   */
  readonly onInvalidText?: (error: YamlError) => void;
}

/** Rejects repeated keys, as upstream's strict decoders do. */
export const rejectRepeatedKeys: YamlOptions = {
  onRepeatedKey(message) {
    throw new YamlError('syntax', `yaml: unmarshal errors:\n  ${message}`);
  },
};

/** Returns the first document, or null if the input is empty. Throws YamlError. */
export function readYaml(input: Uint8Array | string, options: YamlOptions = {}): JsonValue {
  return runSliced(readYamlSteps(input, options));
}

/** As `readYaml`, but yields every few milliseconds, so that a server can serve other requests in between. */
export function* readYamlSteps(input: Uint8Array | string, options: YamlOptions = {}): Sliced<JsonValue> {
  const { text, conversion } = prepare(input, options);
  const json = mayBeJson(text) ? tryJson(text, conversion) : undefined;
  if (json !== undefined && 'value' in json) return json.value;
  return yield* yamlDocument(text, conversion, 0);
}

/**
 * Yields the documents that are not empty, of YAML or of JSON objects that follow each other. Throws YamlError when it
 * reaches a bad document, after it has yielded the earlier ones.
 */
export function* readYamlDocuments(input: Uint8Array | string, options: YamlOptions = {}): Generator<JsonValue, void> {
  const { text, conversion } = prepare(input, options);
  let at = 0;
  let jsonError: YamlError | undefined;
  for (let count = 0; ; count++) {
    const start = skipBlanks(text, at);
    if (start === text.length) return;
    if (count < 2 && text[start] !== '{') break;
    const end = endOfJson(text, start);
    const json = tryJson(text.slice(start, end), conversion);
    if (json === undefined) break;
    if ('error' in json) {
      // As upstream does, try YAML unless two objects have shown that the input is JSON.
      if (count > 1) throw json.error;
      jsonError = json.error;
      break;
    }
    yield json.value;
    at = end;
  }
  try {
    for (const { document, linesBefore } of splitDocuments(text, at)) {
      const value = runSliced(yamlDocument(document, conversion, linesBefore));
      jsonError = undefined;
      if (value !== null) yield value;
    }
  } catch (error) {
    throw error instanceof YamlError && error.code === 'syntax' ? (jsonError ?? error) : error;
  }
}

/** Returns the first document as go-yaml v3 decodes it into a type. Throws YamlError. */
export function readTypedYaml(input: Uint8Array | string, type: YamlType): JsonValue {
  const { text, conversion } = prepare(input, {});
  const reader = new TreeReader(runSliced(syntaxTree(text, conversion.limits, 0)), conversion, 0);
  return decodeNode(reader, reader.root, type, '');
}

function* yamlDocument(text: string, conversion: Conversion, linesBefore: number): Sliced<JsonValue> {
  const tree = yield* syntaxTree(text, conversion.limits, linesBefore);
  return yield* new TreeToJson(new TreeReader(tree, conversion, linesBefore), conversion).convert();
}

function prepare(input: Uint8Array | string, options: YamlOptions): { text: string; conversion: Conversion } {
  const limits = { ...defaultYamlLimits, ...options.limits };
  if (input.length > limits.bytesMax)
    throw new YamlError('limit', `yaml: input is larger than ${String(limits.bytesMax)} bytes`);
  const { decoded, isValid } = decode(input);
  const reject = (error: YamlError): never => {
    throw error;
  };
  // Files that were joined with `cat` have a byte-order mark at the start of each part.
  const text = decoded
    .split('\r\n')
    .join('\n')
    .split('\r')
    .join('\n')
    .replace(/(^|\n|\}(?=\ufeff\{))\ufeff/g, '$1');
  const onInvalidText = isValid ? undefined : (options.onInvalidText ?? reject);
  return { text, conversion: { ...options, limits, used: { values: 0, aliasBytes: 0 }, onInvalidText } };
}

function decode(input: Uint8Array | string): { decoded: string; isValid: boolean } {
  if (typeof input === 'string') return { decoded: input, isValid: true };
  try {
    return { decoded: decodeText(input), isValid: true };
  } catch (err) {
    if (err instanceof EncodingError) throw new YamlError('encoding', err.message);
    return { decoded: decodeText(input, { isLenient: true }), isValid: false };
  }
}

function skipBlanks(text: string, from: number): number {
  const found = /[^ \t\n]|$/g;
  found.lastIndex = from;
  return found.exec(text)?.index ?? text.length;
}

/** Returns the end of the JSON object or array at `start`, or the end of the text. */
function endOfJson(text: string, start: number): number {
  let depth = 0;
  for (let at = start; at < text.length; at++) {
    const character = text[at];
    if (character === '"') at = endOfString(text, at);
    else if (character === '{' || character === '[') depth++;
    else if ((character === '}' || character === ']') && --depth <= 0) return at + 1;
  }
  return text.length;
}

/** Returns undefined if the text has repeated keys to report, whose lines only the YAML parser knows. */
function tryJson(text: string, conversion: Conversion): { value: JsonValue } | { error: YamlError } | undefined {
  try {
    const { value, duplicates, hasRawNumbers } = parseJson(text);
    if (duplicates !== undefined && conversion.onRepeatedKey !== undefined) return undefined;
    if (text.includes('\ufffd')) conversion.onInvalidText?.(new YamlError('encoding', `json: ${notUtf8}`));
    const plain = hasRawNumbers ? plainValue(value) : (value as JsonValue);
    return { value: conversion.sortKeys === true ? withSortedKeys(plain) : plain };
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const message = error.message === 'unexpected end of JSON input' ? 'unexpected EOF' : error.message;
    return { error: new YamlError(error.code === 'depth' ? 'depth' : 'syntax', `json: ${message}`, message) };
  }
}

function withSortedKeys(value: JsonValue): JsonValue {
  if (Array.isArray(value)) return value.map(withSortedKeys);
  if (!isJsonObject(value)) return value;
  const keys = Object.keys(value).sort(compareUtf8);
  return Object.fromEntries(keys.map((key) => [key, withSortedKeys(value[key] ?? null)]));
}

/** Splits at lines that begin with `---`, as upstream does before it parses. Each part ends with a line break. */
function* splitDocuments(text: string, from: number): Generator<{ document: string; linesBefore: number }> {
  let start = from;
  let startLine = text.slice(0, from).split('\n').length - 1;
  let line = startLine;
  let hasDirective = false;
  for (let at = from; at < text.length; line++) {
    const end = text.indexOf('\n', at) + 1 || text.length;
    if (at === start && text[at] === '%') hasDirective = true;
    if (text.startsWith('---', at)) {
      const rest = text.slice(at + 3, end).trim();
      if (rest !== '' && !rest.startsWith('#')) {
        const reason = 'invalid Yaml document separator';
        throw new YamlError('syntax', `yaml: line ${String(line + 1)}: ${reason}`, `${reason}: ${rest}`);
      }
      if (at > start && !hasDirective) {
        yield { document: text.slice(start, at), linesBefore: startLine };
        [start, startLine] = [end, line + 1];
      }
      hasDirective = false;
    }
    at = end;
  }
  if (start < text.length)
    yield { document: text.slice(start) + (text.endsWith('\n') ? '' : '\n'), linesBefore: startLine };
}
