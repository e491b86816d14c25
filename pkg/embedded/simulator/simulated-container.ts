import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { ContainerLog } from './container-log.ts';
import type { Pipe } from './shell/pipe.ts';
import { FileFault } from './files.ts';
import type { Serve } from './http.ts';
import {
  Exit,
  findProgram,
  type Input,
  type Process,
  type Program,
  type Surroundings,
  noInput,
  untilInterrupted,
} from './process.ts';

/** A client that reads along. */
interface Watcher {
  readonly out: (text: string) => void;
  readonly err: (text: string) => void;
}

export interface Ending {
  readonly exitCode: number;
  /** As the runtime says it: `Completed`, `Error`, `OOMKilled`, `StartError`. */
  readonly reason: string;
}

export interface ContainerConfig
  extends Pick<Surroundings, 'files' | 'hostname' | 'ip' | 'version' | 'env' | 'network' | 'programs' | 'command'> {
  readonly folder: string;
  readonly program: Program;
  /** What clients that attach write to; undefined: the program reads nothing. */
  readonly input: Pipe | undefined;
  readonly isTerminal: boolean;
  /** Undefined: as much as it wants. */
  readonly memoryBytesMax: number | undefined;
  /** What the program needs before it does anything. */
  readonly memoryBytes: number;
}

/** Ended by the kernel, or by the runtime. */
const killedCode = 137;

/** One running container: its first process, and those that `exec` adds. */
export class SimulatedContainer {
  readonly ended: Promise<Ending>;
  readonly #served = new Map<number, Serve>();
  readonly #killed = new AbortController();
  readonly #reactions = new Map<string, () => void>();
  readonly #watchers = new Set<Watcher>();
  /** What Ctrl-C in the terminal of the first process does, the last one first. */
  readonly #interrupts: { readonly react: (() => void) | undefined }[] = [];
  readonly #around: Surroundings;
  readonly #what: ContainerConfig;
  #end: (ending: Ending) => void = () => undefined;
  #memoryBytes = 0;
  #memoryBytesMax: number | undefined;
  constructor(what: ContainerConfig, log: ContainerLog, clock: Clock) {
    this.#what = what;
    this.#memoryBytesMax = what.memoryBytesMax;
    this.#around = {
      ...what,
      clock,
      killed: this.#killed.signal,
      takeMemory: (bytes) => this.#takeMemory(bytes),
      listen: (port, serve) => {
        if (this.#served.has(port)) throw new FileFault('Address in use');
        this.#served.set(port, serve);
      },
      onSignal: (name, react) => void this.#reactions.set(name, react),
      signal: (name) => this.signal(name),
      log: (text, stream) => {
        log.write(text, stream, clock.nowMs());
        for (const watcher of this.#watchers) watcher[stream === 'stdout' ? 'out' : 'err'](text);
      },
    };
    this.ended = new Promise((resolve) => {
      this.#end = (ending) => {
        this.#served.clear();
        resolve(ending);
        if (!this.#killed.signal.aborted) this.#killed.abort(new Error('the container has ended'));
      };
    });
    void this.#run();
  }

  async #run(): Promise<void> {
    const { log } = this.#around;
    const { program, command: words, env, folder, isTerminal } = this.#what;
    const input = this.#input();
    try {
      this.#takeMemory(this.#what.memoryBytes);
      const out = (text: string): void => log(text, 'stdout');
      const err = (text: string): void => log(text, 'stderr');
      const exitCode = await program({ words, env, folder, input, out, err, around: this.#around, isTerminal });
      this.#end({ exitCode, reason: exitCode === 0 ? 'Completed' : 'Error' });
    } catch (err) {
      if (this.#killed.signal.aborted) return;
      if (!(err instanceof Exit)) log(`${words[0] ?? ''}: ${errorMessage(err)}\n`, 'stderr');
      const exitCode = err instanceof Exit ? err.code : 1;
      this.#end({ exitCode, reason: exitCode === 0 ? 'Completed' : 'Error' });
    }
  }

  #input(): Input {
    const { input = noInput, isTerminal } = this.#what;
    if (!isTerminal) return input;
    const onInterrupt: Input['onInterrupt'] = (react) => {
      const own = { react };
      this.#interrupts.push(own);
      return () => void this.#interrupts.splice(this.#interrupts.indexOf(own), 1);
    };
    return { read: () => input.read(), onInterrupt };
  }

  #takeMemory(bytes: number): void {
    this.#memoryBytes += bytes;
    if (this.#memoryBytes <= (this.#memoryBytesMax ?? Infinity)) return;
    this.#stop('OOMKilled');
    throw this.#killed.signal.reason;
  }

  #stop(reason: string): void {
    this.#killed.abort(new Error('the container was killed'));
    this.#end({ exitCode: killedCode, reason });
  }

  /** What a container's first process does not react to does nothing. */
  signal(name: string): void {
    if (name === 'KILL') this.kill();
    else this.#reactions.get(name)?.();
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

  /** What answers at a port; undefined: nothing listens. */
  served(port: number): Serve | undefined {
    return this.#served.get(port);
  }

  get hasEnded(): boolean {
    return this.#killed.signal.aborted;
  }

  /** Shows what the first process writes from now on, and passes it what the client sends. Resolves with its exit code. */
  async attach({ input, ...watcher }: Watcher & { readonly input: Input | undefined }): Promise<number> {
    this.#watchers.add(watcher);
    void this.#pass(input);
    const { exitCode } = await this.ended;
    this.#watchers.delete(watcher);
    return exitCode;
  }

  async #pass(input: Input | undefined): Promise<void> {
    const target = this.#what.input;
    if (input === undefined || target === undefined) return;
    input.onInterrupt?.(() => {
      const last = this.#interrupts.at(-1);
      if (last === undefined) this.signal('INT');
      else if (last.react === undefined) target.write('\n');
      else last.react();
    });
    for (let text = await input.read(); text !== undefined; text = await input.read()) target.write(text);
    target.end();
  }

  /** Runs another command in the container. Rejects when the container ends, or if it has no such command. */
  async exec(
    words: readonly string[],
    streams: Pick<Process, 'input' | 'out' | 'err' | 'isTerminal'>,
  ): Promise<number> {
    const program = findProgram(words[0] ?? '', this.#around);
    if (program === undefined) throw new Error(missingProgram(words[0] ?? ''));
    const { env, folder } = this.#what;
    try {
      return await untilInterrupted(streams.input, this.#around, (around) =>
        program({ words, env, folder, ...streams, around }),
      );
    } catch (err) {
      if (err instanceof Exit) return err.code;
      if (!(err instanceof FileFault)) throw err;
      streams.err(`${words[0] ?? ''}: ${err.message}\n`);
      return 1;
    }
  }
}

/** Why runc does not start a command, in its words. */
export function missingProgram(name: string): string {
  const why = name.startsWith('/') ? `stat ${name}: no such file or directory` : 'executable file not found in $PATH';
  return `unable to start container process: exec: "${name}": ${why}`;
}
