import type { ApiClient } from '../../../pkg/client/api-client.ts';

export interface HeapMetrics {
  readonly fullCollections: number;
  /** The total of the pauses that end the full collections. The steps of marking before them are not counted. */
  readonly pauseSeconds: number;
  readonly heapBytes: number;
  /** The memory of buffers, which V8 frees late once they have outlived the young generation. */
  readonly externalBytes: number;
}

/** Reads the metrics of Node.js from an API server. Returns undefined for upstream's. */
export async function readHeapMetrics(client: ApiClient): Promise<HeapMetrics | undefined> {
  const lines = (await client.raw<string>('GET', '/metrics')).split('\n');
  const valueOf = (series: string): number =>
    Number(lines.find((line) => line.startsWith(`${series} `))?.slice(series.length) ?? 0);
  const heapBytes = valueOf('nodejs_heap_size_used_bytes');
  if (heapBytes === 0) return undefined;
  return {
    fullCollections: valueOf('nodejs_gc_duration_seconds_count{kind="major"}'),
    pauseSeconds: valueOf('nodejs_gc_duration_seconds_sum{kind="major"}'),
    heapBytes,
    externalBytes: valueOf('nodejs_external_memory_bytes'),
  };
}

export function describeHeapChange(before: HeapMetrics, after: HeapMetrics): string {
  const change = (name: 'heapBytes' | 'externalBytes'): string =>
    `from ${(before[name] / 2 ** 20).toFixed(0)} to ${(after[name] / 2 ** 20).toFixed(0)} MB`;
  const count = after.fullCollections - before.fullCollections;
  const paused = (after.pauseSeconds - before.pauseSeconds).toFixed(2);
  return `${count} full collections, paused for ${paused} s; heap ${change('heapBytes')}, buffers ${change('externalBytes')}`;
}
