import { attempt } from '../../../../base/errors.ts';
import { textsOf } from '../../../../base/json.ts';

/** Holds a JSON array of lesson IDs. */
const storeKey = 'coxswain-lessons-solved';

/** The lessons that were solved in this browser. If it blocks storage, they are kept in memory. */
export class SolvedLessons {
  readonly #ids: Set<string>;

  constructor() {
    this.#ids = new Set(readIds());
  }

  has(id: string): boolean {
    return this.#ids.has(id);
  }

  add(id: string): void {
    // Merge the lessons that other tabs have solved.
    for (const known of [...readIds(), id]) this.#ids.add(known);
    try {
      localStorage.setItem(storeKey, JSON.stringify([...this.#ids]));
    } catch {
      // The browser blocks storage for this site.
    }
  }
}

function readIds(): readonly string[] {
  return textsOf(attempt((): unknown => JSON.parse(localStorage.getItem(storeKey) ?? '[]')));
}
