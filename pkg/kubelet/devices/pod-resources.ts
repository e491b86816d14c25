import { isSidecar } from '../../api/pod.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import type {
  AllocatableResourcesResponse,
  ContainerDevices,
  ContainerMemory,
  DynamicResource,
  GetPodResourcesRequest,
  GetPodResourcesResponse,
  ListPodResourcesResponse,
  PodResources,
} from '../../generated/grpc/kubelet.ts';
import type { MemoryBlock } from '../pinning/memory-pool.ts';
import { podName, podNamespace, podUid } from '../contracts/labels.ts';
import type { UnaryHandler as Answer } from '../plugins/socket-server.ts';
import { byNumaNode } from './device-grants.ts';
import type { DeviceManager } from './device-manager.ts';
import { isHealthy } from './device-offers.ts';

/** One row for each NUMA node. */
function rows(resource: string, byNode: Readonly<Record<string, readonly string[]>>): readonly ContainerDevices[] {
  return Object.entries(byNode).map(([node, ids]) => ({
    resource_name: resource,
    device_ids: ids,
    ...(node === '-1' ? {} : { topology: { nodes: [{ ID: Number(node) }] } }),
  }));
}

/** The CPUs and memory that are exclusively assigned to a container. */
export interface ContainerPinning {
  readonly exclusiveCpus: (pod: Pod, container: Container) => readonly number[];
  /** The CPUs that are available for exclusive assignment. */
  readonly allocatableCpus: readonly number[];
  readonly memoryOf: (pod: Pod, container: Container) => readonly MemoryBlock[];
  readonly allocatableMemory: readonly MemoryBlock[];
}

function memoryRows(blocks: readonly MemoryBlock[]): readonly ContainerMemory[] {
  return blocks.map(({ numaAffinity, type, size }) => ({
    memory_type: type,
    size,
    topology: { nodes: numaAffinity.map((ID) => ({ ID })) },
  }));
}

/** Implements `v1.PodResourcesLister`, which reports the devices and CPUs assigned to pods. */
export function podResourcesCalls(
  devices: DeviceManager,
  /** Pods that have not terminated. */
  pods: () => readonly Pod[],
  claimsOf: (pod: Pod, container: Container) => readonly DynamicResource[],
  paths: ContainerPinning,
): Readonly<Record<string, Answer>> {
  const resourcesOf = (pod: Pod): PodResources => ({
    name: podName(pod),
    namespace: podNamespace(pod),
    containers: [...(pod.spec.initContainers ?? []).filter(isSidecar), ...pod.spec.containers].map((container) => ({
      name: container.name,
      devices: devices.grants(podUid(pod), container.name).flatMap(({ resource, byNode }) => rows(resource, byNode)),
      cpu_ids: paths.exclusiveCpus(pod, container),
      memory: memoryRows(paths.memoryOf(pod, container)),
      dynamic_resources: claimsOf(pod, container),
    })),
  });
  return {
    List: (): ListPodResourcesResponse => ({ pod_resources: pods().map(resourcesOf) }),
    GetAllocatableResources: (): AllocatableResourcesResponse => ({
      cpu_ids: paths.allocatableCpus,
      memory: memoryRows(paths.allocatableMemory),
      devices: devices.offers
        .resources()
        .flatMap((resource) =>
          rows(resource, byNumaNode([...(devices.offers.get(resource)?.devices.values() ?? [])].filter(isHealthy))),
        ),
    }),
    Get: ({ pod_name: name, pod_namespace: namespace }: GetPodResourcesRequest): GetPodResourcesResponse => {
      const found = pods().find((pod) => podName(pod) === name && podNamespace(pod) === namespace);
      if (found === undefined) throw new Error(`pod ${name ?? ''} in namespace ${namespace ?? ''} not found`);
      return { pod_resources: resourcesOf(found) };
    },
  };
}
