import type { Service, ServicePort } from '../generated/types/core-v1.ts';

/**
 * Tells the ingress controller where the host publishes the ports of its Services, as in `80=8080,443=8443`. Redirects
 * need that.
 */
export const hostPortsAnnotation = 'coxswain.io/host-ports';

/** Marks the Services that the ingress controller creates for Gateways. */
export const gatewayNamespaceLabel = 'coxswain.io/gateway-namespace';

export function isGatewayService({ metadata }: Pick<Service, 'metadata'>): boolean {
  return metadata.labels?.[gatewayNamespaceLabel] !== undefined;
}

/** Whether a Service leads to the built-in ingress controller, for the Ingresses or for a Gateway. */
export function isOfIngressController(service: Service): boolean {
  const { namespace, name } = service.metadata;
  return (namespace === 'kube-system' && name === 'ingress') || isGatewayService(service);
}

/** Takes the host's ports by Service port. */
export function formatHostPorts(ports: ReadonlyMap<number, number>): string {
  return [...ports]
    .sort(([a], [b]) => a - b)
    .map((pair) => pair.join('='))
    .join(',');
}

export function parseHostPorts(text = ''): ReadonlyMap<number, number> {
  return new Map(
    [...text.matchAll(/(\d{1,5})=(\d{1,5})/g)].map(([, port, hostPort]) => [Number(port), Number(hostPort)]),
  );
}

/** Whether a port of a Service says that it speaks HTTPS, in its `appProtocol` or else in its name. */
export function declaresHttps({ appProtocol, name = '' }: Pick<ServicePort, 'appProtocol' | 'name'>): boolean {
  return appProtocol === undefined ? name.split('-').includes('https') : appProtocol.toLowerCase() === 'https';
}
