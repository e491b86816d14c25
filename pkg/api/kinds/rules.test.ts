/**
 * The main rules of every stored kind, from a table of our own: testdata/rules.yaml. The finer ones are compared with
 * recordings of a real API server, which are not part of the repository (facts.test.ts, replay.test.ts).
 */
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { parseAllDocuments, stringify } from 'yaml';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { kinds } from '../../generated/schema.ts';
import { decodeTyped } from '../decode/decode.ts';
import { parseJson } from '../decode/json-text.ts';
import { typeNameOf } from '../codec/find-type.ts';
import { defaultFeatures } from '../testing/default-features.ts';
import { behaviorOf } from './behaviors.ts';

interface Case {
  readonly kind: string;
  readonly name?: string;
  readonly object: JsonObject;
  defaults?: JsonObject;
  readonly refused: readonly { readonly change: JsonObject; errors?: readonly string[] }[];
}

const file = path.join(__dirname, 'testdata', 'rules.yaml');
const text = readFileSync(file, 'utf8');
const cases = parseAllDocuments(text).map((document) => document.toJS() as Case);

/** Group, version and kind of `apps/v1/Deployment` or `v1/Pod`. */
function partsOf(kind: string): readonly [string, string, string] {
  const parts = kind.split('/');
  return [parts.length === 3 ? (parts[0] as string) : '', parts.at(-2) as string, parts.at(-1) as string];
}

/** The object with the value at a path such as `spec.containers.0.name`; null removes the field. */
function changed(value: JsonValue | undefined, [head = '', ...rest]: readonly string[], to: JsonValue): JsonValue {
  if (Array.isArray(value))
    return value.map((item: JsonValue, index) =>
      String(index) !== head ? item : rest.length === 0 ? to : changed(item, rest, to),
    );
  const { [head]: old, ...others } = isJsonObject(value) ? value : {};
  const next = rest.length === 0 ? to : changed(old, rest, to);
  return next === null ? others : { ...others, [head]: next };
}

/** Returns a new object as the server prepares it for validation. */
function defaulted({ kind, name = 'a' }: Case, object: JsonObject): JsonObject {
  const [group, version, bare] = partsOf(kind);
  const namespaced = kinds.some((row) => row.group === group && row.kind === bare && row.namespaced === true);
  const sent = { ...object, metadata: { name, ...(namespaced ? { namespace: 'default' } : {}) } };
  const decoded = decodeTyped(typeNameOf(group, version, bare) ?? '', parseJson(JSON.stringify(sent))).object;
  const behavior = behaviorOf(group, version, bare, defaultFeatures) ?? {};
  const full = behavior.defaults?.(decoded) ?? decoded;
  return behavior.prepareForCreate?.(full) ?? full;
}

function errorsOf(row: Case, object: JsonObject): readonly string[] {
  const errors = behaviorOf(...partsOf(row.kind), defaultFeatures)?.validate?.(defaulted(row, object)) ?? [];
  return errors.map(({ field, message }) => `${field}: ${message}`);
}

/** The fields that are not in the object as it was sent, by path. */
function added(value: JsonValue | undefined, sent: JsonValue | undefined, at = ''): JsonObject {
  if (Array.isArray(value) && Array.isArray(sent))
    return Object.assign({}, ...value.map((item: JsonValue, i) => added(item, sent[i] as JsonValue, `${at}.${i}`)));
  if (!isJsonObject(value) || !isJsonObject(sent))
    return value === undefined || JSON.stringify(value) === JSON.stringify(sent) ? {} : { [at.slice(1)]: value };
  return Object.assign({}, ...Object.keys(value).map((key) => added(value[key], sent[key], `${at}.${key}`)));
}

if (process.env['UPDATE'] !== undefined) {
  const head = text.slice(0, text.indexOf('---\n'));
  const documents = cases.map((row) => {
    const { metadata: _, ...shown } = defaulted(row, row.object);
    row.defaults = added(shown, row.object);
    for (const rejection of row.refused) {
      const object = Object.entries(rejection.change).reduce(
        (current, [where, to]) => changed(current, where.split('.'), to as JsonValue) as JsonObject,
        row.object,
      );
      rejection.errors = errorsOf(row, object);
    }
    const { kind, name, object, defaults, refused } = row;
    const ordered = { kind, ...(name === undefined ? {} : { name }), object, defaults, refused };
    return stringify(ordered, { lineWidth: 0, flowCollectionPadding: false });
  });
  writeFileSync(file, `${head}${documents.map((document) => `---\n${document}`).join('')}`);
}

test('every stored kind has a case', () => {
  const known = new Set(cases.map(({ kind }) => partsOf(kind).toSpliced(1, 1).join('/')));
  // Events of both groups are stored, and checked, as those of the core group.
  const stored = kinds.filter(({ etcdPrefix, group }) => etcdPrefix !== undefined && group !== 'events.k8s.io');
  expect(stored.filter(({ group, kind }) => !known.has(`${group}/${kind}`)).map(({ kind }) => kind)).toEqual([]);
});

test.each(cases.map((row) => [row.kind, row] as const))('%s', (_, row) => {
  const { metadata: __, ...shown } = defaulted(row, row.object);
  expect(added(shown, row.object)).toEqual(row.defaults);
  expect(errorsOf(row, row.object)).toEqual([]);
  for (const { change, errors } of row.refused) {
    const object = Object.entries(change).reduce(
      (current, [where, to]) => changed(current, where.split('.'), to as JsonValue) as JsonObject,
      row.object,
    );
    expect({ change, errors: errorsOf(row, object) }).toEqual({ change, errors });
    expect(errors).not.toEqual([]);
  }
});
