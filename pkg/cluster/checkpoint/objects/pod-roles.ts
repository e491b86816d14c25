/** The kinds of pods that a rollback treats differently. */
import type { Namespace, Pod } from '../../../generated/types/core-v1.ts';
import { kubeletRoot } from '../../../snapshot/node/volume-paths.ts';
import { isAtOrBelow } from '../../../cluster-model/config/cluster-settings.ts';
import { collections, type StoreEntries, typedObject } from './object-store.ts';

const keepRunningLabel = 'coxswain.io/keep-running';
const addOnNamespaces = ['kube-system', 'local-path-storage'];
/** These add-ons have upstream's manifests, which do not name the command `coxswain`. */
const upstreamAddOns = ['kube-dns', 'kube-proxy'];
const pluginDirectories = [kubeletRoot, '/etc/cni', '/opt/cni'];

function hasInCommand({ spec }: Pod, word: string): boolean {
  return spec.containers.some(({ command }) => command?.includes(word));
}

/** Whether the pod is one of Coxswain's own. Users also put their pods into kube-system, and make them critical. */
export function isAddOn(pod: Pod): boolean {
  const { namespace = '', labels } = pod.metadata;
  if (!addOnNamespaces.includes(namespace)) return false;
  return hasInCommand(pod, 'coxswain') || upstreamAddOns.includes(labels?.['k8s-app'] ?? '');
}

/** Any process of such a pod fits the checkpoint's objects. The VPA registers a new certificate at each start. */
export function isStatelessAddOn(pod: Pod): boolean {
  return isAddOn(pod) && !hasInCommand(pod, 'vpa');
}

/** Whether the kubelet may need the pod in order to remove others, as it does a CSI driver or a network plugin. */
export function isNodePlugin({ spec }: Pod): boolean {
  const hostPaths = (spec.volumes ?? []).flatMap(({ hostPath }) => hostPath?.path ?? []);
  return hostPaths.some((path) => pluginDirectories.some((directory) => isAtOrBelow(path, directory)));
}

/** The label of a pod overrides that of its namespace. */
export function isLabeledToKeepRunning({ metadata }: Pod, entries: StoreEntries): boolean {
  const namespace = typedObject<Namespace>(entries.get(`${collections.namespaces}${metadata.namespace}`));
  return (metadata.labels?.[keepRunningLabel] ?? namespace?.metadata.labels?.[keepRunningLabel]) === 'true';
}

/** Such a pod leaves routes and packet rules in its sandbox, and can fail if it finds them there at its start. */
export function configuresItsNetwork({ spec }: Pod): boolean {
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  const capabilities = containers.flatMap(({ securityContext }) => securityContext?.capabilities?.add ?? []);
  return spec.hostNetwork !== true && capabilities.some((name) => /^((CAP_)?NET_ADMIN|ALL)$/i.test(name));
}
