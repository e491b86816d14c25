import type { ObjectId } from '../../recording/history/change.ts';
import type { History } from '../../recording/history/history.ts';
import type { ClusterState } from '../../recording/history/cluster-state.ts';
import type { Text } from './language.ts';
import { modelOf, type Model } from './model.ts';
import type { Problem } from './problems.ts';

export interface ProblemInterval {
  /** The trouble's key. */
  readonly key: string;
  /** What did not run. */
  readonly workload: ObjectId;
  readonly sentence: Text;
  readonly from: number;
  /** Undefined while it lasts. */
  readonly to: number | undefined;
}

/** Changes that follow one another as quickly as this are looked at together: what is over by then troubled nobody. */
const stepMs = 250;

/**
 * When anything that "Why" knows was in trouble. Finds it by walking through a history, a few changes with each step, so
 * that whoever has something better to do can stop at any time.
 */
export class ProblemIntervals {
  readonly #history: History;
  readonly #problemsOf: (model: Model) => readonly Problem[];
  #begun = -1;
  /** The last change that was looked at, and how many there were with it. */
  #revision = 0;
  #count = 0;
  #model: Model | undefined;
  #open = new Map<string, ProblemInterval>();
  #over: ProblemInterval[] = [];

  constructor(history: History, problemsOf: (model: Model) => readonly Problem[]) {
    this.#history = history;
    this.#problemsOf = problemsOf;
  }

  /** The earliest first. */
  get times(): readonly ProblemInterval[] {
    return [...this.#over, ...this.#open.values()].sort((a, b) => a.from - b.from);
  }

  /** Looks at the next changes before `until`. False if there are none. */
  step(until: number): boolean {
    this.#findPlace();
    const { changes, start } = this.#history;
    const first = changes[this.#count];
    if (this.#model === undefined) {
      this.#look(start, first?.at ?? until);
      return true;
    }
    if (first === undefined || first.at + stepMs > until) return false;
    const next = changes.slice(this.#count, this.#history.countAt(first.at + stepMs));
    const last = next.at(-1) ?? first;
    this.#look(this.#model.cluster.with(next.map(({ id, after }) => [id, after] as const)), last.at);
    this.#count += next.length;
    this.#revision = last.revision;
    return true;
  }

  /** The oldest changes are forgotten at times. If others came among those that were looked at, all begins anew. */
  #findPlace(): void {
    const count = this.#history.countOfRevision(this.#revision);
    if (this.#begun === this.#history.generation && count <= this.#count) {
      this.#count = count;
      return;
    }
    this.#begun = this.#history.generation;
    this.#model = undefined;
    this.#count = 0;
    this.#revision = 0;
    this.#open = new Map();
    this.#over = [];
  }

  #look(cluster: ClusterState, at: number): void {
    const isFirst = this.#model === undefined;
    this.#model = modelOf(cluster, this.#model);
    const open = new Map<string, ProblemInterval>();
    for (const { key, workload, sentence, since } of this.#problemsOf(this.#model)) {
      const from = isFirst ? Math.min(at, since ?? at) : at;
      open.set(key, this.#open.get(key) ?? { key, workload, sentence, from, to: undefined });
    }
    for (const [key, time] of this.#open) if (!open.has(key)) this.#over.push({ ...time, to: at });
    this.#open = open;
  }
}
