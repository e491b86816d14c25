import type { ObjectId } from '../../history/change.ts';
import type { History } from '../../history/history.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import type { Text } from '../../diagnosis/model/language.ts';
import { modelOf, type Model } from '../../diagnosis/model/model.ts';
import type { DiagnosisOptions, Problem } from '../../diagnosis/problems.ts';

export interface ProblemInterval {
  /** The key of the problem. */
  readonly key: string;
  /** The affected object. */
  readonly workload: ObjectId;
  readonly sentence: Text;
  readonly severity: Problem['severity'];
  readonly from: number;
  /** Undefined while the problem persists. */
  readonly to: number | undefined;
}

/**
 * Returns when a problem began. Its own timestamps restart whenever a container or a pod is replaced, so the history
 * may know an earlier time.
 */
export function problemStart(
  { key, since }: Pick<Problem, 'key' | 'since'>,
  intervals: readonly ProblemInterval[],
  time: number,
): number | undefined {
  const seen = intervals.find((one) => one.key === key && one.from <= time && time < (one.to ?? Infinity));
  return seen === undefined ? since : Math.min(seen.from, since ?? Infinity);
}

type FindProblems = (model: Model, options: DiagnosisOptions) => readonly Problem[];

/** Changes within this window are evaluated together, so shorter problems are ignored. */
const stepMs = 250;

/**
 * Finds the time intervals of all problems in a history. It works in small steps, so that the caller can yield to the
 * browser.
 */
export class ProblemIntervals {
  readonly #history: History;
  readonly #problemsOf: FindProblems;
  #generation = -1;
  /** The revision of the last evaluated change, and the number of changes up to it. */
  #revision = 0;
  #count = 0;
  #model: Model | undefined;
  #open = new Map<string, ProblemInterval>();
  #closed: ProblemInterval[] = [];

  constructor(history: History, problemsOf: FindProblems) {
    this.#history = history;
    this.#problemsOf = problemsOf;
  }

  /** The intervals, sorted by start time. */
  get times(): readonly ProblemInterval[] {
    return [...this.#closed, ...this.#open.values()].sort((a, b) => a.from - b.from);
  }

  /** Evaluates the next changes before `until`. Returns false if there are none. */
  step(until: number): boolean {
    this.#sync();
    const { changes, start } = this.#history;
    const first = changes[this.#count];
    if (this.#model === undefined) {
      this.#evaluate(start, first?.at ?? until);
      return true;
    }
    if (first === undefined || first.at + stepMs > until) return false;
    const next = changes.slice(this.#count, this.#history.countAt(first.at + stepMs));
    const last = next.at(-1) ?? first;
    this.#evaluate(this.#model.cluster.with(next.map(({ id, after }) => [id, after] as const)), last.at);
    this.#count += next.length;
    this.#revision = last.revision;
    return true;
  }

  /** Adjusts the position after old changes were dropped. Starts over if changes were inserted before it. */
  #sync(): void {
    const count = this.#history.countOfRevision(this.#revision);
    if (this.#generation === this.#history.generation && count <= this.#count) {
      this.#count = count;
      return;
    }
    this.#generation = this.#history.generation;
    this.#model = undefined;
    this.#count = 0;
    this.#revision = 0;
    this.#open = new Map();
    this.#closed = [];
  }

  #evaluate(cluster: ClusterState, at: number): void {
    const isFirst = this.#model === undefined;
    this.#model = modelOf(cluster, this.#model);
    const open = new Map<string, ProblemInterval>();
    for (const { key, workload, sentence, severity, since } of this.#problemsOf(this.#model, { now: at })) {
      const from = isFirst ? Math.min(at, since ?? at) : at;
      open.set(key, this.#open.get(key) ?? { key, workload, sentence, severity, from, to: undefined });
    }
    for (const [key, time] of this.#open) if (!open.has(key)) this.#closed.push({ ...time, to: at });
    this.#open = open;
  }
}
