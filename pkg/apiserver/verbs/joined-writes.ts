/** Frames are joined up to this length, so that a watch that starts with many objects does not fill the memory. */
const joinedBytesMax = 64 * 1024;

/** Writes that wait for the end of the turn. */
let waiting: JoinedWrites[] = [];

function writeWaiting(): void {
  const all = waiting;
  waiting = [];
  for (const one of all) one.flush();
}

/** The last joined buffer and its frames, reused for watchers of the same objects. */
let lastFrames: readonly Buffer[] = [];
let lastJoined = Buffer.alloc(0);

function join(frames: readonly Buffer[]): Buffer {
  const [first] = frames;
  if (first !== undefined && frames.length === 1) return first;
  if (frames.length === lastFrames.length && frames.every((frame, i) => frame === lastFrames[i])) return lastJoined;
  lastFrames = frames;
  lastJoined = Buffer.concat(frames);
  return lastJoined;
}

/**
 * Coalesces the frames sent to one client in one event loop turn. A write costs several times as much as a frame, and
 * after a burst of changes each watcher gets several frames at once.
 */
export class JoinedWrites {
  readonly #send: (chunk: Buffer) => Promise<void> | undefined;
  #frames: Buffer[] = [];
  #bytes = 0;
  /** Set while the client cannot receive more. */
  #drained: Promise<void> | undefined;
  /** `send` returns a promise if the client must receive what was sent before there is more. */
  constructor(send: (chunk: Buffer) => Promise<void> | undefined) {
    this.#send = send;
  }

  /** Returns a promise if the caller must wait before the next frame. */
  write(frame: Buffer): Promise<void> | undefined {
    if (this.#frames.length === 0 && waiting.push(this) === 1) process.nextTick(writeWaiting);
    this.#frames.push(frame);
    this.#bytes += frame.length;
    if (this.#bytes >= joinedBytesMax) this.flush();
    return this.#drained;
  }

  /** Sends pending frames, ignoring backpressure. */
  flush(): void {
    if (this.#frames.length === 0) return;
    const chunk = join(this.#frames);
    this.#frames = [];
    this.#bytes = 0;
    const drained = this.#send(chunk)?.then(() => {
      if (this.#drained === drained) this.#drained = undefined;
    });
    this.#drained = drained;
  }
}
