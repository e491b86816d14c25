import { median } from '../../support/median.ts';

export interface Point {
  readonly seconds: number;
  readonly value: number;
}

/** Growth up to `absolute` plus `relative` times the typical value counts as level. */
export interface Tolerance {
  readonly absolute: number;
  readonly relative: number;
}

export interface Trend {
  readonly verdict: 'level' | 'growing' | 'too short';
  /** The median after the warm-up. */
  readonly typical: number;
  /** The fitted change after the warm-up. */
  readonly growth: number;
  readonly allowed: number;
}

export interface NamedTrend extends Trend {
  readonly name: string;
}

/** Bounds the number of pairs in a fit. */
const fittedPointsMax = 400;

/**
 * Tests whether a series levels off. The first third is warm-up. The series is growing if the rest rises by more than
 * the tolerance, and is still rising in the last third, so that an earlier step is not a leak.
 */
export function trendOf(points: readonly Point[], { absolute, relative }: Tolerance, pointsMin = 12): Trend {
  const steady = points.slice(Math.floor(points.length / 3));
  const typical = median(steady.map(({ value }) => value)) || 0;
  const allowed = absolute + relative * typical;
  if (points.length < pointsMin) return { verdict: 'too short', typical, growth: 0, allowed };
  const growth = riseOf(steady);
  const lateGrowth = riseOf(steady.slice(Math.floor(steady.length / 2)));
  return { verdict: growth > allowed && lateGrowth > allowed / 4 ? 'growing' : 'level', typical, growth, allowed };
}

/** Returns the rise along the Theil-Sen line, the median of all pairwise slopes, which spikes do not move. */
function riseOf(all: readonly Point[]): number {
  const step = Math.ceil(all.length / fittedPointsMax);
  const points = all.filter((_, index) => index % step === 0);
  const slopes = points.flatMap((first, index) =>
    points.slice(index + 1).map((second) => (second.value - first.value) / (second.seconds - first.seconds)),
  );
  return (median(slopes) || 0) * ((all.at(-1)?.seconds ?? 0) - (all[0]?.seconds ?? 0));
}

export function trendTable(trends: readonly NamedTrend[]): string {
  const row = (name: string, ...cells: readonly string[]): string =>
    `${name.padEnd(40)}${cells.map((cell) => cell.padStart(10)).join('')}\n`;
  const rows = trends.map(({ name, typical, growth, allowed, verdict }) =>
    row(name, ...[typical, growth, allowed].map((value) => String(Math.round(value))), verdict),
  );
  return [row('SERIES', 'TYPICAL', 'GROWTH', 'ALLOWED', 'VERDICT'), ...rows].join('');
}

/** Returns a line for each growing series. */
export function growthFailures(trends: readonly NamedTrend[]): readonly string[] {
  return trends
    .filter(({ verdict }) => verdict === 'growing')
    .map(({ name, growth, allowed }) => `${name} grew by ${growth.toFixed(0)}; ${allowed.toFixed(0)} is allowed`);
}
