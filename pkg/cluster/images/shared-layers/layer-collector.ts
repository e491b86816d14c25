import { sleep } from '../../../base/clock.ts';
import { errorMessage } from '../../../base/errors.ts';
import type { Runnable, ServiceDependencies } from '../../../base/lifecycle.ts';
import { removeUnusedLayers, type RunAsNodeRoot } from './layer-store.ts';

const checkIntervalMs = 2_000;

/** Returns the service that frees a shared layer after the last node has removed it, as with `crictl rmi`. */
export function layerCollector(sandbox: string, run: RunAsNodeRoot, { clock, logger }: ServiceDependencies): Runnable {
  return {
    name: 'layer collector',
    async run(signal: AbortSignal): Promise<void> {
      while (!signal.aborted) {
        await removeUnusedLayers(sandbox, run).catch((err: unknown) => {
          logger.warn({ cause: errorMessage(err) }, 'cannot remove unused layers');
        });
        await sleep(clock, checkIntervalMs, { signal }).catch(() => undefined);
      }
    },
  };
}
