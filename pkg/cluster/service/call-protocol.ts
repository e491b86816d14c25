/**
 * How a call gets into a container, over any pair of streams. The caller writes one request as a line of JSON. Each
 * further line interrupts the call, as Ctrl+C would, unless the request has a body: then the rest of the input is that.
 * The response is lines of events. The last one is the result or an error, and only a file can follow it.
 */
import type { Readable } from 'node:stream';
import type { Advice } from '../../base/advice.ts';
import type { ClusterErrorCode } from '../model/contracts/cluster-error.ts';
import type { Progress } from '../model/contracts/progress.ts';

export interface CallRequest {
  readonly method: string;
  readonly params: object;
  /** Whether progress is shown on a terminal. */
  readonly isTerminal: boolean;
  readonly hasBody?: boolean;
  /** The parameter `file` gets a path in the container, and that file is sent after the result. */
  readonly returnsFile?: boolean;
}

export type CallEvent =
  | { readonly type: 'progress' | 'print' | 'bad-option'; readonly text: Advice }
  | { readonly type: 'error'; readonly code: ClusterErrorCode; readonly text: string; readonly fix: Advice }
  | { readonly type: 'result'; readonly value?: unknown; readonly fileBytes?: number | undefined };

/** Where the output of a call goes, and what interrupts it. */
export interface Caller {
  readonly progress: Progress;
  readonly print: (line: Advice) => void;
  readonly signal?: AbortSignal | undefined;
  /** Calls `listener` for each interruption, and not only for the first. Returns a function that removes it. */
  readonly onInterrupt?: ((listener: () => void) => () => void) | undefined;
}

/** Reads lines from a stream, and then its remaining bytes. */
export class LineReader {
  readonly #chunks: AsyncIterator<Buffer, undefined>;
  #unread: Buffer = Buffer.alloc(0);

  constructor(input: Readable) {
    this.#chunks = input.iterator({ destroyOnReturn: false }) as AsyncIterator<Buffer, undefined>;
  }

  /** Resolves with undefined if the stream ends or fails before the line is complete. */
  async line(): Promise<string | undefined> {
    const parts: Buffer[] = [];
    for await (const chunk of this.rest()) {
      const end = chunk.indexOf('\n');
      if (end < 0) {
        parts.push(chunk);
        continue;
      }
      this.#unread = chunk.subarray(end + 1);
      return Buffer.concat([...parts, chunk.subarray(0, end)]).toString();
    }
    return undefined;
  }

  /** A failure ends it early. Each reader notices that its data is incomplete. */
  async *rest(): AsyncGenerator<Buffer> {
    const unread = this.#unread;
    this.#unread = Buffer.alloc(0);
    if (unread.length > 0) yield unread;
    for (;;) {
      const { value: chunk } = await this.#chunks.next().catch(() => ({ value: undefined }));
      if (chunk === undefined) return;
      yield chunk;
    }
  }

  async discardRest(): Promise<void> {
    for await (const _ of this.rest());
  }
}
