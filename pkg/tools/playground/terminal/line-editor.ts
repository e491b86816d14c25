import { ctrlC, ctrlD, escapeKey, type Tty } from './tty.ts';

const csi = `${escapeKey}[`;
const colorCodes = new RegExp(`${escapeKey}\\[[\\d;]*m`, 'g');
export const clearScreen = `${csi}H${csi}2J${csi}3J`;

/** Hangul, CJK and full-width forms take two cells. */
const isWide = (char: string): boolean =>
  /[\u1100-\u115f\u2e80-\ua4cf\uac00-\ud7a3\uf900-\ufaff\ufe30-\ufe6f\uff00-\uff60\uffe0-\uffe6]/.test(char);

/** A recalled multi-line command is edited as one line. */
const visible = (text: string): string => text.replaceAll('\n', '↵').replaceAll('\t', ' ');

const commonPrefix = ([first = '', ...others]: readonly string[]): string =>
  others.reduce((prefix, word) => {
    let length = 0;
    while (length < prefix.length && prefix[length] === word[length]) length++;
    return prefix.slice(0, length);
  }, first);

export type LineResult = { readonly line: string } | 'interrupted' | 'end of file';

export interface LineOptions {
  readonly prompt: () => string;
  readonly history: readonly string[];
  /** Returns the candidates for the last word of a text. Without it, Tab inserts a tab character. */
  readonly complete?: ((text: string) => Promise<readonly string[]>) | undefined;
}

/** Reads one line with readline's common key bindings, history and completion. */
export class LineEditor {
  readonly #tty: Tty;
  readonly #write: (text: string) => void;
  readonly #options: LineOptions;
  /** A copy of the history, followed by the new line. */
  readonly #entries: string[];
  #entry: number;
  #before = '';
  #after = '';
  /** The cursor's row, counted from the row of the prompt. */
  #cursorRow = 0;

  constructor(tty: Tty, write: (text: string) => void, options: LineOptions) {
    this.#tty = tty;
    this.#write = write;
    this.#options = options;
    this.#entries = [...options.history, ''];
    this.#entry = options.history.length;
  }

  async read(): Promise<LineResult> {
    for (;;) {
      // Drawing only after the queued keys keeps a long paste linear.
      if (!this.#tty.hasQueuedInput) this.draw();
      const key = await this.#tty.readKey();
      const line = this.#before + this.#after;
      if (key === undefined || (key === ctrlD && line === '')) return 'end of file';
      if (key === '\r' || key === ctrlC) {
        this.setLine(line);
        this.#write(key === ctrlC ? '^C\r\n' : '\r\n');
        return key === ctrlC ? 'interrupted' : { line };
      }
      if (key === '\t' && this.#options.complete !== undefined && !this.#tty.hasQueuedInput) await this.#complete();
      else this.#edit(key);
    }
  }

  setLine(text: string): void {
    [this.#before, this.#after] = [text, ''];
    this.draw();
  }

  /** Removes the prompt and the line from the screen, so that other output can be printed. */
  erase(): void {
    this.#write(`\r${this.#cursorRow > 0 ? `${csi}${this.#cursorRow}A` : ''}${csi}J`);
    this.#cursorRow = 0;
  }

  draw(): void {
    const head = this.#options.prompt() + visible(this.#before);
    const text = head + visible(this.#after);
    const [cursor, end] = [this.#measure(head), this.#measure(text)];
    this.erase();
    // After the last column, the terminal wraps only when another character is printed.
    const wrap = end.column === 0 && end.row > 0 ? ' ' : '';
    const up = end.row > cursor.row ? `${csi}${end.row - cursor.row}A` : '';
    this.#write(`${text}${wrap}${up}${csi}${cursor.column + 1}G`);
    this.#cursorRow = cursor.row;
  }

  /** Returns the position of the cursor after a text has been printed. */
  #measure(text: string): { readonly row: number; readonly column: number } {
    let [row, column] = [0, 0];
    for (const char of text.replace(colorCodes, '')) {
      const width = isWide(char) ? 2 : 1;
      if (column + width > this.#tty.columns) [row, column] = [row + 1, 0];
      column += width;
    }
    return column >= this.#tty.columns ? { row: row + 1, column: 0 } : { row, column };
  }

  #edit(key: string): void {
    const take = (side: 'before' | 'after', pattern: RegExp): string => {
      const text = side === 'before' ? this.#before : this.#after;
      const [match = ''] = pattern.exec(text) ?? [];
      if (side === 'before') this.#before = text.slice(0, text.length - match.length);
      else this.#after = text.slice(match.length);
      return match;
    };
    const left = (pattern: RegExp) => (): unknown => (this.#after = take('before', pattern) + this.#after);
    const right = (pattern: RegExp) => (): unknown => (this.#before += take('after', pattern));
    const bindings: readonly (readonly [keys: string, action: () => unknown])[] = [
      ['^B ^[[D ^[OD', left(/.$/su)],
      ['^F ^[[C ^[OC', right(/^./su)],
      ['^[b ^[[1;5D ^[[1;3D', left(/\w*\W*$/)],
      ['^[f ^[[1;5C ^[[1;3C', right(/^\W*\w*/)],
      ['^A ^[[H ^[OH', left(/^.*$/s)],
      ['^E ^[[F ^[OF', right(/^.*/s)],
      ['^? ^H', () => take('before', /.$/su)],
      ['^D ^[[3~', () => take('after', /^./su)],
      ['^W ^[^?', () => take('before', /\S*\s*$/)],
      ['^U', () => (this.#before = '')],
      ['^K', () => (this.#after = '')],
      ['^P ^[[A ^[OA', () => this.#recall(-1)],
      ['^N ^[[B ^[OB', () => this.#recall(1)],
      ['^L', () => this.#write(clearScreen)],
    ];
    // Control characters are named in caret notation.
    const name = key.replace(/[^ -~\u0080-\uffff]/g, (char) => `^${String.fromCharCode(char.charCodeAt(0) ^ 64)}`);
    if (name === key || key === '\t') this.#before += key;
    else bindings.find(([keys]) => keys.split(' ').includes(name))?.[1]();
  }

  #recall(step: number): void {
    this.#entries[this.#entry] = this.#before + this.#after;
    this.#entry = Math.max(0, Math.min(this.#entries.length - 1, this.#entry + step));
    [this.#before, this.#after] = [this.#entries[this.#entry] ?? '', ''];
  }

  /** Extends the word before the cursor as far as the candidates agree. If they do not, lists them. */
  async #complete(): Promise<void> {
    const candidates = (await this.#options.complete?.(this.#before)) ?? [];
    const [word = ''] = /[^\s|;&(<>]*$/.exec(this.#before) ?? [];
    const prefix = commonPrefix(candidates);
    this.#before += prefix.slice(word.length);
    if (candidates.length === 1 && !prefix.endsWith('/')) this.#before += ' ';
    if (candidates.length <= 1 || prefix !== word) return;
    this.erase();
    this.#write(`${candidates.join('  ')}\r\n`);
  }
}
