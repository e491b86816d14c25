import type { Clock, Timer } from '../../base/clock.ts';

export interface KeepAlive {
  /** A connection that was silent for this time gets a PING, and is closed when nothing arrives within `timeoutMs`. */
  readonly intervalMs: number;
  readonly timeoutMs: number;
}

/** Sends keep-alive PINGs to a silent client. */
export class KeepAlivePings {
  readonly #clock: Clock;
  readonly #keepAlive: KeepAlive;
  readonly #connection: { readonly ping: () => void; readonly lost: () => void };
  #timer: Timer | undefined;
  /** Set by the connection whenever data arrives. */
  received = false;
  constructor(
    clock: Clock,
    keepAlive: KeepAlive,
    connection: { readonly ping: () => void; readonly lost: () => void },
  ) {
    this.#clock = clock;
    this.#keepAlive = keepAlive;
    this.#connection = connection;
    this.#listen();
  }
  stop(): void {
    this.#timer?.cancel();
  }

  #listen(): void {
    this.received = false;
    this.#timer = this.#clock.after(this.#keepAlive.intervalMs, () => {
      if (this.received) {
        this.#listen();
        return;
      }
      this.#connection.ping();
      this.#timer = this.#clock.after(this.#keepAlive.timeoutMs, () => {
        if (this.received) this.#listen();
        else this.#connection.lost();
      });
    });
  }
}
