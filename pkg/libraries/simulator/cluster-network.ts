import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import { NetworkError, type PodNetwork } from './network.ts';
import type { HttpHandler } from './http.ts';

/** The cluster state that routing depends on. */
export interface ClusterView {
  readonly services: () => readonly Service[];
  readonly slices: () => readonly EndpointSlice[];
  /**
   * Returns the handler at a pod IP and port: undefined if no pod has the IP, `none` if nothing listens on the port.
   */
  readonly handlerAt: (ip: string, port: number) => HttpHandler | 'none' | undefined;
  /** Reports whether NetworkPolicies allow a connection between two IPs. */
  readonly isAllowed: (from: string, to: string, port: number) => boolean;
  /** Returns a number in [0, 1), used to pick a Service's endpoint. */
  readonly random: () => number;
}

export const nameServer = '10.96.0.10';
const domain = 'cluster.local';
const isAddress = (host: string): boolean => /^[\d.]+$|:/.test(host);

/**
 * Returns a pod's view of the network. Names resolve through the DNS search list, and Services route to ready
 * endpoints.
 */
export function podNetwork(cluster: ClusterView, pod: { readonly ip: string; readonly namespace: string }): PodNetwork {
  // A NetworkPolicy drops packets, so a blocked pod looks like an unused address.
  const view: ClusterView = {
    ...cluster,
    handlerAt: (ip, port) => (cluster.isAllowed(pod.ip, ip, port) ? cluster.handlerAt(ip, port) : undefined),
  };
  const resolve = (name: string): Awaited<ReturnType<PodNetwork['resolve']>> => {
    if (name === 'localhost') return { name, addresses: ['127.0.0.1'] };
    if (isAddress(name)) return { name, addresses: [name] };
    if (!view.isAllowed(pod.ip, nameServer, 53)) return undefined;
    const searches = name.endsWith('.') ? [] : [`${pod.namespace}.svc.${domain}`, `svc.${domain}`, domain];
    for (const full of [...searches.map((search) => `${name}.${search}`), name.replace(/\.$/, '')]) {
      const addresses = addressesOf(view, full);
      if (addresses.length > 0) return { name: full, addresses };
    }
    return undefined;
  };
  const serverOf = (host: string, port: number): HttpHandler => {
    const found = resolve(host);
    if (found === undefined) throw new NetworkError('unknown host');
    const address = found.addresses[0] === '127.0.0.1' ? pod.ip : (found.addresses[0] as string);
    const handler = view.handlerAt(address, port) ?? serviceBackend(view, address, port);
    if (handler === undefined) throw new NetworkError('timeout');
    if (handler === 'none') throw new NetworkError('refused');
    return handler;
  };
  return {
    nameServer,
    resolve: (name) => Promise.resolve(resolve(name)),
    connect: async (host, port) => {
      await Promise.resolve(serverOf(host, port));
    },
    request: async (host, port, request) => serverOf(host, port)({ ...request, from: pod.ip }),
  };
}

/** Resolves `SERVICE.NAMESPACE.svc.cluster.local`, or `HOSTNAME.SERVICE...` for a pod of a headless Service. */
function addressesOf(view: ClusterView, full: string): readonly string[] {
  const [, hostname, name, namespace] = /^(?:([^.]+)\.)?([^.]+)\.([^.]+)\.svc\.cluster\.local$/.exec(full) ?? [];
  const service = view
    .services()
    .find(({ metadata }) => metadata.name === name && metadata.namespace === namespace && name !== undefined);
  const ip = service?.spec?.clusterIP ?? '';
  if (service === undefined) return [];
  if (ip !== 'None' && ip !== '') return hostname === undefined ? [ip] : [];
  return readyEndpoints(view, service)
    .filter((endpoint) => hostname === undefined || endpoint.hostname === hostname)
    .map(({ ip: address }) => address);
}

interface Ready {
  readonly ip: string;
  readonly hostname: string | undefined;
  readonly ports: EndpointSlice['ports'];
}

function readyEndpoints(view: ClusterView, { metadata }: Service): readonly Ready[] {
  return view
    .slices()
    .filter(
      (slice) =>
        slice.metadata.namespace === metadata.namespace &&
        slice.metadata.labels?.['kubernetes.io/service-name'] === metadata.name,
    )
    .flatMap(({ endpoints = [], ports }) =>
      (endpoints ?? [])
        .filter(({ conditions }) => conditions?.ready !== false)
        .map(({ addresses, hostname }) => ({ ip: addresses[0] ?? '', hostname, ports })),
    );
}

/** Picks a ready endpoint of a Service port. Like kube-proxy, it refuses the connection if there is none. */
export function serviceBackend(view: ClusterView, address: string, port: number): HttpHandler | 'none' | undefined {
  const service = view.services().find(({ spec }) => spec?.clusterIP === address);
  const wanted = service?.spec?.ports?.find((one) => one.port === port);
  if (service === undefined || wanted === undefined) return undefined;
  const ready = readyEndpoints(view, service);
  const chosen = ready[Math.floor(view.random() * ready.length)];
  if (chosen === undefined) return 'none';
  const target = (chosen.ports ?? []).find(({ name }) => (name ?? '') === (wanted.name ?? ''))?.port;
  return target === undefined ? 'none' : view.handlerAt(chosen.ip, target);
}
