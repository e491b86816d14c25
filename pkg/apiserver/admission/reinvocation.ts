import type { JsonObject } from '../../base/json.ts';
import type { MutationRounds } from '../contracts/admission-plugin.ts';
import { sameJson } from '../../base/same-json.ts';

interface ReinvocationState {
  /** IDs with reinvocationPolicy IfNeeded that have been invoked since the object last changed. */
  readonly invoked: Set<string>;
  /** IDs that were invoked before a change and must be reinvoked. */
  readonly pending: Set<string>;
  /** The plugin's output object from the first round. */
  output: JsonObject | undefined;
}

/**
 * Decides which webhooks or policies run in the second round. When the object changes, whether by one of them or by
 * another plugin between rounds, all that ran earlier with reinvocationPolicy IfNeeded are reinvoked. One that did not
 * run in the first round does not run in the second.
 */
export class Reinvocation {
  readonly #rounds: MutationRounds | undefined;
  readonly #state: ReinvocationState;
  private constructor(rounds: MutationRounds | undefined, state: ReinvocationState) {
    this.#rounds = rounds;
    this.#state = state;
  }

  static of(plugin: string, rounds: MutationRounds | undefined, object: JsonObject | undefined): Reinvocation {
    const known = rounds?.state.get(plugin) as ReinvocationState | undefined;
    const state = known ?? { invoked: new Set(), pending: new Set(), output: undefined };
    rounds?.state.set(plugin, state);
    const reinvocation = new Reinvocation(rounds, state);
    if (rounds?.round === 1 && known !== undefined && !sameJson(known.output, object)) reinvocation.#requireAll();
    return reinvocation;
  }

  mayRun(id: string): boolean {
    return this.#rounds?.round !== 1 || this.#state.pending.has(id);
  }

  /** Records that the current webhook or policy has changed the object. */
  changed(): void {
    this.#requireAll();
    if (this.#rounds?.round === 0) this.#rounds.reinvoke = true;
  }

  markInvoked(id: string): void {
    this.#state.invoked.add(id);
  }

  setOutput(object: JsonObject | undefined): void {
    this.#state.output = object;
  }

  #requireAll(): void {
    for (const id of this.#state.invoked) this.#state.pending.add(id);
    this.#state.invoked.clear();
  }
}
