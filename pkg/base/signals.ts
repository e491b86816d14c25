import { setMaxListeners } from 'node:events';

interface Listeners {
  readonly all: Set<() => void>;
  readonly dispatch: () => void;
}

const listenersOf = new WeakMap<AbortSignal, Listeners>();

/**
 * Calls `listener` when the signal aborts, or immediately if it has already. Returns a function that removes it.
 *
 * Use this on signals with thousands of listeners: addEventListener and removeEventListener search through all of them.
 */
export function onAbort(signal: AbortSignal, listener: () => void): () => void {
  if (signal.aborted) {
    listener();
    return () => undefined;
  }
  const { all, dispatch } = listenersOf.get(signal) ?? newListeners(signal);
  if (all.size === 0) signal.addEventListener('abort', dispatch, { once: true });
  all.add(listener);
  return () => {
    if (all.delete(listener) && all.size === 0) signal.removeEventListener('abort', dispatch);
  };
}

/** Returns the number of the signal's listeners from `onAbort`, for tests that look for leaks. */
export function sharedListenerCount(signal: AbortSignal): number {
  return listenersOf.get(signal)?.all.size ?? 0;
}

function newListeners(signal: AbortSignal): Listeners {
  const all = new Set<() => void>();
  const dispatch = (): void => {
    for (const listener of all) listener();
    all.clear();
  };
  const listeners = { all, dispatch };
  listenersOf.set(signal, listeners);
  return listeners;
}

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
  return {
    signal: controller.signal,
    abort: (reason) => controller.abort(reason ?? new Error('aborted')),
    unlink: parent === undefined ? () => undefined : onAbort(parent, () => controller.abort(parent.reason)),
  };
}

/** Resolves when the signal aborts, or immediately when it has already. */
export function aborted(signal: AbortSignal): Promise<void> {
  if (signal.aborted) return Promise.resolve();
  return new Promise((resolve) => {
    signal.addEventListener('abort', () => resolve(), { once: true });
  });
}

/** Settles like `work`, or rejects with the signal's reason as soon as it aborts. The work itself continues. */
export function untilAborted<T>(work: Promise<T>, signal: AbortSignal | undefined): Promise<T> {
  if (signal === undefined) return work;
  return new Promise((resolve, reject) => {
    const release = onAbort(signal, () => reject(signal.reason as Error));
    work.finally(release).then(resolve, reject);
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
