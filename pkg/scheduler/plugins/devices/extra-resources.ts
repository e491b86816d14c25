/** The CPU, memory and other resources of a node that come with a pod's devices, in addition to its spec. */
import { parseQuantity, type Quantity, quantityText } from '../../../api/quantity.ts';
import { podRequests, type ResourceList } from '../../../api/resources.ts';
import type { Container, ExtraNodeAllocatableResource, Pod } from '../../../generated/types/core-v1.ts';
import type {
  Device,
  DeviceRequestAllocationResult,
  NodeAllocatableMapping,
} from '../../../generated/types/resource-v1.ts';

/** An allocated device, and the names of the containers that use it. */
export interface UsedDevice {
  readonly device: Device;
  readonly result: DeviceRequestAllocationResult;
  readonly containers: readonly string[];
}

const nanoPerUnit = 10n ** 9n;

class Totals {
  readonly #amounts = new Map<string, Quantity>();

  add(resource: string, amount: Quantity | string | undefined): void {
    if (amount === undefined) return;
    const { nano, format } = typeof amount === 'string' ? parseQuantity(amount) : amount;
    const before = this.#amounts.get(resource);
    this.#amounts.set(resource, { nano: nano + (before?.nano ?? 0n), format: before?.format ?? format });
  }

  get list(): ResourceList {
    return Object.fromEntries([...this.#amounts].map(([resource, amount]) => [resource, quantityText(amount)]));
  }
}

function mappedAmount(mapping: NodeAllocatableMapping, { device, result }: UsedDevice): Quantity {
  const { capacityKey, capacityMultiplier = '1', deviceMultiplier = '1' } = mapping;
  if (capacityKey === undefined) return parseQuantity(deviceMultiplier);
  // A device that is not shared is consumed as a whole.
  const consumed = parseQuantity(
    result.consumedCapacity?.[capacityKey] ?? device.capacity?.[capacityKey]?.value ?? '0',
  );
  return { nano: (consumed.nano * parseQuantity(capacityMultiplier).nano) / nanoPerUnit, format: consumed.format };
}

/**
 * Returns the pod's `status.extraNodeAllocatableResources`. A mapped amount and the overhead per pod count once, and
 * each container that uses the device may use all of them. The overhead per container counts like a request.
 */
export function extraResourcesFor(pod: Pod, devices: readonly UsedDevice[]): readonly ExtraNodeAllocatableResource[] {
  const ofPod = new Totals();
  const ofContainers = new Map<string, { readonly requests: Totals; readonly limits: Totals }>();
  for (const used of devices) {
    for (const [resource, { mapping, overhead }] of Object.entries(used.device.nodeAllocatableResources ?? {})) {
      const shared = [mapping && mappedAmount(mapping, used), overhead?.perPod];
      for (const amount of shared) ofPod.add(resource, amount);
      for (const name of used.containers) {
        const own = ofContainers.getOrInsertComputed(name, () => ({ requests: new Totals(), limits: new Totals() }));
        own.requests.add(resource, overhead?.perContainer);
        for (const amount of [...shared, overhead?.perContainer]) own.limits.add(resource, amount);
      }
    }
  }
  const withOverhead = (container: Container): Container => ({
    ...container,
    resources: { requests: ofContainers.get(container.name)?.requests.list },
  });
  const spec = {
    containers: pod.spec.containers.map(withOverhead),
    initContainers: pod.spec.initContainers?.map(withOverhead),
  };
  for (const [resource, amount] of Object.entries(podRequests({ spec }))) ofPod.add(resource, amount);
  if (Object.keys(ofPod.list).length === 0) return [];
  return [
    { containerName: '', requests: ofPod.list, limits: ofPod.list },
    ...[...ofContainers].map(([containerName, { requests, limits }]) => ({
      containerName,
      ...(Object.keys(requests.list).length > 0 && { requests: requests.list }),
      limits: limits.list,
    })),
  ];
}
