/**
 * Frees the buffers of streams early. Node.js allocates one for each read. They count toward the limit of the old
 * generation, but do not fill the young one. A stream would therefore cause a full collection every few megabytes,
 * which takes half of its CPU time.
 */

const bytesBetweenCollections = 4 * 1024 * 1024;

let uncollectedBytes = 0;
let collectYoung: (() => void) | undefined;

/** Only Coxswain's own processes call this. The libraries leave the heap of a user's process alone. */
export function collectStreamsWith(collect: () => void): void {
  collectYoung = collect;
}

/** Counts data that passes through this process. */
export function countStreamedBytes(bytes: number): void {
  uncollectedBytes += bytes;
  if (uncollectedBytes < bytesBetweenCollections) return;
  uncollectedBytes = 0;
  collectYoung?.();
}
