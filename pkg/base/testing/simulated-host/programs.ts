// A version of node:child_process that starts no process.
import { EventEmitter } from 'node:events';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';

export interface ProgramCall {
  readonly argv: readonly string[];
  readonly env?: NodeJS.ProcessEnv;
  readonly detached?: boolean;
  readonly stdio?: string | readonly unknown[];
  /** Resolves when the caller has closed the standard input. */
  readonly input: Promise<Buffer>;
}

export interface ProgramResult {
  readonly code?: number;
  readonly stdout?: string | Buffer;
  readonly stderr?: string;
  /** The program reports on descriptor 3 that it is ready, and keeps running. */
  readonly isDaemon?: boolean;
}

export type Program = (call: ProgramCall) => ProgramResult | Promise<ProgramResult>;

/** Linux has no process ID above 2^22. */
export const simulatedChildPid = 4_900_000;

type SpawnOptions = Omit<ProgramCall, 'argv' | 'input'>;

function spawnProgram(program: Program, argv: readonly string[], options: SpawnOptions): EventEmitter {
  const { stdio: modes = 'pipe' } = options;
  const stdio = [0, 1, 2, 3].map((fd) => (modes === 'pipe' || modes[fd] === 'pipe' ? new PassThrough() : null));
  const [stdin, stdout, stderr, ready] = stdio;
  const child = Object.assign(new EventEmitter(), {
    stdin,
    stdout,
    stderr,
    stdio,
    pid: simulatedChildPid,
    signalCode: null,
    exitCode: null as number | null,
    unref: () => undefined,
    kill: () => true,
  });
  const input = stdin ? buffer(stdin).catch(() => Buffer.alloc(0)) : Promise.resolve(Buffer.alloc(0));
  const running = Promise.resolve(program({ ...options, argv, input })).catch(
    (err: unknown): ProgramResult => ({ code: 1, stderr: String(err) }),
  );
  const finish = async (): Promise<void> => {
    await new Promise(setImmediate);
    child.emit('spawn');
    const result = await running;
    if (result.isDaemon === true) return void ready?.write('1');
    stdout?.end(result.stdout);
    stderr?.end(result.stderr);
    await new Promise(setImmediate);
    child.exitCode = result.code ?? 0;
    for (const event of ['exit', 'close']) child.emit(event, child.exitCode, null);
  };
  finish().catch((err: unknown) => child.emit('error', err));
  return child;
}

export function childProcessModule(program: Program): object {
  const run = (argv: readonly string[]): ReturnType<Program> =>
    program({ argv, input: Promise.resolve(Buffer.alloc(0)) });
  return {
    spawn: (file: string, args: readonly string[] = [], options: SpawnOptions = {}) =>
      spawnProgram(program, [file, ...args], options),
    spawnSync(file: string, args: readonly string[] = []) {
      const { code = 0, stdout = '', stderr = '' } = run([file, ...args]) as ProgramResult;
      return { status: code, stdout, stderr };
    },
    execFile(file: string, args: readonly string[], _options: object, done: (...results: unknown[]) => void) {
      void Promise.resolve(run([file, ...args])).then(({ code = 0, stdout = '', stderr = '' }) =>
        done(code === 0 ? null : Object.assign(new Error(stderr), { code }), stdout, stderr),
      );
    },
  };
}
