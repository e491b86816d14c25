import { isDeepStrictEqual } from 'node:util';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';

/** Three versions of a file's content, or of one field. */
interface Versions<T = JsonValue | undefined> {
  /** What kubeadm wrote last. */
  readonly written: T;
  /** What is on the node now. */
  readonly edited: T;
  /** What kubeadm would write now. */
  readonly next: T;
}

interface MergeOptions {
  /** Whether `written` is only an estimate. A field that `edited` lacks may then be new, so it is not removed. */
  readonly isEstimate: boolean;
}

/**
 * Applies the user's edits to the next version. If kubeadm has changed the same field, its value wins, because it
 * comes from a new release or from the user's configuration. Lists of named objects are merged by name.
 */
export function mergeEdits(versions: Versions, options: MergeOptions): JsonValue | undefined {
  const { written, edited, next } = versions;
  if (isDeepStrictEqual(written, edited) || (edited === undefined && options.isEstimate)) return next;
  if (isJsonObject(edited) && isJsonObject(next)) {
    return mergeFields({ written: isJsonObject(written) ? written : {}, edited, next }, options);
  }
  if (isNamedList(edited) && isNamedList(next)) {
    const lists = { written: byName(isNamedList(written) ? written : []), edited: byName(edited), next: byName(next) };
    return Object.values(mergeFields(lists, options)) as JsonValue[];
  }
  return isDeepStrictEqual(written, next) ? edited : next;
}

function mergeFields({ written, edited, next }: Versions<JsonObject>, options: MergeOptions): JsonObject {
  const names = new Set([...Object.keys(next), ...Object.keys(edited)]);
  const merged = [...names].map((name) => {
    const value = mergeEdits({ written: written[name], edited: edited[name], next: next[name] }, options);
    return [name, value] as const;
  });
  return Object.fromEntries(merged.filter(([, value]) => value !== undefined));
}

function isNamedList(value: JsonValue | undefined): value is JsonObject[] {
  if (!Array.isArray(value) || !value.every((item) => isJsonObject(item) && typeof item['name'] === 'string')) {
    return false;
  }
  // A container can mount one volume twice.
  return Object.keys(byName(value as JsonObject[])).length === value.length;
}

function byName(items: readonly JsonObject[]): JsonObject {
  return Object.fromEntries(items.map((item) => [String(item['name']), item]));
}
