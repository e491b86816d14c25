import type { Clock, Timer } from '../../../base/clock.ts';

export interface Stoppable {
  /** Whether it can serve another user. */
  isUsable(): boolean;
  /** Never rejects. */
  stop(): Promise<void>;
}

export interface OnDemandOptions<Resource> {
  readonly start: () => Promise<Resource>;
  readonly clock: Clock;
  readonly idleMs: number;
  /** Is called when the resource has had no user for `idleMs`, and has stopped. */
  readonly onIdle: () => void;
}

/** Starts a resource for its first user, and stops it when it is idle. At most one exists at a time. */
export class OnDemand<Resource extends Stoppable> {
  readonly #options: OnDemandOptions<Resource>;
  /** Settles after all starts and stops so far. */
  #current: Promise<Resource | undefined> = Promise.resolve(undefined);
  #users = 0;
  #idleTimer: Timer;
  constructor(options: OnDemandOptions<Resource>) {
    this.#options = options;
    this.#idleTimer = this.#startIdleTimer();
  }

  #startIdleTimer(): Timer {
    const { clock, idleMs, onIdle } = this.#options;
    const expire = async (): Promise<void> => {
      await this.stopUnlessUsed();
      if (this.#users === 0) {
        onIdle();
      }
    };
    return clock.after(idleMs, () => void expire());
  }

  async use<T>(work: (resource: Resource) => Promise<T>): Promise<T> {
    this.#users++;
    this.#idleTimer.cancel();
    const starting = this.#current.then(async (resource) => {
      if (resource?.isUsable() === true) {
        return resource;
      }
      await resource?.stop();
      return this.#options.start();
    });
    this.#current = starting.catch(() => undefined);
    try {
      return await work(await starting);
    } finally {
      if (--this.#users === 0) {
        this.#idleTimer = this.#startIdleTimer();
      }
    }
  }

  /** Returns false if the resource has a user. */
  async stopUnlessUsed(): Promise<boolean> {
    if (this.#users > 0) {
      return false;
    }
    await this.stop();
    return true;
  }

  async stop(): Promise<void> {
    this.#current = this.#current.then((resource) => resource?.stop()).then(() => undefined);
    await this.#current;
  }
}
