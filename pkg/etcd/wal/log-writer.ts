import { fdatasyncSync, writeSync } from 'node:fs';
import { LogThread } from './log-thread.ts';

/**
 * The largest synchronous write in a multi-member cluster: one or a few small requests. A larger write means that there
 * is other work to do in the meantime.
 */
const directBytesMax = 4096;
/** The same limit in a single-member cluster: the requests of a few hundred clients, which all wait for this write. */
const aloneBytesMax = 128 * 1024;
/** When syncs take longer on average, all of them are done in the thread. */
const fastMs = 2;
const averageOver = 16;
/** The assumed average of an unknown disk: about 50 quick syncs bring it below `fastMs`. */
const unknownMs = 50;
/** After a sync this slow, a member of a multi-member cluster uses only the thread for `calmMs`. */
const slowMs = 20;
const calmMs = 10_000;
/** A single member ends the thread after this long without use. A larger cluster needs it for most large writes. */
const unusedMsMax = 20_000;

/**
 * Writes the log. Switching to a thread and back takes longer than a small write on a fast disk, and a single client
 * waits for both. So small writes are synchronous while the disk is fast: the longer it has blocked the event loop, the
 * more quick syncs it takes until it counts as fast again. All other writes go to the thread. A member of a larger
 * cluster is more careful: if its event loop is blocked, the others miss its heartbeats and elect another leader, and
 * after one slow sync more are likely, for example while images are unpacked.
 */
export class LogWriter {
  readonly #thread = new LogThread();
  readonly #nowMs: () => number;
  readonly #isAlone: () => boolean;
  #averageMs = unknownMs;
  /** The end of the last slow write; -Infinity: there was none. */
  #lastSlowMs = -Infinity;
  #threadUsedMs = -Infinity;
  /** `isAlone` returns true when there are no other members that wait for heartbeats. */
  constructor(nowMs: () => number, isAlone: () => boolean) {
    this.#nowMs = nowMs;
    this.#isAlone = isAlone;
  }

  /** As LogFile.write. */
  write(fd: number, bytes: Buffer, position: number, sync: boolean): Promise<void> | undefined {
    if (!this.#mayBlock(bytes.length))
      return this.#thread.write(fd, bytes, position, sync).then((tookMs) => {
        this.#threadUsedMs = this.#nowMs();
        if (sync) this.#measured(tookMs);
      });
    if (this.#isAlone() && this.#nowMs() - this.#threadUsedMs > unusedMsMax) this.#thread.release();
    const beganMs = this.#nowMs();
    for (let done = 0; done < bytes.length;) done += writeSync(fd, bytes, done, bytes.length - done, position + done);
    if (!sync) return undefined;
    fdatasyncSync(fd);
    this.#measured(this.#nowMs() - beganMs);
    return undefined;
  }
  async close(): Promise<void> {
    await this.#thread.close();
  }

  #mayBlock(bytes: number): boolean {
    if (bytes > aloneBytesMax || this.#averageMs >= fastMs || !this.#thread.isIdle) return false;
    return this.#isAlone() || (bytes <= directBytesMax && this.#nowMs() - this.#lastSlowMs >= calmMs);
  }
  #measured(tookMs: number): void {
    this.#averageMs += (tookMs - this.#averageMs) / averageOver;
    if (tookMs >= slowMs) this.#lastSlowMs = this.#nowMs();
  }
}
