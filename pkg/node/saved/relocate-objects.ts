import { cidrContains, parseCidr } from '../../api/addresses.ts';
import { isJsonObject, jsonObjects, type JsonObject, type JsonValue } from '../../base/json.ts';
import { OptionError } from '../../base/option-error.ts';
import type { ServiceCIDR } from '../../generated/types/networking-v1.ts';
import type { MemorySnapshot } from '../../apiserver/storage/memory-storage.ts';

const part = (value: JsonValue | undefined): JsonObject => (isJsonObject(value) ? value : {});

/** All objects of a resource, such as "pods" or "jobs.batch". */
export const objectsOf = <T>(snapshot: MemorySnapshot, name: string): readonly T[] =>
  [...snapshot.values()].flatMap(({ resource, items }) =>
    resource.name === name ? [...items.values()].map(({ object }) => object as T) : [],
  );

/** The network of the node on which a snapshot is restored. */
export interface NodeLocation {
  readonly address: string;
  readonly podNetworkCidr: string;
}

/** Adapts an object to the new node. Returns undefined to drop the object. */
type Relocation = (object: JsonObject, target: NodeLocation) => JsonObject | undefined;

const isApiServerEndpoints = ({ metadata }: JsonObject): boolean =>
  part(metadata)['namespace'] === 'default' && part(metadata)['name'] === 'kubernetes';

const notReady = (rows: JsonValue | undefined): readonly JsonObject[] =>
  jsonObjects(rows).map((row) => ({ ...row, ready: false, started: false }));

const isReadiness = (type: JsonValue | undefined): boolean => type === 'Ready' || type === 'ContainersReady';

const relocations: Readonly<Record<string, Relocation>> = {
  // Release leader election Leases so that no component waits for a former leader. Kubelets recreate node Leases.
  'leases.coordination.k8s.io': (lease) =>
    part(lease['metadata'])['namespace'] === 'kube-node-lease'
      ? undefined
      : { ...lease, spec: { ...part(lease['spec']), holderIdentity: '' } },
  // The API server recreates its own Endpoints and EndpointSlice with its new address.
  endpoints: (endpoints) => (isApiServerEndpoints(endpoints) ? undefined : endpoints),
  'endpointslices.discovery.k8s.io': (slice, { address }) => {
    if (isApiServerEndpoints(slice)) return undefined;
    const { name, namespace, labels } = part(slice['metadata']);
    if (name === 'kube-dns' && namespace === 'kube-system')
      return { ...slice, endpoints: jsonObjects(slice['endpoints']).map((row) => ({ ...row, addresses: [address] })) };
    const isControllerManaged =
      part(labels)['endpointslice.kubernetes.io/managed-by'] === 'endpointslice-controller.k8s.io';
    return isControllerManaged ? { ...slice, endpoints: [] } : slice;
  },
  // The node is not Ready until its kubelet reports. It keeps its pod CIDR, because its pods may still be running.
  nodes: ({ spec, ...node }, { podNetworkCidr }) => {
    const { podCIDR, podCIDRs, ...rest } = part(spec);
    const range = parseCidr(podNetworkCidr);
    const isInPodNetwork = range !== undefined && cidrContains(range, String(podCIDR).replace(/\/.*/, ''));
    return { ...node, spec: { ...rest, ...(isInPodNetwork && { podCIDR, podCIDRs }) }, status: {} };
  },
  // Reset the status as a node reboot would.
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

/** Throws unless the Services of a snapshot have their addresses from `ranges`. Pods can move, but Services cannot. */
export function requireServiceRanges(snapshot: MemorySnapshot, ranges: readonly string[]): void {
  const saved = objectsOf<ServiceCIDR>(snapshot, 'servicecidrs.networking.k8s.io')
    .find(({ metadata }) => metadata.name === 'kubernetes')
    ?.spec?.cidrs?.join();
  if (saved !== undefined && saved !== ranges.join())
    throw new OptionError(
      `--from: the saved cluster has the Service range ${saved}; start with --service-cidr=${saved}`,
    );
}

/** Adapts the objects of a snapshot to a restart, possibly on another node. */
export function relocateObjects(snapshot: MemorySnapshot, target: NodeLocation): MemorySnapshot {
  return new Map(
    [...snapshot].map(([prefix, { resource, items }]) => {
      const move = relocations[resource.name];
      const moved = [...items].flatMap(([key, item]) => {
        const object = move === undefined ? item.object : move(item.object, target);
        return object === undefined ? [] : [[key, { ...item, object }] as const];
      });
      return [prefix, { resource, items: new Map(moved) }];
    }),
  );
}
