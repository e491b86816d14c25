/** Objects of every built-in kind, in which one list or map has many items. */
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { typeNameOf } from '../../../pkg/api/codec/find-type.ts';
import { readYamlDocuments } from '../../../pkg/api/yaml/read-yaml.ts';
import { isJsonObject, type JsonObject, type JsonValue, objectOrEmpty } from '../../../pkg/base/json.ts';
import type { FieldRow, KindRow } from '../../../pkg/generated/schema-types.ts';
import { kinds, types } from '../../../pkg/generated/schema.ts';

export interface InflatedField {
  readonly kind: KindRow;
  /** Such as spec.containers.env. */
  readonly path: string;
  /** Returns an object with this many items. Those of another `variant` have other values, in reverse order. */
  readonly object: (count: number, variant?: string) => JsonObject;
}

interface Sample {
  readonly kind: string;
  readonly name?: string;
  readonly object: JsonObject;
}

const samplesFile = path.join(import.meta.dirname, '../../../pkg/api/kinds/testdata/rules.yaml');

function scalar({ name, type }: FieldRow, index: number, variant: string): JsonValue {
  if (type === 'bool') return true;
  if (/^(int|double)|IntOrString$/.test(type)) return index + 1;
  if (type.endsWith('.Quantity')) return `${index + 1}${variant === '' ? '' : '0'}`;
  if (type === 'bytes') return 'AAAA';
  const address = `10.${variant === '' ? 1 : 2}.${index >> 8}.${index & 255}`;
  if (/cidr|except|ranges/i.test(name)) return `${address}/32`;
  if (/^(ip|addresses|nameservers)$|IPs?$/.test(name)) return address;
  return `${/Path$/.test(name) ? '/' : ''}k${index.toString(36)}${/^(name|key|type)$/.test(name) ? '' : variant}`;
}

const fieldsOf = (type: string): readonly FieldRow[] =>
  (types[type]?.json === undefined ? (types[type]?.fields ?? []) : []).flatMap((row) =>
    row.inline === true ? fieldsOf(row.type) : [row],
  );

function item(row: FieldRow, sample: JsonValue | undefined, index: number, variant: string): JsonValue {
  const fields = fieldsOf(row.type);
  if (fields.length === 0)
    return row.type.includes('JSONSchemaProps') ? { type: 'string' } : scalar(row, index, variant);
  const varying = fields.filter(
    (field) =>
      /^(string|int32)$/.test(field.type) &&
      field.alias === undefined &&
      field.repeated !== true &&
      field.map !== true &&
      (field.required === true || /^(name|key|value)$/.test(field.name)),
  );
  const values = varying.map((field) => [field.name, scalar(field, index, variant)] as const);
  return { ...objectOrEmpty(sample), ...Object.fromEntries(values) };
}

function collection(row: FieldRow, sample: JsonValue | undefined, count: number, variant: string): JsonValue {
  const first = Array.isArray(sample) ? (sample[0] as JsonValue) : Object.values(objectOrEmpty(sample))[0];
  const items = Array.from({ length: count }, (_, index) => item(row, first, index, variant));
  if (row.map !== true) return variant === '' ? items : items.reverse();
  const prefix = row.type.endsWith('.Quantity') ? 'example.com/' : '';
  return Object.fromEntries(items.map((value, index) => [`${prefix}k${index.toString(36)}`, value]));
}

function replaced(
  value: JsonValue | undefined,
  rows: readonly FieldRow[],
  change: (old?: JsonValue) => JsonValue,
): JsonValue {
  const [row, ...rest] = rows;
  if (row === undefined) return change(value);
  const parent = isJsonObject(value) ? value : {};
  const child = parent[row.name];
  if (rest.length === 0 || row.repeated !== true) return { ...parent, [row.name]: replaced(child, rest, change) };
  const first = Array.isArray(child) ? (child[0] as JsonValue) : item(row, undefined, 0, '');
  return { ...parent, [row.name]: [replaced(first, rest, change)] };
}

/** Yields the path to each list and map, except those of the types in `seen`. */
function* collectionPaths(type: string, seen: Set<string>): Generator<readonly FieldRow[]> {
  if (seen.has(type)) return;
  seen.add(type);
  for (const row of fieldsOf(type)) {
    if (row.repeated === true || row.map === true) yield [row];
    if (row.map !== true) for (const rest of collectionPaths(row.type, seen)) yield [row, ...rest];
  }
}

/** A type that several kinds share is inflated in the first of them. */
export function* inflatedFields(): Generator<InflatedField> {
  const seen = new Set<string>();
  for (const document of readYamlDocuments(readFileSync(samplesFile))) {
    const sample = document as unknown as Sample;
    const kind = kinds.find((row) => `${row.group}/${row.version}/${row.kind}`.replace(/^\//, '') === sample.kind);
    if (kind === undefined || kind.notServedByDefault === true) continue;
    const base = { ...sample.object, metadata: { name: sample.name ?? 'a' } };
    for (const rows of collectionPaths(typeNameOf(kind.group, kind.version, kind.kind) ?? '', seen)) {
      const last = rows.at(-1) as FieldRow;
      yield {
        kind,
        path: rows.map(({ name }) => name).join('.'),
        object: (count, variant = '') =>
          count === 0 ? base : (replaced(base, rows, (old) => collection(last, old, count, variant)) as JsonObject),
      };
    }
  }
}
