const encoder = new TextEncoder();

/** What somebody types for a command that reads, line by line: a page's text field works on phones, too, and single keys do not. */
export class TypedInput implements AsyncIterable<Uint8Array> {
  readonly #waiting: string[] = [];
  #wake: () => void = () => undefined;
  #isOver = false;
  #isRead = false;
  /** A process with a terminal of its own, which shows what is typed and knows Ctrl+C. */
  isTerminal = false;

  /** Whether a command reads it. */
  get isOpen(): boolean {
    return this.#isRead && !this.#isOver;
  }

  line(text: string): void {
    this.#put(text + (this.isTerminal ? '\r' : '\n'));
  }

  /** Ctrl+C of a terminal. Others have none. */
  interrupt(): void {
    this.#put('\u0003');
  }

  /** Ctrl+D. */
  end(): void {
    if (this.isTerminal) this.#put('\u0004');
    else this.close();
  }

  /** The command has ended. */
  close(): void {
    this.#isOver = true;
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Uint8Array> {
    this.#isRead = true;
    for (;;) {
      for (const text of this.#waiting.splice(0)) yield encoder.encode(text);
      if (this.#isOver) return;
      if (this.#waiting.length > 0) continue;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  #put(text: string): void {
    this.#waiting.push(text);
    this.#wake();
  }
}
