import { setTimeout as delay } from 'node:timers/promises';
import { canonicalJson } from '../../../../pkg/api/hash.ts';
import type { JsonValue } from '../../../../pkg/base/json.ts';
import { compareStates, type StateDifference } from './compare-states.ts';
import type { Family } from './history.ts';
import type { Plane } from './plane.ts';
import type { View } from './view.ts';

/** A history on one control plane. */
export interface Side {
  readonly plane: Plane;
  readonly view: View;
  /** The status of each request that a step has sent. */
  readonly statuses: number[];
}

export type Sides = readonly [upstream: Side, coxswain: Side];

const pollIntervalMs = 250;
/** States that keep changing for this long, beyond the family's patience, are reported. */
const restlessMs = 90_000;

/** Equal states count after a short quiet period. Events get longer, and different objects time for a back-off. */
function requiredQuiet(
  differences: readonly StateDifference[],
  family: Family,
): { readonly ms: number; readonly roundTrips: number } {
  const { quietMs = 2300, patienceMs = 13_000 } = family;
  if (differences.length === 0) return { ms: quietMs, roundTrips: 2 };
  if (differences.every(({ signature }) => signature.startsWith('event'))) return { ms: quietMs + 3000, roundTrips: 4 };
  return { ms: patienceMs, roundTrips: 8 };
}

/**
 * Waits until neither side has changed for a while, during which both have answered other changes, and returns their
 * differences. It waits longer for those that are `isNew`.
 */
export async function settledDifferences(
  sides: Sides,
  family: Family,
  isNew: (difference: StateDifference) => boolean,
): Promise<readonly StateDifference[]> {
  const [upstream, coxswain] = sides;
  const startMs = performance.now();
  let versions = '';
  let states = '';
  let differences: readonly StateDifference[] = [];
  let quietSinceMs = startMs;
  let earlierRoundTrips: readonly number[] = [];
  for (;;) {
    const currentVersions = `${upstream.view.version} ${coxswain.view.version}`;
    if (currentVersions !== versions) {
      versions = currentVersions;
      const pair = [upstream.view.state(), coxswain.view.state()] as const;
      // A repeated event changes an object, but not the state.
      const currentStates = canonicalJson(pair as unknown as JsonValue);
      if (currentStates !== states) {
        states = currentStates;
        differences = compareStates(...pair);
        quietSinceMs = performance.now();
        earlierRoundTrips = sides.map(({ plane }) => plane.roundTrips);
      }
    }
    const quiet = requiredQuiet(differences.filter(isNew), family);
    const haveAnswered = sides.every(
      ({ plane }, index) => plane.roundTrips - (earlierRoundTrips[index] ?? 0) >= quiet.roundTrips,
    );
    if (haveAnswered && performance.now() - quietSinceMs > quiet.ms) return differences;
    if (performance.now() - startMs > quiet.ms + restlessMs) {
      const detail = `The views have seen ${upstream.view.version} changes upstream, and ${coxswain.view.version} in Coxswain.`;
      return [...differences, { signature: 'never settles', detail, isFinal: true }];
    }
    await delay(pollIntervalMs);
  }
}
