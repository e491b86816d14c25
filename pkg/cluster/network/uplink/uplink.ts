import { randomBytes } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import path from 'node:path';
import type { Duplex } from 'node:stream';
import { encryptText, nonceBytes } from '../../../base/crypto/aes-gcm.ts';
import { errorMessage } from '../../../base/errors.ts';
import { serveInOrder } from '../../../base/http/http-order.ts';
import type { Runnable } from '../../../base/lifecycle.ts';
import type { Logger } from '../../../base/log.ts';
import { serveUntil } from '../../host/serve-until.ts';
import { hostCaBundle } from '../../images/outbound/host-cas.ts';
import { nodeDockerConfig } from '../../images/outbound/node-logins.ts';
import { hostnameOf, isLoopback } from '../../images/outbound/host-proxy.ts';
import type { Environment } from '../../host/host-user.ts';
import { mirrorApi } from '../../images/outbound/hosts-files.ts';
import { LayerCache } from '../../images/registry/layer-cache.ts';
import { isDigest } from '../../images/oci/oci.ts';
import {
  RegistryError,
  registryListener,
  sendContent,
  type ContentRequest,
} from '../../images/registry/registry-api.ts';
import { sharePull } from '../../images/node-images/share-pull.ts';
import { runInSandbox, runningRuntimes } from './image-host.ts';
import { mirrorsForNodes, nodeHeader, nodeImagesOptions, proxiedRegistry, reloadPortsPath } from './registry-config.ts';
import { keyHeader, NodeImages, redirectToNextHost } from '../../images/registry/layout-registry.ts';
import { UplinkProxy } from './uplink-proxy.ts';
import type { RegistryConfig } from '../../model/state/formats.ts';
import { nodeDirectory } from '../../model/state/layout.ts';
import { pathOnDisk } from '../../model/state/node-disk.ts';
import type { ContainerLookup } from '../../images/outbound/registry-requests.ts';

export interface UplinkOptions {
  /** The directory of the cluster's namespaces and nodes. */
  readonly root: string;
  readonly config: RegistryConfig & { readonly key: string };
  /** The forwarder passes the nodes' connections to this socket. */
  readonly socket: string;
  /** The user's environment. */
  readonly env: Environment;
  readonly logger: Logger;
  readonly containerUrl?: ContainerLookup;
  /** Applies the loopback ports that the stored configuration has now. The uplink of a build engine has none. */
  readonly reloadPorts?: () => Promise<void>;
}

/** Handles the requests of one cluster's nodes. */
class UplinkRoutes {
  readonly #options: UplinkOptions;
  readonly #images: NodeImages;
  readonly #proxy: UplinkProxy;
  readonly #cache: LayerCache;
  constructor(options: UplinkOptions, ca: string) {
    const { root, config, env, logger } = options;
    this.#options = options;
    this.#images = new NodeImages(config.layout, nodeImagesOptions(root, config, options.containerUrl));
    this.#proxy = new UplinkProxy({ ...options, network: config.network, ca });
    this.#cache = LayerCache.ofUser(env, logger);
  }

  #mayUseProxy({ headers }: IncomingMessage): boolean {
    return headers['proxy-authorization'] === `Basic ${btoa(`node:${this.#options.config.key}`)}`;
  }

  connect(request: IncomingMessage, client: Duplex, head: Buffer): void {
    client.on('error', () => client.destroy());
    if (this.#mayUseProxy(request)) void this.#proxy.tunnel(request.url ?? '', client, head);
    else client.end('HTTP/1.1 407 Proxy Authentication Required\r\ncontent-length: 0\r\n\r\n');
  }

  /**
   * Turns a node's request for `proxiedRegistry` into a direct one, and returns whether it was one. Go drops the cookie
   * when a redirect leaves the domain, so another registry cannot redirect a node to cached layers.
   */
  #acceptProxied(request: IncomingMessage): boolean {
    const { url = '/', headers } = request;
    if (!url.startsWith(`${proxiedRegistry}/`)) return false;
    const [, node] = /^node=(.+)$/.exec(headers.cookie ?? '') ?? [];
    const { pathname, search } = new URL(url);
    if (node === undefined || !this.#mayUseProxy(request) || !/^\/(v2|mirrors)\//.test(pathname))
      throw new RegistryError(403, 'DENIED', "only a node's container runtime may use this registry");
    request.url = pathname + search;
    Object.assign(headers, { [keyHeader]: this.#options.config.key, [nodeHeader]: node });
    return true;
  }

  async handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const isProxied = this.#acceptProxied(request);
    const { url = '/', headers } = request;
    const { network } = this.#options.config;
    const elsewhere = async (wanted: ContentRequest): Promise<boolean> =>
      (await this.#elsewhere(request, response, wanted)) ||
      (isProxied && redirectToNextHost(request, response, { ...network, mirrors: mirrorsForNodes(network) }));
    if (url.startsWith('/v2/')) return this.#images.handle(request, response, elsewhere);
    if (url.startsWith('http://') && this.#mayUseProxy(request))
      return this.#proxy.forward(request, response, new URL(url));
    if (headers[keyHeader] !== this.#options.config.key)
      throw new RegistryError(403, 'DENIED', 'only nodes may use this endpoint');
    const { pathname, search, searchParams } = new URL(url, 'http://uplink');
    if (pathname === '/credentials') return this.#credentials(searchParams.get('registry') ?? '', response);
    if (pathname === reloadPortsPath) return this.#reloadPorts(response);
    const [, index, rest = ''] = /^\/mirrors\/(\d+)\/v2(\/.*)$/.exec(pathname) ?? [];
    const mirror = network.mirrors[Number(index)];
    if (mirror === undefined) throw new RegistryError(404, 'UNSUPPORTED', 'not found');
    return this.#proxy.forward(request, response, new URL(mirrorApi(mirror).href + rest + search));
  }

  async #reloadPorts(response: ServerResponse): Promise<void> {
    try {
      await this.#options.reloadPorts?.();
      response.end();
    } catch (err) {
      response.writeHead(500).end(errorMessage(err));
    }
  }

  async #credentials(registry: string, response: ServerResponse): Promise<void> {
    const { config, env } = this.#options;
    const text = await nodeDockerConfig(config.network, env, registry);
    const { encryptionKey: key } = config;
    response.end(key === undefined ? text : encryptText(text, key, randomBytes(nonceBytes)).toString('base64'));
  }

  async #sharePull(disk: string, digest: string): Promise<void> {
    const { root, config, logger } = this.#options;
    const nodes = runningRuntimes(root);
    const node = nodes.find((each) => each.disk === disk);
    if (node === undefined) return;
    const otherNodes = nodes.filter((each) => each !== node);
    const run = (command: readonly string[]): Promise<string> => runInSandbox(root, command);
    await sharePull({ digest, node, otherNodes, layout: config.layout, run }).catch((err: unknown) => {
      logger.warn({ digest, cause: errorMessage(err) }, "cannot share an image's layers between nodes");
    });
  }

  /** Serves a request from the layer cache, or from a registry on the host's loopback interface. */
  async #elsewhere(request: IncomingMessage, response: ServerResponse, wanted: ContentRequest): Promise<boolean> {
    const { root, config } = this.#options;
    const { registry = 'docker.io', repository, kind, reference } = wanted;
    const node = request.headers[nodeHeader];
    // containerd resolves a name with HEAD, and downloads with GET. The registry must see the first, to authorize it.
    if (
      request.method === 'GET' &&
      isDigest(reference) &&
      config.runtime === 'containerd' &&
      typeof node === 'string'
    ) {
      const disk = nodeDirectory(root, path.basename(node));
      const store = pathOnDisk(disk, '/var/lib/containerd/io.containerd.content.v1.content');
      const cached = await this.#cache.get({ ...wanted, registry }, store);
      if (cached !== undefined && kind === 'manifests') await this.#sharePull(disk, reference);
      if (cached !== undefined) return sendContent(request, response, cached).then(() => true);
    }
    // localhost in an image's name means the host, as it does for the user's Docker.
    const target = new URL(`http://${registry}/v2/${repository}/${kind}/${reference}`);
    const isMirrored = config.network.mirrors.some((mirror) => mirror.registry === registry);
    if (config.network.offline || isMirrored || !isLoopback(hostnameOf(target))) return false;
    try {
      await this.#proxy.forward(request, response, target, true);
      return true;
    } catch (err) {
      // The runtime then tries its node's own loopback.
      if (err instanceof RegistryError && !response.headersSent) return false;
      throw err;
    }
  }
}

/**
 * The process that serves a cluster's nodes from the host's network, with the user's environment. It is their first
 * registry, the proxy through which they pull, and the source of the logins that the user has named.
 */
export class Uplink implements Runnable {
  readonly name = 'uplink';
  readonly #options: UplinkOptions;
  constructor(options: UplinkOptions) {
    this.#options = options;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { socket, config, env } = this.#options;
    const routes = new UplinkRoutes(this.#options, await hostCaBundle(env, config.network.caFiles));
    const server = serveInOrder(
      createServer(registryListener((request, response) => routes.handle(request, response))),
    );
    server.on('connect', routes.connect.bind(routes));
    await rm(socket, { force: true });
    await serveUntil(server, { path: socket }, signal);
  }
}
