import { execFile } from 'node:child_process';
import type { ShellResult } from '../../base/shell/persistent-shell.ts';

/** Runs a command on the node and waits for it. A command that cannot be started has exit code 127. */
export function runCommand(program: string, args: readonly string[]): Promise<ShellResult> {
  return new Promise((resolve) => {
    execFile(program, [...args], { maxBuffer: 16 * 2 ** 20 }, (err, stdout, stderr) => {
      const code = err === null ? 0 : typeof err.code === 'number' ? err.code : 127;
      resolve({ code, stdout, stderr });
    });
  });
}
