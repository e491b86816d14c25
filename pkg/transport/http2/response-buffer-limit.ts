/** Default limit for one server: far above what clients that read leave behind, and far below a server's memory. */
const bytesMaxDefault = 256 * 1024 * 1024;

/** A connection with answers that its client has not taken yet. */
export interface Holder {
  /** Bytes that wait now. */
  readonly queuedBytes: number;
  /** Ends the connection and gives up, before it returns, what waits. */
  drop(): void;
}

/**
 * Counts the bytes of answers that wait for the clients of one server. Beyond the limit, the connections whose clients
 * have taken nothing for the longest time are dropped: a client that reads is never among them while one stalls.
 */
export class ResponseBufferLimit {
  readonly #bytesMax: number;
  /** With the bytes that were counted; the one that has taken something last is last. */
  readonly #holders = new Map<Holder, number>();
  #bytes = 0;
  constructor(bytesMax = bytesMaxDefault) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }
  /**
   * Counts what waits for the client of `holder`. `taking`: it has taken something since the last call. May drop
   * any holder, this one too.
   */
  count(holder: Holder, taking: boolean): void {
    this.#recount(holder, taking);
    if (this.#bytes <= this.#bytesMax) return;
    // Some may have taken, or cancelled, what was counted.
    for (const each of [...this.#holders.keys()]) this.#recount(each, false);
    for (const each of this.#holders.keys()) {
      if (this.#bytes <= this.#bytesMax) return;
      each.drop();
      this.release(each);
    }
  }
  release(holder: Holder): void {
    this.#bytes -= this.#holders.get(holder) ?? 0;
    this.#holders.delete(holder);
  }
  #recount(holder: Holder, taking: boolean): void {
    const { queuedBytes } = holder;
    this.#bytes += queuedBytes - (this.#holders.get(holder) ?? 0);
    if (taking || queuedBytes === 0) this.#holders.delete(holder);
    if (queuedBytes > 0) this.#holders.set(holder, queuedBytes);
  }
}
