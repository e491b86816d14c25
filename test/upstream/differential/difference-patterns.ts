/** What each side has where the two differ: a JSON value, a message, or one of the words `nothing` and `accepted`. */
export interface AnswerTexts {
  readonly upstream: string;
  readonly coxswain: string;
}

/** A difference and its case, as the texts that the lists of known differences match. */
export interface ObservedDifference extends AnswerTexts {
  /** Its signature and detail, on one line each. */
  readonly difference: string;
  /** The JSON of the request and of the case's earlier writes, with the patches of its webhooks. */
  readonly steps: readonly string[];
  /** Upstream's whole response. A history has none. */
  readonly response?: string;
}

interface Patterns {
  readonly difference: RegExp;
  readonly upstream: RegExp;
  readonly coxswain: RegExp;
  readonly steps?: RegExp;
  readonly lastStep?: RegExp;
  readonly response?: RegExp;
  /** What the patterns cannot express. */
  readonly condition?: (observed: ObservedDifference) => boolean;
}

export const nothing = /^nothing$/;
export const accepted = /^accepted$/;

export function anyOf(...patterns: readonly RegExp[]): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'));
}

/** For a race or a stale value, where each side can have any of the same answers. */
export function onEitherSide(...patterns: readonly RegExp[]): Pick<Patterns, 'upstream' | 'coxswain'> {
  return { upstream: anyOf(...patterns), coxswain: anyOf(...patterns) };
}

/** Returns the step after which the difference appeared. */
export function lastOf(steps: readonly string[]): string {
  return steps.at(-1) ?? '';
}

/** Returns a predicate that needs all of the patterns to match. */
export function matches(patterns: Patterns): (observed: ObservedDifference) => boolean {
  return (observed) => {
    const { difference, upstream, coxswain, steps, response = '' } = observed;
    return (
      patterns.difference.test(difference) &&
      patterns.upstream.test(upstream) &&
      patterns.coxswain.test(coxswain) &&
      (patterns.steps?.test(steps.join()) ?? true) &&
      (patterns.lastStep?.test(lastOf(steps)) ?? true) &&
      (patterns.response?.test(response) ?? true) &&
      (patterns.condition?.(observed) ?? true)
    );
  };
}
