import type { KubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { KnownCounts } from '../known-difference.ts';
import type { Difference } from './compare.ts';
import { knownDifference } from './known-differences.ts';
import type { Answer, Step } from './step.ts';

/** A case whose last step differs. */
export interface Finding extends Difference {
  /** The part, the seed and the number of the case. */
  readonly origin: string;
  /** How many requests the run had compared. */
  readonly requests: number;
  /** Empty for a history, which its origin determines. */
  readonly steps: readonly Step[];
  readonly upstream?: Answer | undefined;
}

/** A difference may depend on timing, so several cases of a signature get the chance to repeat it. */
const samplesMax = 3;
/** In a usual run, upstream fails on 1% of the requests, and accepts 60%. */
const failedShareMax = 0.05;
const acceptedShareMin = 0.2;
/** Ties and races make a few histories differ by chance. */
const unrepeatableShareMax = 0.2;

/** Counts the requests of a run, and sorts their differences into known and new ones. */
export class Findings {
  requests = 0;
  accepted = 0;
  /** Requests to which upstream responded with 5xx. They are not compared. */
  failed = 0;
  histories = 0;
  settledStates = 0;
  /** The histories that differed in one of three runs. */
  readonly unrepeatable: string[] = [];
  readonly knownCounts = new KnownCounts();
  readonly #samples = new Map<string, Finding[]>();
  readonly #taken = new Set<string>();
  readonly #version: KubernetesVersion;
  readonly #onNew: (finding: Finding) => void;
  /** `onNew` gets the first case of each signature, before it is repeated or minimized. */
  constructor(version: KubernetesVersion, onNew: (finding: Finding) => void) {
    this.#version = version;
    this.#onNew = onNew;
  }

  add(differences: readonly Difference[], origin: string, steps: readonly Step[], upstream?: Answer): void {
    const unknown = differences.filter((difference) => {
      const known = knownDifference(difference, { version: this.#version, steps, upstream: upstream?.text });
      if (known !== undefined) this.knownCounts.add(known.reason);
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

  countRequest(upstreamStatus: number): void {
    this.requests++;
    if (upstreamStatus < 300) this.accepted++;
    if (upstreamStatus >= 500) this.failed++;
  }

  /** Returns why the run has compared too little to pass, even without a difference. */
  blindSpots(expectsHistories: boolean): readonly string[] {
    const { requests, accepted, failed, histories, unrepeatable } = this;
    const spots: string[] = [];
    if (requests + histories === 0 || (expectsHistories && histories === 0)) spots.push('A part compared nothing.');
    if (failed > requests * failedShareMax) spots.push(`Upstream failed on ${failed} of ${requests} requests.`);
    if (accepted < requests * acceptedShareMin)
      spots.push(`Upstream accepted only ${accepted} of ${requests} requests.`);
    if (unrepeatable.length > Math.ceil(histories * unrepeatableShareMax)) {
      spots.push(`${unrepeatable.length} of ${histories} histories differed in only one run.`);
    }
    return spots;
  }

  /** Returns the cases of each signature that is new since the last call. */
  takeNew(): readonly (readonly Finding[])[] {
    const samples = [...this.#samples.values()];
    for (const signature of this.#samples.keys()) this.#taken.add(signature);
    this.#samples.clear();
    return samples;
  }
}
