import type { Difference } from './compare.ts';
import { knownDifference, type KnownDifference } from './known-differences.ts';
import type { Answer, Step } from './step.ts';

/** A case whose last step differs. */
export interface Finding extends Difference {
  /** The part, the seed and the number of the case. */
  readonly origin: string;
  /** How many requests the run had compared. */
  readonly requests: number;
  readonly steps: readonly Step[];
  readonly upstream?: Answer | undefined;
}

/** A difference may depend on timing, so several cases of a signature get the chance to repeat it. */
const samplesMax = 3;

/** Counts the requests of a run, and sorts their differences into known and new ones. */
export class Findings {
  requests = 0;
  accepted = 0;
  /** Requests to which upstream responded with 5xx. They are not compared, so many of them are a blind spot. */
  failed = 0;
  settledStates = 0;
  readonly knownCounts = new Map<KnownDifference, number>();
  readonly #samples = new Map<string, Finding[]>();
  readonly #taken = new Set<string>();
  readonly #onNew: (finding: Finding) => void;
  /** `onNew` gets the first case of each signature, before it is repeated or minimized. */
  constructor(onNew: (finding: Finding) => void) {
    this.#onNew = onNew;
  }

  add(differences: readonly Difference[], origin: string, steps: readonly Step[], upstream?: Answer): void {
    const unknown = differences.filter((difference) => {
      const known = knownDifference(difference, steps, upstream?.text);
      if (known !== undefined) this.knownCounts.set(known, (this.knownCounts.get(known) ?? 0) + 1);
      return known === undefined;
    });
    // One cause often shows at several places of an object.
    const [first] = unknown;
    if (first === undefined || this.#taken.has(first.signature)) return;
    const samples = this.#samples.get(first.signature) ?? [];
    const finding = { ...first, origin, requests: this.requests, steps, upstream };
    if (samples.length === 0) this.#onNew(finding);
    if (samples.length < samplesMax) samples.push(finding);
    this.#samples.set(first.signature, samples);
  }

  /** Returns the cases of each signature that is new since the last call. */
  takeNew(): readonly (readonly Finding[])[] {
    const samples = [...this.#samples.values()];
    for (const signature of this.#samples.keys()) this.#taken.add(signature);
    this.#samples.clear();
    return samples;
  }
}
