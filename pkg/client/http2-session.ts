import type { TLSSocket } from 'node:tls';
import { afterIoTimeout, type Clock, type Timer } from '../base/clock.ts';
import { ClientConnection } from '../transport/http2/client-connection.ts';
import { Http2Exchange, StreamRefused } from './http2-exchange.ts';
import type { TransportRequest, TransportResponse } from './transport.ts';

/** A connection is pinged after this long without incoming data. */
const silenceMs = 15_000;
/** The time allowed for the reply to a ping. */
const pingTimeoutMs = 10_000;

/**
 * One HTTP/2 connection with many requests and watches in flight. Closes itself when the peer stops answering pings.
 */
export class Http2Session {
  readonly #connection: ClientConnection;
  readonly #ca: string;
  readonly #socket: TLSSocket;
  readonly #clock: Clock;
  #usable = true;
  #bytesRead = 0;
  #timer: Timer | undefined;

  constructor(ca: string, socket: TLSSocket, clock: Clock, ended: () => void) {
    this.#ca = ca;
    this.#socket = socket;
    this.#clock = clock;
    this.#connection = new ClientConnection(socket, {
      onEnd: () => {
        this.#usable = false;
      },
    });
    socket.once('close', () => {
      this.#timer?.cancel();
      ended();
    });
    this.#listen();
  }

  get hasCapacity(): boolean {
    return this.#usable && this.#connection.hasCapacity;
  }

  /** The connection is usable, but has reached its limit of concurrent streams. */
  get isFull(): boolean {
    return this.#usable && !this.#connection.hasCapacity;
  }

  send(request: TransportRequest): Promise<TransportResponse> {
    if (!this.#usable) return Promise.reject(new StreamRefused('the connection is closing'));
    return new Http2Exchange(this.#connection, this.#ca, request).send();
  }

  /** Closes the connection. Requests in flight fail as if the connection was lost. */
  destroy(): void {
    this.#connection.destroy('closed by the client');
  }

  /** Pings only if nothing has arrived in the meantime. Most components send requests often enough to need no pings. */
  #listen(): void {
    this.#bytesRead = this.#socket.bytesRead;
    this.#timer = this.#clock.after(silenceMs, () => {
      if (this.#socket.bytesRead === this.#bytesRead) this.#ping();
      else this.#listen();
    });
  }
  #ping(): void {
    this.#timer = afterIoTimeout(this.#clock, pingTimeoutMs, () => this.destroy());
    this.#connection.ping(() => {
      this.#timer?.cancel();
      if (!this.#socket.destroyed) this.#listen();
    });
  }
}
