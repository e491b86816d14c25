import { SeededRandom } from '../../../pkg/base/random.ts';
import { inputBytesMax, mutateBytes, pick } from './mutate.ts';
import type { Target } from './target.ts';

const discoveredMax = 2000;

/** Removes the parts of a description that only repeat the input. */
function signature(description: string): string {
  return description
    .slice(0, 300)
    .replaceAll(/"[^"]*"|'[^']*'|\d+|\n.*/g, '')
    .slice(0, 60);
}

/** Generates the inputs of one target. The sequence depends only on the seed and on the target's results. */
export class Campaign {
  readonly #target: Target;
  readonly #random: SeededRandom;
  readonly #tokens: readonly Buffer[];
  readonly #signatures = new Set<string>();
  /** Inputs that gave a new kind of result. */
  readonly #discovered: Buffer[] = [];
  constructor(target: Target, seed: number) {
    this.#target = target;
    this.#random = new SeededRandom(seed);
    this.#tokens = target.tokens.map((token) => Buffer.from(token));
  }

  next(): Buffer {
    const { seeds, mutate } = this.#target;
    const random = this.#random;
    let input = pick(this.#discovered.length > 0 && random.next() < 0.4 ? this.#discovered : seeds, random);
    if (mutate === undefined || random.next() < 0.3) return mutateBytes(input, this.#tokens, seeds, random);
    do input = mutate(input, random);
    while (random.next() < 0.5);
    return input.subarray(0, inputBytesMax);
  }

  learn(input: Buffer, description: string): void {
    if (this.#discovered.length >= discoveredMax || input.length > 4096) return;
    const key = signature(description);
    if (this.#signatures.has(key)) return;
    this.#signatures.add(key);
    this.#discovered.push(input);
  }
}
