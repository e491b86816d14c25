import type { ObjectId } from '../../recording/history/change.ts';
import type { History } from '../../recording/history/history.ts';
import type { World } from '../../recording/history/cluster-state.ts';
import type { Text } from './language.ts';
import { modelOf, type Model } from './model.ts';
import type { Trouble } from './problems.ts';

export interface TroubleTime {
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
export class TroubleTimes {
  readonly #history: History;
  readonly #troublesOf: (model: Model) => readonly Trouble[];
  #begun = -1;
  /** The last change that was looked at, and how many there were with it. */
  #revision = 0;
  #count = 0;
  #model: Model | undefined;
  #open = new Map<string, TroubleTime>();
  #over: TroubleTime[] = [];

  constructor(history: History, troublesOf: (model: Model) => readonly Trouble[]) {
    this.#history = history;
    this.#troublesOf = troublesOf;
  }

  /** The earliest first. */
  get times(): readonly TroubleTime[] {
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
    this.#look(this.#model.world.with(next.map(({ id, after }) => [id, after] as const)), last.at);
    this.#count += next.length;
    this.#revision = last.revision;
    return true;
  }

  /** The oldest changes are forgotten at times. If others came among those that were looked at, all begins anew. */
  #findPlace(): void {
    const count = this.#history.countOfRevision(this.#revision);
    if (this.#begun === this.#history.begun && count <= this.#count) {
      this.#count = count;
      return;
    }
    this.#begun = this.#history.begun;
    this.#model = undefined;
    this.#count = 0;
    this.#revision = 0;
    this.#open = new Map();
    this.#over = [];
  }

  #look(world: World, at: number): void {
    const isFirst = this.#model === undefined;
    this.#model = modelOf(world, this.#model);
    const open = new Map<string, TroubleTime>();
    for (const { key, workload, sentence, since } of this.#troublesOf(this.#model)) {
      const from = isFirst ? Math.min(at, since ?? at) : at;
      open.set(key, this.#open.get(key) ?? { key, workload, sentence, from, to: undefined });
    }
    for (const [key, time] of this.#open) if (!open.has(key)) this.#over.push({ ...time, to: at });
    this.#open = open;
  }
}
