import { canonicalJson, fnv1a32 } from '../../api/hash.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';

/** Labels and annotations on sandboxes and containers, with upstream's names so that crictl and log collectors work. */
export const podNameLabel = 'io.kubernetes.pod.name';
export const podNamespaceLabel = 'io.kubernetes.pod.namespace';
export const podUidLabel = 'io.kubernetes.pod.uid';
export const containerNameLabel = 'io.kubernetes.container.name';
export const containerHashAnnotation = 'io.kubernetes.container.hash';
export const restartCountAnnotation = 'io.kubernetes.container.restartCount';
export const messagePathAnnotation = 'io.kubernetes.container.terminationMessagePath';
export const messagePolicyAnnotation = 'io.kubernetes.container.terminationMessagePolicy';
export const podGraceAnnotation = 'io.kubernetes.pod.terminationGracePeriod';
export const preStopAnnotation = 'io.kubernetes.container.preStopHandler';
export const stopSignalAnnotation = 'io.kubernetes.container.stopSignal';
export const portsAnnotation = 'io.kubernetes.container.ports';

export const configHashAnnotation = 'kubernetes.io/config.hash';
export const configSourceAnnotation = 'kubernetes.io/config.source';
export const configSeenAnnotation = 'kubernetes.io/config.seen';
export const configMirrorAnnotation = 'kubernetes.io/config.mirror';

export function podLabels(pod: Pod): Record<string, string> {
  return { [podNameLabel]: podName(pod), [podNamespaceLabel]: podNamespace(pod), [podUidLabel]: podUid(pod) };
}

export function podName(pod: Pick<Pod, 'metadata'>): string {
  return pod.metadata.name ?? '';
}

export function podNamespace(pod: Pick<Pod, 'metadata'>): string {
  return pod.metadata.namespace ?? 'default';
}

/** The uid that the runtime uses. A static pod's uid is the hash of its manifest; its mirror pod has another one. */
export function podUid(pod: Pod): string {
  return pod.metadata.uid ?? '';
}

/** Returns the observedGeneration field for a status or condition, or nothing if the pod has no generation. */
export function observedGeneration({ metadata: { generation = 0 } }: Pod): { readonly observedGeneration?: number } {
  return generation === 0 ? {} : { observedGeneration: generation };
}

/** "namespace/name". */
export function podKey(pod: Pod): string {
  return `${podNamespace(pod)}/${podName(pod)}`;
}

/** Whether the mirror represents this static pod, and not one of an earlier manifest with the same name. */
export function isMirrorOf(mirror: Pod, pod: Pod): boolean {
  return (
    mirror.metadata.annotations?.[configMirrorAnnotation] === (pod.metadata.annotations?.[configHashAnnotation] ?? '')
  );
}

/** Returns name_namespace(uid), as used in messages. */
export function formatPod(pod: Pod): string {
  return `${podName(pod)}_${podNamespace(pod)}(${podUid(pod)})`;
}

/**
 * Returns a hash that changes if a running container no longer matches the spec: only name and image can change. It
 * equals the hash of upstream's kubelet (FNV over the bytes of the JSON text as printed by Go), so that both kubelets
 * can adopt each other's containers:
 *
 *   ([]uint8)[123 34 105 109 ...]    {"image":"foo/image:v1","name":"test_container"}  ->  8e45cbd0
 */
export function containerHash(container: HashedParts): string {
  return fnv1a32(`([]uint8)[${Buffer.from(hashedText(container), 'utf8').join(' ')}]`).toString(16);
}

/** Whether the hash matches the container's spec. Also accepts the hash format of our versions before 1.36.1. */
export function isHashOf(hash: string, container: HashedParts): boolean {
  return hash === containerHash(container) || hash === fnv1a32(hashedText(container)).toString(16);
}

type HashedParts = Pick<Container, 'name' | 'image'>;

function hashedText({ name, image = '' }: HashedParts): string {
  return canonicalJson({ name, image });
}

/** Returns the field path of a container for events. */
export function containerFieldPath(pod: Pod, name: string): string {
  if (pod.spec.initContainers?.some((container) => container.name === name)) return `spec.initContainers{${name}}`;
  if (pod.spec.ephemeralContainers?.some((container) => container.name === name))
    return `spec.ephemeralContainers{${name}}`;
  return `spec.containers{${name}}`;
}
