import type { Clock } from '../../base/clock.ts';
import { linkSignal } from '../../base/signals.ts';
import type { Files } from './files.ts';
import type { PodNetwork } from './network.ts';
import type { Serve } from './http.ts';

/** What a process reads, piece by piece; undefined at its end. */
export interface Input {
  read(): Promise<string | undefined>;
  /**
   * Says what Ctrl-C does from now on; undefined begins a new line. Returns what takes it back. Absent where no terminal is.
   */
  onInterrupt?(react: (() => void) | undefined): () => void;
}

export const noInput: Input = { read: () => Promise.resolve(undefined) };

/** What all processes of a container have together. */
export interface Surroundings {
  readonly clock: Clock;
  readonly files: Files;
  readonly hostname: string;
  readonly ip: string;
  /** The version of its image, `1.15.12`; empty if nobody knows it. */
  readonly version: string;
  /** The variables that the container began with. */
  readonly env: ReadonlyMap<string, string>;
  /** Aborts when the container ends: nothing in it goes on. */
  readonly killed: AbortSignal;
  readonly network: PodNetwork;
  /** Takes memory for as long as the container runs. Ends the container if that is more than its limit. */
  takeMemory(bytes: number): void;
  /** Answers requests to a port, until the container ends. Throws if something does already. */
  listen(port: number, serve: Serve): void;
  /** Says what a signal to the container's first process does; without it that process ignores the signal. */
  onSignal(name: string, react: () => void): void;
  /** The words of its first process. */
  readonly command: readonly string[];
  /** Sends a signal to its first process. */
  signal(name: string): void;
  /** What its image has, by name. */
  readonly programs: Readonly<Record<string, Program>>;
  /** Writes to the container's log, whoever the process is. */
  readonly log: (text: string, stream: 'stdout' | 'stderr') => void;
}

export interface Process {
  /** Its name first. */
  readonly words: readonly string[];
  readonly env: ReadonlyMap<string, string>;
  readonly folder: string;
  readonly input: Input;
  out(text: string): void;
  err(text: string): void;
  readonly around: Surroundings;
  /** Whether somebody types and reads: a shell then says when it waits. */
  readonly isTerminal?: boolean;
}

/** Runs to its end, and returns its exit code. Rejects when the container is killed. */
export type Program = (process: Process) => number | Promise<number>;

/** Finds a program by its name or path. */
export function findProgram(name: string, { programs }: Pick<Surroundings, 'programs'>): Program | undefined {
  const last = name.replace(/^(?:\/usr(?:\/local)?)?\/s?bin\//, '');
  return Object.hasOwn(programs, last) ? programs[last] : undefined;
}

/** Ends a program from within, as `exit` does. */
export class Exit extends Error {
  readonly code: number;
  constructor(code: number) {
    super(`exit ${code}`);
    this.code = code;
  }
}

/** The reader of a pipe has left. */
export class BrokenPipe extends Error {}

/** As shells count a process that Ctrl-C has ended. */
const interruptedCode = 130;

/** Runs something that Ctrl-C ends. What it has started stops at its next pause. */
export async function untilInterrupted(
  input: Input,
  around: Surroundings,
  run: (around: Surroundings) => number | Promise<number>,
): Promise<number> {
  if (input.onInterrupt === undefined) return run(around);
  const link = linkSignal(around.killed);
  const forget = input.onInterrupt(() => link.abort(new Error('interrupted')));
  const stopped = new Promise<never>((_resolve, reject) =>
    link.signal.addEventListener('abort', () => reject(link.signal.reason as Error), { once: true }),
  );
  try {
    return await Promise.race([run({ ...around, killed: link.signal }), stopped]);
  } catch (err) {
    if (!link.signal.aborted || around.killed.aborted) throw err;
    return interruptedCode;
  } finally {
    forget();
    link.unlink();
  }
}

/** Runs until it is told to end, which it then does with this code. */
export function untilTold({ around }: Process, code = 0): Promise<number> {
  return new Promise((resolve, reject) => {
    const end = (): void => resolve(code);
    for (const name of ['TERM', 'INT', 'QUIT']) around.onSignal(name, end);
    const fail = (): void => reject(around.killed.reason as Error);
    if (around.killed.aborted) fail();
    else around.killed.addEventListener('abort', fail, { once: true });
  });
}
