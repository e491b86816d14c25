import { isPodTerminal } from '../../../api/pod.ts';
import { quantityToNumber } from '../../../api/quantity.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Node, Pod, Service } from '../../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../../generated/types/discovery-v1.ts';
import type { ObjectId } from '../../history/change.ts';
import { differingIds, type Objects, type ClusterState } from '../../history/cluster-state.ts';
import { byName } from './by-name.ts';
import { reuse, sameItems } from './reuse.ts';
import { podView } from './pod-view.ts';
import { workloadsOf, type Workload } from './workloads.ts';

export interface NodeView {
  readonly name: string;
  readonly object: Node;
  readonly ready: boolean;
  readonly allocatableCpu: number;
  /** The sum of its pods' CPU requests, in cores. */
  readonly requestedCpu: number;
}

export interface ServiceView {
  readonly id: ObjectId;
  readonly service: Service & ApiObject;
  /** The addresses of its ready endpoints. */
  readonly addresses: readonly string[];
}

/** The view model of a cluster at one revision. */
export interface Model {
  readonly nodes: readonly NodeView[];
  readonly workloads: readonly Workload[];
  readonly services: readonly ServiceView[];
  readonly cluster: ClusterState;
}

type Entry = readonly [ObjectId, ApiObject];

/** Caches the entries of each resource, since most resources do not change between two revisions. */
const known = new WeakMap<Objects, readonly Entry[]>();

/** Returns the objects of one resource, such as `pods` or `deployments.apps`. */
export function objectsOf<T>(cluster: ClusterState, resource: string): readonly (readonly [ObjectId, T & ApiObject])[] {
  const objects = cluster.of(resource);
  const entries = known.get(objects) ?? [...objects];
  known.set(objects, entries);
  return entries as readonly (readonly [ObjectId, T & ApiObject])[];
}

const coresOf = (text: string | undefined): number => (text === undefined ? 0 : quantityToNumber(text));

/** Caches the sorted nodes without their CPU requests, which depend on the pods. */
const sortedNodes = new WeakMap<Objects, readonly NodeView[]>();

function emptyNodes(cluster: ClusterState): readonly NodeView[] {
  const objects = cluster.of('nodes');
  const nodes =
    sortedNodes.get(objects) ??
    objectsOf<Node>(cluster, 'nodes')
      .map(([, node]) => ({
        name: node.metadata.name ?? '',
        object: node,
        ready: node.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true,
        allocatableCpu: coresOf(node.status?.allocatable?.['cpu']),
        requestedCpu: 0,
      }))
      .sort((a, b) => byName(a.name, b.name));
  sortedNodes.set(objects, nodes);
  return nodes;
}

/** Requests are summed in millicores, because integer sums do not depend on the order of addition. */
const milli = 1000;

/** Returns the CPU requests of the given pods by node name, in millicores. */
function cpuRequestsByNode(cluster: ClusterState, pods: Iterable<ObjectId>): ReadonlyMap<string, number> {
  const requests = new Map<string, number>();
  for (const id of pods) {
    const object = cluster.get(id);
    if (object === undefined) continue;
    const { nodeName, requestedCpu, pod } = podView(id, object as Pod & ApiObject);
    if (nodeName !== '' && !isPodTerminal(pod))
      requests.set(nodeName, (requests.get(nodeName) ?? 0) + Math.round(requestedCpu * milli));
  }
  return requests;
}

function nodesOf(cluster: ClusterState, before: Model | undefined): readonly NodeView[] {
  const sameNodes = before?.cluster.of('nodes') === cluster.of('nodes');
  const changed = before && sameNodes ? differingIds(before.cluster.of('pods'), cluster.of('pods')) : undefined;
  const added = cpuRequestsByNode(cluster, changed ?? cluster.of('pods').keys());
  const removed = before && changed ? cpuRequestsByNode(before.cluster, changed) : undefined;
  const earlier = new Map(before?.nodes.map((node) => [node.object, node]));
  const nodes = emptyNodes(cluster).map((node) => {
    const old = earlier.get(node.object);
    const rest = removed ? Math.round((old?.requestedCpu ?? 0) * milli) - (removed.get(node.name) ?? 0) : 0;
    const requestedCpu = (rest + (added.get(node.name) ?? 0)) / milli;
    return old?.requestedCpu === requestedCpu ? old : { ...node, requestedCpu };
  });
  return reuse(before?.nodes, nodes);
}

const slices = 'endpointslices.discovery.k8s.io';

function servicesOf(cluster: ClusterState, before: Model | undefined): readonly ServiceView[] {
  const isSame = (resource: string): boolean => before?.cluster.of(resource) === cluster.of(resource);
  if (before !== undefined && isSame('services') && isSame(slices)) return before.services;
  const addresses = new Map<string, string[]>();
  for (const [, slice] of objectsOf<EndpointSlice>(cluster, slices)) {
    const key = `${slice.metadata.namespace}/${slice.metadata.labels?.['kubernetes.io/service-name'] ?? ''}`;
    const ready = (slice.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
    const own = addresses.get(key) ?? [];
    addresses.set(key, own);
    own.push(...ready.flatMap((endpoint) => endpoint.addresses));
  }
  const earlier = new Map(before?.services.map((view) => [view.service, view]));
  return objectsOf<Service>(cluster, 'services').map(([id, service]) => {
    const own = [...new Set(addresses.get(`${service.metadata.namespace}/${service.metadata.name}`))];
    const view = earlier.get(service);
    return view !== undefined && sameItems(view.addresses, own) ? view : { id, service, addresses: own };
  });
}

/** Returns the Services whose selector matches a workload's pods. */
export function servicesFor({ namespace, labels }: Workload, services: readonly ServiceView[]): readonly ServiceView[] {
  return services.filter(({ service: { metadata, spec } }) => {
    const selector = spec?.selector ?? {};
    const applies = Object.keys(selector).length > 0 && metadata.namespace === namespace;
    return applies && Object.entries(selector).every(([key, value]) => labels[key] === value);
  });
}

/**
 * Builds the model of a cluster state. Parts that are unchanged since `before`, ideally the last rendered model, keep
 * their identity.
 */
export function modelOf(cluster: ClusterState, before?: Model): Model {
  return {
    nodes: nodesOf(cluster, before),
    workloads: reuse(before?.workloads, workloadsOf(cluster, before)),
    services: servicesOf(cluster, before),
    cluster,
  };
}
