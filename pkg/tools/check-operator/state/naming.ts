const word = /[^-./ :]+/g;

/**
 * Recognizes names that the operator makes up at random. Such a name has words that do not occur in every reference run,
 * and they are replaced with `*`.
 */
export class Naming {
  readonly #stableWords: ReadonlySet<string>;
  readonly #patterns: ReadonlySet<string>;
  /** `runs` has the object IDs of each reference run. */
  constructor(runs: readonly (readonly string[])[]) {
    const [first = [], ...others] = runs.map((ids) => new Set(ids.flatMap((id) => id.match(word) ?? [])));
    this.#stableWords = new Set([...first].filter((one) => others.every((words) => words.has(one))));
    this.#patterns = new Set(runs.flat().map((id) => this.pattern(id)));
  }

  /** Masks every unknown word of the name. */
  pattern(id: string): string {
    const nameStart = id.indexOf(' ');
    const name = id.slice(nameStart).replaceAll(word, (one) => (this.#stableWords.has(one) ? one : '*'));
    // A UID is several words.
    return id.slice(0, nameStart) + name.replaceAll(/\*(?:[-.]\*)+/g, '*');
  }

  /** Masks the ID if the reference runs have objects with that pattern. */
  normalize(id: string): string {
    const pattern = this.pattern(id);
    return this.#patterns.has(pattern) ? pattern : id;
  }
}
