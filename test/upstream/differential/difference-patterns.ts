/** A difference and its case, as the texts that the lists of known differences match. */
export interface ObservedDifference {
  /** Its signature and detail, on one line each. */
  readonly difference: string;
  /** The JSON of the request and of the case's earlier writes, with the patches of its webhooks. */
  readonly steps: readonly string[];
  /** Upstream's answer. */
  readonly upstream: string;
}

interface Patterns {
  readonly difference: RegExp;
  readonly steps?: RegExp;
  readonly lastStep?: RegExp;
  readonly upstream?: RegExp;
  /** What the patterns cannot express. */
  readonly condition?: (difference: string, steps: readonly string[], upstream: string) => boolean;
}

/** Returns the step after which the difference appeared. */
export function lastOf(steps: readonly string[]): string {
  return steps.at(-1) ?? '';
}

/** Splits a difference in front of Coxswain's value. */
export function sidesOf(difference: string): { readonly upstream: string; readonly coxswain: string } {
  const [upstream = '', coxswain = ''] = difference.split(', Coxswain ');
  return { upstream, coxswain };
}

/** Returns a predicate that needs all of the patterns to match. */
export function matches(patterns: Patterns): (observed: ObservedDifference) => boolean {
  return ({ difference, steps, upstream }) =>
    patterns.difference.test(difference) &&
    (patterns.steps?.test(steps.join()) ?? true) &&
    (patterns.lastStep?.test(lastOf(steps)) ?? true) &&
    (patterns.upstream?.test(upstream) ?? true) &&
    (patterns.condition?.(difference, steps, upstream) ?? true);
}
