import { randomInt, type Random } from '../../../base/random.ts';
import type { ForwardOptions, Upstream } from '../corefile/forward-options.ts';

/** Orders the upstreams for the next query: by policy, with unhealthy ones last. */
export class UpstreamHealth {
  readonly #options: ForwardOptions;
  readonly #random: Random;
  readonly #fails = new Map<Upstream, number>();
  #nextIndex = 0;
  constructor(options: ForwardOptions, random: Random) {
    this.#options = options;
    this.#random = random;
  }

  /** Returns all upstreams in the order in which they should be tried. */
  order(): readonly Upstream[] {
    const { to, policy } = this.#options;
    const first =
      policy === 'sequential'
        ? 0
        : policy === 'round_robin'
          ? this.#nextIndex++ % to.length
          : randomInt(this.#random, 0, to.length);
    const rotated = [...to.slice(first), ...to.slice(0, first)];
    return [
      ...rotated.filter((upstream) => !this.isDown(upstream)),
      ...rotated.filter((upstream) => this.isDown(upstream)),
    ];
  }

  isDown(upstream: Upstream): boolean {
    const { failsMax } = this.#options;
    return failsMax > 0 && (this.#fails.get(upstream) ?? 0) >= failsMax;
  }

  /** Records a failure. Returns true for the first one in a row: health checks should start then. */
  failed(upstream: Upstream): boolean {
    const fails = this.#fails.get(upstream) ?? 0;
    this.#fails.set(upstream, fails + 1);
    return fails === 0;
  }

  succeeded(upstream: Upstream): void {
    this.#fails.delete(upstream);
  }
}
