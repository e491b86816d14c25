import type { Clock } from '../../base/clock.ts';
import { sameJson } from '../../base/same-json.ts';
import type { KubeletSettings } from '../settings/config.ts';
import { type PressureEvaluation, NodePressure, type Pressure } from '../node/node-pressure.ts';
import type { Supplies } from '../node/thresholds.ts';
import type { SignalObserver } from './signal-observations.ts';

/** The result of one check. */
export interface PressureFinding extends PressureEvaluation {
  readonly supplies: Supplies;
  /** Whether a node condition has changed. */
  readonly isNews: boolean;
}

/** Observes eviction signals and derives the node's pressure conditions. It does not evict pods. */
export class PressureWatch {
  readonly supplies: SignalObserver;
  readonly #evaluate: NodePressure;
  /** Undefined before the first check. */
  #pressure: Pressure | undefined;
  constructor(
    supplies: SignalObserver,
    settings: Pick<KubeletSettings, 'hardThresholds' | 'softThresholds' | 'pressureTransitionMs'>,
    clock: Clock,
  ) {
    this.supplies = supplies;
    const { hardThresholds, softThresholds, pressureTransitionMs } = settings;
    this.#evaluate = new NodePressure(clock, [...hardThresholds, ...softThresholds], pressureTransitionMs);
  }

  /** The node's conditions as of the last check. */
  get pressure(): Pressure {
    this.#pressure ??= this.#evaluate.evaluate(this.supplies.own()).pressure;
    return this.#pressure;
  }

  async look(): Promise<PressureFinding> {
    const supplies = await this.supplies.all();
    const evaluation = this.#evaluate.evaluate(supplies);
    const isNews = !sameJson(evaluation.pressure, this.#pressure);
    this.#pressure = evaluation.pressure;
    return { ...evaluation, supplies, isNews };
  }

  /** Whether enough is available that no pod needs to be evicted. */
  async isRelieved(): Promise<boolean> {
    return this.#evaluate.isRelieved(await this.supplies.all());
  }
}
