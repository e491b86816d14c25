import { watch, type FSWatcher } from 'node:fs';
import path from 'node:path';
import type { Clock, Timer } from '../clock.ts';
import { attempt } from '../errors.ts';

export interface PathWatchOptions {
  readonly clock: Clock;
  /** How often to call the listener while the kernel cannot watch the path. */
  readonly fallbackMs: number;
  /** In a directory, only the changes of these entries count. */
  readonly names?: readonly string[];
}

/**
 * Calls the listener whenever a file, or an entry of a directory, may have changed. Returns a function that stops.
 *
 * A watch fails if the path is missing or has been replaced, or if the user has run out of inotify instances. The
 * listener is then called at intervals, until a new watch succeeds.
 */
export function watchPath(
  target: string,
  { clock, fallbackMs, names }: PathWatchOptions,
  listener: () => void,
): () => void {
  let watcher: FSWatcher | undefined;
  let timer: Timer | undefined;
  const stop = (): void => {
    watcher?.close();
    timer?.cancel();
  };
  const restart = (): void => {
    stop();
    start();
    listener();
  };
  const onEvent = (event: string, name: string | null): void => {
    // The kernel follows the file that was moved or removed, and reports that under the name of the target.
    if (event === 'rename' && name === path.basename(target)) restart();
    else if (name === null || names === undefined || names.includes(name)) listener();
  };
  const start = (): void => {
    watcher = attempt(() => watch(target, onEvent).on('error', restart));
    if (watcher === undefined) timer = clock.after(fallbackMs, restart);
  };
  start();
  return stop;
}
