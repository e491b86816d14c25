import { formatTime } from '../../api/meta/time.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import { ipAddresses, serviceCidrs } from '../../client/resources.ts';
import type { Condition } from '../../generated/types/meta-v1.ts';
import type { ServiceCIDR } from '../../generated/types/networking-v1.ts';
import type { ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';
import { containsAddress, isAllocated, isDeletable, networksOverlap } from './networks.ts';

const finalizer = 'networking.k8s.io/service-cidr-finalizer';
/** Time for which a deleted network is kept, so that every API server has stopped allocating from it. */
const graceMs = 10_000;

const ready = { type: 'Ready', status: 'True', reason: '', message: 'Kubernetes Service CIDR is ready' } as const;
const blocked = {
  type: 'Ready',
  status: 'False',
  reason: 'Terminating',
  message: 'There are still IPAddresses referencing the ServiceCIDR, please remove them or create a new ServiceCIDR',
} as const;

/**
 * Marks service networks as ready for allocation, and blocks the deletion of a network while a service would lose its
 * address.
 */
export const serviceCidrController: ControllerFactory = (context) => {
  const { client, clock } = context;
  const networks = context.informers.informer(serviceCidrs);
  const addresses = context.informers.informer(ipAddresses);

  const write = async (run: () => Promise<unknown>): Promise<void> => {
    await run().catch(ignoreCodes('notFound'));
  };

  const setCondition = async (
    network: ServiceCIDR,
    wanted: Pick<Condition, 'type' | 'status' | 'reason' | 'message'>,
    signal: AbortSignal,
  ): Promise<void> => {
    const conditions = network.status?.conditions ?? [];
    const current = conditions.find(({ type }) => type === wanted.type);
    // For a ready network the message is not compared: the API server sets its own for the default network.
    if (
      current !== undefined &&
      current.status === wanted.status &&
      (current.reason ?? '') === wanted.reason &&
      (wanted.status === 'True' || current.message === wanted.message)
    )
      return;
    const condition = {
      ...wanted,
      lastTransitionTime: current?.status === wanted.status ? current.lastTransitionTime : formatTime(clock.nowMs()),
    };
    await write(() =>
      client.update(
        serviceCidrs,
        {
          ...network,
          status: {
            ...network.status,
            conditions: [...conditions.filter(({ type }) => type !== wanted.type), condition],
          },
        },
        { subresource: 'status', signal },
      ),
    );
  };

  const setFinalizers = (network: ServiceCIDR, finalizers: readonly string[], signal: AbortSignal): Promise<void> =>
    write(() => client.update(serviceCidrs, { ...network, metadata: { ...network.metadata, finalizers } }, { signal }));

  const loop = new ControllerLoop(context, {
    name: 'service-cidr-controller',
    waitFor: [networks, addresses],
    reconcile: async (name, signal) => {
      const network = networks.get(name);
      if (network === undefined) return undefined;
      const own = network.metadata.finalizers ?? [];
      const { deletionTimestamp } = network.metadata;
      if (deletionTimestamp === undefined) {
        // The update triggers another sync, which sets the condition on the new version.
        if (!own.includes(finalizer)) await setFinalizers(network, [...own, finalizer], signal);
        else await setCondition(network, ready, signal);
        return undefined;
      }
      if (!own.includes(finalizer)) return undefined;
      if (!isDeletable(network, networks.list(), addresses.list())) {
        await setCondition(network, blocked, signal);
        return undefined;
      }
      const waitMs = graceMs - (clock.nowMs() - Date.parse(deletionTimestamp));
      if (waitMs > 0) return { requeueAfterMs: waitMs };
      // Confirm with the API server, because with a stale cache a Service could lose its address.
      const { items } = await client.list(ipAddresses, {}, { signal });
      if (!isDeletable(network, networks.list(), items)) return { requeueAfterMs: graceMs };
      await setFinalizers(
        network,
        own.filter((one) => one !== finalizer),
        signal,
      );
      return undefined;
    },
  });
  networks.onChange(({ object }) => {
    loop.queue.add(object.metadata.name);
    for (const other of networks.list()) if (networksOverlap(other, object)) loop.queue.add(other.metadata.name);
  });
  addresses.onChange(({ object }) => {
    if (!isAllocated(object)) return;
    for (const network of networks.list())
      if (containsAddress(network, object.metadata.name)) loop.queue.add(network.metadata.name);
  });
  return loop;
};
