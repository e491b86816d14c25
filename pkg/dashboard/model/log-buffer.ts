import type { ObjectId } from '../../recording/history/change.ts';

/** One run of one container: a restart begins another. */
export interface LogSource {
  /** As the container runtime calls it. */
  readonly id: string;
  readonly pod: ObjectId;
  readonly container: string;
}

export interface LogLine {
  /** Milliseconds since 1970 with fractions, by the machine's clock. */
  readonly at: number;
  readonly source: LogSource;
  readonly text: string;
}

/** What is kept of the logs of one workload; the oldest lines go first. */
export const linesMax = 50_000;
const charactersMax = 20_000_000;

/** The lines of several containers in the order of their times. */
export class LogBuffer {
  #lines: LogLine[] = [];
  #characters = 0;
  readonly #sources = new Map<string, { readonly source: LogSource; readonly firstAt: number }>();
  /** How many lines were dropped for newer ones. */
  dropped = 0;

  get lines(): readonly LogLine[] {
    return this.#lines;
  }

  /** Those that had written something at this time, in the order in which they were read; also of pods that are gone. */
  sourcesUntil(time: number): readonly LogSource[] {
    return [...this.#sources.values()].filter(({ firstAt }) => firstAt <= time).map(({ source }) => source);
  }

  /** Lines of one source come in order, those of several in any. */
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
    // Stable: lines of one moment stay as they came.
    if (!sorted) this.#lines.sort((a, b) => a.at - b.at);
    if (this.#lines.length > linesMax || this.#characters > charactersMax) this.#forget();
  }

  /** A tenth more than needed, so that it does not happen for every line. */
  #forget(): void {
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
