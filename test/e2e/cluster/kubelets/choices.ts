import { randomInt, SeededRandom } from '../../../../pkg/base/random.ts';

/** The seeded decisions of one generated pod. */
export class Choices {
  readonly #random: SeededRandom;
  constructor(seed: number) {
    this.#random = new SeededRandom(seed);
  }

  chance(probability: number): boolean {
    return this.#random.next() < probability;
  }
  one<const T>(...values: readonly T[]): T {
    return values[randomInt(this.#random, 0, values.length)] as T;
  }
  /** Keeps each value with this probability. */
  some<const T>(probability: number, ...values: readonly T[]): readonly T[] {
    return values.filter(() => this.chance(probability));
  }
  /** Returns the fields with this probability, for spreading into an object. */
  maybe<const T extends object>(probability: number, fields: T): T | undefined {
    return this.chance(probability) ? fields : undefined;
  }
}
