/** The value of an object; undefined if it does not exist. */
type State = number | undefined;

/** Tracks which states each object can have, given the writes that were acknowledged and those that may have run. */
export class Ledger {
  readonly #possible = new Map<string, Set<State>>();
  readonly losses: string[] = [];
  acknowledged = 0;

  #states(name: string): Set<State> {
    const states = this.#possible.get(name) ?? new Set([undefined]);
    this.#possible.set(name, states);
    return states;
  }

  /** Call this before the write is sent, because it can take effect without a response. */
  attempt(name: string, state: State): void {
    this.#states(name).add(state);
  }

  /** Writes have preconditions, so no earlier attempt can take effect after this one. */
  acknowledge(name: string, state: State): void {
    this.#possible.set(name, new Set([state]));
    this.acknowledged++;
  }

  /** Records a loss if a consistent read returned a state that an acknowledged write has replaced. */
  observe(name: string, state: State): void {
    const states = this.#states(name);
    if (states.has(state)) return;
    const show = (value: State): string => String(value ?? 'absent');
    this.losses.push(`${name} is ${show(state)}, but should be ${[...states].map(show).join(' or ')}`);
    this.#possible.set(name, new Set([state]));
  }
}
