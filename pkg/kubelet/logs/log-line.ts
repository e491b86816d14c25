import { quoteAsGo } from '../../api/text.ts';
import { attempt } from '../../base/errors.ts';

/** One record of a container's log file. */
export interface LogLine {
  /** RFC 3339 with nanoseconds. */
  readonly time: string;
  readonly stream: 'stdout' | 'stderr';
  /** The container's output, including the newline unless the line continues in the next record. */
  readonly content: Buffer;
}

/** Parses a record with its newline; undefined for another format. */
export type LogFormat = (line: Buffer) => LogLine | undefined;

/** How much of an unreadable line an error message quotes. */
const quotedBytesMax = 1024;
const space = 0x20;
const newline = 0x0a;
const timePattern = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)(?:\.(\d{1,9}))?(Z|[+-]\d\d:\d\d)$/;

function fullTime(text: string): string | undefined {
  const [, seconds, fraction = '', zone] = timePattern.exec(text) ?? [];
  return seconds === undefined ? undefined : `${seconds}.${fraction.padEnd(9, '0')}${zone ?? ''}`;
}

const isStream = (name: unknown): name is LogLine['stream'] => name === 'stdout' || name === 'stderr';

/** Parses the CRI log format: `2026-11-20T14:00:00.000000000Z stdout F text`. */
const parseCriLine: LogFormat = (line) => {
  const first = line.indexOf(space);
  const second = line.indexOf(space, first + 1);
  const third = line.indexOf(space, second + 1);
  if (first < 0 || second < 0 || third < 0) return undefined;
  const time = fullTime(line.toString('latin1', 0, first));
  const stream = line.toString('latin1', first + 1, second);
  if (time === undefined || !isStream(stream)) return undefined;
  const isPartial = line.toString('latin1', second + 1, third).split(':')[0] === 'P';
  const end = isPartial && line.at(-1) === newline ? line.length - 1 : line.length;
  return { time, stream, content: line.subarray(third + 1, end) };
};

/** Parses Docker's JSON log format: `{"log":"text\n","stream":"stdout","time":"2026-11-20T14:00:00Z"}`. */
const parseDockerLine: LogFormat = (line) => {
  const record = attempt(
    () => JSON.parse(line.toString()) as Partial<Record<'log' | 'stream' | 'time', unknown>> | null,
  );
  if (record === undefined || record === null) return undefined;
  const time = fullTime(String(record.time));
  if (time === undefined || !isStream(record.stream)) return undefined;
  return { time, stream: record.stream, content: Buffer.from(String(record.log ?? '')) };
};

/** Detects a file's format from its first record. Throws if it is unsupported. */
export function logFormatOf(line: Buffer): LogFormat {
  const format = [parseCriLine, parseDockerLine].find((parse) => parse(line) !== undefined);
  if (format === undefined)
    throw new Error(
      `failed to get parse function: unsupported log format: ${quoteAsGo(line.toString('utf8', 0, quotedBytesMax))}`,
    );
  return format;
}

const secondBytes = '2026-11-20T14:00:00'.length;
const offsetBytes = '+01:00'.length;
const utcLetter = 0x5a;

/**
 * Returns a quick test for CRI records whose whole second precedes a time. It parses only the first record of each
 * second. Its result for a record of another format is false.
 */
export function writtenBefore(timeMs: number): (line: Buffer) => boolean {
  const second = Buffer.alloc(secondBytes);
  let zone = '';
  let isBefore = false;
  return (line) => {
    const end = line.indexOf(space);
    if (end <= secondBytes) return false;
    const lineZone = line[end - 1] === utcLetter ? 'Z' : line.toString('latin1', end - offsetBytes, end);
    let sameBytes = 0;
    while (sameBytes < secondBytes && line[sameBytes] === second[sameBytes]) sameBytes++;
    if (sameBytes < secondBytes || lineZone !== zone) {
      line.copy(second, 0, 0, secondBytes);
      zone = lineZone;
      const time = second.toString('latin1') + zone;
      isBefore = timePattern.test(time) && Date.parse(time) + 1000 <= timeMs;
    }
    return isBefore;
  };
}

/** A longer line is split. Runtimes write lines of 16 KiB, so only a corrupt log has one. */
const lineBytesMax = 1024 * 1024;

/** Splits a byte stream into lines with their newlines; an incomplete last line is kept until more data arrives. */
export class LineSplitter {
  #rest: Buffer = Buffer.alloc(0);
  push(chunk: Buffer): readonly Buffer[] {
    const bytes = this.#rest.length === 0 ? chunk : Buffer.concat([this.#rest, chunk]);
    const lines: Buffer[] = [];
    let from = 0;
    for (let at = bytes.indexOf(newline); at >= 0; at = bytes.indexOf(newline, from)) {
      lines.push(bytes.subarray(from, at + 1));
      from = at + 1;
    }
    if (bytes.length - from > lineBytesMax) {
      lines.push(bytes.subarray(from));
      from = bytes.length;
    }
    this.#rest = Buffer.from(bytes.subarray(from));
    return lines;
  }
  /** Returns the incomplete last line. */
  rest(): Buffer {
    return this.#rest;
  }
}
