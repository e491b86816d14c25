import { createReadStream, createWriteStream } from 'node:fs';
import { stat, truncate } from 'node:fs/promises';
import { pipeline } from 'node:stream/promises';
import { type Clock, sleep } from '../../base/clock.ts';
import { relaxed } from '../../base/coalescing-clock.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Logger } from '../../base/log.ts';

/** deploy/node/rotate-log.sh has the same limit for the services of a node. */
export const logBytesMax = 10 * 1024 * 1024;
const checkIntervalMs = 30_000;

/**
 * Rotates the file to which this process's output is appended: when it is too large, its end moves to FILE.1. The file
 * is emptied and not renamed, because other processes write to it too.
 */
export function logRotation(file: string, clock: Clock, logger: Logger): Runnable {
  const run = async (signal: AbortSignal): Promise<void> => {
    while (!signal.aborted) {
      await rotate(file).catch((err: unknown) => logger.warn({ cause: errorMessage(err) }, 'cannot rotate the log'));
      await sleep(relaxed(clock), checkIntervalMs, { signal }).catch(() => undefined);
    }
  };
  return { name: 'log rotation', run };
}

async function rotate(file: string): Promise<void> {
  // The user may have removed the file.
  const size = (await stat(file).catch(() => undefined))?.size ?? 0;
  if (size <= logBytesMax) return;
  try {
    await pipeline(createReadStream(file, { start: size - logBytesMax }), createWriteStream(`${file}.1`));
  } finally {
    // If the disk is full, this matters more than the copy.
    await truncate(file);
  }
}
