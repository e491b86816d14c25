/** An array of lessons' ids, in the order in which they were solved. */
const storeKey = 'coxswain-lessons-solved';

/** The lessons that were solved in this browser. One that keeps nothing has them until the page is closed. */
export class SolvedLessons {
  readonly #ids: Set<string>;

  constructor() {
    this.#ids = new Set(readIds());
  }

  has(id: string): boolean {
    return this.#ids.has(id);
  }

  add(id: string): void {
    // Another tab may have solved some meanwhile.
    for (const known of [...readIds(), id]) this.#ids.add(known);
    try {
      localStorage.setItem(storeKey, JSON.stringify([...this.#ids]));
    } catch {
      // The browser keeps nothing for this page.
    }
  }
}

function readIds(): readonly string[] {
  try {
    const ids: unknown = JSON.parse(localStorage.getItem(storeKey) ?? '[]');
    return Array.isArray(ids) ? ids.filter((id) => typeof id === 'string') : [];
  } catch {
    return [];
  }
}
