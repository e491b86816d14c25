/** The kinds of pods that a rollback treats differently. */
import type { Namespace, Pod, SecurityContext } from '../../../generated/types/core-v1.ts';
import { kubeletRoot } from '../../../snapshot/node/volume-paths.ts';
import { isAtOrBelow } from '../../../cluster-model/config/cluster-settings.ts';
import { keepRunningLabel } from '../contracts.ts';
import { collections, type StoreEntries, typedObject } from './object-store.ts';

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

/** Whether a pod is exempt from restarts. Its own label overrides that of its namespace. */
export function keepsRunning(pod: Pod, entries: StoreEntries, restartPods: boolean): boolean {
  if (!restartPods || isAddOn(pod)) return true;
  const { labels, namespace: name } = pod.metadata;
  const namespace = typedObject<Namespace>(entries.get(`${collections.namespaces}${name}`));
  return (labels?.[keepRunningLabel] ?? namespace?.metadata.labels?.[keepRunningLabel]) === 'true';
}

function canConfigureNetwork({ privileged, capabilities }: SecurityContext = {}): boolean {
  return privileged === true || (capabilities?.add ?? []).some((name) => networkCapabilities.test(name));
}

/** Such a pod can leave routes and packet rules in its sandbox, and can fail if it finds them there at its start. */
export function configuresItsNetwork({ spec }: Pod): boolean {
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  return spec.hostNetwork !== true && containers.some(({ securityContext }) => canConfigureNetwork(securityContext));
}
