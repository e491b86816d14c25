import { attempt } from '../../base/errors.ts';
import { ClientStream } from '../http2/client-stream.ts';
import type { HeaderField } from '../http2/header-decoder.ts';
import { frameMessage, MessageReader } from './message-reader.ts';

/**
 * How a call ended. `status` comes from the server, `lost` from the connection. With `sent: false`, the server has
 * definitely not seen the call.
 */
export type CallOutcome =
  | { readonly kind: 'message'; readonly message: Buffer }
  | { readonly kind: 'status'; readonly code: number; readonly details: string }
  | { readonly kind: 'lost'; readonly reason: string; readonly sent: boolean };

/** The callbacks of a call. */
export interface ClientCallListener {
  /** Called once, asynchronously. A stream that ended normally has status 0. */
  readonly done: (outcome: CallOutcome) => void;
  /** Makes the call server-streaming. Called for each response. */
  readonly message?: (message: Buffer) => void;
}

const internal = 13;
const unavailable = 14;

/** The client's side of a call. */
export class ClientCall extends ClientStream {
  readonly #reader = new MessageReader(Infinity);
  readonly #listener: ClientCallListener;
  #message: Buffer | undefined;
  /** The status; undefined until the server has sent one. */
  #code: number | undefined;
  #details = '';
  #ended = false;
  /** Without `request`, the call stays open for any number of requests. */
  constructor(headers: Buffer, request: Buffer | undefined, listener: ClientCallListener) {
    super(headers, request === undefined ? Buffer.alloc(0) : frameMessage(request), request === undefined);
    this.#listener = listener;
  }

  takeHeaders(fields: readonly HeaderField[]): void {
    for (const { name, value } of fields) {
      if (name === 'grpc-status') this.#code = Number(value);
      else if (name === 'grpc-message') this.#details = unescaped(value);
      else if (name === ':status' && value !== '200') {
        this.#code = unavailable;
        this.#details = `the server responded with HTTP status ${value}`;
      }
    }
  }
  takeData(bytes: Buffer): void {
    const fault = this.#reader.push(bytes, (message) => {
      // Copy the message, because decoded values refer to it and would otherwise retain the whole network buffer.
      const copy = Buffer.from(message);
      if (this.#listener.message === undefined) this.#message = copy;
      else if (!this.#ended) this.#listener.message(copy);
    });
    if (fault !== undefined) this.#finish({ kind: 'status', code: internal, details: 'the response is compressed' });
  }
  takeEnd(): void {
    if (this.#code === 0 && this.#listener.message !== undefined)
      this.#finish({ kind: 'status', code: 0, details: '' });
    else if (this.#code === 0 && this.#message !== undefined) this.#finish({ kind: 'message', message: this.#message });
    else if (this.#code === undefined || this.#code === 0)
      this.#finish({ kind: 'status', code: internal, details: 'the response is incomplete' });
    else this.#finish({ kind: 'status', code: this.#code, details: this.#details });
  }
  fail(reason: string, sent: boolean): void {
    this.#finish({ kind: 'lost', reason, sent });
  }
  #finish(outcome: CallOutcome): void {
    if (this.#ended) return;
    this.#ended = true;
    this.#listener.done(outcome);
  }
}

function unescaped(text: string): string {
  return attempt(() => decodeURIComponent(text)) ?? text;
}
