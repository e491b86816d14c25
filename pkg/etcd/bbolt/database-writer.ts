import {
  bucketHeaderBytes,
  encodeMetaPage,
  pageFlags,
  pageHeaderBytes,
  pageSizeWritten,
  writePageHeader,
} from './page.ts';
import { TreeBuilder, type PageSink, type TreeItem } from './tree-builder.ts';

export interface BucketContent {
  readonly name: string;
  /** Returns the items in key order. Called twice, to measure and to write, and must return the same both times. */
  readonly items: () => Iterable<TreeItem>;
}

const chunkBytes = 64 * pageSizeWritten;
/** Items between two yields while measuring. */
const sliceItems = 4096;
/** The transaction id of the first meta page, which must be even. */
const txid = 2;
const firstTreePage = 3;

/**
 * Writes a whole database as a sequence of chunks:
 *
 *   meta, meta, empty freelist, tree of the first bucket, tree of the second ..., root: the buckets by name
 *
 * The meta pages come first and refer to the root, which comes last, so the trees are measured before they are written.
 * While measuring, it yields empty chunks, at which the caller may run other work. It holds one page of each tree level
 * and one chunk in memory. With `reuse`, a chunk is valid only until the next one is requested: new memory for every chunk
 * takes longer than filling it.
 */
export function* writeDatabase(buckets: readonly BucketContent[], reuse = false): Generator<Buffer> {
  const sorted = [...buckets].sort((a, b) => Buffer.compare(Buffer.from(a.name), Buffer.from(b.name)));
  const measure = new MeasuringSink();
  let root = 0;
  for (const step of build(sorted, measure)) {
    if (step === undefined) yield Buffer.alloc(0);
    else root = step;
  }
  const meta = { pageSize: pageSizeWritten, root, freelist: 2, pageCount: measure.next };
  const freelist = Buffer.alloc(pageSizeWritten);
  writePageHeader(freelist, 0, 2, pageFlags.freelist, 0, 0);
  yield Buffer.concat([encodeMetaPage(0, { ...meta, txid }), encodeMetaPage(1, { ...meta, txid: txid - 1 }), freelist]);
  const sink = new WritingSink();
  const finished = function* (chunks: readonly Buffer[]): Generator<Buffer> {
    for (const chunk of chunks) {
      yield chunk;
      if (reuse) sink.reuse(chunk);
    }
  };
  for (const step of build(sorted, sink)) if (step === undefined) yield* finished(sink.take());
  yield* finished(sink.takeAll());
}

/** Builds the trees. Yields undefined where the caller may pause, and finally the root's page id. */
function* build(
  buckets: readonly BucketContent[],
  sink: PageSink & { readonly isFull: boolean },
): Generator<number | undefined> {
  const roots: TreeItem[] = [];
  let count = 0;
  for (const bucket of buckets) {
    let tree: TreeBuilder | undefined;
    for (const item of bucket.items()) {
      tree ??= new TreeBuilder(sink);
      tree.add(item);
      if (++count % sliceItems === 0 || sink.isFull) yield undefined;
    }
    roots.push(tree === undefined ? emptyBucket(bucket.name) : bucketAt(bucket.name, tree.finish()));
  }
  const top = new TreeBuilder(sink);
  for (const item of roots) top.add(item);
  yield top.finish();
}

function bucketAt(name: string, root: number): TreeItem {
  return {
    key: Buffer.from(name),
    valueBytes: bucketHeaderBytes,
    isBucket: true,
    writeValue: (out, at) => {
      out.writeBigUInt64LE(BigInt(root), at);
      out.writeBigUInt64LE(0n, at + 8);
    },
  };
}

/** An empty bucket is stored inline, in its parent's page. */
function emptyBucket(name: string): TreeItem {
  return {
    key: Buffer.from(name),
    valueBytes: bucketHeaderBytes + pageHeaderBytes,
    isBucket: true,
    writeValue: (out, at) => {
      out.fill(0, at, at + bucketHeaderBytes);
      writePageHeader(out, at + bucketHeaderBytes, 0, pageFlags.leaf, 0, 0);
    },
  };
}

class MeasuringSink implements PageSink {
  next = firstTreePage;
  readonly isFull = false;
  place(count: number): number {
    const id = this.next;
    this.next += count;
    return id;
  }
  bytes(): undefined {
    return undefined;
  }
}

class WritingSink implements PageSink {
  #next = firstTreePage;
  #chunk: Buffer = Buffer.alloc(chunkBytes);
  /** Memory of an earlier chunk. */
  #free: Buffer | undefined;
  #used = 0;
  #page: Buffer = this.#chunk.subarray(0, 0);
  #full: Buffer[] = [];
  get isFull(): boolean {
    return this.#full.length > 0;
  }
  place(count: number): number {
    const id = this.#next;
    this.#next += count;
    const bytes = count * pageSizeWritten;
    if (this.#used + bytes > this.#chunk.length) this.#cut(bytes);
    this.#page = this.#chunk.subarray(this.#used, this.#used + bytes);
    this.#used += bytes;
    return id;
  }
  bytes(): Buffer {
    return this.#page;
  }
  /** Returns the full chunks. */
  take(): Buffer[] {
    const full = this.#full;
    this.#full = [];
    return full;
  }
  /** Reuses the memory of a chunk that is no longer in use. */
  reuse(chunk: Buffer): void {
    if (chunk.buffer.byteLength === chunkBytes) this.#free = Buffer.from(chunk.buffer);
  }
  takeAll(): Buffer[] {
    this.#cut(0);
    return this.take();
  }
  #cut(bytes: number): void {
    if (this.#used > 0) this.#full.push(this.#chunk.subarray(0, this.#used));
    if (bytes <= chunkBytes && this.#free !== undefined) this.#chunk = this.#free.fill(0);
    else this.#chunk = Buffer.alloc(Math.max(bytes, chunkBytes));
    this.#free = undefined;
    this.#used = 0;
  }
}
