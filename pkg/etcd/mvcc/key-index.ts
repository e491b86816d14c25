import { SortedRuns } from '../../base/collections/sorted-runs.ts';
import type { Key, KeyRange, Version } from './types.ts';
import type { StoredVersion } from './value-arena.ts';

/**
 * The changes of one key since the last compaction:
 *
 *   newest -> older -> older
 *
 * Most keys have one or two, for which an array would take more memory than the versions.
 */
export interface KeyHistory {
  readonly key: Key;
  /** Undefined only while the first version is being added. */
  newest: StoredVersion | undefined;
}

/** All keys in byte order, and a map for single keys. */
export class KeyIndex {
  readonly #byKey = new Map<Key, KeyHistory>();
  readonly #sorted = new SortedRuns<KeyHistory>((history, key) =>
    history.key < key ? -1 : history.key === key ? 0 : 1,
  );
  get chunkCount(): number {
    return this.#sorted.runCount;
  }
  get size(): number {
    return this.#byKey.size;
  }
  get(key: Key): KeyHistory | undefined {
    return this.#byKey.get(key);
  }
  /** Returns the history of `key`, creating an empty one if there is none. */
  ensure(key: Key): KeyHistory {
    const known = this.#byKey.get(key);
    if (known !== undefined) return known;
    const history: KeyHistory = { key, newest: undefined };
    this.#byKey.set(key, history);
    this.#sorted.insert(history, key);
    return history;
  }
  remove(key: Key): void {
    if (this.#byKey.delete(key)) this.#sorted.remove(key);
  }
  /** Returns the histories in byte order of their keys. The index must not change during the iteration. */
  range({ key, end }: KeyRange): Iterable<KeyHistory> {
    if (end !== undefined) return this.#sorted.between(key, end === '' ? undefined : end);
    const one = this.#byKey.get(key);
    return one === undefined ? [] : [one];
  }
  /** Visits the histories of one chunk, for work that is done in small steps. */
  forEachIn(chunk: number, visit: (history: KeyHistory) => void): void {
    this.#sorted.forEachIn(chunk, visit);
  }
  /** Replaces all keys by those of `versions`, which are in the order of their revisions. */
  replace(versions: readonly StoredVersion[]): void {
    this.#byKey.clear();
    for (const version of versions) {
      const known = this.#byKey.get(version.key);
      version.older = known?.newest;
      if (known === undefined) this.#byKey.set(version.key, { key: version.key, newest: version });
      else known.newest = version;
    }
    this.#sorted.load([...this.#byKey.values()].sort((a, b) => (a.key < b.key ? -1 : 1)));
  }
}

/** Returns the version of a key at `revision`; undefined when the key did not exist then. */
export function versionAt(history: KeyHistory, revision: number): Version | undefined {
  let version = history.newest;
  while (version !== undefined && version.modRevision > revision) version = version.older;
  return version?.version === 0 ? undefined : version;
}
