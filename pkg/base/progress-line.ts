import type { Clock, Timer } from './clock.ts';

/** Faster operations show no progress. */
const quietMs = 2_000;

/** The subset of a terminal stream that the progress line uses. */
export interface Screen {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/** Shows progress on one terminal line once an operation has taken two seconds. Prints nothing to other streams. */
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

  /** Clears the line. */
  end(): void {
    this.#timer?.cancel();
    if (this.#isShown) this.#screen.write('\r\u001B[K');
    this.#isShown = false;
  }

  #write(): void {
    // A terminal of unknown size reports 0.
    const columns = this.#screen.columns || 80;
    // Truncate the text, because a wrapped line cannot be overwritten.
    this.#screen.write(`\r${`${this.#text} ...`.slice(0, columns - 1)}\u001B[K`);
  }
}
