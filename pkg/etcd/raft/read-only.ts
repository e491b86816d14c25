import type { MemberId } from './types.ts';

interface PendingRead {
  readonly context: string;
  /** The commit index when the read arrived; the read is served at or after it. */
  readonly index: number;
  readonly requester: MemberId;
  readonly acks: Set<MemberId>;
}

/** Limit of waiting reads; more are dropped, and the requester retries. */
const pendingReadsMax = 4096;

/** Reads that wait until a round of heartbeats confirms this leader; answered in order of arrival. */
export class ReadOnlyQueue {
  /** In order of arrival, which a Map preserves. */
  readonly #pending = new Map<string, PendingRead>();
  #lastContext = '';
  get size(): number {
    return this.#pending.size;
  }
  get limit(): number {
    return pendingReadsMax;
  }
  get lastContext(): string {
    return this.#lastContext;
  }
  /** Adds a read. Returns false when the queue is full. Adding a waiting context again has no effect. */
  add(context: string, index: number, requester: MemberId, self: MemberId): boolean {
    if (this.#pending.has(context)) return true;
    if (this.#pending.size >= pendingReadsMax) return false;
    this.#pending.set(context, { context, index, requester, acks: new Set([self]) });
    this.#lastContext = context;
    return true;
  }
  /** Records a confirmation and returns the members that have confirmed this read; undefined when it is not waiting. */
  acknowledge(context: string, from: MemberId): ReadonlySet<MemberId> | undefined {
    const read = this.#pending.get(context);
    read?.acks.add(from);
    return read?.acks;
  }
  /** Removes and returns the read `context` and all before it: a confirmed round confirms earlier reads too. */
  take(context: string): PendingRead[] {
    const taken: PendingRead[] = [];
    if (!this.#pending.has(context)) return taken;
    for (const read of this.#pending.values()) {
      this.#pending.delete(read.context);
      taken.push(read);
      if (read.context === context) break;
    }
    if (this.#pending.size === 0) this.#lastContext = '';
    return taken;
  }
  /** Returns the context of the newest read whose confirmations satisfy `confirmed`. */
  newest(confirmed: (acks: ReadonlySet<MemberId>) => boolean): string | undefined {
    return [...this.#pending.values()].reverse().find((read) => confirmed(read.acks))?.context;
  }
  clear(): void {
    this.#pending.clear();
    this.#lastContext = '';
  }
}
