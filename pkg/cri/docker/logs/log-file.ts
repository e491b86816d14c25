import { mkdir, open, readdir, type FileHandle } from 'node:fs/promises';
import path from 'node:path';

/** The last timestamp of a log, and the number of lines with that timestamp. */
export interface LogEnd {
  readonly last: string | undefined;
  readonly written: number;
}

const tailBytes = 64 * 1024;

export function logEnd(text: string): LogEnd {
  const times = text
    .split('\n')
    .slice(0, -1)
    .map((line) => line.split(' ', 1)[0] ?? '')
    .filter((time) => /^\d{4}-.*Z$/.test(time));
  const last = times.at(-1);
  return { last, written: times.filter((time) => time === last).length };
}

async function readEnd(file: string): Promise<LogEnd> {
  const handle = await open(file, 'r').catch(() => undefined);
  if (handle === undefined) return { last: undefined, written: 0 };
  try {
    const { size } = await handle.stat();
    const buffer = Buffer.alloc(Math.min(size, tailBytes));
    await handle.read(buffer, 0, buffer.length, size - buffer.length);
    return logEnd(buffer.toString('latin1'));
  } finally {
    await handle.close();
  }
}

/** Finds the end of a log, even if the kubelet has since rotated it to NAME.TIME. */
export async function findLogEnd(file: string): Promise<LogEnd> {
  const end = await readEnd(file);
  if (end.last !== undefined) return end;
  const names = await readdir(path.dirname(file)).catch(() => []);
  const previous = names
    .filter((name) => name.startsWith(`${path.basename(file)}.`) && !name.endsWith('.gz') && !name.endsWith('.tmp'))
    .sort()
    .at(-1);
  return previous === undefined ? end : readEnd(path.join(path.dirname(file), previous));
}

/** One container's log file. Writes are ordered, and go to a new file after `reopen`. */
export class LogFile {
  readonly #path: string;
  #handle: FileHandle | undefined;
  #work: Promise<void> = Promise.resolve();
  constructor(file: string) {
    this.#path = file;
  }

  #next(step: () => Promise<void>): Promise<void> {
    const done = this.#work.then(step);
    this.#work = done.catch(() => undefined);
    return done;
  }

  open(): Promise<void> {
    return this.#next(async () => {
      await mkdir(path.dirname(this.#path), { recursive: true });
      this.#handle ??= await open(this.#path, 'a', 0o640);
    });
  }
  append(text: Buffer): Promise<void> {
    return this.#next(async () => {
      await this.#handle?.appendFile(text);
    });
  }
  reopen(): Promise<void> {
    return this.#next(async () => {
      const old = this.#handle;
      this.#handle = await open(this.#path, 'a', 0o640);
      await old?.close();
    });
  }
  close(): Promise<void> {
    return this.#next(async () => {
      const old = this.#handle;
      this.#handle = undefined;
      await old?.close();
    });
  }
}
