import type { Clock } from '../../base/clock.ts';
import { sameJson } from '../../base/same-json.ts';
import type { KubeletSettings } from '../settings/config.ts';
import { type Judgement, NodePressure, type Pressure } from '../node/node-pressure.ts';
import type { Supplies } from '../node/thresholds.ts';
import type { SignalObserver } from './signal-observations.ts';

/** The result of one check. */
export interface PressureFinding extends Judgement {
  readonly supplies: Supplies;
  /** Whether a node condition has changed. */
  readonly isNews: boolean;
}

/** Observes eviction signals and derives the node's pressure conditions. It does not evict pods. */
export class PressureWatch {
  readonly supplies: SignalObserver;
  readonly #judge: NodePressure;
  /** Undefined before the first check. */
  #pressure: Pressure | undefined;
  constructor(
    supplies: SignalObserver,
    settings: Pick<KubeletSettings, 'hardThresholds' | 'softThresholds' | 'pressureTransitionMs'>,
    clock: Clock,
  ) {
    this.supplies = supplies;
    const { hardThresholds, softThresholds, pressureTransitionMs } = settings;
    this.#judge = new NodePressure(clock, [...hardThresholds, ...softThresholds], pressureTransitionMs);
  }

  /** The node's conditions as of the last check. */
  get pressure(): Pressure {
    this.#pressure ??= this.#judge.judge(this.supplies.own()).pressure;
    return this.#pressure;
  }

  async look(): Promise<PressureFinding> {
    const supplies = await this.supplies.all();
    const judgement = this.#judge.judge(supplies);
    const isNews = !sameJson(judgement.pressure, this.#pressure);
    this.#pressure = judgement.pressure;
    return { ...judgement, supplies, isNews };
  }

  /** Whether enough is available that no pod needs to be evicted. */
  async isRelieved(): Promise<boolean> {
    return this.#judge.isRelieved(await this.supplies.all());
  }
}
