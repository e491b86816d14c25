import { type FileHandle, open, stat } from 'node:fs/promises';
import { type Clock, sleep } from '../../base/clock.ts';
import { isNotFound } from '../../base/errors.ts';
import { LineSplitter, type LogFormat, logFormatOf, type LogLine } from './log-line.ts';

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
const pollMs = 100;
const newline = 0x0a;

/** Returns the offset of the last `count` complete lines of a file, searching from its end. */
export async function tailOffset(handle: FileHandle, count: number): Promise<number> {
  const { size } = await handle.stat();
  const buffer = Buffer.alloc(chunkBytes);
  let left = count;
  for (let end = size; end > 0; ) {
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
  deps: { readonly clock: Clock; readonly running: () => boolean | Promise<boolean> },
  signal: AbortSignal,
): AsyncGenerator<LogPart> {
  let handle = await open(file, 'r');
  // The new file after a rotation. The renamed file is drained first, because lines may have been written to it until
  // the rotation.
  let following: FileHandle | undefined;
  const format = new Formatter(options);
  try {
    let position = options.tailLines === undefined ? 0 : await tailOffset(handle, options.tailLines);
    let splitter = new LineSplitter();
    const buffer = Buffer.alloc(chunkBytes);
    let last = false;
    // Ignore anything that the container writes after the request.
    let left = options.follow || options.tailLines === undefined ? Infinity : options.tailLines;
    while (!signal.aborted) {
      const { bytesRead } = await handle.read(buffer, 0, chunkBytes, position);
      if (bytesRead > 0) {
        position += bytesRead;
        last = false;
        for (const line of splitter.push(buffer.subarray(0, bytesRead))) {
          if (left-- <= 0) return;
          const out = format.line(line);
          if (out !== undefined) yield out;
          if (format.full) return;
        }
        continue;
      }
      if (!options.follow) {
        const rest = splitter.rest();
        const out = rest.length === 0 || left <= 0 ? undefined : format.line(rest);
        if (out !== undefined) yield out;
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
      if (!(await deps.running())) last = true;
      else await sleep(deps.clock, pollMs, { signal }).catch(() => undefined);
    }
  } finally {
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
  #bytesLeft: number;
  /** Without follow, output ends after the requested lines, even if the file grows. */
  #linesLeft: number;
  #parse: LogFormat | undefined;
  #midLine = false;
  constructor(options: LogOptions) {
    this.#options = options;
    this.#bytesLeft = options.limitBytes ?? Infinity;
    this.#linesLeft = options.follow ? Infinity : (options.tailLines ?? Infinity);
  }
  get full(): boolean {
    return this.#bytesLeft <= 0 || this.#linesLeft <= 0;
  }
  line(raw: Buffer): LogPart | undefined {
    if (this.full) return undefined;
    this.#parse ??= logFormatOf(raw);
    const record = this.#parse(raw);
    if (record === undefined) return undefined;
    const { stream, time, content } = record;
    const stamp = this.#options.timestamps && !this.#midLine ? [Buffer.from(`${time} `)] : [];
    this.#midLine = content.length > 0 && content.at(-1) !== newline;
    this.#linesLeft--;
    const { sinceMs, stream: wanted } = this.#options;
    if (sinceMs !== undefined && Date.parse(time) < sinceMs) return undefined;
    if (wanted !== undefined && stream !== wanted) return undefined;
    const bytes = Buffer.concat([...stamp, content]).subarray(0, this.#bytesLeft);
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
