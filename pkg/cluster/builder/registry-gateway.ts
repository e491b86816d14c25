import { randomBytes } from 'node:crypto';
import { createServer, request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { connect } from 'node:net';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { responseTo } from '../../base/http/client-response.ts';
import { serveInOrder } from '../../base/http/http-order.ts';
import { listen, trackConnections } from '../../base/http/listen.ts';
import { readBounded } from '../../base/http/read-bounded.ts';
import { splice } from '../../base/splice.ts';
import { withoutTag } from '../../cri/client/image-name.ts';
import type { NetworkSettings } from '../config/cluster-settings.ts';
import { invokingUser, type Environment } from '../host/host-user.ts';
import { hostCredentials } from '../images/outbound/host-credentials.ts';
import { mirrorApi } from '../images/outbound/hosts-files.ts';
import { keyHeader } from '../images/registry/layout-registry.ts';
import { digestOf, indexType, manifestBytesMax, manifestType, parseOciManifest } from '../images/oci/oci.ts';
import { RegistryError, registryListener } from '../images/registry/registry-api.ts';
import { withCompleteHistory } from './image-history.ts';

export interface GatewayOptions {
  readonly uplinkSocket: string;
  /** The nodes' key for the uplink. */
  readonly key: string;
  readonly network: Pick<NetworkSettings, 'offline' | 'mirrors'>;
  readonly env: Environment;
}

/** A manifest or a configuration. */
interface Document {
  readonly mediaType: string | undefined;
  readonly content: Buffer;
}

const acceptedTypes = [
  manifestType,
  indexType,
  'application/vnd.docker.distribution.manifest.v2+json',
  'application/vnd.docker.distribution.manifest.list.v2+json',
].join(', ');

/** How Buildah reaches the gateway. */
export interface GatewayEndpoint {
  /** HOST:PORT */
  readonly host: string;
  readonly username: string;
  readonly password: string;
}

/** Returns the path under which the cluster's registry has the repositories of a registry. */
export const registryPath = (registry: string): string => registry.replace(':', '__');

/**
 * Gives one build what the nodes have: the cluster's registry, its proxy and the user's logins. Buildah can neither use
 * a Unix socket nor send the nodes' key, so this listens on the loopback interface, with a password. RUN steps have
 * another network namespace, and cannot reach it.
 */
export class RegistryGateway {
  /** The full names of the images that Buildah has found in the cluster. */
  readonly served = new Set<string>();
  readonly #options: GatewayOptions;
  readonly #login = { username: 'build', password: randomBytes(16).toString('hex') };
  readonly #server = serveInOrder(
    createServer(registryListener((request, response) => this.#handle(request, response))),
  );
  readonly #endConnections = trackConnections(this.#server);
  /** The configurations that have got a history, by digest. */
  readonly #configs = new Map<string, Buffer>();
  #port = 0;

  constructor(options: GatewayOptions) {
    this.#options = options;
    this.#server.on('connect', (request, client, head) => this.#tunnel(request, client, head));
  }

  async start(): Promise<void> {
    this.#port = await listen(this.#server, { host: '127.0.0.1', port: 0 });
  }

  close(): void {
    this.#server.close();
    this.#endConnections();
  }

  get address(): GatewayEndpoint {
    return { host: `127.0.0.1:${this.#port}`, ...this.#login };
  }

  get #authorization(): string {
    return `Basic ${btoa(`${this.#login.username}:${this.#login.password}`)}`;
  }

  get #nodeAuthorization(): string {
    return `Basic ${btoa(`node:${this.#options.key}`)}`;
  }

  /** Returns undefined if the cluster's registry does not have it. */
  async #read(path: string): Promise<Document | undefined> {
    const { uplinkSocket: socketPath, key } = this.#options;
    const headers = { [keyHeader]: key, accept: acceptedTypes };
    const response = await responseTo(httpRequest({ socketPath, path, headers, agent: false }));
    const content = await readBounded(response, manifestBytesMax);
    return response.statusCode === 200 ? { mediaType: response.headers['content-type'], content } : undefined;
  }

  /** Returns the manifest that Buildah gets for a full name with a tag. */
  async #manifestOf(name: string): Promise<Document | undefined> {
    const repository = withoutTag(name);
    const [registry = '', ...rest] = repository.split('/');
    const base = `/v2/${registryPath(registry)}/${rest.join('/')}`;
    const manifest = await this.#read(`${base}/manifests/${name.slice(repository.length + 1)}`);
    const configDigest = manifest && parseOciManifest(manifest.content.toString())?.config?.digest;
    const config = configDigest === undefined ? undefined : await this.#read(`${base}/blobs/${configDigest}`);
    const completed = manifest && config && withCompleteHistory({ manifest: manifest.content, config: config.content });
    if (completed === undefined) {
      return manifest;
    }
    this.#configs.set(digestOf(completed.config), completed.config);
    return { mediaType: manifest?.mediaType, content: completed.manifest };
  }

  /** Returns the digest that Buildah gets for a full name with a tag, or undefined if the cluster lacks the image. */
  async digestOf(name: string): Promise<string | undefined> {
    const manifest = await this.#manifestOf(name);
    return manifest && digestOf(manifest.content);
  }

  #tunnel({ url, headers }: IncomingMessage, client: Duplex, head: Buffer): void {
    client.on('error', () => client.destroy());
    if (headers['proxy-authorization'] !== this.#authorization) {
      client.end('HTTP/1.1 407 Proxy Authentication Required\r\ncontent-length: 0\r\n\r\n');
      return;
    }
    const uplink = connect(this.#options.uplinkSocket);
    uplink.write(`CONNECT ${url} HTTP/1.1\r\nhost: ${url}\r\nproxy-authorization: ${this.#nodeAuthorization}\r\n\r\n`);
    uplink.write(head);
    void splice(client, uplink);
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url = '/', headers } = request;
    const isProxied = !url.startsWith('/');
    if (headers[isProxied ? 'proxy-authorization' : 'authorization'] !== this.#authorization) {
      response.setHeader('www-authenticate', 'Basic realm="build"');
      throw new RegistryError(401, 'UNAUTHORIZED', 'only the build may use this registry');
    }
    if (isProxied) {
      await this.#relay(request, response, { 'proxy-authorization': this.#nodeAuthorization });
    } else if (url.startsWith('/v2/')) {
      await this.#serveImage(request, response);
    } else if (url.startsWith('/logins/')) {
      response.end(JSON.stringify(await this.#credentials(url.slice('/logins/'.length))));
    } else {
      throw new RegistryError(404, 'UNSUPPORTED', 'not found');
    }
  }

  async #serveImage(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { url = '/' } = request;
    const config = this.#configs.get(url.slice(url.lastIndexOf('/') + 1));
    if (config !== undefined) {
      response.end(config);
      return;
    }
    const [, registry = '', repository, tag] = /^\/v2\/([^/]+)\/(.+)\/manifests\/([^:]+)$/.exec(url) ?? [];
    const name = `${registry.replace('__', ':')}/${repository}:${tag}`;
    const manifest = tag === undefined ? undefined : await this.#manifestOf(name);
    if (manifest === undefined) {
      // A registry on the host's loopback interface must not get the gateway's password.
      delete request.headers.authorization;
      return this.#relay(request, response, { [keyHeader]: this.#options.key });
    }
    this.served.add(name);
    response.writeHead(200, { 'content-type': manifest.mediaType ?? manifestType }).end(manifest.content);
  }

  async #relay(request: IncomingMessage, response: ServerResponse, headers: Record<string, string>): Promise<void> {
    const { url: path, method } = request;
    const options = { socketPath: this.#options.uplinkSocket, path, method, agent: false };
    const upstream = await responseTo(
      httpRequest({ ...options, headers: { ...request.headers, ...headers } }),
      request,
    );
    response.writeHead(upstream.statusCode ?? 502, upstream.statusMessage, upstream.headers);
    await pipeline(upstream, response);
  }

  /** Returns the response of a credential helper. A mirror receives the credentials of its registry. */
  async #credentials(host: string): Promise<{ readonly Username?: string; readonly Secret?: string }> {
    if (host === this.address.host) {
      return { Username: this.#login.username, Secret: this.#login.password };
    }
    const { offline, mirrors } = this.#options.network;
    const mirror = mirrors.find((each) => mirrorApi(each).host === host);
    if (offline && mirror === undefined) {
      return {};
    }
    const login = await hostCredentials(mirror?.registry ?? host, invokingUser(this.#options.env));
    if (login?.identitytoken !== undefined) {
      return { Username: '<token>', Secret: login.identitytoken };
    }
    return login === undefined ? {} : { Username: login.username, Secret: login.password };
  }
}
