const eraseLine = '\r\x1b[2K';

/** Prints lines. On a terminal, a line below them shows the running stages and the elapsed time. */
export class StatusLine {
  readonly #running = new Set<string>();
  readonly #isShown: boolean;
  constructor(isShown: boolean) {
    this.#isShown = isShown;
    if (isShown) setInterval(() => this.#draw(), 1000).unref();
  }

  #draw(): void {
    const text = `${process.uptime().toFixed(0).padStart(6)} s  running ${[...this.#running].join(', ')}`;
    process.stdout.write(eraseLine + text.slice(0, process.stdout.columns - 1));
  }

  async during<T>(name: string, work: () => Promise<T>): Promise<T> {
    this.#running.add(name);
    try {
      return await work();
    } finally {
      this.#running.delete(name);
    }
  }

  print(text: string): void {
    process.stdout.write(`${this.#isShown ? eraseLine : ''}${text}\n`);
  }
}
