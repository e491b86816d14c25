import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { ContainerLog } from './container-log.ts';
import type { Pipe } from './shell/pipe.ts';
import { FileError } from './files.ts';
import type { HttpHandler } from './http.ts';
import {
  findExecutable,
  type Input,
  type Process,
  type Executable,
  type System,
  noInput,
  runExecutable,
  runInterruptible,
} from './process.ts';

/** An attached client. */
interface AttachedClient {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

export interface ExitStatus {
  readonly exitCode: number;
  /** `Completed`, `Error`, `OOMKilled` or `StartError`. */
  readonly reason: string;
}

export interface ContainerSetup
  extends Pick<
    System,
    'files' | 'hostname' | 'ip' | 'uid' | 'gid' | 'version' | 'env' | 'network' | 'commands' | 'command'
  > {
  readonly cwd: string;
  readonly executable: Executable;
  /** The container's stdin, written by attached clients. Undefined if `stdin` is false. */
  readonly input: Pipe | undefined;
  readonly isTerminal: boolean;
  /** Undefined if there is no memory limit. */
  readonly memoryBytesMax: number | undefined;
  /** The memory allocated at startup. */
  readonly memoryBytes: number;
}

/** 128 + SIGKILL. */
const killedCode = 137;

/** A running container: PID 1 and the processes started by `exec`. */
export class SimulatedContainer {
  readonly ended: Promise<ExitStatus>;
  readonly #handlers = new Map<number, HttpHandler>();
  readonly #killed = new AbortController();
  readonly #signalHandlers = new Map<string, () => void>();
  readonly #clients = new Set<AttachedClient>();
  /** The stack of Ctrl-C handlers of the container's terminal. */
  readonly #interrupts: { readonly handler: (() => void) | undefined }[] = [];
  readonly #system: System;
  readonly #config: ContainerSetup;
  #end: (ending: ExitStatus) => void = () => undefined;
  #memoryBytes = 0;
  #memoryBytesMax: number | undefined;
  constructor(config: ContainerSetup, log: ContainerLog, clock: Clock) {
    this.#config = config;
    this.#memoryBytesMax = config.memoryBytesMax;
    this.#system = {
      ...config,
      clock,
      killed: this.#killed.signal,
      allocateMemory: (bytes) => this.#allocateMemory(bytes),
      listen: (port, serve) => {
        if (this.#handlers.has(port)) throw new FileError('Address in use');
        this.#handlers.set(port, serve);
      },
      onSignal: (name, handler) => void this.#signalHandlers.set(name, handler),
      signal: (name) => this.signal(name),
      log: (text, stream) => {
        log.write(text, stream, clock.nowMs());
        for (const client of this.#clients) client[stream === 'stdout' ? 'out' : 'err'](text);
      },
    };
    this.ended = new Promise((resolve) => {
      this.#end = (ending) => {
        this.#handlers.clear();
        resolve(ending);
        if (!this.#killed.signal.aborted) this.#killed.abort(new Error('container exited'));
      };
    });
    void this.#run();
  }

  async #run(): Promise<void> {
    const { log } = this.#system;
    const { executable, command: argv, env, cwd } = this.#config;
    const input = this.#input();
    try {
      this.#allocateMemory(this.#config.memoryBytes);
      const out = (text: string): void => log(text, 'stdout');
      const err = (text: string): void => log(text, 'stderr');
      const exitCode = await runExecutable(executable, { argv, env, cwd, input, out, err, system: this.#system });
      this.#end({ exitCode, reason: exitCode === 0 ? 'Completed' : 'Error' });
    } catch (err) {
      if (this.#killed.signal.aborted) return;
      log(`${argv[0] ?? ''}: ${errorMessage(err)}\n`, 'stderr');
      this.#end({ exitCode: 1, reason: 'Error' });
    }
  }

  #input(): Input {
    const { input = noInput, isTerminal } = this.#config;
    if (!isTerminal) return input;
    const onInterrupt: Input['onInterrupt'] = (handler) => {
      const own = { handler };
      this.#interrupts.push(own);
      return () => void this.#interrupts.splice(this.#interrupts.indexOf(own), 1);
    };
    return { read: () => input.read(), onInterrupt };
  }

  #allocateMemory(bytes: number): void {
    this.#memoryBytes += bytes;
    if (this.#memoryBytes <= (this.#memoryBytesMax ?? Infinity)) return;
    this.#stop('OOMKilled');
    throw this.#killed.signal.reason;
  }

  #stop(reason: string): void {
    this.#killed.abort(new Error('container was killed'));
    this.#end({ exitCode: killedCode, reason });
  }

  /** Sends a signal to PID 1. As on Linux, it ignores signals for which it has no handler. */
  signal(name: string): void {
    if (name === 'KILL') this.kill();
    else this.#signalHandlers.get(name)?.();
  }

  kill(): void {
    if (!this.#killed.signal.aborted) this.#stop('Error');
  }

  limitMemory(bytesMax: number | undefined): void {
    this.#memoryBytesMax = bytesMax;
  }

  get memoryBytes(): number {
    return this.#memoryBytes;
  }

  /** Returns the handler that listens on a port, if any. */
  handler(port: number): HttpHandler | undefined {
    return this.#handlers.get(port);
  }

  get hasEnded(): boolean {
    return this.#killed.signal.aborted;
  }

  /** Connects a client to the standard streams of PID 1, and resolves with its exit code. */
  async attach({ input, ...client }: AttachedClient & { readonly input: Input | undefined }): Promise<number> {
    this.#clients.add(client);
    void this.#forwardInput(input);
    const { exitCode } = await this.ended;
    this.#clients.delete(client);
    return exitCode;
  }

  async #forwardInput(input: Input | undefined): Promise<void> {
    const target = this.#config.input;
    if (input === undefined || target === undefined) return;
    input.onInterrupt?.(() => {
      const last = this.#interrupts.at(-1);
      if (last === undefined) this.signal('INT');
      else if (last.handler === undefined) target.write('\n');
      else last.handler();
    });
    for (let text = await input.read(); text !== undefined; text = await input.read()) target.write(text);
    target.end();
  }

  /** Runs a command in the container. Rejects if the container exits or the command does not exist. */
  async exec(argv: readonly string[], streams: Pick<Process, 'input' | 'out' | 'err'>): Promise<number> {
    const executable = findExecutable(argv[0] ?? '', this.#system);
    if (executable === undefined) throw new Error(executableNotFound(argv[0] ?? ''));
    const { env, cwd } = this.#config;
    return runInterruptible(streams.input, this.#system, (system) =>
      runExecutable(executable, { argv, env, cwd, ...streams, system }),
    );
  }
}

/** Returns runc's error message for a missing executable. */
export function executableNotFound(name: string): string {
  const why = name.startsWith('/') ? `stat ${name}: no such file or directory` : 'executable file not found in $PATH';
  return `unable to start container process: exec: "${name}": ${why}`;
}
