import { setMaxListeners } from 'node:events';

/**
 * An AbortController that aborts with `parent` until it is unlinked. Unlinking removes the listener from a long-lived
 * parent.
 */
export interface LinkedSignal {
  readonly signal: AbortSignal;
  abort(reason?: Error): void;
  unlink(): void;
}

export function linkSignal(parent?: AbortSignal): LinkedSignal {
  const controller = new AbortController();
  // Many listeners on one signal are expected here, not a leak.
  setMaxListeners(0, controller.signal);
  if (parent !== undefined) setMaxListeners(0, parent);
  const follow = (): void => controller.abort(parent?.reason);
  if (parent?.aborted) follow();
  else parent?.addEventListener('abort', follow, { once: true });
  return {
    signal: controller.signal,
    abort: (reason) => controller.abort(reason ?? new Error('aborted')),
    unlink: () => parent?.removeEventListener('abort', follow),
  };
}

/** Resolves when the signal aborts, or immediately when it has already. */
export function aborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve(), { once: true });
  });
}

/** An AbortController that creates its signal lazily. Most requests finish without ever using the signal. */
export class Cancellation {
  #controller: AbortController | undefined;
  /** Undefined until aborted. */
  #reason: Error | undefined;
  get aborted(): boolean {
    return this.#reason !== undefined;
  }
  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      this.#controller = new AbortController();
      // Many stages of one request listen to this signal, so many listeners are not a leak.
      setMaxListeners(0, this.#controller.signal);
      if (this.#reason !== undefined) this.#controller.abort(this.#reason);
    }
    return this.#controller.signal;
  }
  abort(reason: Error): void {
    this.#reason ??= reason;
    this.#controller?.abort(this.#reason);
  }
}
