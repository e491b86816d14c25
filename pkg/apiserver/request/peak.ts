/** A counter that tracks its peak over the last full second, without a timer. */
export class Peak {
  count = 0;
  #second = 0;
  #highest = 0;
  #before = 0;

  enter(nowMs: number): void {
    this.#turn(nowMs);
    this.count++;
    if (this.count > this.#highest) this.#highest = this.count;
  }

  last(nowMs: number): number {
    this.#turn(nowMs);
    return this.#before;
  }

  #turn(nowMs: number): void {
    const second = Math.floor(nowMs / 1000);
    if (second === this.#second) return;
    // Nothing was added in the intervening seconds, so the current count is the peak.
    this.#before = second === this.#second + 1 ? this.#highest : this.count;
    this.#highest = this.count;
    this.#second = second;
  }
}
