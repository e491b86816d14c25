/** The default limit for one server: far above what healthy clients need, and far below a server's memory. */
const bytesMaxDefault = 256 * 1024 * 1024;

/** A connection with buffered responses that its client has not read yet. */
export interface Holder {
  /** The number of bytes currently buffered. */
  readonly queuedBytes: number;
  /** Closes the connection and synchronously discards its buffered data. */
  drop(): void;
}

/**
 * Limits the response bytes buffered for all clients of one server. Above the limit, the longest-stalled connections
 * are dropped, so a client that reads is never dropped while another one stalls.
 */
export class ResponseBufferLimit {
  readonly #bytesMax: number;
  /** The buffered bytes of each connection, ordered from least to most recently read. */
  readonly #holders = new Map<Holder, number>();
  #bytes = 0;
  constructor(bytesMax = bytesMaxDefault) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }
  /**
   * Updates the buffered bytes of `holder`. `taking`: its client has read something since the last call. Can drop any
   * holder, including this one.
   */
  count(holder: Holder, taking: boolean): void {
    this.#recount(holder, taking);
    if (this.#bytes <= this.#bytesMax) return;
    // Some clients may have read or cancelled responses since they were counted.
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
