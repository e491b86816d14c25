interface CachedFrame {
  readonly frames: Map<string, Buffer>;
  readonly form: string;
  readonly bytes: number;
}

/**
 * Caches encoded watch events, so that watchers that want the same event in the same form share the bytes. Keeps the
 * newest up to `bytesMax`; older ones are encoded again when a client resumes a watch from before them. Does not keep
 * the events themselves alive.
 */
export class SharedFrames {
  readonly #bytesMax: number;
  readonly #byEvent = new WeakMap<object, Map<string, Buffer>>();
  /** Oldest first. */
  readonly #kept = new Set<CachedFrame>();
  #bytes = 0;
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  get bytes(): number {
    return this.#bytes;
  }

  frame(event: object, form: string, make: () => Buffer): Buffer {
    let frames = this.#byEvent.get(event);
    if (frames === undefined) this.#byEvent.set(event, (frames = new Map()));
    const known = frames.get(form);
    if (known !== undefined) return known;
    const made = make();
    frames.set(form, made);
    this.#kept.add({ frames, form, bytes: made.length });
    this.#bytes += made.length;
    for (const oldest of this.#kept) {
      if (this.#bytes <= this.#bytesMax) break;
      this.#kept.delete(oldest);
      oldest.frames.delete(oldest.form);
      this.#bytes -= oldest.bytes;
    }
    return made;
  }
}
