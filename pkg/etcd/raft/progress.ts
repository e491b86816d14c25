import type { Inflights } from './inflights.ts';

/**
 * The leader's view of one member's log.
 *
 *   probe      one append at a time, until it is known where its log matches
 *   replicate  stream appends optimistically, as far as the window allows
 *   snapshot   send nothing until the snapshot has arrived or failed
 *
 *   probe --(accepted)--> replicate --(refused, lost)--> probe --(needs compacted entries)--> snapshot --(done)-->
 *   probe
 */
export class Progress {
  /** The last index that is known to equal the leader's; 0: none. */
  match = 0;
  next: number;
  state: 'probe' | 'replicate' | 'snapshot' = 'probe';
  /** The index of the in-flight snapshot in state `snapshot`, otherwise 0. */
  pendingSnapshot = 0;
  /** It has responded since the last quorum check. */
  recentActive = false;
  /**
   * A probe is unanswered or the window is full: no append is sent before a response. The response to a heartbeat
   * allows one append, in case the others were lost.
   */
  paused = false;
  /** The commit index that was last sent to it. */
  sentCommit = 0;
  /** The commit index that it has confirmed; only a retiring leader asks for it. */
  knownCommit = 0;

  readonly inflights: Inflights;
  constructor(next: number, inflights: Inflights) {
    this.next = next;
    this.inflights = inflights;
  }
  get blocked(): boolean {
    return this.paused || this.state === 'snapshot';
  }
  /** Returns true when the member has acknowledged the whole log, so that there is nothing to send or to probe. */
  hasAll(lastIndex: number): boolean {
    return this.state === 'replicate' && this.match === lastIndex && !this.paused;
  }
  becomeProbe(): void {
    this.next = this.state === 'snapshot' ? Math.max(this.match + 1, this.pendingSnapshot + 1) : this.match + 1;
    this.#enter('probe');
    this.sentCommit = 0;
  }
  becomeReplicate(): void {
    this.next = this.match + 1;
    this.#enter('replicate');
  }
  becomeSnapshot(index: number): void {
    this.#enter('snapshot');
    this.sentCommit = 0;
    this.pendingSnapshot = index;
  }
  #enter(state: Progress['state']): void {
    this.state = state;
    this.paused = false;
    this.pendingSnapshot = 0;
    this.inflights.reset();
  }
  /**
   * Records that an append of `count` entries up to `lastIndex`, with `bytes` in total, was sent. `count` is 0 when the
   * window is full.
   */
  sent(count: number, bytes: number, lastIndex: number, commit: number): void {
    this.sentCommit = commit;
    if (this.state !== 'replicate') {
      this.paused = true;
      return;
    }
    if (count > 0) {
      this.next = lastIndex + 1;
      this.inflights.add(lastIndex, bytes);
    }
    this.paused = this.inflights.full;
  }
  /** Records that the member's log matches up to `index`. Returns false when that was known. */
  accepted(index: number): boolean {
    this.next = Math.max(this.next, index + 1);
    if (index <= this.match) return false;
    this.match = index;
    this.paused = false;
    return true;
  }
  /**
   * Records that the member rejected an append after `rejected`; the logs may match at `hint`. Returns false for a
   * stale response.
   */
  handleRejection(rejected: number, hint: number): boolean {
    if (this.state === 'replicate') {
      if (rejected <= this.match) return false;
      this.next = this.match + 1;
      return true;
    }
    if (this.next - 1 !== rejected) return false;
    this.next = Math.max(Math.min(rejected, hint + 1), this.match + 1);
    this.paused = false;
    return true;
  }
}
