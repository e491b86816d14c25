import { logCharsMax, logLinesMax } from './limits.ts';

interface LogLine {
  readonly atMs: number;
  readonly text: string;
  /** The zero-based line number. */
  readonly order: number;
}

export interface LogOptions {
  readonly follow: boolean;
  readonly timestamps: boolean;
  readonly tailLines?: number | undefined;
  readonly limitBytes?: number | undefined;
  readonly sinceMs?: number | undefined;
}

/** A container's log. As in container runtimes, an unterminated last line appears when the container exits. */
export class ContainerLog {
  #lines: LogLine[] = [];
  #count = 0;
  #chars = 0;
  #open = { stdout: '', stderr: '' };
  #isEnded = false;
  readonly #readers = new Set<() => void>();

  write(text: string, stream: 'stdout' | 'stderr', nowMs: number): void {
    const parts = (this.#open[stream] + text).split('\n');
    this.#open[stream] = (parts.pop() ?? '').slice(-logCharsMax);
    for (const part of parts) this.#add(`${part}\n`, nowMs);
    this.#wake();
  }

  end(nowMs: number): void {
    for (const stream of ['stdout', 'stderr'] as const)
      if (this.#open[stream] !== '') this.#add(this.#open[stream], nowMs);
    this.#isEnded = true;
    this.#wake();
  }

  #add(text: string, atMs: number): void {
    const line = { atMs, text: text.slice(-logCharsMax), order: this.#count++ };
    this.#lines.push(line);
    this.#chars += line.text.length;
    // Allow 10% over the limits, so that the array is not copied for every line.
    if (this.#lines.length <= logLinesMax * 1.1 && this.#chars <= logCharsMax * 1.1) return;
    let dropped = 0;
    for (const { text: old } of this.#lines) {
      if (this.#lines.length - dropped <= logLinesMax && this.#chars <= logCharsMax) break;
      this.#chars -= old.length;
      dropped++;
    }
    this.#lines = this.#lines.slice(dropped);
  }

  #wake(): void {
    for (const wake of this.#readers) wake();
    this.#readers.clear();
  }

  /** Returns the last lines, for the FallbackToLogsOnError termination message policy. */
  tail(lines: number, lengthMax: number): string {
    return this.#lines
      .slice(-lines)
      .map(({ text }) => text)
      .join('')
      .slice(-lengthMax);
  }

  /** Yields log lines. With `follow`, it continues until the container exits. */
  async *read(options: LogOptions): AsyncGenerator<string> {
    const first = Math.max(0, this.#count - (options.tailLines ?? Infinity));
    let left = options.limitBytes ?? Infinity;
    for (let next = first; ;) {
      for (const { order, atMs, text } of this.#lines.slice()) {
        if (order < next) continue;
        next = order + 1;
        if (atMs < (options.sinceMs ?? -Infinity)) continue;
        const stamp = options.timestamps ? `${new Date(atMs).toISOString().slice(0, -1)}000000Z ` : '';
        const line = `${stamp}${text}`.slice(0, left);
        left -= line.length;
        yield line;
        if (left <= 0) return;
      }
      if (!options.follow || (this.#isEnded && next === this.#count)) return;
      if (next === this.#count)
        await new Promise<void>((resolve) => {
          this.#readers.add(resolve);
        });
    }
  }
}
