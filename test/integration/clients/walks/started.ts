import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { endWithParent } from '../../../support/control-plane/end-with-parent.ts';
import type { Environment } from './client.ts';

/** The maximum length of the error output that is kept. */
const errorCharactersMax = 1_000;

export interface Started {
  /** Returns the next line of output. Throws if the process has exited. */
  next(): Promise<string>;
  stop(): Promise<void>;
}

/** Starts a process that runs until it is stopped. */
export function started(program: string, args: readonly string[], env: Environment): Started {
  const child = endWithParent(
    spawn(program, args, { env: { ...process.env, ...env }, stdio: ['ignore', 'pipe', 'pipe'] }),
  );
  const closed = once(child, 'close');
  let errors = '';
  child.stderr.setEncoding('utf8').on('data', (text: string) => (errors = (errors + text).slice(-errorCharactersMax)));
  const lines = createInterface(child.stdout)[Symbol.asyncIterator]();
  return {
    next: async () => {
      const line = await lines.next();
      if (line.done === true) throw new Error(`${program} ${args.join(' ')} has ended: ${errors}`);
      return line.value;
    },
    stop: async () => {
      child.kill();
      await closed;
    },
  };
}
