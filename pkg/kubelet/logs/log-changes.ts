import { realpathSync } from 'node:fs';
import path from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { attempt } from '../../base/errors.ts';
import { watchPath } from '../../base/files/watch-path.ts';
import { onAbort } from '../../base/signals.ts';

/** Applies to whatever nothing reports. */
const pollMs = 100;

export interface LogSource {
  readonly clock: Clock;
  readonly running: () => boolean | Promise<boolean>;
  /** Calls the listener whenever the result of `running` may have changed. Returns a function that stops. */
  readonly watchRunning?: ((listener: () => void) => () => void) | undefined;
}

/** Wakes the follower of a log when the file grows or rotates, and when its container may have stopped. */
export class LogChanges {
  readonly #source: LogSource;
  readonly #stops: readonly (() => void)[];
  #hasChanged = false;
  #wake: (() => void) | undefined;

  constructor(file: string, source: LogSource, signal: AbortSignal) {
    this.#source = source;
    const notify = (): void => {
      this.#hasChanged = true;
      this.#wake?.();
    };
    // A rotation creates another file in the directory. Some runtimes provide only a link to their own file.
    const directory = path.dirname(attempt(() => realpathSync(file)) ?? file);
    this.#stops = [
      watchPath(directory, { clock: source.clock, fallbackMs: pollMs }, notify),
      source.watchRunning?.(notify) ?? (() => undefined),
      onAbort(signal, notify),
    ];
  }

  /** Resolves at once if there has been a change since the last call resolved. */
  async next(): Promise<void> {
    const { clock, watchRunning } = this.#source;
    if (!this.#hasChanged) {
      const timer = watchRunning === undefined ? clock.after(pollMs, () => this.#wake?.()) : undefined;
      await new Promise<void>((resolve) => (this.#wake = resolve));
      timer?.cancel();
    }
    this.#hasChanged = false;
  }

  close(): void {
    for (const stop of this.#stops) stop();
  }
}
