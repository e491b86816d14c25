import { mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { aborted } from '../../base/signals.ts';
import type { ShutdownWatch } from './shutdown-manager.ts';

/**
 * For hosts without systemd. While the file `kubelet` in the directory contains this process's PID, the shutdown script
 * sends it SIGPWR and waits until the file is gone or the process has exited.
 */
export class SignalWatch implements ShutdownWatch {
  readonly #file: string;
  constructor(directory = '/run/shutdown-inhibitors') {
    this.#file = path.join(directory, 'kubelet');
  }

  async watch(
    _delayMs: number,
    onChange: (isShuttingDown: boolean) => Promise<void>,
    { signal }: { readonly signal: AbortSignal },
  ): Promise<void> {
    const release = async (): Promise<void> => rm(this.#file, { force: true });
    let ending: Promise<void> | undefined;
    const begin = (): void => {
      ending ??= onChange(true).finally(release);
    };
    process.on('SIGPWR', begin);
    try {
      await mkdir(path.dirname(this.#file), { recursive: true });
      await writeFile(this.#file, `${process.pid}\n`);
      await aborted(signal);
    } finally {
      process.off('SIGPWR', begin);
      await ending;
      await release();
    }
  }
}
