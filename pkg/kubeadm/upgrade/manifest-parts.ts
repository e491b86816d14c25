/** Reads and changes the containers of a manifest that a user may have edited, so that no field is certain. */
import { objectOrEmpty, type JsonObject } from '../../base/json.ts';

export function containersOf(pod: JsonObject): readonly JsonObject[] {
  const containers = objectOrEmpty(pod['spec'])['containers'];
  return Array.isArray(containers) ? containers.map(objectOrEmpty) : [];
}

export function mapContainers(pod: JsonObject, change: (container: JsonObject) => JsonObject): JsonObject {
  return { ...pod, spec: { ...objectOrEmpty(pod['spec']), containers: containersOf(pod).map(change) } };
}

export function wordsOf({ command }: JsonObject): readonly string[] {
  return Array.isArray(command) ? command.map(String) : [];
}

/** Whether kubeadm writes a container of this name, as opposed to a sidecar of the user's. */
export function isComponentContainer({ name }: JsonObject): boolean {
  return /^(etcd|etcd-\d+|kube-apiserver|kube-controller-manager|kube-scheduler)$/.test(String(name));
}
