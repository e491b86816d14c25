import { type JsonObject, type JsonValue, isJsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { repeatedFields, strictMessagesMax, type ParsedJson } from '../decode/json-text.ts';
import { jsonKind } from '../decode/scalars.ts';
import { PatchError } from './errors.ts';
import { sameJson } from '../../base/same-json.ts';
import { spend } from '../../base/work.ts';
import { mapOfKeys, setMember } from '../map-of.ts';
import { objectLimits, sizeOfObject } from '../object-size.ts';
import { sortedKeys } from '../text.ts';

/** A patch with more operations is rejected with 413. */
export const jsonPatchOperationsMax = 10_000;
/** The limit of what copy operations may add to the document in one patch, as in upstream. */
const copiedBytesMax = 3 * 1024 * 1024;

/**
 * Applies a JSON patch (RFC 6902) with upstream's exceptions: replacing an absent field of an object adds it, indexes
 * may be negative, and text before the first slash of a path is ignored. Returns a new document. Throws PatchError.
 */
export function applyJsonPatch(document: JsonObject, patch: JsonValue): JsonObject {
  const operations = operationsOf(patch);
  if (operations.length > jsonPatchOperationsMax) {
    throw new PatchError(
      'tooLarge',
      `Request entity too large: The allowed maximum operations in a JSON patch is ${String(jsonPatchOperationsMax)}, got ${String(operations.length)}`,
    );
  }
  const draft = new Draft(document);
  for (const operation of operations) applyOperation(draft, operation);
  if (sizeOfObject(draft.root).depth > objectLimits.depthMax) throw failed('the document is nested too deeply');
  const result = draft.sorted(draft.root);
  if (!isJsonObject(result)) throw failed('the document is not an object');
  return result;
}

const members: ReadonlySet<string> = new Set(['op', 'path', 'from', 'value']);

/** Reads all operations before the first one is applied. */
function operationsOf(patch: JsonValue): readonly JsonObject[] {
  const rejected = (what: string): PatchError =>
    new PatchError('badRequest', `error decoding patch: json: cannot unmarshal ${what}`);
  if (patch === null) return [];
  if (!Array.isArray(patch)) throw rejected(`${jsonKind(patch)} into Go value of type []handlers.jsonPatchOp`);
  return (patch as readonly JsonValue[]).map((operation) => {
    if (operation === null) return {};
    if (!isJsonObject(operation)) throw rejected(`${jsonKind(operation)} into Go value of type handlers.jsonPatchOp`);
    for (const member of ['op', 'path', 'from']) {
      const value = operation[member] ?? '';
      if (typeof value !== 'string')
        throw rejected(`${jsonKind(value)} into Go struct field jsonPatchOp.${member} of type string`);
    }
    return operation;
  });
}

/**
 * Returns the errors of strict field validation: repeated fields, and `json patch unknown field "[0].x"` for fields
 * that operations do not have.
 */
export function strictJsonPatch(parsed: ParsedJson): readonly string[] {
  const operations = Array.isArray(parsed.value) ? (parsed.value as readonly unknown[]) : [];
  const unknown = operations.flatMap((operation, index) =>
    (typeof operation === 'object' && operation !== null ? Object.keys(operation) : [])
      .filter((key) => !members.has(key))
      .map((key) => `unknown field "[${String(index)}].${key}"`),
  );
  return [...repeatedFields(parsed), ...unknown].slice(0, strictMessagesMax).map((text) => `json patch ${text}`);
}

/** The error for an absent container on the path of an operation. */
const missing = 'missing value';

function applyOperation(draft: Draft, operation: JsonObject): void {
  try {
    apply(draft, operation);
  } catch (err) {
    throw err instanceof PatchError ? failed(failureText(operation, err.message)) : err;
  }
}

/**
 * Formats the error of an operation. Clients of PATCH do not get it, but it is reported for the patches of webhooks and
 * policies.
 */
function failureText({ op, path }: JsonObject, why: string): string {
  const [verb, place] = [String(op), String(path)];
  if (why === missing)
    return `${verb} operation does not apply: doc is missing path: ${verb === 'replace' ? place : JSON.stringify(place)}: ${missing}`;
  return verb === 'add' || verb === 'remove' || verb === 'replace'
    ? `error in ${verb === 'add' ? 'add' : 'remove'} for path: '${place}': ${why}`
    : why;
}

function apply(draft: Draft, operation: JsonObject): void {
  const path = pointerOf(operation, 'path');
  const key = path.at(-1) ?? '';
  const value = operation['value'] ?? null;
  switch (operation['op']) {
    case 'add':
      return add(draft.parentOf(path), key, value);
    case 'remove':
      return remove(draft.parentOf(path), key);
    case 'replace':
      if (path.length === 0) draft.root = value;
      else set(draft.parentOf(path), key, value);
      return;
    case 'move': {
      const from = pointerOf(operation, 'from');
      const moved = lookup(draft.root, from);
      remove(draft.parentOf(from), from.at(-1) ?? '');
      return add(draft.parentOf(path), key, moved);
    }
    case 'copy': {
      // Upstream copies an absent field as null.
      const copied = draft.copy(find(draft.root, pointerOf(operation, 'from')) ?? null);
      return add(draft.parentOf(path), key, copied);
    }
    case 'test':
      if (!sameValue(find(draft.root, path), value))
        throw failed(`testing path ${String(operation['path'])} failed: test failed`);
      return;
    default:
      throw failed(`Unexpected kind: ${String(operation['op'])}`);
  }
}

function pointerOf(operation: JsonObject, member: string): readonly string[] {
  const pointer = operation[member];
  if (typeof pointer !== 'string') throw failed(`operation without ${member}`);
  spend(pointer.length);
  const parts = pointer
    .split('/')
    .slice(1)
    .map((part) => part.replaceAll('~1', '/').replaceAll('~0', '~'));
  if (
    parts.length === 0 &&
    !(member === 'path' && pointer === '' && (operation['op'] === 'test' || operation['op'] === 'replace'))
  )
    throw failed(`${member} does not point to a member`);
  return parts;
}

function failed(message: string): PatchError {
  return new PatchError('invalid', message);
}

type Container = Record<string, JsonValue | undefined> | JsonValue[];

/** The document while it is patched. A container is copied when it is first changed, and changed in place from then on. */
class Draft {
  root: JsonValue;
  readonly #owned = new Set<unknown>();
  #copiedBytes = 0;
  constructor(document: JsonObject) {
    this.root = this.#own(document);
  }

  #own(value: JsonValue | undefined): Container {
    if (typeof value !== 'object' || value === null) throw failed(missing);
    if (this.#owned.has(value)) return value as Container;
    const copy = isJsonObject(value)
      ? mapOfKeys(Object.keys(value), (key) => value[key])
      : [...(value as readonly JsonValue[])];
    this.#owned.add(copy);
    return copy;
  }

  /** Returns the container of the last element of a path, which may be changed. */
  parentOf(path: readonly string[]): Container {
    let container = (this.root = this.#own(this.root));
    for (const key of path.slice(0, -1)) {
      const below = this.#own(child(container, key));
      set(container, key, below);
      container = below;
    }
    return container;
  }

  /** Returns a value that later changes of the original do not reach. */
  copy(value: JsonValue): JsonValue {
    const { values, text, depth } = sizeOfObject([value]);
    spend(8 * values + text / 8);
    if (depth > objectLimits.depthMax) throw failed('the document is nested too deeply');
    this.#copiedBytes += jsonText(value).length;
    if (this.#copiedBytes > copiedBytesMax) throw failed('too much copied');
    return this.sorted(value);
  }

  /**
   * Returns a copy of what was changed, with sorted fields. Upstream patches Go maps, which are written sorted, and its
   * messages show the result in that order.
   */
  sorted(value: JsonValue): JsonValue {
    if (!this.#owned.has(value)) return value;
    if (!isJsonObject(value)) return (value as readonly JsonValue[]).map((item) => this.sorted(item));
    return mapOfKeys(sortedKeys(value), (key) => this.sorted(value[key] as JsonValue));
  }
}

function child(container: Container, key: string): JsonValue | undefined {
  if (Array.isArray(container)) return container[existingIndex(container, key)];
  return Object.hasOwn(container, key) ? container[key] : undefined;
}

function set(container: Container, key: string, value: JsonValue): void {
  if (Array.isArray(container)) container[existingIndex(container, key)] = value;
  else setMember(container, key, value);
}

function add(container: Container, key: string, value: JsonValue): void {
  if (!Array.isArray(container)) return setMember(container, key, value);
  const index = key === '-' ? container.length : parseIndex(key);
  const place = index < 0 ? container.length + 1 + index : index;
  if (place < 0 || place > container.length)
    throw failed(`Unable to access invalid index: ${key}: invalid index referenced`);
  spend((container.length - place) / itemsMovedPerStep);
  container.splice(place, 0, value);
}

const itemsMovedPerStep = 50;

function remove(container: Container, key: string): void {
  if (Array.isArray(container)) {
    const place = existingIndex(container, key);
    spend((container.length - place) / itemsMovedPerStep);
    container.splice(place, 1);
  } else if (Object.hasOwn(container, key)) Reflect.deleteProperty(container, key);
  else throw failed(`Unable to remove nonexistent key: ${key}: ${missing}`);
}

function parseIndex(key: string): number {
  if (!/^[+-]?[0-9]+$/.test(key))
    throw failed(
      `value was not a proper array index: '${key}': strconv.Atoi: parsing ${JSON.stringify(key)}: invalid syntax`,
    );
  return Number(key);
}

function existingIndex(list: readonly JsonValue[], key: string): number {
  const index = parseIndex(key);
  const place = index < 0 ? list.length + index : index;
  if (place < 0 || place >= list.length)
    throw failed(`Unable to access invalid index: ${key}: invalid index referenced`);
  return place;
}

/** Returns undefined when the last field is absent; throws when a container on the path is. */
function find(document: JsonValue, path: readonly string[]): JsonValue | undefined {
  let current: JsonValue | undefined = document;
  for (const key of path) {
    if (typeof current !== 'object' || current === null) throw failed(missing);
    current = child(current as Container, key);
  }
  return current;
}

function lookup(document: JsonValue, path: readonly string[]): JsonValue {
  const found = find(document, path);
  if (found === undefined) throw failed('from does not exist');
  return found;
}

/** In a test operation an absent field equals null. */
function sameValue(found: JsonValue | undefined, wanted: JsonValue): boolean {
  return sameJson(found ?? null, wanted);
}
