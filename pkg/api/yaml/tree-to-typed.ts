/** Decodes a document as go-yaml v3 decodes it into a Go type: `name: no` is text if the field is a string. */
import { isAlias, isMap, isScalar, isSeq, type Scalar, type YAMLMap } from 'yaml';
import type { JsonValue } from '../../base/json.ts';
import { YamlError } from './errors.ts';
import { defaultYamlLimits } from './limits.ts';
import { plainScalar, scalarOf } from './scalars.ts';
import { tooDeep } from './syntax-tree.ts';
import { invalidMerge, isMergeKey, type TreeReader, type YamlNode } from './tree-reader.ts';

type ScalarType = 'string' | 'boolean' | 'int32';

interface StructType {
  readonly fields: Readonly<Record<string, YamlType>>;
  readonly ignoresOthers?: true;
}

type MappingType = StructType | { readonly map: ScalarType };

export type YamlType = ScalarType | MappingType | { readonly list: YamlType };

type Members = Map<string, JsonValue>;

const zeroValues = { string: '', boolean: false, int32: 0 };
const scalarNames = { string: 'a string', boolean: 'true or false', int32: 'a number' };

function mismatch(type: YamlType, path: string): YamlError {
  const wanted = typeof type === 'string' ? scalarNames[type] : 'list' in type ? 'a list' : 'a mapping';
  return new YamlError('syntax', `${path || 'the document'}: must be ${wanted}`);
}

function decodeScalar(reader: TreeReader, node: Scalar.Parsed, type: YamlType, path: string): JsonValue {
  const text = reader.textOf(node);
  const value = scalarOf(node, text, true);
  if (value === null) return null;
  if (type === 'string') return typeof value === 'string' ? value : text;
  if (type === 'boolean') {
    // Words such as "yes" are booleans even in quotes, but "true" is not.
    const word = typeof value === 'string' && !/^(true|false)$/i.test(value) ? plainScalar(value) : value;
    if (typeof word === 'boolean') return word;
  }
  if (type === 'int32' && (typeof value === 'bigint' || typeof value === 'number')) {
    const whole = Math.trunc(Number(value));
    if (whole >= -(2 ** 31) && whole < 2 ** 31) return whole + 0;
    throw new YamlError('syntax', `${path}: is out of range`);
  }
  throw mismatch(type, path);
}

/** Adds the keys that `members` lacks. So a mapping's own keys override merged ones, wherever its merge key is. */
function addMembers(
  reader: TreeReader,
  map: YAMLMap.Parsed,
  into: { readonly members: Members; readonly type: MappingType; readonly path: string },
  depth: number,
): void {
  const { members, type, path } = into;
  if (depth >= defaultYamlLimits.depthMax) throw tooDeep(defaultYamlLimits);
  const names = new Set<string>();
  let merged: readonly YamlNode[] = [];
  reader.count();
  for (const { key, value } of map.items) {
    const name = decodeNode(reader, key, 'string', `a key of ${path || 'the document'}`);
    if (typeof name !== 'string') continue;
    if (names.has(name)) throw reader.errorAt(key, `mapping key ${JSON.stringify(name)} already defined`);
    names.add(name);
    if (isMergeKey(key)) merged = isSeq(value) ? value.items : [value];
    else if (!members.has(name)) members.set(name, decodeMember(reader, name, value, type, path));
  }
  for (const source of merged) {
    const target = reader.enter(source);
    if (target === null || !isMap(target)) throw invalidMerge();
    addMembers(reader, target, into, depth + 1);
    reader.leave(source);
  }
}

function decodeMember(reader: TreeReader, name: string, node: YamlNode, type: MappingType, parent: string): JsonValue {
  const path = parent === '' ? name : `${parent}.${name}`;
  if ('map' in type) return decodeNode(reader, node, type.map, path) ?? zeroValues[type.map];
  const field = Object.hasOwn(type.fields, name) ? type.fields[name] : undefined;
  if (field === undefined) {
    if (type.ignoresOthers === true) return null;
    throw new YamlError('syntax', `${path}: unknown field; valid fields are ${Object.keys(type.fields).join(', ')}`);
  }
  const value = decodeNode(reader, node, field, path);
  // A Go program cannot tell a zero value from a missing field.
  return typeof field === 'string' && value === zeroValues[field] ? null : value;
}

/** Leaves out the fields that have no value, and the null items of lists. */
export function decodeNode(reader: TreeReader, node: YamlNode, type: YamlType, path: string): JsonValue {
  if (node === null) return null;
  if (isScalar(node)) return decodeScalar(reader, node, type, path);
  if (isAlias(node)) {
    const value = decodeNode(reader, reader.enter(node), type, path);
    reader.leave(node);
    return value;
  }
  if (typeof type === 'string') throw mismatch(type, path);
  if ('list' in type) {
    if (!isSeq(node)) throw mismatch(type, path);
    reader.count();
    const items = node.items.map((item, index) => decodeNode(reader, item, type.list, `${path}[${index}]`));
    return items.filter((item) => item !== null);
  }
  if (!isMap(node)) throw mismatch(type, path);
  const members: Members = new Map();
  addMembers(reader, node, { members, type, path }, 0);
  return Object.fromEntries([...members].filter(([, value]) => value !== null));
}
