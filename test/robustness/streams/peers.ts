import { Readable, Writable } from 'node:stream';
import { until } from '../../../pkg/base/testing/until.ts';

/** The most that may be on its way to a receiver. Most of it is in the kernel's buffers for each hop. */
export const inFlightBytesMax = 96 * 2 ** 20;

const line = `${'x'.repeat(1023)}\n`;
const chunk = Buffer.from(line.repeat(64));

/** Produces lines as fast as they are read. */
export class Sender extends Readable {
  sentBytes = 0;
  #totalBytes: number;
  constructor(totalBytes = Infinity) {
    super();
    this.#totalBytes = totalBytes;
    this.on('error', () => undefined);
  }

  override _read(): void {
    // A sender that is never stopped must not starve the event loop.
    setImmediate(() => {
      if (this.sentBytes >= this.#totalBytes) {
        this.push(null);
        return;
      }
      this.sentBytes += chunk.length;
      this.push(chunk);
    });
  }

  finish(): void {
    this.#totalBytes = 0;
  }

  /** Resolves when the data is no longer read, or when more than `inFlightBytesMax` has been. */
  async blocked(): Promise<void> {
    let lastBytes = 0;
    let quietPolls = 0;
    await until('the sender to block', () => {
      quietPolls = this.sentBytes === lastBytes && lastBytes > 0 ? quietPolls + 1 : 0;
      lastBytes = this.sentBytes;
      return quietPolls >= 20 || lastBytes > inFlightBytesMax;
    });
  }
}

/** Counts what it receives. While it is stalled, it accepts nothing. */
export class Receiver extends Writable {
  receivedBytes = 0;
  #isStalled = false;
  #accept: (() => void) | undefined;
  constructor() {
    super();
    this.on('error', () => undefined);
  }

  override _write(data: Buffer, _encoding: string, done: () => void): void {
    this.receivedBytes += data.length;
    if (this.#isStalled) this.#accept = done;
    else done();
  }

  stall(): this {
    this.#isStalled = true;
    return this;
  }

  proceed(): void {
    const accept = this.#accept;
    this.#isStalled = false;
    this.#accept = undefined;
    accept?.();
  }

  async started(): Promise<void> {
    await until('the first data', () => this.receivedBytes > 0);
  }
}
