import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { getSystemErrorName } from 'node:util';
import { CodedError, errorCode } from '../../../base/errors.ts';
import { packageDirectory } from '../package-directory.ts';

/** The numbers of the system calls on x86-64 and on arm64. */
const numbers = {
  chdir: [80, 49],
  clone: [56, 220],
  fchownat: [260, 54],
  getsockopt: [55, 209],
  mkdirat: [258, 34],
  mount: [165, 40],
  openat: [257, 56],
  pivot_root: [155, 41],
  read: [0, 63],
  socket: [41, 198],
  unshare: [272, 97],
  write: [1, 64],
} as const;

/** As the directory of a relative path, AT_FDCWD. */
export const workingDirectory = -100;

/** Strings and buffers are passed as pointers. A buffer receives what the kernel writes to it. */
type Argument = number | string | Buffer;

// The layout of `call` in deploy/probe/probe.c.
const [callBytes, argumentsOffset, dataOffset] = [1024, 16, 64];
const callMsMax = 60_000;

/** A step of the probe has failed. `code` is the name of an errno, or of the signal that ended the probe. */
export class ProbeError extends CodedError<string> {
  constructor(action: string, code: string) {
    super(code, `cannot ${action} (${code})`);
  }
}

/** A process that makes system calls on request. Its namespaces and mounts end with it. */
export class ProbeProcess {
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #output: AsyncIterator<Buffer>;
  readonly #closed: Promise<unknown>;
  readonly #timer: NodeJS.Timeout;

  private constructor(child: ChildProcessWithoutNullStreams) {
    this.#child = child;
    this.#output = child.stdout[Symbol.asyncIterator]();
    this.#timer = setTimeout(() => child.kill('SIGKILL'), callMsMax);
    this.#closed = once(child, 'close').finally(() => clearTimeout(this.#timer));
    child.stdin.on('error', () => undefined);
  }

  /** Starts the executable in `directory`. The AppArmor profile recognizes it by its name. */
  static async start(directory: string): Promise<ProbeProcess> {
    const executable = path.join(directory, 'coxswain-probe');
    const encoded = readFileSync(path.join(packageDirectory(), 'deploy/probe', `${process.arch}.elf.base64`), 'latin1');
    try {
      writeFileSync(executable, Buffer.from(encoded, 'base64'), { mode: 0o700 });
      const child = spawn(executable, [], { cwd: directory });
      await once(child, 'spawn');
      return new ProbeProcess(child);
    } catch (err) {
      throw new ProbeError('run an executable', errorCode(err) ?? String(err));
    }
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Returns the call's result. If the call fails, throws an error that says "cannot ACTION". */
  async call(action: string, name: keyof typeof numbers, ...args: readonly Argument[]): Promise<number> {
    const request = Buffer.alloc(callBytes);
    request.writeUInt32LE(numbers[name][process.arch === 'arm64' ? 1 : 0]);
    let end = dataOffset;
    const values = args.map((argument, index) => {
      if (typeof argument === 'number') return argument;
      const [bytes, start] = [typeof argument === 'string' ? Buffer.from(`${argument}\0`) : argument, end];
      request.set(bytes, start);
      request.writeUInt8(request.readUInt8(8) | (1 << index), 8);
      end += Math.ceil(bytes.length / 8) * 8;
      return start - dataOffset;
    });
    for (const [index, value] of values.entries()) request.writeBigInt64LE(BigInt(value), argumentsOffset + 8 * index);
    const response = await this.#exchange(action, request);
    const result = Number(response.readBigInt64LE());
    if (result < 0) throw new ProbeError(action, getSystemErrorName(result));
    for (const [index, argument] of args.entries())
      if (Buffer.isBuffer(argument)) response.copy(argument, 0, dataOffset + (values[index] ?? 0));
    return result;
  }

  async #exchange(action: string, request: Buffer): Promise<Buffer> {
    this.#timer.refresh();
    this.#child.stdin.write(request);
    let response = Buffer.alloc(0);
    while (response.length < callBytes) {
      const next = await this.#output.next();
      if (next.done === true) {
        await this.#closed;
        throw new ProbeError(action, this.#child.signalCode ?? 'EPIPE');
      }
      response = Buffer.concat([response, next.value]);
    }
    return response;
  }

  async stop(): Promise<void> {
    this.#child.stdin.end();
    await this.#output.return?.();
    await this.#closed;
  }
}
