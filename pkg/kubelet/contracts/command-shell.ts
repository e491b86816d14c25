import { PersistentShell } from '../../base/shell/persistent-shell.ts';
import { KubeletError } from './kubelet-error.ts';

/** The maximum length of command output in an error. */
const outputCharsMax = 1000;

/** Runs short commands on the node that print nothing unless they fail. */
export class CommandShell {
  readonly #shell = new PersistentShell();

  /** Rejects with a KubeletError that includes the output if the exit code is not 0. */
  async run(executable: string, args: readonly string[]): Promise<void> {
    const command = [executable, ...args].join(' ');
    const { code, stdout, stderr } = await this.#shell.run(executable, args).catch((cause: unknown) => {
      throw new KubeletError('command', `${command}: ${cause instanceof Error ? cause.message : String(cause)}`, {
        cause,
      });
    });
    const output = (stderr + stdout).slice(0, outputCharsMax).trim();
    if (code !== 0) throw new KubeletError('command', `${command} exited with code ${code}: ${output}`);
  }
}
