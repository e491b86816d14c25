import { PersistentShell } from '../../base/persistent-shell.ts';
import { KubeletError } from './kubelet-error.ts';

/** The longest part of a program's output that an error contains. */
const outputCharsMax = 1000;

/** Runs short programs of the node that print nothing unless they fail. */
export class CommandShell {
  readonly #shell = new PersistentShell();

  /** Rejects with KubeletError, with the program's output, if it does not end with 0. */
  async run(executable: string, args: readonly string[]): Promise<void> {
    const command = [executable, ...args].join(' ');
    const { code, stdout, stderr } = await this.#shell.run(executable, args).catch((cause: unknown) => {
      throw new KubeletError('command', `${command}: ${cause instanceof Error ? cause.message : String(cause)}`, {
        cause,
      });
    });
    const output = (stderr + stdout).slice(0, outputCharsMax).trim();
    if (code !== 0) throw new KubeletError('command', `${command} ended with ${code}: ${output}`);
  }
}
