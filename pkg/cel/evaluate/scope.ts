import type { Step } from './frame.ts';

interface Local {
  readonly name: string;
  readonly slot: number;
  /** Computes the value when the variable is first read. */
  readonly init: Step | undefined;
}

/**
 * Assigns each variable of an expression a slot in the frame. An inner variable hides an outer one of the same name.
 */
export class Scope {
  readonly #globals = new Map<string, number>();
  readonly #locals: Local[] = [];
  #slots = 0;

  get slotCount(): number {
    return this.#slots;
  }

  /** The variables of the environment that the expression reads, with their slots. */
  get globals(): ReadonlyMap<string, number> {
    return this.#globals;
  }

  push(name: string, init?: Step): number {
    const slot = this.#slots++;
    this.#locals.push({ name, slot, init });
    return slot;
  }

  pop(): void {
    this.#locals.pop();
  }

  local(name: string): Local | undefined {
    return this.#locals.findLast((local) => local.name === name);
  }

  global(name: string): number {
    const known = this.#globals.get(name);
    if (known !== undefined) return known;
    const slot = this.#slots++;
    this.#globals.set(name, slot);
    return slot;
  }
}
