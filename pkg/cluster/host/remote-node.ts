import type { Advice } from '../../base/advice.ts';
import type { CommandOptions, CommandResult } from '../model/contracts/node.ts';
import { checkResult } from './run-command.ts';
import { scriptCommand } from './shell-script.ts';

/** Returns a command that atomically replaces a file on a node with its input, and creates the parent directories. */
export function writeFileCommand(file: string, mode: number): readonly string[] {
  return scriptCommand('write-file.sh', [file, mode.toString(8)]);
}

/** A node that the host reaches only by running commands on it. */
export abstract class RemoteNode {
  abstract readonly name: string;
  /** What to suggest if a command fails. */
  protected abstract readonly fix: Advice;
  abstract exec(command: readonly string[], options?: Pick<CommandOptions, 'input'>): Promise<CommandResult>;

  /** Returns the command's output. Throws if it fails. */
  async mustExec(command: readonly string[], options?: Pick<CommandOptions, 'input'>): Promise<string> {
    return checkResult([...command, 'on', this.name], await this.exec(command, options), this.fix);
  }

  async writeFile(file: string, content: string, mode = 0o644): Promise<void> {
    await this.mustExec(writeFileCommand(file, mode), { input: content });
  }

  readFile(file: string): Promise<string> {
    return this.mustExec(['cat', file]);
  }
}
