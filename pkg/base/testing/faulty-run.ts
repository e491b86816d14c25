import { AsyncLocalStorage } from 'node:async_hooks';
import fs from 'node:fs';

type Call = (...args: unknown[]) => unknown;

export interface FaultPlan {
  /** Kills the run at the start of the write with this zero-based index. */
  readonly killedAtWrite?: number | undefined;
  /** Fails the read with this index once, simulating a disk or network error. */
  readonly failedRead?: number | undefined;
  /** Fails the I/O call with this index once, whether it is a read or a write. The call has no effect. */
  readonly failedCall?: number | undefined;
}

/**
 * One run of a component with injected faults. Once it is killed, none of its writes take effect or complete. File
 * access under `directory` is intercepted automatically while `live` runs. Other side effects, such as requests and
 * commands, must call `write` or `read` first.
 */
export class FaultyRun {
  readonly #directory: string;
  readonly #limits: FaultPlan;
  #writes = 0;
  #reads = 0;
  #calls = 0;
  /** The call that `failedCall` made fail. */
  failure: string | undefined;
  #onKill: () => void = () => undefined;
  readonly #killed = new Promise<void>((resolve) => {
    this.#onKill = resolve;
  });
  constructor(directory: string, limits: FaultPlan = {}) {
    this.#directory = directory;
    this.#limits = limits;
  }

  get wasKilled(): boolean {
    return this.#writes > (this.#limits.killedAtWrite ?? Infinity);
  }

  get readFailed(): boolean {
    return this.#reads > (this.#limits.failedRead ?? Infinity);
  }

  /** Returns whether the write may happen. */
  write(): boolean {
    if (!this.wasKilled) this.#writes++;
    if (this.wasKilled) this.#onKill();
    return !this.wasKilled;
  }

  /** Throws EIO if this is the call that is to fail. */
  call(name: string): void {
    if (this.#calls++ !== this.#limits.failedCall) return;
    this.failure = name;
    throw diskFault(name);
  }

  /** Returns whether the read succeeds. */
  read(): boolean {
    return this.#reads++ !== this.#limits.failedRead;
  }

  /** Settles when `run` settles or when the run is killed. */
  async live(run: () => Promise<unknown>): Promise<void> {
    watchFiles();
    await Promise.race([
      lives.run(this, run).catch((err: unknown) => {
        if (!this.wasKilled) throw err;
      }),
      this.#killed,
    ]);
  }

  isAbout(args: readonly unknown[]): boolean {
    const paths = args.slice(0, 2).filter((arg) => typeof arg === 'string' || Buffer.isBuffer(arg));
    return paths.some((each) => String(each).startsWith(this.#directory) || isInOpenDirectory(each));
  }
}

/** Tree walks access files through open directories. */
const isInOpenDirectory = (file: unknown): boolean => String(file).startsWith('/proc/self/fd/');

const lives = new AsyncLocalStorage<FaultyRun>();

/** Runs code on behalf of another process: its I/O is neither counted nor failed. */
export const elsewhere = <T>(run: () => T): T => lives.exit(run);

/** A killed run waits on this promise forever. */
export const never = new Promise<never>(() => undefined);

const writers = [
  'appendFile',
  'chmod',
  'chown',
  'copyFile',
  'cp',
  'lchown',
  'link',
  'mkdir',
  'mkdtemp',
  'rename',
  'rm',
  'rmdir',
  'symlink',
  'truncate',
  'unlink',
  'utimes',
  'writeFile',
];
const readers = ['access', 'lstat', 'opendir', 'readFile', 'readdir', 'readlink', 'realpath', 'stat', 'statfs'];

let areWatched = false;

/** Intercepts Node's file functions. Only calls made within `FaultyRun.live` are affected. */
function watchFiles(): void {
  if (areWatched) return;
  areWatched = true;
  const promises = fs.promises as unknown as Record<string, Call>;
  const direct = fs as unknown as Record<string, Call>;
  for (const name of [...writers, ...readers, 'open']) {
    const later = promises[name];
    if (later !== undefined) promises[name] = async (...args) => calledLater(name, later, args);
    const atOnce = direct[`${name}Sync`];
    if (atOnce !== undefined) direct[`${name}Sync`] = Object.assign(callerAtOnce(name, atOnce), atOnce);
  }
}

async function calledLater(name: string, call: Call, args: unknown[]): Promise<unknown> {
  const faultyRun = lives.getStore();
  if (faultyRun === undefined || !faultyRun.isAbout(args)) return call(...args);
  faultyRun.call(`${name} ${String(args[0])}`);
  if (isRead(name, args)) {
    if (!faultyRun.read()) throw diskFault(name);
  } else if (!faultyRun.write()) {
    tear(name, args);
    // The walk must end, to close its directories.
    if (isInOpenDirectory(args[0])) throw new Error('killed');
    return never;
  }
  const result = await call(...args);
  if (name === 'open' && !isRead(name, args)) watchHandle(result as Record<string, Call>, faultyRun);
  return result;
}

function callerAtOnce(name: string, call: Call): Call {
  return (...args) => {
    const faultyRun = lives.getStore();
    if (faultyRun === undefined || !faultyRun.isAbout(args)) return call(...args);
    faultyRun.call(`${name} ${String(args[0])}`);
    if (isRead(name, args)) {
      if (!faultyRun.read()) throw diskFault(name);
    } else if (!faultyRun.write()) {
      tear(name, args);
      throw new Error('killed');
    }
    return call(...args);
  };
}

function isRead(name: string, args: readonly unknown[]): boolean {
  return (
    readers.includes(name) ||
    (name === 'open' && (typeof args[1] === 'number' ? args[1] % 4 === 0 : (args[1] ?? 'r') === 'r'))
  );
}

function diskFault(name: string): Error {
  return Object.assign(new Error(`EIO: i/o error, ${name}`), { code: 'EIO', syscall: name });
}

/** A process that is killed while writing a file leaves a partial file. */
const torn = new WeakSet<FaultyRun>();
const wholeWrite = fs.writeFileSync;
function tear(name: string, [path, content]: readonly unknown[]): void {
  const faultyRun = lives.getStore();
  if (faultyRun === undefined || torn.has(faultyRun)) return;
  torn.add(faultyRun);
  if (name !== 'writeFile' || typeof path !== 'string' || typeof content !== 'string') return;
  wholeWrite(path, content.slice(0, content.length / 2));
}

function watchHandle(handle: Record<string, Call>, faultyRun: FaultyRun): void {
  for (const name of ['appendFile', 'chmod', 'sync', 'truncate', 'write', 'writeFile', 'writev']) {
    const call = handle[name]?.bind(handle);
    if (call === undefined) continue;
    handle[name] = async (...args) => {
      faultyRun.call(name);
      if (faultyRun.write()) return call(...args);
      // The kernel closes the files of a killed process.
      await handle['close']?.();
      return never;
    };
  }
}
