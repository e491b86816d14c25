/** The kinds of pods that a rollback treats differently. */
import type { Namespace, Pod, SecurityContext } from '../../../generated/types/core-v1.ts';
import { kubeletRoot } from '../../saved/volume-paths.ts';
import { isAtOrBelow } from '../../../cluster/model/config/cluster-settings.ts';
import { keepRunningLabel } from '../../../kubelet/contracts/rollback-calls.ts';
import type { ApiObject } from '../../../client/resource.ts';
import { collections, type StoreEntries, typedObject } from '../../../cluster/checkpoint/stored/object-store.ts';

const addOnNamespaces = ['kube-system', 'local-path-storage'];
/** These add-ons have upstream's manifests, which do not name the command `coxswain`. */
const upstreamAddOns = ['kube-dns', 'kube-proxy'];
const pluginDirectories = [kubeletRoot, '/etc/cni', '/opt/cni'];
const networkCapabilities = /^((CAP_)?(NET_ADMIN|SYS_ADMIN|BPF)|ALL)$/i;

/** Whether the pod is one of Coxswain's own. Users also put their pods into kube-system, and make them critical. */
export function isAddOn(pod: Pod): boolean {
  const { namespace = '', labels } = pod.metadata;
  if (!addOnNamespaces.includes(namespace)) return false;
  const runsCoxswain = pod.spec.containers.some(({ command }) => command?.includes('coxswain'));
  return runsCoxswain || upstreamAddOns.includes(labels?.['k8s-app'] ?? '');
}

/** Whether the kubelet may need the pod in order to remove others, as it does a CSI driver or a network plugin. */
export function isNodePlugin({ spec }: Pod): boolean {
  const hostPaths = (spec.volumes ?? []).flatMap(({ hostPath }) => hostPath?.path ?? []);
  return hostPaths.some((path) => pluginDirectories.some((directory) => isAtOrBelow(path, directory)));
}

const ownerIndexes = new WeakMap<StoreEntries, ReadonlyMap<string, readonly string[]>>();

/** Returns the keys by the name at their end, so that no other object has to be decoded. */
function keysByName(entries: StoreEntries): ReadonlyMap<string, readonly string[]> {
  const index = ownerIndexes.get(entries) ?? Map.groupBy(entries.keys(), (key) => key.slice(key.lastIndexOf('/') + 1));
  ownerIndexes.set(entries, index);
  return index;
}

function findController({ metadata }: ApiObject, entries: StoreEntries): ApiObject | undefined {
  const reference = metadata.ownerReferences?.find(({ controller }) => controller === true);
  if (reference === undefined) return undefined;
  const namesakes = (keysByName(entries).get(reference.name) ?? []).map((key) =>
    typedObject<ApiObject>(entries.get(key)),
  );
  return namesakes.find((object) => object?.metadata.uid === reference.uid);
}

/** Returns the value of the label on the pod, or on the nearest of the workloads that control it. */
function workloadLabel(pod: Pod, entries: StoreEntries): string | undefined {
  const visited = new Set<ApiObject>();
  let object: ApiObject | undefined = pod;
  while (object !== undefined && !visited.has(object)) {
    const value = object.metadata.labels?.[keepRunningLabel];
    if (value !== undefined) return value;
    visited.add(object);
    object = findController(object, entries);
  }
  return undefined;
}

/** Whether a pod is exempt from restarts. Its own label overrides that of its workload, and that of its namespace. */
export function keepsRunning(pod: Pod, entries: StoreEntries, restartPods: boolean): boolean {
  if (!restartPods || isAddOn(pod)) return true;
  const namespace = typedObject<Namespace>(entries.get(`${collections.namespaces}${pod.metadata.namespace}`));
  return (workloadLabel(pod, entries) ?? namespace?.metadata.labels?.[keepRunningLabel]) === 'true';
}

function canConfigureNetwork({ privileged, capabilities }: SecurityContext = {}): boolean {
  return privileged === true || (capabilities?.add ?? []).some((name) => networkCapabilities.test(name));
}

/** Such a pod can leave routes and packet rules in its sandbox, and can fail if it finds them there at its start. */
export function configuresItsNetwork({ spec }: Pod): boolean {
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  return spec.hostNetwork !== true && containers.some(({ securityContext }) => canConfigureNetwork(securityContext));
}
