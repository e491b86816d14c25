/** Puts each row beside its peer, and orders the rows from worst to best. */
import { must } from '../../../pkg/base/assert.ts';
import type { Row, Timing } from './contracts.ts';

/** The rows of the sides that this checkout is compared with. */
interface Baselines {
  readonly upstream: readonly Row[];
  readonly checkout: readonly Row[];
}

export interface Round extends Baselines {
  readonly rows: readonly Row[];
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

const worstFirst = (a: Comparison, b: Comparison): number => badness(b) - badness(a);

/** Of the rounds of one row, returns a failure, or else the round with the median ratio. */
function typicalRound(comparisons: readonly Comparison[]): Comparison {
  const ranked = comparisons.toSorted(worstFirst);
  const middle = ranked[Math.floor((ranked.length - 1) / 2)];
  return ranked.find(({ row }) => 'error' in row) ?? must(middle, 'a row has a round');
}

export function rankedTable(rounds: readonly Round[]): readonly string[] {
  const hasCheckout = rounds.some(({ checkout }) => checkout.length > 0);
  const everyRound = rounds.flatMap((round) => round.rows.map((row) => compare(row, round)));
  const byId = Map.groupBy(everyRound, ({ row }) => row.id);
  const comparisons = [...byId.values()].map(typicalRound).toSorted(worstFirst);
  return [
    tableLine(['ratio', ...(hasCheckout ? ['checkout'] : []), 'seconds', "peer's"], 'peer', 'row', ''),
    ...comparisons.map((comparison) => comparisonLine(comparison, hasCheckout)),
  ];
}
