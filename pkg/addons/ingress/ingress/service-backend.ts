import { checkDns1123Subdomain } from '../../../api/names.ts';
import { parseIp } from '../../../base/ip-address.ts';
import type { Service, ServicePort } from '../../../generated/types/core-v1.ts';
import type { IngressBackend } from '../../../generated/types/networking-v1.ts';
import { protocolOf, tcpPortOf, type ClusterView } from '../cluster/cluster-view.ts';
import type { Backend } from '../model.ts';

export interface BackendProblem {
  readonly reason: string;
  readonly message: string;
}

const serviceHost = /^([^.]+)\.([^.]+)(?:\.svc(?:\.cluster\.local)?)?$/;
const loopback = /^(?:localhost$|127\.[\d.]+$|0\.0\.0\.0$)/;

/** Whether the proxy can connect to the address. Its resolver has no search domains. */
export function isServerAddress(address: string): boolean {
  const isName = checkDns1123Subdomain(address).length === 0 && /^(?:[^.]{1,63}\.)+[a-z][^.]{0,62}$/.test(address);
  return isName || parseIp(address) !== undefined;
}

function portBackend({ metadata: { namespace = '', name = '' } }: Service, port: ServicePort): Backend {
  return { service: { namespace, name, port: port.port }, protocol: protocolOf(port) };
}

/** The name of another Service leads straight to its endpoints, also in a short form such as `web.shop`. */
function externalNameBackend({ metadata, spec }: Service, port: number, view: ClusterView): Backend | BackendProblem {
  const address = (spec.externalName ?? '').replace(/\.$/, '');
  const [, name = '', namespace = ''] = serviceHost.exec(address) ?? [];
  const target = view.service(namespace, name);
  const targetPort = target?.spec.type === 'ExternalName' ? undefined : target && tcpPortOf(target, port);
  if (target !== undefined && targetPort !== undefined) return portBackend(target, targetPort);
  if (isServerAddress(address) && !loopback.test(address)) return { external: { address, port }, protocol: 'http' };
  return {
    reason: 'UnsupportedBackend',
    message: `the externalName of Service ${metadata.namespace}/${metadata.name} must be a full DNS name or an IP address, and not the loopback address`,
  };
}

/** Returns the servers and the protocol of an Ingress's backend. */
export function resolveBackend(
  { service: reference, resource }: IngressBackend,
  namespace: string,
  view: ClusterView,
): Backend | BackendProblem {
  if (reference === undefined) {
    const message = `${resource?.kind ?? 'a backend without a service'} cannot be a backend`;
    return { reason: 'UnsupportedBackend', message };
  }
  const key = `${namespace}/${reference.name}`;
  const service = view.service(namespace, reference.name);
  if (service === undefined) return { reason: 'ServiceNotFound', message: `Service ${key} does not exist` };
  const { name, number } = reference.port ?? {};
  const port = name ? service.spec.ports?.find((row) => row.name === name) : tcpPortOf(service, number);
  if (service.spec.type === 'ExternalName') {
    // Such a Service need not list its ports.
    const externalPort = Number(port?.targetPort) || port?.port || number;
    if (externalPort) return externalNameBackend(service, externalPort, view);
  }
  if (port !== undefined) return portBackend(service, port);
  return { reason: 'PortNotFound', message: `Service ${key} has no port ${name || number}` };
}

/** Replaces the endpoints of a Service with its own address, if it has one. */
export function throughClusterIp({ service, ...backend }: Backend, view: ClusterView): Backend {
  const address = (service && view.service(service.namespace, service.name)?.spec.clusterIP) ?? '';
  if (service === undefined || parseIp(address) === undefined) return { service, ...backend };
  return { ...backend, external: { address, port: service.port } };
}
