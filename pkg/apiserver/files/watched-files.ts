import type { Clock, Timer } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';
import { aborted } from '../../base/signals.ts';

const pollMs = 30_000;

interface Watched {
  readonly paths: readonly string[];
  readonly use: (texts: readonly string[]) => void | Promise<void>;
  texts: readonly string[];
}

/**
 * Reloads files that may change at run time: certificates, CA bundles and configuration. They are polled every
 * `pollMs`; when any file in a set changes, `use` is called with the contents of the whole set. If a file cannot be
 * read or used, the error is logged and the previous contents stay in use.
 */
export class WatchedFiles implements Runnable {
  readonly name = 'watched files';
  readonly #readText: (path: string) => Promise<string>;
  readonly #deps: { readonly clock: Clock; readonly logger: Logger };
  readonly #sets: Watched[] = [];
  constructor(readText: (path: string) => Promise<string>, deps: { readonly clock: Clock; readonly logger: Logger }) {
    this.#readText = readText;
    this.#deps = deps;
  }

  /** Reads the files and calls `use`; throws when either fails. Later changes call it again. */
  async add(paths: readonly string[], use: Watched['use']): Promise<void> {
    const texts = await Promise.all(paths.map(this.#readText));
    await use(texts);
    this.#sets.push({ paths, use, texts });
  }

  async run(signal: AbortSignal): Promise<void> {
    let timer: Timer | undefined;
    let checking = Promise.resolve();
    const schedule = (): void => {
      timer = relaxed(this.#deps.clock).after(pollMs, () => {
        checking = this.check().finally(() => {
          if (!signal.aborted) schedule();
        });
      });
    };
    schedule();
    await aborted(signal);
    timer?.cancel();
    await checking;
  }

  /** Checks all files once. */
  async check(): Promise<void> {
    for (const set of this.#sets) {
      try {
        const texts = await Promise.all(set.paths.map(this.#readText));
        if (texts.every((text, i) => text === set.texts[i])) continue;
        await set.use(texts);
        set.texts = texts;
        this.#deps.logger.info({ files: set.paths }, 'files reloaded');
      } catch (err) {
        this.#deps.logger.error(
          { files: set.paths, cause: errorMessage(err) },
          'reloading files failed; keeping the previous contents',
        );
      }
    }
  }
}
