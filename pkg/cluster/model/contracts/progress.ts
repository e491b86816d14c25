import { advice, type Advice } from '../../../base/advice.ts';

const logIntervalMs = 2_000;
/** A status that has not changed is repeated after this many intervals. */
const quietTicksMax = 5;

/** Prints one line for each phase of a command, with its duration. */
export class Progress {
  readonly write: (text: Advice) => void;
  readonly isTerminal: boolean;
  readonly #nowMs: () => number;
  readonly #startMs: number;
  constructor(write: (text: Advice) => void, nowMs = (): number => performance.now(), terminal = false) {
    this.write = write;
    this.#nowMs = nowMs;
    this.#startMs = nowMs();
    this.isTerminal = terminal;
  }

  /** Runs `work` as a phase. The status that it passes to `detail` is shown only on a terminal. */
  async phase<T>(title: string, work: (detail: (text: string) => void) => Promise<T>): Promise<T> {
    const startedMs = this.#nowMs();
    const detail = (text: string): void => {
      if (this.isTerminal) this.write(`\r\x1b[2K  .. ${title}: ${text}`);
    };
    detail('');
    try {
      const result = await work(detail);
      this.#line('ok', title, startedMs);
      return result;
    } catch (err) {
      this.#line('!!', title, startedMs);
      throw err;
    }
  }

  /** Like `phase`, but without a terminal, it prints the status of slow work in lines of its own. */
  loggedPhase<T>(title: string, work: (detail: (text: string) => void) => Promise<T>): Promise<T> {
    if (this.isTerminal) return this.phase(title, work);
    let status = '';
    let printed: string | undefined;
    let quietTicks = 0;
    const timer = setInterval(() => {
      if (status === printed && ++quietTicks < quietTicksMax) return;
      this.write(`  .. ${title}: ${status}\n`);
      printed = status;
      quietTicks = 0;
    }, logIntervalMs);
    const detail = (text: string): void => {
      status = text;
    };
    return this.phase(title, () => work(detail)).finally(() => clearInterval(timer));
  }

  /** Prints a line during a phase. */
  note(text: Advice): void {
    this.write(advice`${this.isTerminal ? '\r\x1b[2K' : ''}${text}\n`);
  }

  #line(mark: string, title: string, startedMs: number): void {
    const seconds = ((this.#nowMs() - startedMs) / 1000).toFixed(1);
    this.write(`${this.isTerminal ? '\r\x1b[2K' : ''}  ${mark} ${title.padEnd(56)} ${seconds.padStart(6)} s\n`);
  }

  /** The seconds since this object was created. */
  get totalSeconds(): number {
    return (this.#nowMs() - this.#startMs) / 1000;
  }
}
