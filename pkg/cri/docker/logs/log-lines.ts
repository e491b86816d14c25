import { OutputReader } from '../../../transport/docker-output.ts';

/** Docker's timestamps always have nine decimal places, so they can be compared as strings. */
const stampLength = '2006-01-02T15:04:05.000000000Z'.length;
/** Docker splits longer lines of output. */
const pieceBytesMax = 16 * 1024;
const newline = 0x0a;

/** A full or partial line in the CRI log format. */
export interface LogLine {
  readonly time: string;
  readonly text: Buffer;
}

function toLine(source: string, message: Buffer): LogLine {
  const time = message.toString('latin1', 0, stampLength);
  const content = message.subarray(stampLength + 1);
  const whole = content.at(-1) === newline;
  const head = Buffer.from(`${time} ${source} ${whole ? 'F' : 'P'} `);
  return { time, text: Buffer.concat(whole ? [head, content] : [head, content, Buffer.from('\n')]) };
}

/** Converts the output of Docker's logs endpoint with timestamps. */
export interface LogLineReader {
  read(chunk: Buffer): readonly LogLine[];
}

/** Every frame is one message. */
export class PlainLogReader implements LogLineReader {
  readonly #frames = new OutputReader();
  read(chunk: Buffer): readonly LogLine[] {
    return this.#frames.read(chunk).map(({ source, payload }) => toLine(source, payload));
  }
}

/** TTY output has no frames. A message ends at a newline or at the maximum chunk size. */
export class TerminalLogReader implements LogLineReader {
  #rest: Buffer = Buffer.alloc(0);
  read(chunk: Buffer): readonly LogLine[] {
    this.#rest = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const lines: LogLine[] = [];
    for (;;) {
      const most = stampLength + 1 + pieceBytesMax;
      const end = this.#rest.indexOf(newline);
      const length = end >= 0 && end < most ? end + 1 : this.#rest.length > most ? most : 0;
      if (length === 0) return lines;
      lines.push(toLine('stdout', this.#rest.subarray(0, length)));
      this.#rest = this.#rest.subarray(length);
    }
  }
}

/**
 * Skips lines that were written before an interruption. Docker repeats all lines from the last timestamp on, and
 * several lines can share a timestamp.
 */
export function afterLast(last: string | undefined, written: number): (line: LogLine) => boolean {
  let repeated = 0;
  return ({ time }) => {
    if (last === undefined || time > last) return true;
    if (time < last) return false;
    repeated++;
    return repeated > written;
  };
}
