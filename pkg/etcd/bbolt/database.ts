import { BboltError } from './errors.ts';
import {
  bucketElementFlag,
  bucketHeaderBytes,
  decodeMetaPage,
  elementBytes,
  pageFlags,
  pageHeaderBytes,
  exactNumber,
  type Meta,
} from './page.ts';

/** Random access to a file. `read` returns fewer bytes at the end of the file. */
export interface PageSource {
  readonly size: number;
  read(position: number, length: number): Buffer;
}

export interface DatabaseItem {
  readonly key: Buffer;
  readonly value: Buffer;
  /** The value is the header of a bucket. */
  readonly isBucket: boolean;
}

/**
 * The location of a bucket's items: in pages of their own, or inline in the page that contains the bucket's element.
 */
export type BucketRoot =
  { readonly kind: 'page'; readonly id: number } | { readonly kind: 'inline'; readonly page: Buffer };

/** No valid file has more levels; beyond it there is a cycle. */
const depthMax = 32;
const pageSizesTried = [4096, 8192, 16384, 32768, 65536, 1024, 2048];

/** A page with its overflow pages. */
export interface Page {
  readonly id: number;
  readonly bytes: Buffer;
  readonly flags: number;
  readonly count: number;
  readonly overflow: number;
}

/**
 * Reads a bbolt file. Page headers, references and the order of keys are validated; a violation throws BboltError
 * corrupt with the page's number. The format has no checksums for values.
 */
export class Database {
  readonly source: PageSource;
  readonly meta: Meta;
  private constructor(source: PageSource, meta: Meta) {
    this.source = source;
    this.meta = meta;
  }

  /** Throws BboltError notDatabase or corrupt. */
  static open(source: PageSource): Database {
    const first = decodeMetaPage(source.read(0, 4096));
    const sizes = first instanceof BboltError ? pageSizesTried : [first.pageSize];
    const metas = first instanceof BboltError ? [] : [first];
    for (const size of sizes) {
      const second = decodeMetaPage(source.read(size, size));
      if (!(second instanceof BboltError) && second.pageSize === size) metas.push(second);
    }
    const meta = metas.sort((a, b) => b.txid - a.txid)[0];
    if (meta === undefined)
      throw new BboltError(
        'notDatabase',
        `not a bbolt database: neither meta page is valid (the first: ${first instanceof BboltError ? first.message : ''})`,
      );
    if (meta.pageSize < 1024 || (meta.pageSize & (meta.pageSize - 1)) !== 0)
      throw new BboltError('corrupt', `the meta page gives a page size of ${meta.pageSize}`);
    if (meta.pageCount * meta.pageSize > source.size)
      throw new BboltError(
        'corrupt',
        `the file is truncated: it has ${source.size} bytes, but its ${meta.pageCount} pages need ${meta.pageCount * meta.pageSize}`,
      );
    return new Database(source, meta);
  }

  page(id: number): Page {
    const { pageSize, pageCount } = this.meta;
    if (id < 2 || id >= pageCount) throw new BboltError('corrupt', `a reference to page ${id}; there are ${pageCount}`);
    let bytes = this.source.read(id * pageSize, pageSize);
    if (bytes.length < pageSize) throw new BboltError('corrupt', `page ${id} ends early`);
    const own = bytes.readBigUInt64LE(0);
    if (own !== BigInt(id)) throw new BboltError('corrupt', `page ${id} has the id ${own}`);
    const overflow = bytes.readUInt32LE(12);
    if (id + overflow >= pageCount)
      throw new BboltError('corrupt', `page ${id} claims ${overflow} more pages, beyond the end`);
    if (overflow > 0) bytes = this.source.read(id * pageSize, pageSize * (overflow + 1));
    return { id, bytes, overflow, flags: bytes.readUInt16LE(8), count: bytes.readUInt16LE(10) };
  }

  /** Returns the buckets in order of name. */
  *buckets(): Generator<{ readonly name: string; readonly root: BucketRoot }> {
    for (const item of this.items({ kind: 'page', id: this.meta.root })) {
      if (!item.isBucket) throw new BboltError('corrupt', `the root holds a plain key, ${item.key.toString('hex')}`);
      yield { name: item.key.toString(), root: bucketRoot(item) };
    }
  }

  /** Returns the items in key order. Keys and values share the memory of the page. `visit` is called for every page. */
  *items(root: BucketRoot, visit: (page: Page) => void = () => undefined): Generator<DatabaseItem> {
    let last: Buffer | undefined;
    for (const page of root.kind === 'inline' ? [inlinePage(root.page)] : this.#leaves(root.id, 0, visit)) {
      for (const item of leafItems(page)) {
        if (last !== undefined && Buffer.compare(last, item.key) >= 0)
          throw new BboltError(
            'corrupt',
            `key ${item.key.toString('hex')} comes after ${last.toString('hex')}: keys do not ascend`,
          );
        last = item.key;
        yield item;
      }
    }
  }

  /**
   * Passes the items in the order of the tree to `take`: the key from `keyAt`, the value from `valueAt` up to `end`. For
   * large buckets, since it creates no objects. The caller checks the order of the keys.
   */
  read(root: BucketRoot, take: ItemReader): void {
    if (root.kind === 'inline') readLeaf(inlinePage(root.page), take);
    else for (const page of this.#leaves(root.id, 0, () => undefined)) readLeaf(page, take);
  }

  *#leaves(id: number, depth: number, visit: (page: Page) => void): Generator<Page> {
    if (depth > depthMax) throw new BboltError('corrupt', `page ${id} is ${depth} levels deep: a cycle`);
    const page = this.page(id);
    visit(page);
    if (page.flags === pageFlags.leaf) yield page;
    // All children are read first, because the source may reuse the memory of the page.
    else if (page.flags === pageFlags.branch)
      for (const child of branchChildren(page)) yield* this.#leaves(child, depth + 1, visit);
    else throw new BboltError('corrupt', `page ${id} is neither branch nor leaf (flags ${page.flags})`);
  }
}

export function bucketRoot(item: DatabaseItem): BucketRoot {
  if (item.value.length < bucketHeaderBytes)
    throw new BboltError('corrupt', `bucket ${item.key.toString()} has a header of ${item.value.length} bytes`);
  const root = exactNumber(item.value.readBigUInt64LE(0));
  return root === 0 ? { kind: 'inline', page: item.value.subarray(bucketHeaderBytes) } : { kind: 'page', id: root };
}

function inlinePage(bytes: Buffer): Page {
  if (bytes.length < pageHeaderBytes) throw new BboltError('corrupt', 'an inline bucket is truncated');
  return { id: 0, bytes, flags: bytes.readUInt16LE(8), count: bytes.readUInt16LE(10), overflow: 0 };
}

export type ItemReader = (bytes: Buffer, keyAt: number, valueAt: number, end: number, flags: number) => void;

function readLeaf(page: Page, take: ItemReader): void {
  const { bytes, count } = page;
  for (let i = 0; i < count; i++) {
    const at = elementAt(page, i);
    const keyAt = at + bytes.readUInt32LE(at + 4);
    const valueAt = keyAt + bytes.readUInt32LE(at + 8);
    const end = valueAt + bytes.readUInt32LE(at + 12);
    if (keyAt < at + elementBytes || end > bytes.length || valueAt === keyAt)
      throw new BboltError('corrupt', `element ${i} of page ${page.id} exceeds the page`);
    take(bytes, keyAt, valueAt, end, bytes.readUInt32LE(at));
  }
}

function leafItems(page: Page): DatabaseItem[] {
  const items: DatabaseItem[] = [];
  readLeaf(page, (bytes, keyAt, valueAt, end, flags) => {
    items.push({
      key: bytes.subarray(keyAt, valueAt),
      value: bytes.subarray(valueAt, end),
      isBucket: (flags & bucketElementFlag) !== 0,
    });
  });
  return items;
}

function branchChildren(page: Page): number[] {
  if (page.count === 0) throw new BboltError('corrupt', `branch page ${page.id} has no children`);
  return Array.from({ length: page.count }, (_, i) => exactNumber(page.bytes.readBigUInt64LE(elementAt(page, i) + 8)));
}

function elementAt(page: Page, i: number): number {
  const at = pageHeaderBytes + i * elementBytes;
  if (at + elementBytes > page.bytes.length)
    throw new BboltError('corrupt', `page ${page.id} claims ${page.count} elements, more than fit`);
  return at;
}
