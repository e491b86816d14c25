import type { ObjectId } from '../../history/change.ts';

/** One run of a container. A restart creates a new source. */
export interface LogSource {
  /** The container ID. */
  readonly id: string;
  readonly pod: ObjectId;
  readonly container: string;
}

export interface LogLine {
  /** Unix time in fractional milliseconds, on the node's clock. */
  readonly at: number;
  readonly source: LogSource;
  readonly text: string;
}

/** The limits of one buffer. The oldest lines are dropped first. */
export const linesMax = 50_000;
const charactersMax = 20_000_000;

/** The log lines of several containers, sorted by time. */
export class LogBuffer {
  #lines: LogLine[] = [];
  #characters = 0;
  readonly #sources = new Map<string, { readonly source: LogSource; readonly firstAt: number }>();
  /** The number of lines dropped to stay within the limits. */
  dropped = 0;

  get lines(): readonly LogLine[] {
    return this.#lines;
  }

  /**
   * Returns the sources that had logged by `time`, including those of deleted pods, in the order in which they were
   * read.
   */
  sourcesUntil(time: number): readonly LogSource[] {
    return [...this.#sources.values()].filter(({ firstAt }) => firstAt <= time).map(({ source }) => source);
  }

  /** The lines of each source must be in order. Different sources may interleave. */
  add(lines: readonly LogLine[]): void {
    const latest = this.#lines.at(-1)?.at ?? 0;
    let sorted = true;
    let previous = latest;
    for (const line of lines) {
      sorted &&= line.at >= previous;
      previous = line.at;
      this.#lines.push(line);
      this.#characters += line.text.length;
      if (!this.#sources.has(line.source.id))
        this.#sources.set(line.source.id, { source: line.source, firstAt: line.at });
    }
    // The sort is stable, so lines with the same time keep their order.
    if (!sorted) this.#lines.sort((a, b) => a.at - b.at);
    if (this.#lines.length > linesMax || this.#characters > charactersMax) this.#dropOldest();
  }

  /** Drops an extra 10%, so that trimming does not run for every new line. */
  #dropOldest(): void {
    let count = 0;
    while (
      this.#lines.length - count > linesMax * 0.9 ||
      (this.#characters > charactersMax * 0.9 && count < this.#lines.length)
    ) {
      this.#characters -= this.#lines[count]?.text.length ?? 0;
      count += 1;
    }
    this.#lines = this.#lines.slice(count);
    this.dropped += count;
  }
}
