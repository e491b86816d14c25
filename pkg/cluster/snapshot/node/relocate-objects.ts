import { cidrContains, parseCidr } from '../../../api/addresses.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../../base/json.ts';
import type { Snapshot } from '../../../embedded/control-plane.ts';
import { dnsServiceName } from '../../quick/node/dns.ts';

const part = (value: JsonValue | undefined): JsonObject => (isJsonObject(value) ? value : {});

export { packObjects, unpackObjects } from '../../../embedded/state/packed-objects.ts';

/** All objects of a resource, such as "pods" or "jobs.batch". */
export const objectsOf = <T>(snapshot: Snapshot, name: string): readonly T[] =>
  [...snapshot.values()].flatMap(({ resource, items }) =>
    resource.name === name ? [...items.values()].map(({ object }) => object as T) : [],
  );

/** The machine on which a saved cluster begins. */
export interface NodeLocation {
  readonly address: string;
  readonly podNetworkCidr: string;
}

/** What an object is when it begins there; undefined: it is gone. */
type Move = (object: JsonObject, place: NodeLocation) => JsonObject | undefined;

const isApiServers = ({ metadata }: JsonObject): boolean =>
  part(metadata)['namespace'] === 'default' && part(metadata)['name'] === 'kubernetes';

const notReady = (rows: JsonValue | undefined): readonly JsonObject[] =>
  jsonObjects(rows).map((row) => ({ ...row, ready: false, started: false }));

const isReadiness = (type: JsonValue | undefined): boolean => type === 'Ready' || type === 'ContainersReady';

const moves: Readonly<Record<string, Move>> = {
  // Nobody waits for a leader that is gone. Nodes make theirs anew.
  'leases.coordination.k8s.io': (lease) =>
    part(lease['metadata'])['namespace'] === 'kube-node-lease'
      ? undefined
      : { ...lease, spec: { ...part(lease['spec']), holderIdentity: '' } },
  // Both are the API server's, which writes its address.
  endpoints: (endpoints) => (isApiServers(endpoints) ? undefined : endpoints),
  'endpointslices.discovery.k8s.io': (slice, { address }) => {
    if (isApiServers(slice)) return undefined;
    const { name, namespace, labels } = part(slice['metadata']);
    if (name === dnsServiceName && namespace === 'kube-system')
      return { ...slice, endpoints: jsonObjects(slice['endpoints']).map((row) => ({ ...row, addresses: [address] })) };
    const isOfPods = part(labels)['endpointslice.kubernetes.io/managed-by'] === 'endpointslice-controller.k8s.io';
    return isOfPods ? { ...slice, endpoints: [] } : slice;
  },
  // Not Ready until the kubelet says so. Its pods may run on, with their addresses.
  nodes: ({ spec, ...node }, { podNetworkCidr }) => {
    const { podCIDR, podCIDRs, ...rest } = part(spec);
    const range = parseCidr(podNetworkCidr);
    const isOfHere = range !== undefined && cidrContains(range, String(podCIDR).replace(/\/.*/, ''));
    return { ...node, spec: { ...rest, ...(isOfHere && { podCIDR, podCIDRs }) }, status: {} };
  },
  // As after a restart of their machine.
  pods: (pod) => {
    const { podIP: _, podIPs: __, hostIP: ___, hostIPs: ____, ...status } = part(pod['status']);
    if (status['phase'] === 'Succeeded' || status['phase'] === 'Failed') return pod;
    const conditions = jsonObjects(status['conditions']).map((row) =>
      isReadiness(row['type']) ? { ...row, status: 'False' } : row,
    );
    const containers = Object.fromEntries(
      ['containerStatuses', 'initContainerStatuses'].flatMap((name) =>
        status[name] === undefined ? [] : [[name, notReady(status[name])]],
      ),
    );
    return { ...pod, status: { ...status, ...containers, conditions } };
  },
};

/** The objects of a cluster that begins elsewhere, or anew. */
export function relocateObjects(snapshot: Snapshot, place: NodeLocation): Snapshot {
  return new Map(
    [...snapshot].map(([prefix, { resource, items }]) => {
      const move = moves[resource.name];
      const moved = [...items].flatMap(([key, item]) => {
        const object = move === undefined ? item.object : move(item.object, place);
        return object === undefined ? [] : [[key, { ...item, object }] as const];
      });
      return [prefix, { resource, items: new Map(moved) }];
    }),
  );
}
