/** The programs that the rows run, and the ways to run them. */
import { spawn } from 'node:child_process';
import { open } from 'node:fs/promises';
import path from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { checkResult, runCommand } from '../../../pkg/cluster/host/run-command.ts';
import { repository } from '../../support/checkout.ts';

export type Command = readonly string[];

export const upstreamKubectl: Command = [path.join(repository, '.cache/clients/kubectl')];
export const helm = path.join(repository, '.cache/clients/helm');
/** The build of the directory `load`. */
export const loadProgram = path.join(repository, '.cache/bench-wide/load');

const retryMs = 120_000;

export interface Redirections {
  readonly inputFile?: string;
  readonly outputFile?: string;
}

/** Returns the command's output, and throws if it fails. Redirected data does not pass through this process. */
export async function run(command: Command, { inputFile, outputFile }: Redirections = {}): Promise<string> {
  const redirected = inputFile === undefined ? command : ['sh', '-c', 'exec "$@" < "$0"', inputFile, ...command];
  const [program = '', ...args] = redirected;
  const output = outputFile === undefined ? undefined : await open(outputFile, 'w');
  try {
    return checkResult(command, await runCommand(program, args, output && { output: output.fd }));
  } finally {
    await output?.close();
  }
}

/** Starts a command, and ends it after `use`, which reads its output line by line. */
export async function whileRunning<T>(
  [program = '', ...args]: Command,
  use: (nextLine: () => Promise<string>) => Promise<T>,
): Promise<T> {
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'ignore'] });
  const closed = new Promise((resolve) => child.on('close', resolve).on('error', resolve));
  const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
  const nextLine = async (): Promise<string> => {
    const line = await lines.next();
    if (line.done === true) throw new Error(`${program} ${args.join(' ')} has exited`);
    return line.value;
  };
  try {
    return await use(nextLine);
  } finally {
    child.kill();
    child.stdout.destroy();
    await closed;
  }
}

export async function untilSuccess<T>(work: () => Promise<T>): Promise<T> {
  const deadlineMs = performance.now() + retryMs;
  for (;;) {
    try {
      return await work();
    } catch (err) {
      if (performance.now() > deadlineMs) throw err;
      await delay(50);
    }
  }
}

export function numbers(count: number): readonly number[] {
  return Array.from({ length: count }, (_, index) => index);
}

export async function repeat(count: number, work: (index: number) => Promise<unknown>): Promise<void> {
  for (const index of numbers(count)) await work(index);
}
