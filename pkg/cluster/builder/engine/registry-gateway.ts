import { createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect, isIP, type Server, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { responseTo } from '../../../base/http/client-response.ts';
import { serveInOrder } from '../../../base/http/http-order.ts';
import { splice } from '../../../base/splice.ts';
import type { NetworkSettings } from '../../model/config/cluster-settings.ts';
import { isDigest } from '../../images/oci/oci.ts';
import type { RegistryLogin } from '../../images/outbound/host-credentials.ts';
import { hostnameOf, isLoopback, portOf } from '../../images/outbound/host-proxy.ts';
import { mirrorApi, registryApi } from '../../images/outbound/hosts-files.ts';
import type { LayerCache } from '../../images/registry/layer-cache.ts';
import { keyHeader, parseContentRequest, redirectToNextHost } from '../../images/registry/layout-registry.ts';
import { RegistryError, registryListener, sendContent, type Content } from '../../images/registry/registry-api.ts';
import { frontendRegistry } from '../dockerfile/adapt-dockerfile.ts';
import type { FrontendServer } from '../frontend/frontend-server.ts';

/** On the engine's loopback interface. No registry of the host is expected to have this port. */
export const gatewayPort = 2;

export interface GatewayOptions {
  readonly uplinkSocket: string;
  /** The nodes' key for the uplink. */
  readonly key: string;
  readonly network: Pick<NetworkSettings, 'offline' | 'mirrors' | 'localRegistryPort'>;
  /** Listens in the engine's network namespace. */
  readonly openPort: (address: string, port: number) => Promise<Server>;
  readonly frontend: Pick<FrontendServer, 'serveImage'>;
  readonly layers: Pick<LayerCache, 'find'>;
  /** If a loaded image has this name, returns what the registry has under it. */
  readonly resolveHiddenTag: (name: string, login: RegistryLogin | undefined) => Promise<string | undefined>;
}

/**
 * The only way out of the engine's network namespace. It gives the engine what the nodes have: the cluster's registry
 * and its proxy. RUN steps have another namespace, and cannot reach it.
 */
export class RegistryGateway {
  readonly #options: GatewayOptions;
  readonly #server = serveInOrder(
    createServer(registryListener((request, response) => this.#handle(request, response))),
  );
  /** By address and port. */
  readonly #listeners = new Map<string, Promise<Server>>();
  /** The running pulls of names that loaded images have. */
  readonly #pulls = new Set<{ readonly name: string; readonly digest: string }>();
  constructor(options: GatewayOptions) {
    this.#options = options;
    this.#server.on('connect', (request, client, head) => this.#tunnel(request, client, head));
  }

  async start(): Promise<void> {
    const { mirrors, localRegistryPort } = this.#options.network;
    await Promise.all([
      this.#listen('127.0.0.1', gatewayPort, (client) => this.#server.emit('connection', client)),
      ...mirrors.map((mirror) => this.#relayLoopback(mirrorApi(mirror))),
      ...(localRegistryPort === undefined ? [] : [this.#relayLoopback(registryApi(`localhost:${localRegistryPort}`))]),
    ]);
  }

  async close(): Promise<void> {
    for (const listener of this.#listeners.values()) {
      (await listener.catch(() => undefined))?.close();
    }
  }

  /** Call this before the engine contacts a registry. In an image's name, localhost means the host. */
  async admitRegistry(registry: string): Promise<void> {
    if (!this.#options.network.offline && URL.canParse(`https://${registry}`)) {
      await this.#relayLoopback(registryApi(registry));
    }
  }

  /** Admits the registries of images that a build will push. */
  async admitRegistriesOf(names: readonly string[]): Promise<void> {
    await Promise.all(names.map((name) => this.admitRegistry(name.replace(/\/.*/, ''))));
  }

  /**
   * Lets `docker pull` replace a loaded image with the registry's, until the result is called. Returns undefined unless
   * both exist.
   */
  async preferRegistry(name: string, login: RegistryLogin | undefined): Promise<(() => void) | undefined> {
    const digest = await this.#options.resolveHiddenTag(name, login);
    if (!isDigest(digest)) {
      return undefined;
    }
    const pull = { name, digest };
    this.#pulls.add(pull);
    return () => void this.#pulls.delete(pull);
  }

  /** Returns the path with the registry's digest in the place of a tag that is being pulled. */
  #withPulledDigest(registry: string, pathname: string): string {
    const [, repository, tag] = /^\/v2\/(.+)\/manifests\/([^/]+)$/.exec(pathname) ?? [];
    const pull = [...this.#pulls].findLast(({ name }) => name === `${registry}/${repository}:${tag}`);
    return pull === undefined ? pathname : `/v2/${repository}/manifests/${pull.digest}`;
  }

  async #listen(address: string, port: number, accept: (client: Duplex) => void): Promise<void> {
    const onConnection = (client: Socket): void => accept(client.setNoDelay(true));
    const open = async (): Promise<Server> =>
      (await this.#options.openPort(address, port)).on('connection', onConnection);
    await this.#listeners.getOrInsertComputed(`${address}:${port}`, open);
  }

  /** Go programs never use a proxy for a loopback address, so the host's port must exist in the engine's namespace. */
  async #relayLoopback(server: URL): Promise<void> {
    const host = hostnameOf(server);
    const port = portOf(server);
    if (isLoopback(host)) {
      await this.#listen(
        isIP(host) === 0 ? '127.0.0.1' : host,
        port,
        (client) => void splice(client, connect(port, host)),
      );
    }
  }

  get #proxyAuthorization(): string {
    return `Basic ${btoa(`node:${this.#options.key}`)}`;
  }

  #tunnel({ url }: IncomingMessage, client: Duplex, head: Buffer): void {
    const uplink = connect(this.#options.uplinkSocket);
    uplink.write(`CONNECT ${url} HTTP/1.1\r\nhost: ${url}\r\nproxy-authorization: ${this.#proxyAuthorization}\r\n\r\n`);
    uplink.write(head);
    void splice(client, uplink);
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const isProxied = request.url?.startsWith('http://') === true;
    if (!isProxied && request.url?.endsWith(`?ns=${frontendRegistry}`) === true) {
      return this.#options.frontend.serveImage(request, response);
    }
    const upstream = isProxied
      ? await this.#askUplink(request, { 'proxy-authorization': this.#proxyAuthorization })
      : await this.#askClusterRegistry(request);
    if (upstream !== undefined) {
      response.writeHead(upstream.statusCode ?? 502, upstream.statusMessage, upstream.headers);
      return pipeline(upstream, response);
    }
    const cached = await this.#cachedBlob(request);
    if (cached !== undefined) {
      await sendContent(request, response, cached);
    } else if (!this.#reachesNextHost(request) || !redirectToNextHost(request, response, this.#options.network)) {
      throw new RegistryError(404, 'MANIFEST_UNKNOWN', 'not found');
    }
  }

  /** As for a node, the registry itself resolves the name, and so authorizes the pull. */
  async #cachedBlob(request: IncomingMessage): Promise<Content | undefined> {
    const wanted = parseContentRequest(request);
    if (request.method !== 'GET' || wanted?.registry === undefined || !isDigest(wanted.reference)) {
      return undefined;
    }
    return this.#reachesNextHost(request)
      ? this.#options.layers.find({ ...wanted, registry: wanted.registry })
      : undefined;
  }

  /** Unlike a node, the engine of an offline cluster reaches only mirrors, and no registry that runs in the cluster. */
  #reachesNextHost({ url = '/' }: IncomingMessage): boolean {
    const { offline, mirrors } = this.#options.network;
    const registry = new URL(url, 'http://gateway').searchParams.get('ns');
    return !offline || mirrors.some((mirror) => mirror.registry === registry);
  }

  /** Returns undefined if the engine must ask the next host. */
  async #askClusterRegistry(request: IncomingMessage): Promise<IncomingMessage | undefined> {
    const { pathname, search, searchParams } = new URL(request.url ?? '/', 'http://gateway');
    const registry = searchParams.get('ns');
    // An ADD instruction can name any URL, and the uplink also has the user's logins.
    if (!pathname.startsWith('/v2/') || registry === null) {
      throw new RegistryError(404, 'UNSUPPORTED', 'not found');
    }
    const path = this.#withPulledDigest(registry, pathname) + search;
    const upstream = await this.#askUplink(request, { [keyHeader]: this.#options.key }, path);
    if (upstream.statusCode !== 401 && upstream.statusCode !== 404) {
      return upstream;
    }
    // A 401 is from a registry on the host, which the engine must ask under the name that the user's login has.
    upstream.resume();
    await this.admitRegistry(registry);
    return undefined;
  }

  #askUplink(
    request: IncomingMessage,
    headers: Readonly<Record<string, string>>,
    path = request.url,
  ): Promise<IncomingMessage> {
    const { method } = request;
    const options = { socketPath: this.#options.uplinkSocket, path, method, agent: false };
    return responseTo(httpRequest({ ...options, headers: { ...request.headers, ...headers } }), request);
  }
}
