import { createHash } from 'node:crypto';
import type { JsonObject } from '../../../../pkg/base/json.ts';
import { randomInt, SeededRandom } from '../../../../pkg/base/random.ts';

/** The random choices of one case. */
export class Dice {
  readonly #random: SeededRandom;
  constructor(seed: string) {
    this.#random = new SeededRandom(createHash('sha256').update(seed).digest().readUInt32BE());
  }

  chance(probability: number): boolean {
    return this.#random.next() < probability;
  }

  pick<T>(choices: readonly T[]): T {
    return choices[randomInt(this.#random, 0, choices.length)] as T;
  }

  /** Includes both ends. */
  int(low: number, high: number): number {
    return randomInt(this.#random, low, high + 1);
  }

  /** Keeps each item with this probability. */
  subset<T>(items: readonly T[], probability = 0.5): readonly T[] {
    return items.filter(() => this.chance(probability));
  }

  /** Calls one of the functions. */
  oneOf<T>(choices: readonly (() => T)[]): T {
    return this.pick(choices)();
  }

  /** Keeps each field with this probability. */
  some(fields: JsonObject, probability = 0.3): JsonObject {
    return Object.fromEntries(Object.entries(fields).filter(() => this.chance(probability)));
  }

  /** Returns a list with one of these lengths. */
  list<T>(lengths: readonly number[], make: (index: number) => T): T[] {
    return Array.from({ length: this.pick(lengths) }, (_, index) => make(index));
  }
}
