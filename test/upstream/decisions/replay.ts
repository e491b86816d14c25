import { textOf } from './compare.ts';
import { comparisonOf, type Bench, type Recording } from './comparison.ts';
import { findKnown, type KnownDifference } from '../known-difference.ts';
import type { DifferingPart } from './known-differences/in-part.ts';

export interface Difference {
  readonly part: string;
  readonly ours: string;
  readonly upstream: string;
}

export type Verdict =
  | { readonly kind: 'agrees' }
  | { readonly kind: 'known'; readonly reasons: readonly string[] }
  | { readonly kind: 'differs'; readonly differences: readonly Difference[] };

/** Compares with each recorded result, and returns the closest match. */
export async function replay(
  recording: Recording,
  { comparisons }: Bench,
  known: readonly KnownDifference<DifferingPart>[],
): Promise<Verdict> {
  const compare = comparisonOf(recording.fn, comparisons);
  if (compare === undefined) return failure('no comparison', `none for ${recording.fn}`);
  let nearest: readonly Difference[] | undefined;
  for (const out of [recording.out, ...(recording.also ?? [])]) {
    let differences: readonly Difference[];
    try {
      differences = differencesOf(await compare(structuredClone(recording.in), out));
    } catch (error) {
      return failure('an error', String(error instanceof Error ? error.stack : error));
    }
    if (differences.length === 0) return { kind: 'agrees' };
    if (nearest === undefined || differences.length < nearest.length) nearest = differences;
  }
  const differences = nearest ?? [];
  const reasons = differences.flatMap((difference) => findKnown(known, { recording, ...difference })?.reason ?? []);
  return reasons.length === differences.length ? { kind: 'known', reasons } : { kind: 'differs', differences };
}

function failure(part: string, ours: string): Verdict {
  return { kind: 'differs', differences: [{ part, ours, upstream: 'an answer' }] };
}

function differencesOf(parts: Awaited<ReturnType<Bench['comparisons'][string]>>): readonly Difference[] {
  return Object.entries(parts)
    .map(([part, [ours, upstream]]) => ({ part, ours: textOf(ours), upstream: textOf(upstream) }))
    .filter(({ ours, upstream }) => ours !== upstream);
}
