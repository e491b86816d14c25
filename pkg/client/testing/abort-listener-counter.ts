import { sharedListenerCount } from '../../base/signals.ts';

/**
 * Counts the listeners of all abort signals since it was created. A loop that leaves one listener behind in every
 * iteration shows up as a signal with ever more of them; node does not warn, since long-lived signals may have any
 * number.
 */
export class AbortListenerCounter {
  readonly #listeners = new Map<AbortSignal, Set<unknown>>();
  constructor() {
    const listeners = this.#listeners;
    const { addEventListener, removeEventListener } = EventTarget.prototype;
    Object.assign(AbortSignal.prototype, {
      addEventListener(this: AbortSignal, ...args: Parameters<EventTarget['addEventListener']>) {
        const known = listeners.get(this) ?? new Set();
        listeners.set(this, known.add(args[1]));
        addEventListener.apply(this, args);
      },
      removeEventListener(this: AbortSignal, ...args: Parameters<EventTarget['removeEventListener']>) {
        listeners.get(this)?.delete(args[1]);
        removeEventListener.apply(this, args);
      },
    });
  }

  /** The largest number of listeners on any one signal. */
  get most(): number {
    // The listeners of onAbort share one event listener.
    const counts = [...this.#listeners].map(
      ([signal, { size }]) => size + Math.max(0, sharedListenerCount(signal) - 1),
    );
    return Math.max(0, ...counts);
  }

  restore(): void {
    const own = AbortSignal.prototype as Partial<AbortSignal>;
    delete own.addEventListener;
    delete own.removeEventListener;
  }
}
