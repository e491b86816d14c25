import { garbageCollector } from './garbage-collector.ts';

const bytesBetweenCollections = 4 * 1024 * 1024;

let uncollectedBytes = 0;
let collect: ReturnType<typeof garbageCollector> | undefined;

/**
 * Counts data that passes through this process, and frees its buffers from time to time.
 *
 * Node.js allocates a buffer for each read. Buffers count toward the limit of the old generation, but do not fill the
 * young one. A stream would therefore cause a full collection every few megabytes, which takes half of its CPU time.
 */
export function countStreamedBytes(bytes: number): void {
  uncollectedBytes += bytes;
  if (uncollectedBytes < bytesBetweenCollections) return;
  uncollectedBytes = 0;
  collect ??= garbageCollector();
  collect({ type: 'minor' });
}
