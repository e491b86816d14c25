import { logCharsMax, logLinesMax } from './limits.ts';

/** One line that a container wrote. */
interface LogLine {
  readonly atMs: number;
  readonly text: string;
  /** Its place in the log, from 0 on. */
  readonly order: number;
}

export interface LogWish {
  readonly follow: boolean;
  readonly timestamps: boolean;
  readonly tailLines?: number | undefined;
  readonly limitBytes?: number | undefined;
  readonly sinceMs?: number | undefined;
}

/** What a container has written, line by line: one that is not complete is told at the container's end, as by runtimes. */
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
    // The margin keeps the array from being copied for every line.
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

  /** The last lines, for a container that left no other message. */
  tail(lines: number, lengthMax: number): string {
    return this.#lines
      .slice(-lines)
      .map(({ text }) => text)
      .join('')
      .slice(-lengthMax);
  }

  /** Yields lines as `kubectl logs` shows them; with `follow` until the container ends. */
  async *read(wish: LogWish): AsyncGenerator<string> {
    const first = Math.max(0, this.#count - (wish.tailLines ?? Infinity));
    let left = wish.limitBytes ?? Infinity;
    for (let next = first; ; ) {
      for (const { order, atMs, text } of this.#lines.slice()) {
        if (order < next) continue;
        next = order + 1;
        if (atMs < (wish.sinceMs ?? -Infinity)) continue;
        const stamp = wish.timestamps ? `${new Date(atMs).toISOString().slice(0, -1)}000000Z ` : '';
        const line = `${stamp}${text}`.slice(0, left);
        left -= line.length;
        yield line;
        if (left <= 0) return;
      }
      if (!wish.follow || (this.#isEnded && next === this.#count)) return;
      if (next === this.#count)
        await new Promise<void>((resolve) => {
          this.#readers.add(resolve);
        });
    }
  }
}
