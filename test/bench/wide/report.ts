/** Puts each row beside its peer, and orders the rows from worst to best. */
import type { Row, Timing } from './contracts.ts';

/** The rows of the sides that this checkout is compared with. */
export interface Baselines {
  readonly upstream: readonly Row[];
  readonly checkout: readonly Row[];
}

interface Comparison {
  readonly row: Row;
  readonly peer: Timing | undefined;
  readonly checkout: Timing | undefined;
}

function timingOfSide(name: keyof Baselines, baselines: Baselines, id: string): Timing | undefined {
  const row = baselines[name].find((other) => other.id === id);
  return row !== undefined && 'seconds' in row ? { name, seconds: row.seconds } : undefined;
}

function compare(row: Row, baselines: Baselines): Comparison {
  const checkout = timingOfSide('checkout', baselines, row.id);
  const ownPeer = 'peer' in row ? row.peer : undefined;
  return { row, checkout, peer: ownPeer ?? timingOfSide('upstream', baselines, row.id) ?? checkout };
}

/** Failures come first. Rows without a peer come last, the slowest of them first. */
function badness({ row, peer }: Comparison): number {
  if ('error' in row) return Number.MAX_VALUE;
  return peer === undefined ? -1 / row.seconds : row.seconds / peer.seconds;
}

function tableLine(numbers: readonly string[], peer: string, id: string, title: string): string {
  return `${numbers.map((text) => text.padStart(9)).join('')}  ${peer.padEnd(15)}${id.padEnd(34)}${title}`;
}

function comparisonLine({ row, peer, checkout }: Comparison, hasCheckout: boolean): string {
  if ('error' in row) return `   FAILED  ${row.id}: ${row.title}: ${row.error}`;
  const ratio = (other: Timing | undefined): string => (other ? (row.seconds / other.seconds).toFixed(2) : '');
  const numbers = [ratio(peer), ...(hasCheckout ? [ratio(checkout)] : []), row.seconds.toFixed(3)];
  return tableLine([...numbers, peer?.seconds.toFixed(3) ?? ''], peer?.name ?? '', row.id, row.title);
}

export function rankedTable(rows: readonly Row[], baselines: Baselines): readonly string[] {
  const hasCheckout = baselines.checkout.length > 0;
  const comparisons = rows.map((row) => compare(row, baselines)).toSorted((a, b) => badness(b) - badness(a));
  return [
    tableLine(['ratio', ...(hasCheckout ? ['checkout'] : []), 'seconds', "peer's"], 'peer', 'row', ''),
    ...comparisons.map((comparison) => comparisonLine(comparison, hasCheckout)),
  ];
}
