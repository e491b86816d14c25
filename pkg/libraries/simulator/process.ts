import type { Clock } from '../../base/clock.ts';
import { linkSignal, untilAborted } from '../../base/signals.ts';
import { CommandError } from './command-error.ts';
import type { Files } from './files.ts';
import type { PodNetwork } from './network.ts';
import type { HttpHandler } from './http.ts';

/** Standard input. `read` returns the next chunk, or undefined at end of file. */
export interface Input {
  read(): Promise<string | undefined>;
  /**
   * Installs a Ctrl-C handler and returns a function that removes it. With an undefined handler, Ctrl-C discards the
   * current line. Only terminals have this method.
   */
  onInterrupt?(handler: (() => void) | undefined): () => void;
}

export const noInput: Input = { read: () => Promise.resolve(undefined) };

/** The operating system services that all processes of a container share. */
export interface System {
  readonly clock: Clock;
  readonly files: Files;
  readonly hostname: string;
  readonly ip: string;
  /** The user that processes run as. */
  readonly uid: number;
  readonly gid: number;
  /** The image's version, such as `1.15.12`. Empty if it is unknown. */
  readonly version: string;
  /** The container's initial environment. */
  readonly env: ReadonlyMap<string, string>;
  /** Aborts when the container exits or is killed. */
  readonly killed: AbortSignal;
  readonly network: PodNetwork;
  /** Allocates memory for the container's lifetime. Exceeding the memory limit kills the container. */
  allocateMemory(bytes: number): void;
  /** Serves a port until the container exits. Throws if the port is in use. */
  listen(port: number, serve: HttpHandler): void;
  /** Installs a signal handler for PID 1. Signals without a handler are ignored. */
  onSignal(name: string, handler: () => void): void;
  /** The argv of PID 1. */
  readonly command: readonly string[];
  /** Sends a signal to PID 1. */
  signal(name: string): void;
  /** Returns the image's commands, by name. */
  readonly commands: () => Readonly<Record<string, Executable>>;
  /** Writes to the container's log, from any process. */
  readonly log: (text: string, stream: 'stdout' | 'stderr') => void;
}

export interface Process {
  /** The command name, followed by its arguments. */
  readonly argv: readonly string[];
  readonly env: ReadonlyMap<string, string>;
  readonly cwd: string;
  readonly input: Input;
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
  readonly system: System;
}

/** A simulated executable. It returns its exit code, and rejects if the container is killed. */
export type Executable = (process: Process) => number | Promise<number>;

/** Finds a command by its name, or by its path in a standard bin directory. */
export function findExecutable(name: string, system: Pick<System, 'commands'>): Executable | undefined {
  const commands = system.commands();
  const last = name.replace(/^(?:\/usr(?:\/local)?)?\/s?bin\//, '');
  return Object.hasOwn(commands, last) ? commands[last] : undefined;
}

/** Thrown to exit the current process, like `exit`. */
export class Exit extends Error {
  readonly code: number;
  constructor(code: number) {
    super(`exit ${code}`);
    this.code = code;
  }
}

/** Runs an executable, and turns Exit and CommandError into its exit code. */
export async function runExecutable(executable: Executable, process: Process): Promise<number> {
  try {
    return await executable(process);
  } catch (err) {
    if (err instanceof Exit) return err.code;
    if (!(err instanceof CommandError)) throw err;
    process.err(`${process.argv[0] ?? ''}: ${err.message}\n`);
    return err.exitCode;
  }
}

/** Runs a command as a child process, with the streams and environment of its parent. */
export async function spawn(parent: Process, argv: readonly string[]): Promise<number> {
  const executable = findExecutable(argv[0] ?? '', parent.system);
  if (executable === undefined) throw new CommandError(`${argv[0] ?? ''}: No such file or directory`, 127);
  parent.system.killed.throwIfAborted();
  return runExecutable(executable, { ...parent, argv });
}

/** Thrown when writing to a pipe whose reader has exited. */
export class BrokenPipe extends Error {}

/** 128 + SIGINT. */
const interruptedCode = 130;

/** Runs a command that Ctrl-C can interrupt. Commands that it started stop at their next sleep or loop iteration. */
export async function runInterruptible(
  input: Input,
  system: System,
  run: (system: System) => number | Promise<number>,
): Promise<number> {
  if (input.onInterrupt === undefined) return run(system);
  const link = linkSignal(system.killed);
  const removeHandler = input.onInterrupt(() => link.abort(new Error('interrupted')));
  const stopped = new Promise<never>((_resolve, reject) =>
    link.signal.addEventListener('abort', () => reject(link.signal.reason as Error), { once: true }),
  );
  try {
    return await Promise.race([run({ ...system, killed: link.signal }), stopped]);
  } catch (err) {
    if (!link.signal.aborted || system.killed.aborted) throw err;
    return interruptedCode;
  } finally {
    removeHandler();
    link.unlink();
  }
}

/** Blocks until SIGTERM, SIGINT or SIGQUIT, and then returns `code`. */
export function runUntilSignaled({ system }: Process, code = 0): Promise<number> {
  const signaled = new Promise<number>((resolve) => {
    for (const name of ['TERM', 'INT', 'QUIT']) system.onSignal(name, () => resolve(code));
  });
  return untilAborted(signaled, system.killed);
}
