import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

/** The API server's heap on a node with 1 GiB of memory. */
const defaultHeapMb = 512;

export interface Usage {
  /** The longest time for which the event loop was blocked, in CPU time of the main thread. */
  readonly stallMs: number;
  readonly totalMs: number;
  /** The peak resident memory since the start. Unlike the heap limit, it includes buffers. */
  readonly peakMb: number;
}

/** A Node.js process that is killed when it exceeds its heap or its CPU time. */
export class LimitedProcess {
  /** A temporary directory, which `stop` removes. */
  readonly directory = mkdtempSync(path.join(tmpdir(), 'limits-'));
  readonly #child: ChildProcess;
  #log = '';

  constructor(cpuSeconds: number, argumentsFor: (directory: string) => readonly string[], heapMb = defaultHeapMb) {
    const probe = path.join(import.meta.dirname, 'stall-probe.cjs');
    const node = [process.execPath, `--max-old-space-size=${heapMb}`, '--require', probe];
    const command = [...node, ...argumentsFor(this.directory)];
    this.#child = spawn('sh', ['-c', `ulimit -t ${cpuSeconds}; exec "$@"`, 'sh', ...command], {
      stdio: ['pipe', 'pipe', 'pipe', 'ipc'],
    });
    this.#child.stderr?.on('data', (chunk: Buffer) => (this.#log = `${this.#log}${chunk.toString()}`.slice(-2000)));
  }

  /** The end of the standard error output. */
  get log(): string {
    return this.#log;
  }

  /** Resolves with the first output. Rejects if the process exits before. */
  output(): Promise<string> {
    return new Promise((resolve, reject) => {
      this.#child.stdout?.once('data', (chunk: Buffer) => resolve(chunk.toString()));
      this.#child.once('close', () => reject(new Error(`the process has exited: ${this.#log}`)));
    });
  }

  /** Returns the CPU times since the last call. Rejects if the process has exited. */
  usage(): Promise<Usage> {
    return new Promise((resolve, reject) => {
      const fail = (): void => reject(new Error(`the process has exited: ${this.#log}`));
      this.#child.once('close', fail).once('message', (usage) => {
        this.#child.off('close', fail);
        resolve(usage as Usage);
      });
      this.#child.send('usage', (err) => err !== null && fail());
    });
  }

  /** Returns the peak memory in MB. With STALLS=1 it also prints the usage, for `make bench NAME=stalls`. */
  async report(): Promise<number> {
    const { stallMs, totalMs, peakMb } = await this.usage();
    const usage = `stall ${stallMs.toFixed(0)} ms, total ${totalMs.toFixed(0)} ms, peak ${peakMb.toFixed(0)} MB`;
    if (process.env['STALLS'] === '1') process.stdout.write(`${expect.getState().currentTestName}: ${usage}\n`);
    return peakMb;
  }

  async stop(): Promise<void> {
    if (this.#child.kill('SIGKILL')) await once(this.#child, 'exit');
    rmSync(this.directory, { recursive: true, force: true });
  }
}
