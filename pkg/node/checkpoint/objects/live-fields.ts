/** Some fields describe running processes, and not what a test has done. A rollback keeps those up to date. */
import { sharingAnnotation, sharingRole } from '../../../api/shared-directories.ts';
import { ipFamily } from '../../../base/ip-address.ts';
import type {
  EndpointAddress,
  Endpoints,
  Node,
  ObjectReference,
  Pod,
  Taint,
} from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import { isKubeletCondition } from '../../../kubelet/pod/conditions.ts';
import type { PodPlan } from './plan-pods.ts';

const kubeletNodeConditions = ['Ready', 'MemoryPressure', 'DiskPressure', 'PIDPressure', 'NetworkUnavailable'];

interface Condition {
  readonly type: string;
}

/** Takes the conditions that `isLive` selects from `live`, and the others from `saved`. It keeps the live order. */
function mergeConditions<T extends Condition>(
  saved: readonly T[] | undefined,
  live: readonly T[] | undefined,
  isLive: (condition: T) => boolean,
): readonly T[] | undefined {
  const wanted = [...(live ?? []).filter(isLive), ...(saved ?? []).filter((condition) => !isLive(condition))];
  const position = ({ type }: T): number => live?.findIndex((condition) => condition.type === type) ?? 0;
  return wanted.length === 0 ? undefined : wanted.sort((left, right) => position(left) - position(right));
}

export function restoredPod(saved: Pod, live: Pod): Pod {
  const conditions = mergeConditions(saved.status?.conditions, live.status?.conditions, isKubeletCondition);
  return { ...saved, status: { ...live.status, conditions } };
}

function withSavedExtendedResources<T>(
  saved: Readonly<Record<string, T>> = {},
  live: Readonly<Record<string, T>> = {},
): Record<string, T> {
  const builtIn = Object.entries(live).filter(([name]) => !name.includes('/'));
  const extended = Object.entries(saved).filter(([name]) => name.includes('/'));
  return Object.fromEntries([...builtIn, ...extended]);
}

/** A rollback requires ready nodes, but a checkpoint can be taken before this taint has been removed. */
function isNotReadyTaint({ key }: Taint): boolean {
  return key === 'node.kubernetes.io/not-ready' || key === 'node.kubernetes.io/unreachable';
}

export function restoredNode(saved: Node, live: Node): Node {
  const taints = saved.spec.taints?.filter((taint) => !isNotReadyTaint(taint));
  const managedFields = [
    ...(saved.metadata.managedFields ?? []).filter(({ subresource }) => subresource !== 'status'),
    ...(live.metadata.managedFields ?? []).filter(({ subresource }) => subresource === 'status'),
  ];
  // The kubelet would set it again in each pass of a rollback.
  const role = sharingRole(live);
  const sharing = role !== undefined && { annotations: { ...saved.metadata.annotations, [sharingAnnotation]: role } };
  return {
    ...saved,
    metadata: { ...saved.metadata, ...sharing, managedFields },
    spec: { ...saved.spec, taints: taints?.length === 0 ? undefined : taints },
    status: {
      ...live.status,
      capacity: withSavedExtendedResources(saved.status.capacity, live.status.capacity),
      allocatable: withSavedExtendedResources(saved.status.allocatable, live.status.allocatable),
      conditions: mergeConditions(saved.status.conditions, live.status.conditions, ({ type }) =>
        kubeletNodeConditions.includes(type),
      ),
    },
  };
}

/** Returns the present address of an endpoint, or none if its pod is not running. */
function liveAddress(address: string, target: ObjectReference | undefined, pods: PodPlan): readonly string[] {
  if (target?.kind !== 'Pod' || target.uid === undefined) return [address];
  if (pods.returning.has(target.uid) || pods.restarting.has(target.uid)) return [];
  const addresses = pods.survivors.get(target.uid)?.status?.podIPs ?? [];
  return [addresses.find(({ ip }) => ipFamily(ip) === ipFamily(address))?.ip ?? address];
}

/** A pod that an earlier rollback has started has another address than in the checkpoint. */
export function restoredEndpointSlice(saved: EndpointSlice, pods: PodPlan): EndpointSlice {
  if (saved.endpoints == null) return saved;
  const endpoints = saved.endpoints.map((endpoint) => ({
    ...endpoint,
    addresses: endpoint.addresses.flatMap((address) => liveAddress(address, endpoint.targetRef, pods)),
  }));
  return { ...saved, endpoints: endpoints.filter(({ addresses }) => addresses.length > 0) };
}

export function restoredEndpoints(saved: Endpoints, pods: PodPlan): Endpoints {
  const update = (addresses: readonly EndpointAddress[] = []): readonly EndpointAddress[] | undefined => {
    const updated = addresses.flatMap((address) =>
      liveAddress(address.ip, address.targetRef, pods).map((ip) => ({ ...address, ip })),
    );
    return updated.length === 0 ? undefined : updated;
  };
  const subsets = (saved.subsets ?? [])
    .map((subset) => ({
      ...subset,
      addresses: update(subset.addresses),
      notReadyAddresses: update(subset.notReadyAddresses),
    }))
    .filter(({ addresses, notReadyAddresses }) => addresses !== undefined || notReadyAddresses !== undefined);
  return { ...saved, subsets: subsets.length === 0 ? undefined : subsets };
}
