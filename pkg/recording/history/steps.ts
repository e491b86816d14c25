import type { SchedulingOutcome as Verdict, Step } from '../../base/step.ts';
import type { ObjectId } from './change.ts';

/** The number of steps that are kept; the oldest go first. */
const stepsMax = 50_000;

const revisionsOf = ({ revision, wrote = [] }: Step): readonly number[] =>
  revision === undefined ? wrote : [revision, ...wrote];

/** What the cluster's processes told about their work. Empty for processes that do not tell. */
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

  /** The steps that led to one write. */
  ofRevision(revision: number): readonly Step[] {
    return this.#byRevision.get(revision) ?? [];
  }

  /** The steps that the news of one write set off. */
  heardOf(revision: number): readonly Step[] {
    return this.#byHeard.get(revision) ?? [];
  }

  /** What the scheduler last said about a pod before this time, or first after it. */
  schedulingOutcomeOf(pod: ObjectId, time: number): Verdict | undefined {
    const own = this.#all.filter(({ object, verdict }) => object === pod && verdict !== undefined);
    return (own.findLast(({ at }) => at <= time) ?? own[0])?.verdict;
  }
}
