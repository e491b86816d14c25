import { request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { errorCode, errorMessage } from '../../../base/errors.ts';
import { splice } from '../../../base/splice.ts';
import type { NetworkSettings } from '../../model/config/cluster-settings.ts';
import { dial, DialError, isHostOnly, requestOver, secure } from '../../images/outbound/dial.ts';
import { hostnameOf, portOf } from '../../images/outbound/host-proxy.ts';
import type { Environment } from '../../host/host-user.ts';
import { mirrorApi } from '../../images/outbound/hosts-files.ts';
import { RegistryError, statusText } from '../../images/registry/registry-api.ts';
import type { ContainerLookup } from '../../images/outbound/registry-requests.ts';

const dialMsMax = 25_000;
/** The request headers that a registry needs. The others belong to one connection, or hold the node's key. */
const passedHeaders = /^(accept|accept-encoding|authorization|content-length|content-type|range|user-agent)$/;
const connectionHeaders = /^(connection|keep-alive|transfer-encoding|upgrade|proxy-.*)$/;

const hostsFileAdvice = 'after you add a name to /etc/hosts on a node, run "systemctl restart containerd" there';

const endpointOf = (url: URL): string => `${url.hostname}:${portOf(url)}`;

interface ProxyOptions {
  readonly network: NetworkSettings;
  readonly env: Environment;
  readonly ca: string;
  readonly containerUrl?: ContainerLookup;
}

/**
 * The HTTP proxy of the nodes' container runtimes. It opens their connections from the host, so the host's resolver,
 * routes and proxy apply. TLS and authentication stay between the runtime and the registry.
 */
export class UplinkProxy {
  readonly #options: ProxyOptions;
  readonly #mirrors: ReadonlySet<string>;
  constructor(options: ProxyOptions) {
    this.#options = options;
    this.#mirrors = new Set(options.network.mirrors.map(mirrorApi).map(endpointOf));
  }

  async #dial(target: URL, isTrusted = this.#mirrors.has(endpointOf(target))): ReturnType<typeof dial> {
    const { network, env, ca, containerUrl } = this.#options;
    if (network.offline && !this.#mirrors.has(endpointOf(target)))
      throw new DialError('forbidden', `the cluster is offline, and ${target.host} is not a mirror`);
    const signal = AbortSignal.timeout(dialMsMax);
    const container = isHostOnly(hostnameOf(target)) ? undefined : await containerUrl?.(target);
    // The user's proxy cannot reach a container.
    if (container !== undefined) return dial(container, { env: {}, isTrusted: true, signal });
    return dial(target, { env, ca, isTrusted, signal });
  }

  /** Handles CONNECT. Go clients report the text of the status line as the error. */
  async tunnel(authority: string, client: Duplex, head: Buffer): Promise<void> {
    let socket: Socket;
    try {
      ({ socket } = await this.#dial(new URL(`https://${authority}`)));
    } catch (err) {
      const { status, message } = failure(authority, err);
      client.end(`HTTP/1.1 ${status} ${statusText(message)}\r\ncontent-length: 0\r\n\r\n`);
      return;
    }
    client.write('HTTP/1.1 200 OK\r\n\r\n');
    socket.setKeepAlive(true, 30_000).write(head);
    void splice(client, socket);
  }

  /**
   * Proxies one request. Throws RegistryError if there is no response. `isTrusted` permits a target on the host's
   * loopback interface.
   */
  async forward(request: IncomingMessage, response: ServerResponse, target: URL, isTrusted?: true): Promise<void> {
    let upstreamResponse: IncomingMessage;
    try {
      const { socket: plain, via } = await this.#dial(target, isTrusted);
      const signal = AbortSignal.timeout(dialMsMax);
      const socket = await secure(plain, target, signal, { ca: this.#options.ca });
      if (response.destroyed) socket.destroy();
      response.once('close', () => socket.destroy());
      const passed = Object.entries(request.headers).filter(([name]) => passedHeaders.test(name));
      upstreamResponse = await new Promise((resolve, reject) => {
        const options = { ...requestOver(socket, target, via, Object.fromEntries(passed)), method: request.method };
        request.pipe(httpRequest(options, resolve).on('error', reject));
      });
    } catch (err) {
      throw failure(target.host, err);
    }
    const headers = Object.entries(upstreamResponse.headersDistinct).filter(([name]) => !connectionHeaders.test(name));
    response.writeHead(
      upstreamResponse.statusCode ?? 502,
      statusText(upstreamResponse.statusMessage ?? ''),
      Object.fromEntries(headers),
    );
    await pipeline(upstreamResponse, response);
  }
}

function failure(host: string, err: unknown): RegistryError {
  if (err instanceof DialError && err.code === 'forbidden') return new RegistryError(403, 'DENIED', err.message);
  // A name with several addresses fails once for each.
  const cause = err instanceof AggregateError ? err.errors.map(errorMessage).join(', ') : errorMessage(err);
  const advice = ['ENOTFOUND', 'EAI_AGAIN'].includes(errorCode(err) ?? '') ? `; ${hostsFileAdvice}` : '';
  return new RegistryError(502, 'UNAVAILABLE', `the host cannot reach ${host}: ${cause}${advice}`);
}
