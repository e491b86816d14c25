import { median } from '../support/median.ts';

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

const pointsMin = 12;
/** Bounds the number of pairs in a fit. */
const fittedPointsMax = 400;

/**
 * Tests whether a series levels off. The first third is warm-up. The series is growing if the rest rises by more than
 * the tolerance, and is still rising in the last third, so that an earlier step is not a leak.
 */
export function trendOf(points: readonly Point[], { absolute, relative }: Tolerance): Trend {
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
