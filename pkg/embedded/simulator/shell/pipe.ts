import { assertWithinLimit } from '../limits.ts';
import { BrokenPipe, type Input } from '../process.ts';

export interface Pipe extends Input {
  /** Throws BrokenPipe once nobody reads any more. */
  write(text: string): void;
  /** Nothing more is written. */
  end(): void;
  /** Nothing more is read. */
  leave(): void;
}

/** Joins the output of one process with the input of another. */
export function openPipe(): Pipe {
  let unread = '';
  let [isEnded, isLeft] = [false, false];
  let wake: () => void = () => undefined;
  return {
    write: (text) => {
      if (isLeft) throw new BrokenPipe();
      unread = assertWithinLimit(unread + text);
      wake();
    },
    end: () => {
      isEnded = true;
      wake();
    },
    leave: () => {
      isLeft = true;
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

/** Reads all that comes. */
export async function readAll(input: Input): Promise<string> {
  let text = '';
  for (let piece = await input.read(); piece !== undefined; piece = await input.read())
    text = assertWithinLimit(text + piece);
  return text;
}

/** Reads line by line: each `next` returns one without its end, and undefined after the last. */
export function lineReader(input: Input): { next(): Promise<string | undefined> } {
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
        const piece = await input.read();
        if (piece !== undefined) {
          rest = assertWithinLimit(rest + piece);
          continue;
        }
        const last = rest;
        rest = '';
        return last === '' ? undefined : last;
      }
    },
  };
}
