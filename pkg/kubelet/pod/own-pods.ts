import type { Pod } from '../../generated/types/core-v1.ts';
import { podNamespace } from '../contracts/labels.ts';

const ownImage = /(^|\/)coxswain(-ingress)?:/;

/** Whether the pod is a component or an add-on of Coxswain. Its DNS server has the image name of CoreDNS. */
export function isOwnPod(pod: Pod): boolean {
  if (podNamespace(pod) !== 'kube-system') return false;
  if (pod.metadata.labels?.['k8s-app'] === 'kube-dns') return true;
  return pod.spec.containers.every(({ image = '' }) => ownImage.test(image));
}
