import type { Transport } from '../../../client/transport.ts';
import type { Node, Pod, Service, ServicePort } from '../../../generated/types/core-v1.ts';
import type { SimulatedResponse } from '../../../libraries/simulator/http.ts';
import { NetworkError, type PodNetwork } from '../../../libraries/simulator/network.ts';
import { CommandError } from '../../../libraries/simulator/command-error.ts';
import { assertNotApiError, ProxyError, type Request, sendThroughProxy, sendToApi } from './api-proxy.ts';
import type { TerminalHost } from './host.ts';
import type { LocalPorts } from './local-ports.ts';

const isLocalhost = (host: string): boolean => ['localhost', '127.0.0.1', '0.0.0.0', '[::1]'].includes(host);
const isAddress = (host: string): boolean => /^[\d.]+$/.test(host);

const serviceTarget = ({ metadata }: Service, { port }: ServicePort): string =>
  `/api/v1/namespaces/${metadata.namespace ?? ''}/services/${metadata.name ?? ''}:${port}`;

/**
 * The network as one command of the terminal sees it. A browser cannot open TCP connections, so this looks up the pod
 * or Service behind an address and sends the request through the API server's proxy, with the user's permissions.
 */
export class TerminalNetwork implements PodNetwork {
  readonly nameServer = '10.96.0.10';
  readonly #host: TerminalHost;
  readonly #ports: LocalPorts;
  readonly #namespace: string;
  readonly #signal: AbortSignal;

  /** Short Service names resolve in `namespace`. */
  constructor(host: TerminalHost, ports: LocalPorts, namespace: string, signal: AbortSignal) {
    this.#host = host;
    this.#ports = ports;
    this.#namespace = namespace;
    this.#signal = signal;
  }

  async resolve(name: string): ReturnType<PodNetwork['resolve']> {
    if (isLocalhost(name) || isAddress(name)) return { name, addresses: [isAddress(name) ? name : '127.0.0.1'] };
    const { metadata, spec } = (await this.#serviceNamed(name)) ?? {};
    if (metadata !== undefined)
      return { name: `${metadata.name}.${metadata.namespace}.svc.cluster.local`, addresses: [spec?.clusterIP ?? ''] };
    const address = (await this.#nodeAt(name))?.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address;
    return address === undefined ? undefined : { name, addresses: [address] };
  }

  async connect(host: string, port: number): Promise<void> {
    await this.request(host, port, { method: 'HEAD', path: '/', headers: {} });
  }

  async request(host: string, port: number, request: Request): Promise<SimulatedResponse> {
    const listener = isLocalhost(host) ? this.#ports.listeners.get(port) : undefined;
    if (listener !== undefined) return listener.handle(request, this.#signal);
    if ((request.headers['host'] ?? host) !== host) throw new CommandError('this terminal cannot set the Host header');
    const target = await this.#route(host, port);
    return sendThroughProxy(await this.#transport(), target, request, this.#signal).catch((err: unknown) => {
      throw err instanceof ProxyError && err.status >= 500 ? new NetworkError('refused') : err;
    });
  }

  /** Returns the API path of the pod or Service port that an address leads to. */
  async #route(host: string, port: number): Promise<string> {
    const named = isAddress(host) || isLocalhost(host) ? undefined : await this.#serviceNamed(host);
    const services = named === undefined ? await this.#list<Service>('services') : [named];
    const isNode = named === undefined && (isLocalhost(host) || (await this.#nodeAt(host)) !== undefined);
    for (const service of services) {
      const { clusterIP, ports = [] } = service.spec ?? {};
      const balancers = service.status?.loadBalancer?.ingress ?? [];
      const isAddressed = service === named || clusterIP === host || balancers.some(({ ip }) => ip === host);
      const found = ports.find((one) => (isAddressed && one.port === port) || (isNode && one.nodePort === port));
      if (found !== undefined) return serviceTarget(service, found);
    }
    if (named !== undefined || isNode) throw new NetworkError('refused');
    if (!isAddress(host)) throw new NetworkError('unknown host');
    const [pod] = await this.#list<Pod>('pods', `status.podIP=${host},status.phase=Running`);
    if (pod === undefined) throw new NetworkError('refused');
    return `/api/v1/namespaces/${pod.metadata.namespace ?? ''}/pods/${pod.metadata.name ?? ''}:${port}`;
  }

  async #serviceNamed(host: string): Promise<Service | undefined> {
    const [, name, namespace = this.#namespace] =
      /^([a-z\d-]+)(?:\.([a-z\d-]+)(?:\.svc(?:\.cluster\.local\.?)?)?)?$/.exec(host) ?? [];
    if (name === undefined) return undefined;
    return (
      await this.#get<Service>(`/api/v1/namespaces/${namespace}/services?fieldSelector=metadata.name=${name}`)
    )[0];
  }

  async #nodeAt(host: string): Promise<Node | undefined> {
    const nodes = await this.#get<Node>('/api/v1/nodes').catch((err: unknown) => ifForbidden(err, async () => []));
    return nodes.find(({ status }) => status?.addresses?.some(({ address }) => address === host));
  }

  /** Lists in all namespaces, or in the current one if the user may not. */
  #list<T>(resource: string, selector = ''): Promise<readonly T[]> {
    const path = `${resource}?fieldSelector=${encodeURIComponent(selector)}`;
    return this.#get<T>(`/api/v1/${path}`).catch((err: unknown) =>
      ifForbidden(err, () => this.#get<T>(`/api/v1/namespaces/${this.#namespace}/${path}`)),
    );
  }

  async #get<T>(path: string): Promise<readonly T[]> {
    const request = { method: 'GET', path, headers: { accept: 'application/json' } };
    const response = await sendToApi(await this.#transport(), request, this.#signal);
    assertNotApiError(response);
    return (JSON.parse(response.body) as { readonly items: readonly T[] }).items;
  }

  async #transport(): Promise<Transport> {
    const { transport, readOnly } = await this.#host.connect();
    if (readOnly !== undefined) throw new CommandError(readOnly);
    return transport;
  }
}

function ifForbidden<T>(err: unknown, fallback: () => Promise<T>): Promise<T> {
  if (err instanceof ProxyError && err.status === 403) return fallback();
  throw err;
}
