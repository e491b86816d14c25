const escape = '\u001b';
/** Colours, moves of the cursor, titles of windows. */
const sequences = new RegExp(`${escape}(?:\\[[\\d;?<=>]*[@-~]|\\][^\u0007${escape}]*\u0007|[()].|[=>78])`, 'g');
/** All up to where `clear` has cleared the screen. */
const cleared = new RegExp(`^[^]*${escape}\\[(?:H${escape}\\[J|[23]J)`);
/** A sequence, or the end of a line, of which more is to come. */
const unfinished = new RegExp(`(?:${escape}(?:\\[[\\d;?<=>]*|\\][^\u0007${escape}]*|[()])?|\r)$`);
/** A sequence that has not ended after this many characters is shown as text. */
const sequenceLengthMax = 4096;

/**
 * Text as a terminal without colours shows it, from the bytes for one: a carriage return begins the line anew, a backspace
 * takes a letter away, `clear` takes everything.
 */
export class ScreenText {
  readonly #charactersMax: number;
  #text = '';
  #rest = '';

  constructor(charactersMax: number) {
    this.#charactersMax = charactersMax;
  }

  get text(): string {
    return this.#text;
  }

  write(more: string): void {
    const all = this.#rest + more;
    this.#rest = unfinished.exec(all.slice(-sequenceLengthMax))?.[0] ?? '';
    const whole = all.slice(0, all.length - this.#rest.length);
    if (cleared.test(whole)) this.#text = '';
    const plain = whole.replace(cleared, '').replace(sequences, '').replaceAll('\u0007', '').replace(/\r+\n/g, '\n');
    this.#text = [...plain.split(/([\b\r])/)].reduce(put, this.#text).slice(-this.#charactersMax);
  }
}

function put(text: string, part: string): string {
  if (part === '\r') return text.slice(0, text.lastIndexOf('\n') + 1);
  if (part === '\b') return text.endsWith('\n') ? text : text.slice(0, -1);
  return text + part;
}
