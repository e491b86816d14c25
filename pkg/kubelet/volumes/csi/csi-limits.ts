import { type Runnable, runServices } from '../../../base/lifecycle.ts';
import { WorkQueue } from '../../../base/workqueue.ts';
import type { ApiClient, ClientDependencies } from '../../../client/api-client.ts';
import { dropManagedFields, Informer } from '../../../client/informer.ts';
import { csiDrivers } from '../../../client/resources.ts';
import type { CsiDrivers } from './csi-drivers.ts';

/**
 * Refreshes each driver's volume limit at the `nodeAllocatableUpdatePeriodSeconds` of its CSIDriver. Without that
 * field, the limit from registration stays.
 */
export function csiLimits(
  client: ApiClient,
  drivers: Pick<CsiDrivers, 'updateLimit'>,
  deps: ClientDependencies,
): Runnable {
  const informer = new Informer(client, csiDrivers, { transform: dropManagedFields }, deps);
  const queue = new WorkQueue({ name: 'csi-limits', clock: deps.clock, logger: deps.logger, workers: 1 });
  informer.onChange(({ kind, object }) => {
    if (kind !== 'deleted') queue.add(object.metadata.name);
  });
  const reconcile = async (name: string, signal: AbortSignal): Promise<{ requeueAfterMs: number } | undefined> => {
    const seconds = informer.get(name)?.spec.nodeAllocatableUpdatePeriodSeconds;
    if (seconds === undefined) return undefined;
    await drivers.updateLimit(name, signal);
    return { requeueAfterMs: seconds * 1000 };
  };
  return {
    name: 'CSI volume limits',
    run: async (signal) =>
      runServices([informer, { name: 'csi-limits', run: async (stop) => queue.run(reconcile, stop) }], signal),
  };
}
