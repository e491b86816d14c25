import { type CST, isCollection, isPair, type ParsedNode } from 'yaml';
import type { Sliced } from '../../base/work.ts';

type Collection = CST.BlockMap | CST.BlockSequence | CST.FlowCollection;

const isCollectionToken = (token: CST.Token | null | undefined): token is Collection =>
  token?.type === 'block-map' || token?.type === 'block-seq' || token?.type === 'flow-collection';

/**
 * The package composes a document in one call, which takes too long for a server if the document is large. This class
 * composes the leading items of large collections beforehand, a few at a time, removes them from the tokens, and puts
 * them back into the nodes that are made of the rest.
 */
export class LargeCollections {
  readonly #compose: (document: CST.Document) => ParsedNode | null;
  readonly #itemsPerStep: number;
  readonly #removed = new Map<CST.Token, { readonly items: readonly unknown[]; readonly offset: number }>();
  /** `compose` must keep source tokens, and throw at the first error. */
  constructor(compose: (document: CST.Document) => ParsedNode | null, itemsPerStep = 2000) {
    this.#compose = compose;
    this.#itemsPerStep = itemsPerStep;
  }

  /** Returns the number of items that are left in the token, at all depths. */
  *reduce(token: CST.Token | null | undefined): Sliced<number> {
    if (!isCollectionToken(token)) return 0;
    const all: readonly CST.CollectionItem[] = token.items;
    const { offset } = token;
    const items: unknown[] = [];
    let from = 0;
    let left = 0;
    for (const [index, { key, value }] of all.entries()) {
      if (left >= this.#itemsPerStep) {
        for (const item of this.#composePart(token, all.slice(from, index), from > 0)) items.push(item);
        [from, left] = [index, 0];
        yield;
      }
      left++;
      if (isCollectionToken(key)) left += yield* this.reduce(key);
      if (isCollectionToken(value)) left += yield* this.reduce(value);
    }
    if (from === 0) return left;
    const rest = all.slice(from);
    Object.assign(token, { items: token.type === 'flow-collection' ? [filler(token), ...rest] : rest });
    this.#removed.set(token, { items, offset });
    return left;
  }

  /** Puts the removed items back into a node that was composed of reduced tokens, and releases the tokens. */
  restore(node: unknown): void {
    if (typeof node !== 'object' || node === null) return;
    const holder = node as { srcToken: CST.Token | undefined };
    const removed = holder.srcToken === undefined ? undefined : this.#removed.get(holder.srcToken);
    holder.srcToken = undefined;
    if (isPair(node)) {
      this.restore(node.key);
      this.restore(node.value);
    }
    if (!isCollection(node)) return;
    for (const item of node.items) this.restore(item);
    if (removed === undefined) return;
    node.items = removed.items.concat(node.items.slice(node.flow === true ? 1 : 0));
    if (node.range) node.range[0] = removed.offset;
  }

  /** Composes some items of a collection, and moves the offset of the collection behind them. */
  #composePart(token: Collection, items: readonly CST.CollectionItem[], continues: boolean): readonly unknown[] {
    const isFlow = token.type === 'flow-collection';
    const value = isFlow ? flowPart(token, items, continues) : ({ ...token, items } as Collection);
    const start = [sourceToken('doc-start', '---', token), sourceToken('newline', '\n', token)];
    const node = this.#compose({ type: 'document', offset: token.offset, start, value });
    if (!isCollection(node)) throw new Error('a collection was not composed');
    this.restore(node);
    if (!isFlow) token.offset = node.range[1];
    return isFlow ? node.items.slice(continues ? 1 : 0, -1) : node.items;
  }
}

function sourceToken(type: CST.SourceToken['type'], source: string, { offset }: Collection): CST.SourceToken {
  return { type, offset, indent: 0, source };
}

/** Stands for the items before or after a part of a flow collection, so that the commas of the part are checked. */
function filler(token: CST.FlowCollection, start: CST.SourceToken[] = []): CST.CollectionItem {
  const scalar: CST.FlowScalar = { type: 'scalar', offset: token.offset, indent: token.indent, source: 'filler' };
  return token.start.source === '{' ? { start, key: scalar, sep: [] } : { start, value: scalar };
}

function flowPart(token: CST.FlowCollection, items: readonly CST.CollectionItem[], continues: boolean): Collection {
  const end =
    token.start.source === '{' ? sourceToken('flow-map-end', '}', token) : sourceToken('flow-seq-end', ']', token);
  const last = filler(token, [sourceToken('comma', ',', token)]);
  return { ...token, items: [...(continues ? [filler(token)] : []), ...items, last], end: [end] };
}
