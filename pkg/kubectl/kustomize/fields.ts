import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { BuildError } from './build-error.ts';
import { idOf, idText, isOfKind, type KindOf } from './resource.ts';

/** A field of the matching kinds. The path traverses lists implicitly. A `name[]` segment is never created. */
export interface KindField extends KindOf {
  /** For example, spec/template/metadata/labels. A slash in a name is escaped as `\/`. */
  readonly path: string;
  /** Whether to create the field if it is missing. */
  readonly create?: boolean | undefined;
}

/** Returning undefined removes the field. */
export type FieldChange = (value: JsonValue | undefined) => JsonValue | undefined;

/** Changes a field if the object has a matching kind. `made` is the initial value of a created field. */
export function changeField(
  object: JsonObject,
  spec: KindField,
  change: FieldChange,
  generated?: JsonValue,
): JsonObject {
  if (!isOfKind(idOf(object), spec)) return object;
  const path = spec.path.split(/(?<!\\)\//).map((name) => name.replaceAll('\\/', '/'));
  try {
    return walk(object, path, change, spec.create === true ? generated : undefined) as JsonObject;
  } catch (err) {
    if (!(err instanceof BuildError)) throw err;
    throw new BuildError(`considering field '${spec.path}' of object ${idText(idOf(object))}: ${err.message}`);
  }
}

function walk(
  value: JsonValue,
  [name, ...rest]: readonly string[],
  change: FieldChange,
  generated: JsonValue | undefined,
): JsonValue | undefined {
  if (name === undefined) return change(value);
  if (value === null) return value;
  if (Array.isArray(value))
    return (value as readonly JsonValue[]).map((item) => walk(item, [name, ...rest], change, generated) ?? null);
  if (!isJsonObject(value)) throw new BuildError('expected sequence or mapping node');
  const key = name.replace(/\[\]$/, '');
  const isCreated = generated !== undefined && key === name;
  const member = Object.hasOwn(value, key) ? value[key] : undefined;
  if (member === undefined && !isCreated) return value;
  const present = (isCreated ? (member ?? (rest.length === 0 ? generated : {})) : member) ?? null;
  const next = walk(present, rest, change, generated);
  if (next !== undefined) return { ...value, [key]: next };
  const { [key]: _, ...others } = value;
  return others;
}
