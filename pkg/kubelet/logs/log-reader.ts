import { type FileHandle, open, stat } from 'node:fs/promises';
import type { Clock } from '../../base/clock.ts';
import { isNotFound } from '../../base/errors.ts';
import { LogChanges, type LogSource } from './log-changes.ts';
import { LineSplitter, type LogFormat, logFormatOf, type LogLine, writtenBefore } from './log-line.ts';

export interface LogOptions {
  readonly follow: boolean;
  readonly timestamps: boolean;
  readonly tailLines?: number | undefined;
  readonly limitBytes?: number | undefined;
  /** Only lines written at this time or later. */
  readonly sinceMs?: number | undefined;
  readonly stream?: LogLine['stream'] | undefined;
}

export interface LogPart {
  readonly stream: LogLine['stream'];
  readonly bytes: Buffer;
}

const chunkBytes = 64 * 1024;
const newline = 0x0a;

/** Returns the offset of the last `count` complete lines of a file, searching from its end. */
export async function tailOffset(handle: FileHandle, count: number): Promise<number> {
  const { size } = await handle.stat();
  const buffer = Buffer.alloc(chunkBytes);
  let left = count;
  for (let end = size; end > 0;) {
    const begin = Math.max(0, end - chunkBytes);
    const { bytesRead } = await handle.read(buffer, 0, end - begin, begin);
    const last = buffer.subarray(0, bytesRead).lastIndexOf(newline);
    for (let at = last; at >= 0; at--) {
      // Count one extra newline, which ends the line before the first wanted one.
      if (buffer[at] === newline && left-- === 0) return begin + at + 1;
    }
    end = begin;
  }
  return 0;
}

/**
 * Yields a container's log as shown by `kubectl logs`. With `follow` it continues, also across log rotations, until
 * `running` returns false and everything was read, or the signal aborts.
 */
export async function* readLog(
  file: string,
  options: LogOptions,
  source: LogSource,
  signal: AbortSignal,
): AsyncGenerator<LogPart> {
  let handle = await open(file, 'r');
  // The new file after a rotation. The renamed file is drained first, because lines may have been written to it until
  // the rotation.
  let following: FileHandle | undefined;
  const format = new Formatter(options);
  const changes = options.follow ? new LogChanges(file, source, signal) : undefined;
  try {
    let position = options.tailLines === undefined ? 0 : await tailOffset(handle, options.tailLines);
    let splitter = new LineSplitter();
    const buffer = Buffer.alloc(chunkBytes);
    let last = false;
    while (!signal.aborted) {
      const { bytesRead } = await handle.read(buffer, 0, chunkBytes, position);
      if (bytesRead > 0) {
        position += bytesRead;
        last = false;
        yield* format.lines(splitter.push(buffer.subarray(0, bytesRead)));
        if (format.full) return;
        continue;
      }
      if (changes === undefined) {
        const rest = splitter.rest();
        if (rest.length > 0) yield* format.lines([rest]);
        return;
      }
      if (following === undefined) {
        following = await reopened(file, handle);
        if (following !== undefined) continue;
      } else {
        await handle.close();
        handle = following;
        following = undefined;
        position = 0;
        splitter = new LineSplitter();
        continue;
      }
      if (last) return;
      if (await source.running()) await changes.next();
      else last = true;
    }
  } finally {
    changes?.close();
    await handle.close();
    await following?.close();
  }
}

/** Opens the file with this name if it is a different file than `handle`. */
async function reopened(file: string, handle: FileHandle): Promise<FileHandle | undefined> {
  try {
    const [now, before] = [await stat(file), await handle.stat()];
    return now.ino === before.ino ? undefined : await open(file, 'r');
  } catch (err) {
    if (isNotFound(err)) return undefined;
    throw err;
  }
}

class Formatter {
  readonly #options: LogOptions;
  readonly #isOld: (line: Buffer) => boolean;
  #bytesLeft: number;
  /** Without follow, output ends after the requested lines, even if the file grows. */
  #linesLeft: number;
  #parse: LogFormat | undefined;
  #midLine = false;
  constructor(options: LogOptions) {
    this.#options = options;
    this.#isOld = options.sinceMs === undefined ? () => false : writtenBefore(options.sinceMs);
    this.#bytesLeft = options.limitBytes ?? Infinity;
    this.#linesLeft = options.follow ? Infinity : (options.tailLines ?? Infinity);
  }

  get full(): boolean {
    return this.#bytesLeft <= 0 || this.#linesLeft <= 0;
  }

  /** Joins the consecutive lines of a stream into one part, because each part costs a write. */
  lines(lines: readonly Buffer[]): readonly LogPart[] {
    const runs: { readonly stream: LogLine['stream']; readonly pieces: Buffer[] }[] = [];
    const isOld = lines.map(this.#isOld);
    for (const [index, line] of lines.entries()) {
      if (this.full) break;
      this.#linesLeft--;
      // The last old line tells whether the next one continues it.
      if (isOld[index] === true && isOld[index + 1] === true && this.#parse !== undefined) continue;
      const part = this.#line(line);
      if (part === undefined) continue;
      if (runs.at(-1)?.stream !== part.stream) runs.push({ stream: part.stream, pieces: [] });
      runs.at(-1)?.pieces.push(part.bytes);
    }
    return runs.map(({ stream, pieces }) => ({ stream, bytes: Buffer.concat(pieces) }));
  }

  #line(raw: Buffer): LogPart | undefined {
    this.#parse ??= logFormatOf(raw);
    const record = this.#parse(raw);
    if (record === undefined) return undefined;
    const { stream, time, content } = record;
    const hasStamp = this.#options.timestamps && !this.#midLine;
    this.#midLine = content.length > 0 && content.at(-1) !== newline;
    const { sinceMs, stream: wanted } = this.#options;
    if (sinceMs !== undefined && Date.parse(time) < sinceMs) return undefined;
    if (wanted !== undefined && stream !== wanted) return undefined;
    const whole = hasStamp ? Buffer.concat([Buffer.from(`${time} `), content]) : content;
    const bytes = whole.length > this.#bytesLeft ? whole.subarray(0, this.#bytesLeft) : whole;
    this.#bytesLeft -= bytes.length;
    return { stream, bytes };
  }
}

/** Returns the last lines of a log, for a container without a termination message. */
export async function lastLines(file: string, lines: number, bytesMax: number): Promise<string> {
  try {
    const parts: Buffer[] = [];
    const options = { follow: false, timestamps: false, tailLines: lines };
    const clock: Clock = { nowMs: () => 0, monotonicMs: () => 0, after: () => ({ cancel: () => undefined }) };
    for await (const { bytes } of readLog(file, options, { clock, running: () => false }, new AbortController().signal))
      parts.push(bytes);
    const text = Buffer.concat(parts);
    return text.subarray(Math.max(0, text.length - bytesMax)).toString('utf8');
  } catch (err) {
    if (isNotFound(err)) return '';
    throw err;
  }
}
