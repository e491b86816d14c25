import type { Life, World } from './world.ts';

export interface NetworkBehaviour {
  /** Share of messages that get lost. */
  loss: number;
  duplicates: number;
  /** Share of messages that take up to `lateMs`. */
  late: number;
  lateMs: number;
  baseMs: number;
}

/**
 * The network between processes. Members are numbered from 1, and clients from 100. A message is delivered only if the
 * receiver has not restarted since it was sent.
 */
export class Network {
  readonly #world: World;
  readonly #lifeOf: (process: number) => Life | undefined;
  /** How many faults block a direction. */
  readonly #blocked = new Map<number, number>();
  behaviour: NetworkBehaviour = { loss: 0, duplicates: 0, late: 0, lateMs: 0, baseMs: 0.5 };
  constructor(world: World, lifeOf: (process: number) => Life | undefined) {
    this.#world = world;
    this.#lifeOf = lifeOf;
  }

  /** Blocks one direction. Returns a function that removes this block, but not those of other faults. */
  block(from: number, to: number): () => void {
    const name = from * 1000 + to;
    this.#blocked.set(name, (this.#blocked.get(name) ?? 0) + 1);
    return () => {
      const count = (this.#blocked.get(name) ?? 1) - 1;
      if (count > 0) this.#blocked.set(name, count);
      else this.#blocked.delete(name);
    };
  }
  heal(): void {
    this.#blocked.clear();
  }
  isBlocked(from: number, to: number): boolean {
    return this.#blocked.has(from * 1000 + to);
  }

  /** Sends a datagram, which may be lost, delayed, reordered and, if `repeatable`, duplicated. */
  send(from: number, to: number, kind: string, repeatable: boolean, work: () => void): void {
    const { loss, duplicates } = this.behaviour;
    const life = this.#lifeOf(to);
    if (life === undefined || this.isBlocked(from, to) || this.#world.chance(loss)) return;
    this.#world.after(this.#delay(), life, kind, work);
    if (this.#world.chance(duplicates) && repeatable) this.#world.after(this.#delay(), life, kind, work);
  }

  /** Makes a call on a connection: it arrives once, or `refused` is called when there is no receiver. */
  call(from: number, to: number, kind: string, work: () => void, refused: () => void): void {
    const life = this.#lifeOf(to);
    if (life === undefined) {
      this.#world.after(this.#delay(), this.#world.current, 'refused', refused);
      return;
    }
    if (this.isBlocked(from, to)) return;
    this.#world.after(this.#delay(), life, kind, () => {
      // The direction may have been blocked meanwhile.
      if (!this.isBlocked(from, to)) work();
    });
  }

  #delay(): number {
    const { baseMs, late, lateMs } = this.behaviour;
    const { random } = this.#world;
    return baseMs * (0.5 + random.next()) + (random.next() < late ? random.next() * lateMs : 0);
  }
}
