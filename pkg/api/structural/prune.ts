/** Removes fields that a structural schema does not declare. */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { byteOrdered } from '../../base/bytes.ts';
import { elementSchema, type StructuralSchema } from './schema.ts';
import { spend } from '../../base/work.ts';
import { objectFromEntries } from '../apply/values.ts';

const metaFields: ReadonlySet<string> = new Set(['apiVersion', 'kind', 'metadata']);

export interface Pruned {
  readonly value: JsonObject;
  /** Paths such as spec.a or spec.list[0].b, in byte order. */
  readonly unknown: readonly string[];
}

/**
 * Prunes the root of a resource, whose apiVersion, kind and metadata are not part of the schema. Returns the same
 * object when nothing is dropped.
 */
export function pruneObject(object: JsonObject, schema: StructuralSchema): Pruned {
  const walk = new Pruner();
  const value = walk.value(object, { ...schema, embeddedResource: true }, '') as JsonObject;
  return { value, unknown: byteOrdered(walk.unknown) };
}

/** Prunes a value that is no resource, such as a default. */
export function pruneValue(value: JsonValue, schema: StructuralSchema): JsonValue {
  return new Pruner().value(value, schema, '');
}

class Pruner {
  readonly unknown: string[] = [];

  value(value: JsonValue, schema: StructuralSchema | undefined, path: string): JsonValue {
    if (Array.isArray(value)) return this.#list(value as readonly JsonValue[], schema, path);
    return isJsonObject(value) ? this.#map(value, schema, path) : value;
  }

  #list(items: readonly JsonValue[], schema: StructuralSchema | undefined, path: string): JsonValue {
    const isPreserved = schema?.preserveUnknownFields === true;
    // A list passes this on to its items.
    const itemSchema = isPreserved ? schema.items && { ...schema.items, preserveUnknownFields: true } : schema?.items;
    if (isPreserved && itemSchema === undefined) return items;
    let changed = false;
    const next = items.map((item, index) => {
      const pruned = this.value(item, itemSchema, `${path}[${String(index)}]`);
      changed ||= pruned !== item;
      return pruned;
    });
    return changed ? next : items;
  }

  #map(map: JsonObject, schema: StructuralSchema | undefined, path: string): JsonValue {
    let changed = false;
    const entries: [string, JsonValue][] = [];
    for (const key of Object.keys(map)) {
      const member = map[key];
      if (member === undefined) continue;
      const below = path === '' ? key : `${path}.${key}`;
      const kept = this.#member(key, member, schema, below);
      changed ||= kept !== member;
      if (kept !== undefined) entries.push([key, kept]);
    }
    return changed ? objectFromEntries(entries) : map;
  }

  /** Returns the pruned field; undefined when it is dropped. */
  #member(key: string, member: JsonValue, schema: StructuralSchema | undefined, path: string): JsonValue | undefined {
    if (schema?.embeddedResource === true && metaFields.has(key)) return member;
    const own = schema?.properties.get(key);
    if (own !== undefined) return this.value(member, own, path);
    if (schema?.additionalProperties !== undefined) return this.value(member, elementSchema(schema), path);
    if (schema?.preserveUnknownFields === true) return member;
    spend(8 + path.length / 8);
    this.unknown.push(path);
    return undefined;
  }
}
