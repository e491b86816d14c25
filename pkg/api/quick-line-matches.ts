/** Finds the common lines of two texts in nearly linear time, as patience diff does. It can miss repeated lines. */

/** `size` equal lines, from line `a` of the first text and line `b` of the second. */
export interface LineMatch {
  readonly a: number;
  readonly b: number;
  readonly size: number;
}

export type LineRanges = readonly [aFrom: number, aTo: number, bFrom: number, bTo: number];

/** Returns the index of each line that occurs once in the range. Other lines have the value undefined. */
function uniqueLines(lines: readonly string[], from: number, to: number): ReadonlyMap<string, number | undefined> {
  const indexes = new Map<string, number | undefined>();
  for (let index = from; index < to; index++) {
    const line = lines[index] ?? '';
    indexes.set(line, indexes.has(line) ? undefined : index);
  }
  return indexes;
}

interface Chain {
  readonly last: LineMatch;
  readonly before: Chain | undefined;
}

/** Returns the most matches that are in order in both texts. `matches` are in the order of the first text. */
function longestOrderedChain(matches: readonly LineMatch[]): readonly LineMatch[] {
  /** For each length, the chain that ends earliest in the second text. */
  const chains: Chain[] = [];
  for (const match of matches) {
    let low = 0;
    let high = chains.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if ((chains[middle]?.last.b ?? 0) < match.b) low = middle + 1;
      else high = middle;
    }
    chains[low] = { last: match, before: chains[low - 1] };
  }
  const ordered: LineMatch[] = [];
  for (let chain = chains.at(-1); chain !== undefined; chain = chain.before) ordered.push(chain.last);
  return ordered.reverse();
}

/** Matches lines by position: all of them in ranges of one length, and otherwise the common start and end. */
function* alignedMatches(a: readonly string[], b: readonly string[], ranges: LineRanges): Generator<LineMatch> {
  const [aFrom, aTo, bFrom, bTo] = ranges;
  const length = Math.min(aTo - aFrom, bTo - bFrom);
  let offset = 0;
  for (; offset < length; offset++) {
    if (a[aFrom + offset] === b[bFrom + offset]) yield { a: aFrom + offset, b: bFrom + offset, size: 1 };
    else if (aTo - aFrom !== bTo - bFrom) break;
  }
  let size = 0;
  while (offset + size < length && a[aTo - size - 1] === b[bTo - size - 1]) size++;
  if (size > 0) yield { a: aTo - size, b: bTo - size, size };
}

export function* quickMatches(a: readonly string[], b: readonly string[], ranges: LineRanges): Generator<LineMatch> {
  let [aFrom, , bFrom] = ranges;
  const [, aTo, , bTo] = ranges;
  const uniqueInB = uniqueLines(b, bFrom, bTo);
  const anchors: LineMatch[] = [];
  for (const [line, inA] of uniqueLines(a, aFrom, aTo)) {
    const inB = uniqueInB.get(line);
    if (inA !== undefined && inB !== undefined) anchors.push({ a: inA, b: inB, size: 1 });
  }
  for (const anchor of longestOrderedChain(anchors)) {
    yield* alignedMatches(a, b, [aFrom, anchor.a, bFrom, anchor.b]);
    yield anchor;
    aFrom = anchor.a + 1;
    bFrom = anchor.b + 1;
  }
  yield* alignedMatches(a, b, [aFrom, aTo, bFrom, bTo]);
}
