import { isPodTerminal } from '../../api/pod.ts';
import { quantityToNumber } from '../../api/quantity.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { Node, Pod, Service } from '../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import type { ObjectId } from '../../recording/history/change.ts';
import { differingIds, type Objects, type World } from '../../recording/history/cluster-state.ts';
import { byName } from './by-name.ts';
import { kept, sameItems } from './reuse.ts';
import { seenPod } from './pod-view.ts';
import { workloadsOf, type Workload } from './workloads.ts';

export interface Machine {
  readonly name: string;
  readonly node: Node;
  readonly ready: boolean;
  readonly cores: number;
  /** What its pods ask for, in cores. */
  readonly asked: number;
}

export interface ServiceSeen {
  readonly id: ObjectId;
  readonly service: Service & ApiObject;
  /** Addresses of the pods that it leads to now. */
  readonly addresses: readonly string[];
}

/** What the page shows of a cluster at one moment. */
export interface Model {
  readonly machines: readonly Machine[];
  readonly workloads: readonly Workload[];
  readonly services: readonly ServiceSeen[];
  readonly world: World;
}

type Entry = readonly [ObjectId, ApiObject];

/** Many ask for the same resource, and from one moment to the next most stay as they are. */
const known = new WeakMap<Objects, readonly Entry[]>();

/** All objects of one resource: `pods`, `deployments.apps`. */
export function objectsOf<T>(world: World, resource: string): readonly (readonly [ObjectId, T & ApiObject])[] {
  const objects = world.of(resource);
  const entries = known.get(objects) ?? [...objects];
  known.set(objects, entries);
  return entries as readonly (readonly [ObjectId, T & ApiObject])[];
}

const coresOf = (text: string | undefined): number => (text === undefined ? 0 : quantityToNumber(text));

/** Without what is asked of them: that depends on the pods. */
const sortedMachines = new WeakMap<Objects, readonly Machine[]>();

function emptyMachines(world: World): readonly Machine[] {
  const nodes = world.of('nodes');
  const machines =
    sortedMachines.get(nodes) ??
    objectsOf<Node>(world, 'nodes')
      .map(([, node]) => ({
        name: node.metadata.name ?? '',
        node,
        ready: node.status?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true,
        cores: coresOf(node.status?.allocatable?.['cpu']),
        asked: 0,
      }))
      .sort((a, b) => byName(a.name, b.name));
  sortedMachines.set(nodes, machines);
  return machines;
}

/** What is asked of a machine is counted in thousandths of a core: whole numbers have the same sum in any order. */
const milli = 1000;

/** By machine, what these pods ask for. */
function askedBy(world: World, pods: Iterable<ObjectId>): ReadonlyMap<string, number> {
  const asked = new Map<string, number>();
  for (const id of pods) {
    const pod = world.get(id);
    if (pod === undefined) continue;
    const { machine, cores, pod: typed } = seenPod(id, pod as Pod & ApiObject);
    if (machine !== '' && !isPodTerminal(typed))
      asked.set(machine, (asked.get(machine) ?? 0) + Math.round(cores * milli));
  }
  return asked;
}

function nodeSpecsOf(world: World, before: Model | undefined): readonly Machine[] {
  const sameNodes = before?.world.of('nodes') === world.of('nodes');
  const changed = before && sameNodes ? differingIds(before.world.of('pods'), world.of('pods')) : undefined;
  const pods = changed ?? world.of('pods').keys();
  const more = askedBy(world, pods);
  const less = before && changed ? askedBy(before.world, changed) : undefined;
  const earlier = new Map(before?.machines.map((machine) => [machine.node, machine]));
  const machines = emptyMachines(world).map((machine) => {
    const own = earlier.get(machine.node);
    const rest = less === undefined ? 0 : Math.round((own?.asked ?? 0) * milli) - (less.get(machine.name) ?? 0);
    const asked = (rest + (more.get(machine.name) ?? 0)) / milli;
    return own?.asked === asked ? own : { ...machine, asked };
  });
  return kept(before?.machines, machines);
}

const slices = 'endpointslices.discovery.k8s.io';

function servicesOf(world: World, before: Model | undefined): readonly ServiceSeen[] {
  const isSame = (resource: string): boolean => before?.world.of(resource) === world.of(resource);
  if (before !== undefined && isSame('services') && isSame(slices)) return before.services;
  const addresses = new Map<string, string[]>();
  for (const [, slice] of objectsOf<EndpointSlice>(world, slices)) {
    const key = `${slice.metadata.namespace}/${slice.metadata.labels?.['kubernetes.io/service-name'] ?? ''}`;
    const ready = (slice.endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false);
    const own = addresses.get(key) ?? [];
    addresses.set(key, own);
    own.push(...ready.flatMap((endpoint) => endpoint.addresses));
  }
  const earlier = new Map(before?.services.map((seen) => [seen.service, seen]));
  return objectsOf<Service>(world, 'services').map(([id, service]) => {
    const own = [...new Set(addresses.get(`${service.metadata.namespace}/${service.metadata.name}`))];
    const seen = earlier.get(service);
    return seen !== undefined && sameItems(seen.addresses, own) ? seen : { id, service, addresses: own };
  });
}

/** The Services whose selector takes the pods of a workload. */
export function servicesFor({ namespace, labels }: Workload, services: readonly ServiceSeen[]): readonly ServiceSeen[] {
  return services.filter(({ service: { metadata, spec } }) => {
    const selector = spec?.selector ?? {};
    const asks = Object.keys(selector).length > 0 && metadata.namespace === namespace;
    return asks && Object.entries(selector).every(([key, value]) => labels[key] === value);
  });
}

/**
 * `before` is the model of another moment, by best the one that was shown last: of it everything stays the very same object
 * that is the same in both.
 */
export function modelOf(world: World, before?: Model): Model {
  return {
    machines: nodeSpecsOf(world, before),
    workloads: kept(before?.workloads, workloadsOf(world, before)),
    services: servicesOf(world, before),
    world,
  };
}
