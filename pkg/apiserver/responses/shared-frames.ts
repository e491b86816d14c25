/** An event's frames by form. A frame that has been dropped is null. */
type Frames = Map<string, Buffer | null>;

interface CachedFrame {
  readonly frames: Frames;
  readonly form: string;
  readonly bytes: number;
}

/** The budget shrinks by this share of each new frame. */
const decay = 1 / 4;

/**
 * Caches encoded watch events, so that watchers that want the same event in the same form share the bytes. Does not keep
 * the events themselves alive.
 *
 * It keeps only as many frames as watchers need, between `bytesMin` and `bytesMax`. `holdFirstEncoding` explains why
 * buffers should die young.
 */
export class SharedFrames {
  readonly #bytesMin: number;
  readonly #bytesMax: number;
  readonly #byEvent = new WeakMap<object, Frames>();
  /** Oldest first. */
  readonly #kept = new Set<CachedFrame>();
  #bytes = 0;
  #budget: number;
  constructor(bytesMin: number, bytesMax: number) {
    this.#bytesMin = bytesMin;
    this.#bytesMax = bytesMax;
    this.#budget = bytesMin;
  }

  get bytes(): number {
    return this.#bytes;
  }

  frame(event: object, form: string, make: () => Buffer): Buffer {
    let frames = this.#byEvent.get(event);
    if (frames === undefined) this.#byEvent.set(event, (frames = new Map()));
    const known = frames.get(form);
    if (known !== undefined && known !== null) return known;
    const made = make();
    frames.set(form, made);
    this.#kept.add({ frames, form, bytes: made.length });
    this.#bytes += made.length;
    // A watcher that asks for a dropped frame is behind, and others may be too.
    this.#resize(known === null ? this.#budget + 2 * made.length : this.#budget - decay * made.length);
    return made;
  }

  #resize(budget: number): void {
    this.#budget = Math.max(this.#bytesMin, Math.min(this.#bytesMax, budget));
    for (const oldest of this.#kept) {
      if (this.#bytes <= this.#budget) break;
      this.#kept.delete(oldest);
      oldest.frames.set(oldest.form, null);
      this.#bytes -= oldest.bytes;
    }
  }
}
