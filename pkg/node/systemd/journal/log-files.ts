import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { attempt } from '../../../base/errors.ts';

export interface LogPart {
  readonly text: string;
  /** The offset at which the next read continues. */
  readonly end: number;
}

/** Reads at most the last `bytesMax` bytes, and none before `offset` unless the log has been emptied since. */
export function readLogEnd(file: string, bytesMax: number, offset = 0): LogPart {
  const descriptor = attempt(() => openSync(file, 'r'), 'ENOENT');
  if (descriptor === undefined) return { text: '', end: 0 };
  try {
    const { size } = fstatSync(descriptor);
    const start = Math.max(size < offset ? 0 : offset, size - bytesMax);
    const buffer = Buffer.allocUnsafe(size - start);
    const length = readSync(descriptor, buffer, 0, buffer.length, start);
    return { text: buffer.toString('utf8', 0, length), end: start + length };
  } finally {
    closeSync(descriptor);
  }
}

export interface Entry {
  /** As `logTime` returns it. */
  readonly time: string;
  /** The service, or "supervise". */
  readonly source: string;
  readonly message: string;
}

/** deploy/node/rotate-log.sh keeps a log near a third of this. */
const logBytesMax = 32 * 1024 * 1024;
const lineLengthMax = 1024 * 1024;

/** Reads the log of one service, and then what is added to it. */
export class LogReader {
  readonly #service: string;
  readonly #file: string;
  #offset = 0;
  #unfinishedLine = '';
  #time = '1970-01-01T00:00:00';
  constructor(service: string, file: string) {
    this.#service = service;
    this.#file = file;
  }

  /** Reads the rotated log and the current one. */
  readAll(): readonly Entry[] {
    const rotated = readLogEnd(`${this.#file}.1`, logBytesMax).text;
    const texts = [rotated, this.#readText()].filter((text) => text !== '');
    return texts.flatMap((text) => text.replace(/\n$/, '').split('\n')).map((line) => this.#parse(line));
  }

  /** Reads the lines that have been completed since the last call. */
  readNew(now: string): readonly Entry[] {
    const lines = `${this.#unfinishedLine}${this.#readText()}`.split('\n');
    this.#unfinishedLine = lines.pop()?.slice(0, lineLengthMax) ?? '';
    this.#time = now;
    return lines.map((line) => this.#parse(line));
  }

  #readText(): string {
    const { text, end } = readLogEnd(this.#file, logBytesMax, this.#offset);
    this.#offset = end;
    return text;
  }

  /** A line without a timestamp gets that of the previous line. */
  #parse(line: string): Entry {
    this.#time = /(?:^supervise: |time"?[:=]")(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)/.exec(line)?.[1] ?? this.#time;
    const message = line.replace(/^supervise: \S+Z /, '');
    return { time: this.#time, source: message === line ? this.#service : 'supervise', message };
  }
}
