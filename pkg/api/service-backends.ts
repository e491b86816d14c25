import type { ServiceSpec } from '../generated/types/core-v1.ts';
import type { EndpointConditions } from '../generated/types/discovery-v1.ts';

/** The label on a headless Service's endpoints. kube-proxy ignores objects that have it. */
export const headlessLabel = 'service.kubernetes.io/headless';

/**
 * Reports whether a Service has no cluster IP, so that its DNS names resolve to its endpoints. None cannot be combined
 * with addresses.
 */
export function isHeadless({ clusterIP, clusterIPs = [] }: Pick<ServiceSpec, 'clusterIP' | 'clusterIPs'>): boolean {
  return clusterIPs.length === 0 ? clusterIP === 'None' : clusterIPs.length === 1 && clusterIPs[0] === 'None';
}

/** Whether an endpoint takes new connections. One without the condition is ready, as discovery.k8s.io defines it. */
export function isReadyEndpoint(conditions: EndpointConditions | undefined): boolean {
  return conditions?.ready ?? true;
}

/** Reports whether an endpoint is serving, even if its pod is terminating. */
export function isServingEndpoint(conditions: EndpointConditions | undefined): boolean {
  return conditions?.serving ?? isReadyEndpoint(conditions);
}

/** Reports whether an endpoint is terminating and still serving. */
export function servesWhileTerminating(conditions: EndpointConditions | undefined): boolean {
  return conditions?.terminating === true && isServingEndpoint(conditions);
}

/**
 * Returns the endpoints that receive a Service's traffic: the ready ones or, if there are none, those that are
 * terminating but still serving. `ready` narrows the ready ones, for example by topology.
 *
 * DNS and the API server's service proxy use only `isReadyEndpoint`, as CoreDNS and upstream's API server do.
 */
export function trafficEndpoints<T extends { readonly conditions?: EndpointConditions | undefined }>(
  endpoints: readonly T[],
  ready: readonly T[] = endpoints.filter(({ conditions }) => isReadyEndpoint(conditions)),
): readonly T[] {
  return ready.length > 0 ? ready : endpoints.filter(({ conditions }) => servesWhileTerminating(conditions));
}
