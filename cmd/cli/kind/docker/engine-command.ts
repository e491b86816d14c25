import { spawn, type StdioOptions } from 'node:child_process';
import { once } from 'node:events';
import type { CommandResult } from '../../../../pkg/cluster/model/contracts/node.ts';
import { exitCodeOf, runCommand } from '../../../../pkg/cluster/host/run-command.ts';

/** Starts a program, and passes this process's termination on to it. */
export function startProgram([program = '', ...args]: readonly string[], stdio: StdioOptions, env = process.env) {
  const child = spawn(program, args, { stdio, env });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => child.kill(signal));
  return { child, exitCode: once(child, 'exit').then(() => exitCodeOf(child)) };
}

const missing: CommandResult = { code: 127, stdout: '', stderr: 'docker: command not found\n' };

/** The docker executable that comes after Coxswain's in PATH. `file` is empty if there is none. */
export class EngineCommand {
  readonly #file: string;
  constructor(file: string) {
    this.#file = file;
  }

  capture(args: readonly string[]): Promise<CommandResult> {
    return this.#file === '' ? Promise.resolve(missing) : runCommand(this.#file, args);
  }

  /** Runs it with the standard streams of this process, and returns its exit code. */
  async attach(args: readonly string[], env = process.env): Promise<number> {
    if (this.#file !== '') return startProgram([this.#file, ...args], 'inherit', env).exitCode;
    process.stderr.write(missing.stderr);
    return missing.code;
  }
}
