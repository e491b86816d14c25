import { SystemClock } from '../../../base/clock.ts';
import { ProgressLine, type Screen } from '../../../base/progress-line.ts';

const barWidth = 24;

/** Shows a progress bar on a terminal. Elsewhere, such as in CI, prints a line for each phase and each quarter of it. */
export class Progress {
  readonly #screen: Screen;
  readonly #line: ProgressLine;
  #printed = '';
  constructor(screen: Screen) {
    this.#screen = screen;
    this.#line = new ProgressLine(screen, new SystemClock());
  }

  show(phase: string, done = 0, total = 0): void {
    const share = total === 0 ? 0 : done / total;
    const bar = '#'.repeat(Math.round(share * barWidth)).padEnd(barWidth, '-');
    const text = total === 0 ? phase : `[${bar}] ${done}/${total} ${phase}`;
    this.#line.show(text);
    const milestone = `${phase} ${Math.floor(share * 4)}`;
    if (this.#screen.isTTY !== true && milestone !== this.#printed) this.#screen.write(`${text}\n`);
    this.#printed = milestone;
  }

  end(): void {
    this.#line.end();
  }
}
