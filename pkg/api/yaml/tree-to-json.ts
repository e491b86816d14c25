import { isAlias, isMap, isScalar, isSeq, type Scalar, type YAMLMap } from 'yaml';
import { compareUtf8 } from '../../base/bytes.ts';
import type { JsonValue } from '../../base/json.ts';
import { YamlError } from './errors.ts';
import { jsonKey, jsonScalar, scalarOf, type YamlScalar } from './scalars.ts';
import { tooDeep } from './syntax-tree.ts';
import { invalidMerge, isMergeKey, type YamlInput, type TreeReader, type YamlNode } from './tree-reader.ts';

export interface ConversionOptions {
  /** Sorts the keys of YAML maps by their bytes, as upstream does. By default they keep the order of the file. */
  readonly sortKeys?: boolean;
  /** Gets `line 3: key "a" already set in map` for each repeated key of a YAML map. The last value counts. */
  readonly onRepeatedKey?: (message: string) => void;
  /** Keys whose values stay text even where they look like numbers. */
  readonly textKeys?: readonly string[];
  /** Reads `yes`, `no`, `on`, `off`, `y` and `n` as text instead of as booleans, as YAML 1.2 and kustomize do. */
  readonly strictBooleans?: boolean;
}

export type Conversion = ConversionOptions & YamlInput;

type Members = Map<string, JsonValue>;

const valuesPerStep = 5000;

/** Converts one document as go-yaml v2 and sigs.k8s.io/yaml do. Every alias becomes a copy. */
export class TreeToJson {
  readonly #reader: TreeReader;
  readonly #conversion: Conversion;
  #nextStep = valuesPerStep;

  constructor(reader: TreeReader, conversion: Conversion) {
    this.#reader = reader;
    this.#conversion = conversion;
  }

  *convert(): Generator<void, JsonValue> {
    return yield* this.#value(this.#reader.root, 0);
  }

  #scalar(node: Scalar.Parsed): YamlScalar {
    return scalarOf(node, this.#reader.textOf(node), this.#conversion.strictBooleans);
  }

  *#value(node: YamlNode, depth: number): Generator<void, JsonValue> {
    if (this.#reader.values > this.#nextStep) {
      this.#nextStep = this.#reader.values + valuesPerStep;
      yield;
    }
    if (node === null) return null;
    if (isScalar(node)) return jsonScalar(this.#scalar(node));
    if (isAlias(node)) {
      const value = yield* this.#value(this.#reader.enter(node), depth);
      this.#reader.leave(node);
      return value;
    }
    if (isMap(node)) {
      const members: Members = new Map();
      yield* this.#addMembers(node, members, depth);
      const isSorted = this.#conversion.sortKeys === true;
      return Object.fromEntries(isSorted ? [...members].sort(([a], [b]) => compareUtf8(a, b)) : members);
    }
    this.#reader.count();
    if (depth >= this.#conversion.limits.depthMax) throw tooDeep(this.#conversion.limits);
    const items: JsonValue[] = [];
    for (const item of node.items) items.push(yield* this.#value(item, depth + 1));
    return items;
  }

  *#addMembers(map: YAMLMap.Parsed, members: Members, depth: number): Generator<void, void> {
    const { limits, onRepeatedKey, textKeys } = this.#conversion;
    this.#reader.count();
    if (depth >= limits.depthMax) throw tooDeep(limits);
    for (const { key, value } of map.items) {
      if (isMergeKey(key)) {
        // If several maps have a key, the first one wins. All of them replace the keys that precede the merge key.
        for (const source of isSeq(value) ? value.items.toReversed() : [value])
          yield* this.#merge(source, members, depth);
        continue;
      }
      const name = this.#key(key);
      let member = yield* this.#value(value, depth + 1);
      if (textKeys?.includes(name) === true && member !== null && isScalar(value)) member = String(value.value);
      if (onRepeatedKey !== undefined && members.has(name)) {
        const line = this.#reader.lineOf(value ?? key);
        onRepeatedKey(`line ${String(line)}: key ${JSON.stringify(name)} already set in map`);
      }
      members.set(name, member);
    }
  }

  *#merge(source: YamlNode, members: Members, depth: number): Generator<void, void> {
    const map = this.#reader.enter(source);
    if (map === null || !isMap(map)) throw invalidMerge();
    yield* this.#addMembers(map, members, depth + 1);
    this.#reader.leave(source);
  }

  #key(node: YamlNode): string {
    const target = this.#reader.enter(node);
    if (target !== null && !isScalar(target)) {
      const hint = 'a map or a list cannot be a key; quote values that begin with "{{"';
      throw this.#reader.errorAt(target, `invalid map key: ${hint}`);
    }
    const key = target === null ? null : this.#scalar(target);
    this.#reader.leave(node);
    if (key === null) throw new YamlError('syntax', 'unsupported map key of type: %!s(<nil>), key: <nil>');
    return jsonKey(key);
  }
}
