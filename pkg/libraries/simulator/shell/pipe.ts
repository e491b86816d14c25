import { assertWithinLimit } from '../limits.ts';
import { BrokenPipe, type Input } from '../process.ts';

export interface Pipe extends Input {
  /** Throws BrokenPipe after the reader has closed its end. */
  write(text: string): void;
  /** Signals end of file to the reader. */
  end(): void;
  closeReader(): void;
}

export function openPipe(): Pipe {
  let unread = '';
  let [isEnded, isReaderClosed] = [false, false];
  let wake: () => void = () => undefined;
  return {
    write: (text) => {
      if (isReaderClosed) throw new BrokenPipe();
      unread = assertWithinLimit(unread + text);
      wake();
    },
    end: () => {
      isEnded = true;
      wake();
    },
    closeReader: () => {
      isReaderClosed = true;
      unread = '';
    },
    read: async () => {
      while (unread === '' && !isEnded)
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      const text = unread;
      unread = '';
      return text === '' ? undefined : text;
    },
  };
}

/** Reads an input to its end. */
export async function readAll(input: Input): Promise<string> {
  let text = '';
  for (let chunk = await input.read(); chunk !== undefined; chunk = await input.read())
    text = assertWithinLimit(text + chunk);
  return text;
}

export interface LineReader {
  /** Returns the next line without its newline, or undefined at end of file. */
  next(): Promise<string | undefined>;
}

export function lineReader(input: Input): LineReader {
  let rest = '';
  return {
    next: async () => {
      for (;;) {
        const end = rest.indexOf('\n');
        if (end >= 0) {
          const line = rest.slice(0, end);
          rest = rest.slice(end + 1);
          return line;
        }
        const chunk = await input.read();
        if (chunk !== undefined) {
          rest = assertWithinLimit(rest + chunk);
          continue;
        }
        const last = rest;
        rest = '';
        return last === '' ? undefined : last;
      }
    },
  };
}
