import type { Clock } from '../../base/clock.ts';
import { UntilRollback } from '../../base/rollbacks.ts';
import {
  type PressureKind,
  pressureKinds,
  signals,
  type Supplies,
  type Threshold,
  thresholdAmount,
} from './thresholds.ts';

export type Pressure = Readonly<Record<PressureKind, boolean>>;

export interface PressureEvaluation {
  /** The conditions of the node. */
  readonly pressure: Pressure;
  /** The thresholds for which pods must be evicted now. */
  readonly starved: readonly Threshold[];
}

/**
 * Evaluates eviction thresholds.
 *
 * A condition is set as soon as a hard or soft threshold is met, and stays set for the transition period to prevent
 * flapping. Pods are evicted after the threshold's grace period, until the threshold plus `reclaim` is available.
 */
export class NodePressure {
  readonly #clock: Clock;
  readonly #thresholds: readonly Threshold[];
  readonly #transitionMs: number;
  readonly #passedSinceMs = new UntilRollback(() => new Map<Threshold, number>());
  readonly #lastMs = new UntilRollback(() => new Map<PressureKind, number>());
  #starved: readonly Threshold[] = [];
  constructor(clock: Clock, limits: readonly Threshold[], transitionMs: number) {
    this.#clock = clock;
    this.#thresholds = limits;
    this.#transitionMs = transitionMs;
  }

  /** Evaluates new observations. Unknown signals are skipped. */
  evaluate(supplies: Supplies): PressureEvaluation {
    const nowMs = this.#clock.monotonicMs();
    const passed = this.#thresholds.filter(
      (threshold) =>
        isPassed(threshold, supplies) || (this.#starved.includes(threshold) && !isOver(threshold, supplies)),
    );
    for (const threshold of this.#thresholds) {
      if (!passed.includes(threshold)) this.#passedSinceMs.value.delete(threshold);
      else if (!this.#passedSinceMs.value.has(threshold)) this.#passedSinceMs.value.set(threshold, nowMs);
    }
    for (const { signal } of passed) this.#lastMs.value.set(signals[signal].pressure, nowMs);
    this.#starved = passed.filter(
      (threshold) => nowMs - (this.#passedSinceMs.value.get(threshold) ?? nowMs) >= threshold.graceMs,
    );
    const holds = (kind: PressureKind): boolean =>
      passed.some(({ signal }) => signals[signal].pressure === kind) ||
      nowMs - (this.#lastMs.value.get(kind) ?? -Infinity) < this.#transitionMs;
    return {
      pressure: Object.fromEntries(pressureKinds.map((kind) => [kind, holds(kind)])) as Pressure,
      starved: this.#starved,
    };
  }

  /** Whether enough is available that no pod needs to be evicted. */
  isRelieved(supplies: Supplies): boolean {
    return this.#thresholds.every((threshold) => isOver(threshold, supplies));
  }
}

/** Whether the available amount is below the threshold. */
export function isPassed({ signal, amount }: Threshold, supplies: Supplies): boolean {
  const supply = supplies[signal];
  return supply !== undefined && supply.available < thresholdAmount(amount, supply.capacity);
}

/** Whether the threshold plus the minimum reclaim is available. */
export function isOver({ signal, amount, reclaim }: Threshold, supplies: Supplies): boolean {
  const supply = supplies[signal];
  return (
    supply === undefined ||
    supply.available >= thresholdAmount(amount, supply.capacity) + thresholdAmount(reclaim, supply.capacity)
  );
}
