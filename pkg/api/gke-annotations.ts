/** The annotations with which an Ingress chooses the ports of GKE's load balancer. */
import type { Ingress } from '../generated/types/networking-v1.ts';
import { parseFlag } from './ingress-annotations.ts';

export const allowHttpAnnotation = 'kubernetes.io/ingress.allow-http';
const certificateAnnotations = ['networking.gke.io/managed-certificates', 'ingress.gcp.kubernetes.io/pre-shared-cert'];

/** Returns the only scheme that the load balancer serves for an Ingress. */
export function gkeScheme({
  metadata: { annotations = {} },
  spec: { tls = [] },
}: Ingress): 'http' | 'https' | undefined {
  if (parseFlag(annotations[allowHttpAnnotation]) === false) return 'https';
  return tls.length > 0 || certificateAnnotations.some((name) => annotations[name]) ? undefined : 'http';
}
