/** The format in which every comparison with upstream lists the differences that remain on purpose. */

/** `Observed` is what a suite knows about one difference that it has found. */
export interface KnownDifference<Observed> {
  /** Says what differs, or why. Reports print it. */
  readonly reason: string;
  /**
   * Checks upstream's answer and Coxswain's, and not only the input. known-differences.test.ts offers each entry
   * nonsense in place of either answer.
   */
  readonly applies: (observed: Observed) => boolean;
}

/** Returns the first entry that explains the difference, or undefined if the difference is new. */
export function findKnown<Observed, Entry extends KnownDifference<Observed>>(
  entries: readonly Entry[],
  observed: Observed,
): Entry | undefined {
  return entries.find((entry) => entry.applies(observed));
}

/** Counts how often a run has met each known difference. */
export class KnownCounts {
  readonly #byReason = new Map<string, number>();

  add(reason: string): void {
    this.#byReason.set(reason, (this.#byReason.get(reason) ?? 0) + 1);
  }

  /** Returns the reasons of the entries that the run has not met. */
  unmet(entries: readonly KnownDifference<never>[]): readonly string[] {
    return [...new Set(entries.map(({ reason }) => reason))].filter((reason) => !this.#byReason.has(reason));
  }

  /** Returns one line for each reason. `entries` are those that the run could have met. */
  report(entries: readonly KnownDifference<never>[]): string {
    const metLines = [...this.#byReason].map(([reason, count]) => `  known (${count}): ${reason}\n`);
    const unmetLines = this.unmet(entries).map((reason) => `  known, but did not occur: ${reason}\n`);
    return [...metLines, ...unmetLines].join('');
  }
}
