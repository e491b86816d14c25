import type { SchedulingOutcome as Verdict, Step } from '../../base/tracing/step.ts';
import type { ObjectId } from './change.ts';

/** The maximum number of steps. The oldest are dropped first. */
const stepsMax = 50_000;

const revisionsOf = ({ revision, wrote = [] }: Step): readonly number[] =>
  revision === undefined ? wrote : [revision, ...wrote];

/** The trace steps that Coxswain's components reported. Empty for other clusters. */
export class Steps {
  #all: Step[] = [];
  readonly #byRevision = new Map<number, Step[]>();
  readonly #byHeard = new Map<number, Step[]>();

  add(step: Step): void {
    this.#all.push(step);
    const keep = (map: Map<number, Step[]>, revision: number | undefined): void => {
      if (revision !== undefined) map.set(revision, [...(map.get(revision) ?? []), step]);
    };
    for (const revision of revisionsOf(step)) keep(this.#byRevision, revision);
    keep(this.#byHeard, step.heard);
    if (this.#all.length <= stepsMax) return;
    for (const old of this.#all.splice(0, stepsMax / 10)) {
      for (const revision of revisionsOf(old)) this.#byRevision.delete(revision);
      if (old.heard !== undefined) this.#byHeard.delete(old.heard);
    }
  }

  get all(): readonly Step[] {
    return this.#all;
  }

  /** Returns the steps that led to a write. */
  ofRevision(revision: number): readonly Step[] {
    return this.#byRevision.get(revision) ?? [];
  }

  /** Returns the steps that the watch event for a revision triggered. */
  heardOf(revision: number): readonly Step[] {
    return this.#byHeard.get(revision) ?? [];
  }

  /** Returns the last scheduling result for a pod at or before `time`, or else the first one after it. */
  schedulingOutcomeOf(pod: ObjectId, time: number): Verdict | undefined {
    const own = this.#all.filter(({ object, verdict }) => object === pod && verdict !== undefined);
    return (own.findLast(({ at }) => at <= time) ?? own[0])?.verdict;
  }
}
