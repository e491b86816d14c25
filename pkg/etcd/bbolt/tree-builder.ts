import { must } from '../../base/assert.ts';
import { BboltError } from './errors.ts';
import {
  bucketElementFlag,
  elementBytes,
  pageFlags,
  pageHeaderBytes,
  pageSizeWritten,
  writePageHeader,
} from './page.ts';

const keyBytesMax = 32768;
const valueBytesMax = 2 ** 31 - 2;
/** The minimum number of children of a branch page, unless it is the only page of its level. */
const childrenMin = 2;

export interface TreeItem {
  readonly key: Buffer;
  readonly valueBytes: number;
  /** Writes exactly `valueBytes` bytes. */
  writeValue(out: Buffer, at: number): void;
  /** The value is the header of a bucket. */
  readonly isBucket?: boolean;
}

/** Receives the pages. Ids ascend in the order of `place`. */
export interface PageSink {
  /** Allocates the next `count` pages and returns the id of the first. */
  place(count: number): number;
  /**
   * Returns the zeroed memory of the last allocated pages for the builder to fill; undefined when only their number
   * matters.
   */
  bytes(): Buffer | undefined;
}

interface Child {
  readonly key: Buffer;
  readonly id: number;
}

/**
 * Builds a B+ tree bottom-up. Items are added in key order, and pages are written as soon as they are full, so that
 * only one page of each level is in memory:
 *
 *   leaf leaf leaf ... branch leaf leaf ... branch ... branch of branches ... root
 */
export class TreeBuilder {
  readonly #sink: PageSink;
  #items: TreeItem[] = [];
  #bytes = pageHeaderBytes;
  #last: Buffer | undefined;
  /** The children of the unfinished branch page at each level, the lowest level first. */
  readonly #levels: Child[][] = [];
  constructor(sink: PageSink) {
    this.#sink = sink;
  }

  /** Throws BboltError tooLarge. Keys must ascend. */
  add(item: TreeItem): void {
    if (item.key.length === 0 || item.key.length > keyBytesMax)
      throw new BboltError('tooLarge', `a key has ${item.key.length} bytes; it must have 1 to ${keyBytesMax}`);
    if (item.valueBytes > valueBytesMax)
      throw new BboltError('tooLarge', `a value has ${item.valueBytes} bytes; the maximum is ${valueBytesMax}`);
    if (this.#last !== undefined && Buffer.compare(this.#last, item.key) >= 0)
      throw new BboltError('corrupt', `key ${item.key.toString('hex')} does not follow ${this.#last.toString('hex')}`);
    this.#last = item.key;
    const bytes = elementBytes + item.key.length + item.valueBytes;
    if (this.#items.length > 0 && this.#bytes + bytes > pageSizeWritten) this.#flushLeaf();
    this.#items.push(item);
    this.#bytes += bytes;
  }

  /** Writes the remaining pages and returns the root's page id. */
  finish(): number {
    if (this.#items.length > 0 || this.#levels.length === 0) this.#flushLeaf();
    for (let level = 0; ; level++) {
      const children = must(this.#levels[level], 'the open level');
      if (level === this.#levels.length - 1 && children.length === 1) return must(children[0], 'the root').id;
      this.#flushBranches(level, 0);
    }
  }

  #flushLeaf(): void {
    const items = this.#items;
    const count = Math.ceil(this.#bytes / pageSizeWritten);
    const id = this.#sink.place(count);
    const page = this.#sink.bytes();
    if (page !== undefined) {
      writePageHeader(page, 0, id, pageFlags.leaf, items.length, count - 1);
      writeLeafElements(page, items);
    }
    this.#items = [];
    this.#bytes = pageHeaderBytes;
    this.#addChild(0, { key: items[0]?.key ?? Buffer.alloc(0), id });
  }

  #addChild(level: number, child: Child): void {
    const children = (this.#levels[level] ??= []);
    children.push(child);
    // The remaining children must be enough for another page.
    this.#flushBranches(level, childrenMin);
  }

  /** Writes full pages while at least `keep` children remain; with 0, all of them. */
  #flushBranches(level: number, keep: number): void {
    const children = must(this.#levels[level], 'an open level');
    for (;;) {
      let count = fittingChildren(children);
      if (keep > 0 && children.length - count < keep) return;
      if (children.length - count === 1 && count > childrenMin) count--;
      if (count === 0) return;
      const taken = children.splice(0, count);
      const id = this.#sink.place(Math.ceil(branchBytes(taken) / pageSizeWritten));
      const page = this.#sink.bytes();
      if (page !== undefined) writeBranch(page, id, taken);
      this.#addChild(level + 1, { key: must(taken[0], 'a child').key, id });
    }
  }
}

function branchBytes(children: readonly Child[]): number {
  return children.reduce((sum, child) => sum + elementBytes + child.key.length, pageHeaderBytes);
}

/** Returns how many of the first children fit one page; at least two, even if their keys need overflow pages. */
function fittingChildren(children: readonly Child[]): number {
  let bytes = pageHeaderBytes;
  let count = 0;
  for (const child of children) {
    bytes += elementBytes + child.key.length;
    if (count >= childrenMin && bytes > pageSizeWritten) break;
    count++;
  }
  return count;
}

export function writeLeafElements(page: Buffer, items: readonly TreeItem[], at = 0): void {
  let contentAt = at + pageHeaderBytes + elementBytes * items.length;
  items.forEach((item, i) => {
    const element = at + pageHeaderBytes + elementBytes * i;
    page.writeUInt32LE(item.isBucket === true ? bucketElementFlag : 0, element);
    page.writeUInt32LE(contentAt - element, element + 4);
    page.writeUInt32LE(item.key.length, element + 8);
    page.writeUInt32LE(item.valueBytes, element + 12);
    item.key.copy(page, contentAt);
    item.writeValue(page, contentAt + item.key.length);
    contentAt += item.key.length + item.valueBytes;
  });
}

function writeBranch(page: Buffer, id: number, children: readonly Child[]): void {
  writePageHeader(page, 0, id, pageFlags.branch, children.length, page.length / pageSizeWritten - 1);
  let contentAt = pageHeaderBytes + elementBytes * children.length;
  children.forEach((child, i) => {
    const element = pageHeaderBytes + elementBytes * i;
    page.writeUInt32LE(contentAt - element, element);
    page.writeUInt32LE(child.key.length, element + 4);
    page.writeBigUInt64LE(BigInt(child.id), element + 8);
    child.key.copy(page, contentAt);
    contentAt += child.key.length;
  });
}
