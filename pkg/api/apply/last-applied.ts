/**
 * Migration from client-side apply, which keeps its configuration in an annotation. Only for the manager called
 * `kubectl`.
 */
import { type JsonObject, type JsonValue, isJsonObject } from '../../base/json.ts';
import { jsonText, markupSafe } from '../../base/json-text.ts';
import { annotationsBytesMax } from '../meta/validate.ts';
import { metadataOf } from '../meta/accessors.ts';
import { readJson } from '../decode/json-text.ts';
import { byteLength } from '../text.ts';
import { appliedProblem } from './check-applied.ts';
import { compareObjects } from './compare.ts';
import { difference, noFields, type FieldSet } from './field-set.ts';
import { fieldsOfObject } from './owned-fields.ts';
import type { Shape } from './schema.ts';
import { keysOf } from './values.ts';
import { mapMember, withMembers } from '../strategy.ts';

export const migratingManager = 'kubectl';
const annotation = 'kubectl.kubernetes.io/last-applied-configuration';

function annotationsOf(object: JsonObject): JsonObject {
  const { annotations } = metadataOf(object);
  return isJsonObject(annotations) ? annotations : {};
}

/**
 * Returns the fields that client-side apply set and that are unchanged since. An apply may take them over without
 * force.
 */
export function fieldsOfLastApplied(shape: Shape, live: JsonObject, apiVersion: string): FieldSet {
  const text = annotationsOf(live)[annotation];
  if (typeof text !== 'string' || text === '') return noFields;
  let last: JsonValue;
  try {
    last = readJson(text);
  } catch {
    return noFields;
  }
  if (!isJsonObject(last) || last['apiVersion'] !== apiVersion) return noFields;
  if ((appliedProblem(shape, last) ?? appliedProblem(shape, live)) !== undefined) return noFields;
  const { modified, added, removed } = compareObjects(shape, last, live);
  return difference(difference(difference(fieldsOfObject(shape, last), modified), added), removed);
}

/**
 * Returns the object with the annotation updated to the applied configuration. An object without the annotation stays
 * without; one that would exceed the limit of annotations loses it.
 */
export function withLastApplied(object: JsonObject, applied: JsonObject): JsonObject {
  const annotations = annotationsOf(object);
  const before = annotations[annotation];
  if (typeof before !== 'string' || before === '') return object;
  const next: JsonObject = { ...annotations, [annotation]: `${sortedJson(withoutAnnotation(applied))}\n` };
  const bytes = Object.entries(next).reduce(
    (sum, [key, value]) => sum + byteLength(key) + byteLength(String(value)),
    0,
  );
  const kept =
    bytes > annotationsBytesMax
      ? Object.fromEntries(Object.entries(annotations).filter(([key]) => key !== annotation))
      : next;
  return { ...object, metadata: { ...metadataOf(object), annotations: kept } };
}

/** Upstream reads the other annotations as texts, and writes them back. */
function withoutAnnotation(applied: JsonObject): JsonObject {
  const others = Object.entries(annotationsOf(applied)).filter(([key]) => key !== annotation);
  const annotations = Object.fromEntries(others.map(([key, value]) => [key, value ?? '']));
  return mapMember(applied, 'metadata', (metadata) =>
    withMembers(metadata, { annotations: isJsonObject(metadata['annotations']) ? annotations : undefined }),
  );
}

/** Formats JSON as upstream does here: fields sorted by name, and characters that HTML treats as markup escaped. */
function sortedJson(value: JsonValue): string {
  return markupSafe(unescapedJson(value));
}

function unescapedJson(value: JsonValue): string {
  if (Array.isArray(value)) return `[${(value as readonly JsonValue[]).map(unescapedJson).join(',')}]`;
  if (!isJsonObject(value)) return jsonText(value);
  return `{${[...keysOf(value)]
    .sort()
    .map((key) => `${JSON.stringify(key)}:${unescapedJson(value[key] ?? null)}`)
    .join(',')}}`;
}
