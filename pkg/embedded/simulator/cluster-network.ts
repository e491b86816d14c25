import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import { NetworkFault, type PodNetwork } from './network.ts';
import type { Serve } from './http.ts';

/** What the network knows of the cluster. */
export interface ClusterView {
  readonly services: () => readonly Service[];
  readonly slices: () => readonly EndpointSlice[];
  /** What answers at a pod's address; undefined if there is no such pod, `none` if nothing listens there. */
  readonly servedAt: (ip: string, port: number) => Serve | 'none' | undefined;
  /** Chooses among the pods of a Service: a number from 0 up to 1. */
  readonly chance: () => number;
}

const domain = 'cluster.local';
const isAddress = (host: string): boolean => /^[\d.]+$|:/.test(host);

/** The network as a pod sees it: names by the cluster's search list, Services by their endpoints that are ready. */
export function networkOf(view: ClusterView, pod: { readonly ip: string; readonly namespace: string }): PodNetwork {
  const resolve = (name: string): Awaited<ReturnType<PodNetwork['resolve']>> => {
    if (name === 'localhost') return { name, addresses: ['127.0.0.1'] };
    if (isAddress(name)) return { name, addresses: [name] };
    const searches = name.endsWith('.') ? [] : [`${pod.namespace}.svc.${domain}`, `svc.${domain}`, domain];
    for (const full of [...searches.map((search) => `${name}.${search}`), name.replace(/\.$/, '')]) {
      const addresses = addressesOf(view, full);
      if (addresses.length > 0) return { name: full, addresses };
    }
    return undefined;
  };
  const serverOf = (host: string, port: number): Serve => {
    const found = resolve(host);
    if (found === undefined) throw new NetworkFault('unknown host');
    const address = found.addresses[0] === '127.0.0.1' ? pod.ip : (found.addresses[0] as string);
    const served = view.servedAt(address, port) ?? behindService(view, address, port);
    if (served === undefined) throw new NetworkFault('timeout');
    if (served === 'none') throw new NetworkFault('refused');
    return served;
  };
  return {
    nameServer: '10.96.0.10',
    resolve: (name) => Promise.resolve(resolve(name)),
    knock: async (host, port) => {
      await Promise.resolve(serverOf(host, port));
    },
    ask: async (host, port, request) => serverOf(host, port)({ ...request, from: pod.ip }),
  };
}

/** `SERVICE.NAMESPACE.svc.cluster.local`, or a pod behind a Service without an address: `POD.SERVICE...` */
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

/** As kube-proxy does: a port of the Service leads to one pod that is ready, and is refused if there is none. */
export function behindService(view: ClusterView, address: string, port: number): Serve | 'none' | undefined {
  const service = view.services().find(({ spec }) => spec?.clusterIP === address);
  const wanted = service?.spec?.ports?.find((one) => one.port === port);
  if (service === undefined || wanted === undefined) return undefined;
  const ready = readyEndpoints(view, service);
  const chosen = ready[Math.floor(view.chance() * ready.length)];
  if (chosen === undefined) return 'none';
  const target = (chosen.ports ?? []).find(({ name }) => (name ?? '') === (wanted.name ?? ''))?.port;
  return target === undefined ? 'none' : view.servedAt(chosen.ip, target);
}
