import { setMaxListeners } from 'node:events';
import { collectAfterBursts, collectAfterStart } from './memory/heap.ts';
import type { Logger } from './log.ts';
import { OptionError } from './option-error.ts';
import { noteRollback, rollbackSignal } from './rollbacks.ts';
import { useSystemZones } from './time-zones/system-zones.ts';

/** Long enough for a whole cluster to start. */
const startupCollectionMs = 25_000;

/** After a component has failed, the others in its process get this long to stop. */
const stopAfterFailureMs = 20_000;

/** The components running in this process. Most processes have one. */
const running = new Set<AbortController>();

/**
 * Runs a component until SIGTERM or SIGINT, then exits with 0 after a graceful shutdown, 1 after a failure, or 2 for
 * invalid flags (an OptionError, printed on one line). A second signal exits immediately with 130. If a process hosts
 * several components, the first to end stops the others, and the last one exits the process.
 */
export async function runMain(logger: Logger, main: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const controller = new AbortController();
  if (running.size === 0) {
    process.exitCode = 0;
    useSystemZones();
    process.on(rollbackSignal, noteRollback);
    if (process.execArgv.includes('--no-memory-reducer')) collectAfterBursts(startupCollectionMs);
    else collectAfterStart(startupCollectionMs);
  }
  running.add(controller);
  // Everything in the process listens to this one signal.
  setMaxListeners(0, controller.signal);
  const stop = (name: NodeJS.Signals): void => {
    if (controller.signal.aborted) process.exit(130);
    logger.info({ signal: name }, 'stopping');
    controller.abort(new Error(`received ${name}`));
  };
  process.on('SIGTERM', stop);
  process.on('SIGINT', stop);
  // Windows has no SIGTERM. A parent can send Ctrl+Break, and closing the console sends SIGHUP.
  if (process.platform === 'win32') process.on('SIGBREAK', stop).on('SIGHUP', stop);
  process.on('uncaughtException', (err) => {
    logger.error({ err }, 'uncaught exception');
    process.exit(1);
  });
  process.on('unhandledRejection', (err) => {
    logger.error({ err }, 'unhandled rejection');
    process.exit(1);
  });
  try {
    await main(controller.signal);
  } catch (err) {
    if (err instanceof OptionError) {
      process.stderr.write(`error: ${err.message}\n`);
      process.exitCode = 2;
    } else if (!controller.signal.aborted) {
      logger.error({ err }, 'failed');
      process.exitCode = 1;
      if (running.size > 1) setTimeout(() => process.exit(), stopAfterFailureMs).unref();
    }
  }
  running.delete(controller);
  for (const other of running) other.abort(new Error('another component in this process has exited'));
  if (running.size === 0) process.exit();
}
