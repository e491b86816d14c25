/* istanbul ignore file: the worker would lack the counters of a coverage run. */
import type * as fs from 'node:fs';
import type { MessagePort } from 'node:worker_threads';

export interface WriteRequest {
  readonly id: number;
  /** Threads share file descriptors, so the main thread opens the files. */
  readonly fd: number;
  readonly bytes: Uint8Array;
  readonly position: number;
  readonly sync: boolean;
}

/** `id` is that of the request. */
export type WriteResponse =
  | { readonly id: number; readonly tookMs: number }
  | { readonly id: number; readonly error: string; readonly code: string | undefined };

/**
 * Runs in the log's thread: makes each requested write, and then responds to it.
 *
 * A bundle has no file that a worker could load, so the worker gets the text of this function. The function must
 * therefore use only its parameters and globals.
 */
export function serveWrites(port: MessagePort, files: Pick<typeof fs, 'writeSync' | 'fdatasyncSync'>): void {
  port.on('message', ({ id, fd, bytes, position, sync }: WriteRequest) => {
    const beganMs = performance.now();
    let response: WriteResponse;
    try {
      let written = 0;
      while (written < bytes.length) {
        written += files.writeSync(fd, bytes, written, bytes.length - written, position + written);
      }
      if (sync) files.fdatasyncSync(fd);
      response = { id, tookMs: performance.now() - beganMs };
    } catch (cause) {
      const { message, code } = cause as NodeJS.ErrnoException;
      response = { id, error: message, code };
    }
    port.postMessage(response);
  });
}
