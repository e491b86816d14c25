/** The only source of randomness. It is injected so that tests and the simulator can replace it. */
export interface Random {
  /** Uniform in [0, 1). */
  next(): number;
  bytes(length: number): Buffer;
  uuid(): string;
}

export class SystemRandom implements Random {
  next(): number {
    return Math.random();
  }
  bytes(length: number): Buffer {
    return Buffer.from(crypto.getRandomValues(new Uint8Array(length)).buffer);
  }
  uuid(): string {
    return crypto.randomUUID();
  }
}

/** A deterministic generator (mulberry32): the same seed gives the same sequence. */
export class SeededRandom implements Random {
  #state: number;
  constructor(seed: number) {
    this.#state = seed >>> 0;
  }
  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) >>> 0;
    let t = this.#state;
    t = Math.imul(t ^ (t >>> 15), t | 1);
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61);
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32;
  }
  bytes(length: number): Buffer {
    return Buffer.from(Array.from({ length }, () => Math.floor(this.next() * 256)));
  }
  uuid(): string {
    const hex = this.bytes(16).toString('hex');
    return `${hex.slice(0, 8)}-${hex.slice(8, 12)}-4${hex.slice(13, 16)}-a${hex.slice(17, 20)}-${hex.slice(20)}`;
  }
}

/** Returns a random integer in [low, high). */
export function randomInt(random: Random, low: number, high: number): number {
  return low + Math.floor(random.next() * (high - low));
}

/** Kubernetes' alphabet for generated names: without vowels and look-alike characters, so that names form no words. */
const nameAlphabet = 'bcdfghjklmnpqrstvwxz2456789';

/** Returns the random suffix of a generated object name. */
export function randomName(random: Random, length: number): string {
  return Array.from({ length }, () => nameAlphabet[randomInt(random, 0, nameAlphabet.length)]).join('');
}
