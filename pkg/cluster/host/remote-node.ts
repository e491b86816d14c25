import type { CommandOptions, CommandResult } from '../contracts/node.ts';
import { checkResult } from './run-command.ts';

const script =
  'umask 077; dir=$(dirname "$0"); new=$dir/.new.$$; mkdir -p "$dir" && cat > "$new" && chmod "$1" "$new" && mv "$new" "$0"';

/**
 * Returns a command that atomically replaces a file on a node with its input, and creates the parent directories. It
 * uses `sh` because a node of release 2.0.0 has no script for this, and because each further exec would be slow.
 */
export function writeFileCommand(file: string, mode: number): readonly string[] {
  return ['sh', '-c', script, file, mode.toString(8)];
}

/** A node that the host reaches only by running commands on it. */
export abstract class RemoteNode {
  abstract readonly name: string;
  /** What to suggest if a command fails. */
  protected abstract readonly fix: string;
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
