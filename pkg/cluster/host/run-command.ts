import { spawn, type ChildProcess } from 'node:child_process';
import { constants } from 'node:os';
import { createInterface } from 'node:readline';
import { pipeline } from 'node:stream';
import type { Advice } from '../../base/advice.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import type { CommandOptions, CommandResult } from '../model/contracts/node.ts';
import { onAbort } from '../../base/signals.ts';

export interface HostCommandOptions extends CommandOptions {
  /** A file descriptor that gets the command's stdout, which the result then lacks. */
  readonly output?: number;
}

/** Returns the exit code that a shell would report for a process that has ended: 128 + n after signal n. */
export function exitCodeOf({ exitCode, signalCode }: ChildProcess): number {
  return exitCode ?? 128 + (signalCode === null ? 0 : constants.signals[signalCode]);
}

/**
 * Runs a command on the host and waits for it to exit. Throws only if it cannot be started. Unlike `signal`, `interrupt`
 * lets the command clean up: it sends SIGINT and keeps waiting.
 */
export function runCommand(
  program: string,
  args: readonly string[],
  options: HostCommandOptions & { readonly interrupt?: AbortSignal | undefined } = {},
): Promise<CommandResult> {
  return new Promise((resolve, reject) => {
    const child = spawn(program, args, {
      env: { ...process.env, ...options.env },
      // Node.js implements pipes as sockets. With a socket on stdin, bash assumes a remote shell and sources ~/.bashrc.
      stdio: [options.input === undefined ? 'ignore' : 'pipe', options.output ?? 'pipe', 'pipe'],
      // On Windows, a detached process would open its own console.
      detached: options.detached === true && process.platform !== 'win32',
      ...(options.signal && { signal: options.signal }),
    });
    if (options.interrupt)
      child.once(
        'close',
        onAbort(options.interrupt, () => child.kill('SIGINT')),
      );
    const stdout: Buffer[] = [];
    const stderr: Buffer[] = [];
    child.stdout?.on('data', (chunk: Buffer) => stdout.push(chunk));
    child.stderr?.on('data', (chunk: Buffer) => stderr.push(chunk));
    if (options.onLine !== undefined && child.stdout !== null)
      createInterface({ input: child.stdout }).on('line', options.onLine);
    child.on('error', (cause) => {
      reject(
        new ClusterError('missing-program', `cannot run ${program}: ${cause.message}`, `install ${program}`, { cause }),
      );
    });
    child.on('close', () => {
      resolve({
        code: exitCodeOf(child),
        stdout: Buffer.concat(stdout).toString(),
        stderr: Buffer.concat(stderr).toString(),
      });
    });
    child.stdin?.on('error', () => undefined);
    if (typeof options.input !== 'object') child.stdin?.end(options.input);
    else if (child.stdin !== null) pipeline(options.input, child.stdin, () => undefined);
  });
}

/** Runs a command and returns its stdout. Throws with its last lines of output if it fails. */
export async function mustRun(
  program: string,
  args: readonly string[],
  options: CommandOptions & { readonly fix?: Advice } = {},
): Promise<string> {
  return checkResult([program, ...args], await runCommand(program, args, options), options.fix);
}

/** Shows the result of `scriptCommand` with the script's name, and without its text. */
function describeCommand(command: readonly string[]): string {
  const flag = command.findIndex((word, index) => word === '-c' && command[index + 2]?.endsWith('.sh') === true);
  return (flag === -1 ? command : command.toSpliced(flag, 2)).join(' ');
}

/** Returns the output of a command that has succeeded, and throws with the last lines of one that has failed. */
export function checkResult(command: readonly string[], result: CommandResult, fix?: Advice): string {
  if (result.code !== 0) {
    const output = (result.stderr.trim() || result.stdout.trim()).split('\n').slice(-6).join('\n');
    throw new ClusterError(
      'command-failed',
      `${describeCommand(command)} exited with code ${result.code}: ${output}`,
      fix ?? 'see the error above',
    );
  }
  return result.stdout;
}
