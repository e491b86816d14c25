import type { Input } from './process.ts';
import { openPipe } from './shell/pipe.ts';

/** Escape sequences of cursor and function keys, which are ignored. */
const otherKeys = new RegExp(`${'\u001b'}\\[[\\d;]*[A-Za-z~]`, 'g');

const ctrlC = '\u0003';

/** Buffers the input, so that Ctrl-C reaches a process that is not reading. */
function readAhead(keys: Input, echo: (text: string) => void): Input & Required<Pick<Input, 'onInterrupt'>> {
  const pipe = openPipe();
  const handlers: { readonly handler: (() => void) | undefined }[] = [];
  const pass = async (): Promise<void> => {
    for (let typed = await keys.read(); typed !== undefined; typed = await keys.read()) {
      const handler = handlers.at(-1)?.handler;
      const end = typed.lastIndexOf(ctrlC) + 1;
      if (end > 0 && handler !== undefined) {
        echo('^C\n');
        handler();
        pipe.write(typed.slice(end));
      } else pipe.write(typed);
    }
    pipe.end();
  };
  void pass();
  return {
    read: () => pipe.read(),
    onInterrupt: (handler) => {
      const own = { handler };
      handlers.push(own);
      return () => void handlers.splice(handlers.indexOf(own), 1);
    },
  };
}

/**
 * Implements a terminal's canonical mode: it echoes keys and delivers whole lines. Ctrl-C discards the line, and Ctrl-D
 * on an empty line ends the input.
 */
export function terminalInput(source: Input, echo: (text: string) => void): Input {
  const keys = readAhead(source, echo);
  let line = '';
  let isOver = false;
  const take = (key: string): string => {
    if (key === '\r' || key === '\n') {
      const whole = `${line}\n`;
      line = '';
      echo('\n');
      return whole;
    }
    if (key === ctrlC) {
      line = '';
      echo('^C\n');
      return '\n';
    }
    if (key === '\u0004') isOver = line === '';
    else if (key === '\u007f' || key === '\b') {
      if (line !== '') echo('\b \b');
      line = line.slice(0, -1);
    } else if (key >= ' ') {
      line += key;
      echo(key);
    }
    return '';
  };
  return {
    onInterrupt: (handler) => keys.onInterrupt(handler),
    read: async () => {
      for (;;) {
        const typed = isOver ? undefined : await keys.read();
        if (typed === undefined) return undefined;
        const lines = [...typed.replaceAll(otherKeys, '')].map(take).join('');
        if (lines !== '') return lines;
      }
    },
  };
}
