/**
 * Decides what the build cache drops. BuildKit's own limit leaves out the steps of every image that still exists,
 * although they have their own copy of the files.
 */

/** The result of a step, a cache mount, the copy of a context, or a part of an image. */
export interface CacheEntry {
  readonly id: string;
  /** The entries that it cannot exist without. */
  readonly parents: readonly string[];
  readonly bytes: number;
  /** An entry without it stays only as the parent of another. */
  readonly usedMs?: number;
}

/** Each build lists all entries, so old ones slow it down, however small they are. */
const entriesMax = 2000;

/** Returns the IDs of all entries except the most recently used ones that fit, together with their parents. */
export function entriesToDrop(entries: readonly CacheEntry[], bytesMax: number): readonly string[] {
  const dropped = new Map(entries.map((entry) => [entry.id, entry]));
  let freeBytes = bytesMax;
  const usedEntries = entries.filter((entry): entry is Required<CacheEntry> => entry.usedMs !== undefined);
  for (const { id } of usedEntries.sort((a, b) => b.usedMs - a.usedMs).slice(0, entriesMax)) {
    const needed = new Set([id]);
    let bytes = 0;
    for (const neededId of needed) {
      const entry = dropped.get(neededId);
      bytes += entry?.bytes ?? 0;
      entry?.parents.forEach((parent) => needed.add(parent));
    }
    if (bytes < freeBytes) {
      freeBytes -= bytes;
      needed.forEach((neededId) => dropped.delete(neededId));
    }
  }
  return [...dropped.keys()];
}
