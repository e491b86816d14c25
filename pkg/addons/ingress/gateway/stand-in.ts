import { formatTime } from '../../../api/meta/time.ts';
import { runServices } from '../../../base/lifecycle.ts';
import { aborted } from '../../../base/signals.ts';
import { WorkQueue } from '../../../base/workqueue.ts';
import { Informer } from '../../../client/informer.ts';
import type { Resource } from '../../../client/resource.ts';
import type { GatewayStandIn } from '../activator.ts';
import { writeStatuses } from '../cluster/write-status.ts';
import { gatewayControllerName } from './attach-routes.ts';
import { installGatewayApi, reinstallGatewayApi } from './install.ts';
import { classStatus } from './plan-gateways.ts';
import { gatewayClasses, gateways } from './types.ts';

/** Does what the controller does in a cluster without Gateways: it installs the CRDs and accepts its classes. */
export const standInForGateways: GatewayStandIn = async (client, onUse, deps) => {
  if (!(await installGatewayApi(client, deps))) return aborted(deps.signal);
  const name = 'GatewayClass status';
  const queue = new WorkQueue({ ...deps, name, workers: 1 });
  const classes = new Informer(client, gatewayClasses, {}, deps);
  const all = new Informer(client, gateways, {}, deps);
  for (const informer of [classes, all]) informer.onChange(() => queue.add(name));
  const sync = async (_: string, signal: AbortSignal): Promise<void> => {
    const own = classes.list().filter(({ spec }) => spec.controllerName === gatewayControllerName);
    if (all.list().some(({ spec }) => own.some(({ metadata }) => metadata.name === spec.gatewayClassName))) onUse();
    const now = formatTime(deps.clock.nowMs());
    const rows = own.map((object) => ({
      resource: gatewayClasses as Resource,
      object,
      status: classStatus(object, now),
    }));
    await writeStatuses(client, rows, signal);
  };
  await runServices(
    [
      classes,
      all,
      { name, run: (signal) => queue.run(sync, signal) },
      { name: 'Gateway API installer', run: (signal) => reinstallGatewayApi(client, { ...deps, signal }) },
    ],
    deps.signal,
  );
};
