import { textCharsMax } from '../../../libraries/simulator/limits.ts';
import type { Input } from '../../../libraries/simulator/process.ts';

export const ctrlC = '\x03';
export const ctrlD = '\x04';
export const escapeKey = '\x1b';

/** An escape sequence, a CRLF or one code point. */
const keyPattern = new RegExp(`^(?:${escapeKey}(?:\\[[\\d;?]*[@-~]|O.|[^])?|\r\n|[^])`, 'u');

type SizeListener = (columns: number, rows: number) => void;

/**
 * A terminal device. Keys are queued until something reads them, so pasted lines wait for their turn.
 *
 * Commands read whole lines, which are echoed. `kubectl exec -it` switches to raw mode, which passes every key on.
 */
export class Tty implements Input {
  columns = 80;
  rows = 24;
  readonly #echo: (text: string) => void;
  readonly #interruptHandlers: { readonly handler: (() => void) | undefined }[] = [];
  #queue = '';
  #isClosed = false;
  #rawListener: SizeListener | undefined;
  /** Wakes the one blocked reader. With `false`, that reader gets end of file. */
  #wake: ((hasInput: boolean) => void) | undefined;

  constructor(echo: (text: string) => void) {
    this.#echo = echo;
  }

  get hasQueuedInput(): boolean {
    return this.#queue !== '';
  }

  /** Whether a reader is blocked on input. */
  get isReading(): boolean {
    return this.#wake !== undefined;
  }

  /** Accepts typed or pasted text. */
  receive(data: string): void {
    const handler = this.#rawListener === undefined ? this.#interruptHandlers.at(-1)?.handler : undefined;
    if (handler === undefined || !data.includes(ctrlC)) this.#queue = (this.#queue + data).slice(0, textCharsMax);
    else {
      this.#queue = data.slice(data.lastIndexOf(ctrlC) + 1);
      this.#echo('^C\n');
      this.#release(false);
      handler();
    }
    if (this.hasQueuedInput) this.#release(true);
  }

  resize(columns: number, rows: number): void {
    [this.columns, this.rows] = [columns, rows];
    this.#rawListener?.(columns, rows);
  }

  close(): void {
    this.#isClosed = true;
    this.#release(false);
  }

  onInterrupt(handler: (() => void) | undefined): () => void {
    const entry = { handler };
    this.#interruptHandlers.push(entry);
    return () => void this.#interruptHandlers.splice(this.#interruptHandlers.indexOf(entry), 1);
  }

  /** Reports the size now and on every change. Returns a function that leaves raw mode. */
  enterRawMode(onSize: SizeListener): () => void {
    this.#rawListener = onSize;
    onSize(this.columns, this.rows);
    return () => {
      this.#rawListener = undefined;
      this.#release(false);
    };
  }

  #release(hasInput: boolean): void {
    const wake = this.#wake;
    this.#wake = undefined;
    wake?.(hasInput);
  }

  /** Waits for input. A new reader takes over from the previous one, whose command has exited. */
  async #waitForInput(): Promise<boolean> {
    this.#release(false);
    if (this.#isClosed || this.hasQueuedInput) return !this.#isClosed;
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  /** Returns the next key, or undefined at end of file. Enter is `\r`. */
  async readKey(): Promise<string | undefined> {
    if (!(await this.#waitForInput())) return undefined;
    const [key = ''] = keyPattern.exec(this.#queue.slice(0, 32)) ?? [];
    this.#queue = this.#queue.slice(key.length);
    return key.endsWith('\n') ? '\r' : key;
  }

  async read(): Promise<string | undefined> {
    if (this.#rawListener === undefined) return this.#readLine();
    if (!(await this.#waitForInput())) return undefined;
    const text = this.#queue;
    this.#queue = '';
    return text;
  }

  async #readLine(): Promise<string | undefined> {
    const line: string[] = [];
    for (let key = await this.readKey(); key !== undefined; key = await this.readKey()) {
      if (key === ctrlD) return line.length === 0 ? undefined : line.join('');
      if (key === '\r' || key === ctrlC) {
        this.#echo(key === ctrlC ? '^C\n' : '\n');
        return key === ctrlC ? '\n' : `${line.join('')}\n`;
      }
      if (key === '\x7f' || key === '\b') this.#echo(line.pop() === undefined ? '' : '\b \b');
      else if (key >= ' ' || key === '\t') {
        line.push(key);
        this.#echo(key);
      }
    }
    return undefined;
  }
}
