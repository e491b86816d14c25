import { CelMap, type CelValue, Failure, type MapSource, type Outcome } from '../values.ts';
import { mapKey } from './map-key.ts';

type Key = string | bigint | boolean;

/** A map made by an expression, in order of insertion. */
export class LiteralMap implements MapSource {
  readonly #entries: ReadonlyMap<Key, readonly [CelValue, CelValue]>;

  constructor(entries: ReadonlyMap<Key, readonly [CelValue, CelValue]>) {
    this.#entries = entries;
  }

  get size(): number {
    return this.#entries.size;
  }

  get(key: CelValue): Outcome | undefined {
    const form = mapKey(key);
    return form === undefined ? undefined : this.#entries.get(form)?.[1];
  }

  field(name: string): Outcome | undefined {
    return this.#entries.get(name)?.[1];
  }

  keys(): readonly CelValue[] {
    return [...this.#entries.values()].map(([key]) => key);
  }
}

/** Builds a map. The last entry of a key counts, and removes it if it has no value. An invalid key gives a Failure. */
export function buildMap(entries: Iterable<readonly [CelValue, CelValue | undefined]>): Outcome {
  const byKey = new Map<Key, readonly [CelValue, CelValue]>();
  for (const [key, value] of entries) {
    const form = mapKey(key);
    if (form === undefined) return new Failure('unsupported key type');
    if (value === undefined) byKey.delete(form);
    else byKey.set(form, [key, value]);
  }
  return new CelMap(new LiteralMap(byKey));
}

/** Yields the entries of a map, in the order of its keys. */
export function* entriesOf(map: CelMap): Generator<readonly [CelValue, Outcome]> {
  for (const key of map.source.keys()) {
    const value = map.source.get(key);
    if (value !== undefined) yield [key, value];
  }
}
