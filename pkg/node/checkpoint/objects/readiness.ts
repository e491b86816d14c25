/** Compares the readiness of workloads with the checkpoint's. */
import { isPodActive, isPodReady } from '../../../api/pod.ts';
import { ipFamily } from '../../../base/ip-address.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Pod, Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import { ClusterError } from '../../../cluster/model/contracts/cluster-error.ts';
import type { PodPorts } from '../../../cluster/checkpoint/contracts.ts';
import {
  collections,
  entriesIn,
  objectsIn,
  type StoreEntries,
  typedObject,
} from '../../../cluster/checkpoint/stored/object-store.ts';
import { podsByUid } from './plan-pods.ts';

/** The fields that tell whether a workload or an APIService is ready. */
interface Replicated extends ApiObject {
  readonly spec?: { readonly replicas?: number };
  readonly status?: {
    readonly readyReplicas?: number;
    readonly numberReady?: number;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  };
}

export const replicatedCollections = [
  collections.deployments,
  collections.replicaSets,
  collections.statefulSets,
  collections.daemonSets,
  collections.apiServices,
];

export function describeObject(kind: string, { metadata: { namespace, name } }: ApiObject): string {
  return namespace === undefined ? `${kind} ${name}` : `${kind} ${namespace}/${name}`;
}

/** A pod that has completed or has been deleted since the rollback will not become ready, and is left out. */
export function listUnreadyPods(saved: StoreEntries, live: StoreEntries): readonly string[] {
  const savedPods = podsByUid(saved);
  return [...podsByUid(live)].flatMap(([uid, pod]) => {
    const savedPod = savedPods.get(uid);
    if (savedPod === undefined || !isPodReady(savedPod) || isPodReady(pod) || !isPodActive(pod)) return [];
    const reason = pod.status?.containerStatuses?.find(({ state }) => state?.waiting)?.state?.waiting?.reason;
    return [`${describeObject('pod', pod)} (${reason ?? 'not ready'})`];
  });
}

/** Throws if a pod that was ready has failed, and has no controller that would replace it. */
export function requireNoFailedPod(saved: StoreEntries, live: StoreEntries): void {
  for (const [key, entry] of live) {
    const pod = typedObject<Pod>(entry);
    const savedPod = typedObject<Pod>(saved.get(key));
    if (pod?.status?.phase !== 'Failed' || (pod.metadata.ownerReferences ?? []).length > 0) continue;
    if (savedPod === undefined || !isPodReady(savedPod) || !isPodActive(savedPod)) continue;
    const fix = 'read its log; if it exits until another pod is up, give it the restartPolicy OnFailure or Always';
    throw new ClusterError('command-failed', `${describeObject('pod', pod)} has failed after its restart`, fix);
  }
}

function countReady({ status }: Replicated): number {
  return status?.readyReplicas ?? status?.numberReady ?? 0;
}

function isAvailable({ status }: Replicated): boolean {
  return status?.conditions?.find(({ type }) => type === 'Available')?.status === 'True';
}

export function listUnreadyOwners(saved: StoreEntries, live: StoreEntries): readonly string[] {
  const entries = replicatedCollections.flatMap((collection) => entriesIn(live, collection));
  return entries.flatMap((entry) => {
    const before = typedObject<Replicated>(saved.get(entry.key));
    const now = typedObject<Replicated>(entry);
    if (before === undefined || now === undefined) return [];
    // A rollout that was under way continues, and scales its old ReplicaSet down.
    const hasReplicas = countReady(now) >= Math.min(countReady(before), now.spec?.replicas ?? Infinity);
    const hasLostAvailability = isAvailable(before) && !isAvailable(now);
    return hasReplicas && !hasLostAvailability ? [] : [describeObject(String(now.kind).toLowerCase(), now)];
  });
}

function selects({ metadata, spec }: Service, pod: Pod): boolean {
  if (metadata.namespace !== pod.metadata.namespace) return false;
  const selector = Object.entries(spec.selector ?? {});
  return selector.length > 0 && selector.every(([key, value]) => pod.metadata.labels?.[key] === value);
}

function isManagedSlice({ metadata }: EndpointSlice, service: Service): boolean {
  return (
    metadata.namespace === service.metadata.namespace &&
    metadata.labels?.['kubernetes.io/service-name'] === service.metadata.name &&
    metadata.labels?.['endpointslice.kubernetes.io/managed-by'] === 'endpointslice-controller.k8s.io'
  );
}

/** Returns the Services whose EndpointSlices lack one of their ready pods. */
export function listUnreadyServices(live: StoreEntries): readonly string[] {
  const readyPods = [...podsByUid(live).values()].filter((pod) => isPodReady(pod) && isPodActive(pod));
  const allSlices = objectsIn<EndpointSlice>(live, collections.endpointSlices);
  const lacksPod = (service: Service): boolean => {
    const slices = allSlices.filter((slice) => isManagedSlice(slice, service));
    const readyAddresses = slices
      .flatMap(({ endpoints }) => endpoints ?? [])
      .flatMap(({ conditions, addresses }) => (conditions?.ready === false ? [] : addresses));
    return readyPods
      .flatMap((pod) => (selects(service, pod) ? (pod.status?.podIPs ?? []) : []))
      .filter(({ ip }) => slices.some(({ addressType }) => addressType === ipFamily(ip)))
      .some(({ ip }) => !readyAddresses.includes(ip));
  };
  return objectsIn<Service>(live, collections.services)
    .filter(lacksPod)
    .map((service) => describeObject('service', service));
}

/** Keeps the ports of ready endpoints. A pod without a readiness probe is ready before it listens on them. */
export function onlyServedPorts(listening: PodPorts, entries: StoreEntries): PodPorts {
  const served: Record<string, readonly number[]> = {};
  for (const { endpoints, ports } of objectsIn<EndpointSlice>(entries, collections.endpointSlices)) {
    for (const { targetRef, conditions } of endpoints ?? []) {
      const uid = targetRef?.uid;
      if (uid === undefined || conditions?.ready === false) continue;
      const numbers = (listening[uid] ?? []).filter((number) => ports?.some(({ port }) => port === number));
      served[uid] = [...new Set([...(served[uid] ?? []), ...numbers])];
    }
  }
  return served;
}
