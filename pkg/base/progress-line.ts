import type { Clock, Timer } from '../../pkg/base/clock.ts';

/** What is quicker needs no word on the way. */
const quietMs = 2_000;

/** The part of a terminal that is written to. */
export interface Screen {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/** Tells on one line of a terminal what is being done, from the third second on. Any other output gets nothing. */
export class ProgressLine {
  readonly #screen: Screen;
  readonly #timer: Timer | undefined;
  #text = '';
  #isShown = false;
  constructor(screen: Screen, clock: Clock) {
    this.#screen = screen;
    if (screen.isTTY !== true) return;
    this.#timer = clock.after(quietMs, () => {
      this.#isShown = true;
      this.#write();
    });
  }

  show(text: string): void {
    this.#text = text;
    if (this.#isShown) this.#write();
  }

  /** Leaves an empty line for what is printed next. */
  end(): void {
    this.#timer?.cancel();
    if (this.#isShown) this.#screen.write('\r\u001B[K');
    this.#isShown = false;
  }

  #write(): void {
    // A terminal without a size has 0.
    const columns = this.#screen.columns || 80;
    // A line that wraps could not be written over.
    this.#screen.write(`\r${`${this.#text} ...`.slice(0, columns - 1)}\u001B[K`);
  }
}
