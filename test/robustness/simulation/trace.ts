const keptMax = 400;

interface Line {
  readonly at: number;
  readonly kind: string;
  readonly a: number;
  readonly b: number;
  readonly c: number;
  readonly text: string;
}

/**
 * Records the events of a run: a hash of all, and the text of the last ones. Two runs of one seed have the same hash.
 */
export class Trace {
  readonly #lines: Line[] = [];
  readonly #kinds = new Map<string, number>();
  #next = 0;
  #hash = 0x811c9dc5;
  note(at: number, kind: string, a = 0, b = 0, c = 0, text = ''): void {
    let code = this.#kinds.get(kind);
    if (code === undefined) {
      code = this.#kinds.size + 1;
      this.#kinds.set(kind, code);
    }
    let hash = this.#hash;
    hash = Math.imul(hash ^ Math.round(at * 1000), 0x01000193);
    hash = Math.imul(hash ^ code, 0x01000193);
    hash = Math.imul(hash ^ a, 0x01000193);
    hash = Math.imul(hash ^ b, 0x01000193);
    hash = Math.imul(hash ^ c, 0x01000193);
    for (let i = 0; i < text.length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), 0x01000193);
    this.#hash = hash ^ (hash >>> 15);
    this.#lines[this.#next % keptMax] = { at, kind, a, b, c, text };
    this.#next++;
  }
  get hash(): string {
    return (this.#hash >>> 0).toString(16).padStart(8, '0');
  }
  /** Returns the newest lines, oldest first. Timers and turns of the event loop are included only with `everything`. */
  last(count: number, everything = false): string[] {
    const from = Math.max(0, this.#next - keptMax);
    const lines: string[] = [];
    for (let i = from; i < this.#next; i++) {
      const { at, kind, a, b, c, text } = this.#lines[i % keptMax] as Line;
      if (!everything && (kind === 'timer' || kind === 'turn')) continue;
      lines.push(`${at.toFixed(3).padStart(12)} ${kind} ${[a, b, c].join(' ')} ${text}`.trimEnd());
    }
    return lines.slice(-count);
  }
}
