export interface TimestampedLine {
  /** Unix time in fractional milliseconds. */
  readonly at: number;
  readonly text: string;
}

/** Parses a line such as `2026-12-24T01:33:05.123456789Z text`, as returned with `timestamps=true`. */
function parseLine(line: string): TimestampedLine | undefined {
  const [, second = '', fraction = '', zone = '', text = ''] =
    /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(\.\d+)?(Z|[+-]\d\d:\d\d) ?(.*)$/su.exec(line) ?? [];
  const at = Date.parse(second + zone);
  return Number.isNaN(at) ? undefined : { at: at + Number(fraction === '' ? 0 : fraction) * 1000, text };
}

/** Splits a log stream into timestamped lines. */
export class LogLineParser {
  readonly #decoder = new TextDecoder();
  #rest = '';
  #lastAt = 0;

  /** Returns the lines that this chunk completes. A line without a timestamp gets that of the previous line. */
  take(part: Uint8Array): readonly TimestampedLine[] {
    const pieces = (this.#rest + this.#decoder.decode(part, { stream: true })).split('\n');
    this.#rest = pieces.pop() ?? '';
    return pieces.map((piece) => this.#read(piece));
  }

  /** Returns the last line if it had no line break. */
  end(): readonly TimestampedLine[] {
    const rest = this.#rest;
    this.#rest = '';
    return rest === '' ? [] : [this.#read(rest)];
  }

  #read(piece: string): TimestampedLine {
    const line = parseLine(piece.replace(/\r$/, '')) ?? { at: this.#lastAt, text: piece };
    this.#lastAt = line.at;
    return line;
  }
}
