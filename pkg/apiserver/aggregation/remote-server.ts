import type { JsonObject } from '../../base/json.ts';
import { headerValue } from '../contracts/header-lines.ts';
import type { KeptConnections, Outgoing, OutgoingResponse, OutgoingRequest, Upgraded } from '../contracts/outgoing.ts';
import type { User } from '../contracts/user.ts';
import { slicesOf, type ReadyEndpoint } from '../endpoints/ready-endpoints.ts';
import { resolveService, type ResolverDeps } from '../endpoints/service-resolver.ts';
import type { ServiceReference } from '../contracts/service-reference.ts';
import type { Registration } from './api-service.ts';

/** The client certificate with which this server authenticates as a front proxy. */
export interface ProxyIdentity {
  readonly cert: string;
  readonly key: string;
}

export interface RemoteDeps extends ResolverDeps {
  readonly outgoing: Outgoing;
  /** Read for each connection; undefined: no client certificate is sent. */
  readonly identity: () => ProxyIdentity | undefined;
}

type RemoteRequest = Pick<OutgoingRequest, 'method' | 'path' | 'headers' | 'body' | 'signal'>;

/** Locates and calls the servers behind APIServices. Connections are kept open. */
export class RemoteServers {
  readonly #deps: RemoteDeps;
  readonly #connections: KeptConnections;
  constructor(deps: RemoteDeps) {
    this.#deps = deps;
    this.#connections = deps.outgoing.keepAlive();
  }

  /** Throws UnreachableServiceError. */
  locate(service: ServiceReference): Promise<ReadyEndpoint> {
    return resolveService(service, this.#deps);
  }

  slices(namespace: string, name: string): Promise<readonly JsonObject[]> {
    return slicesOf(this.#deps.storage, namespace, name);
  }

  /** The server certificate is verified as the APIService specifies. */
  send(registration: Registration, place: ReadyEndpoint, request: RemoteRequest): Promise<OutgoingResponse> {
    return this.#connections.send(this.#request(registration, place, request));
  }

  upgrade(
    registration: Registration,
    place: ReadyEndpoint,
    request: RemoteRequest,
  ): Promise<OutgoingResponse | Upgraded> {
    return this.#connections.upgrade(this.#request(registration, place, request));
  }

  #request(registration: Registration, { host, port }: ReadyEndpoint, request: RemoteRequest): OutgoingRequest {
    const { service = { namespace: '', name: '' } } = registration;
    const identity = this.#deps.identity();
    return {
      ...request,
      host,
      port,
      tls: {
        ...(registration.ca === undefined ? {} : { ca: registration.ca }),
        ...(identity === undefined ? {} : { clientCert: identity.cert, clientKey: identity.key }),
        insecure: registration.insecure,
        serverName: `${service.name}.${service.namespace}.svc`,
      },
    };
  }

  /** Closes all connections and aborts their requests. */
  close(): void {
    this.#connections.close();
  }
}

/** Returns the headers with which a front proxy identifies the caller. */
export function remoteHeaders({ name, uid, groups, extra }: User): Record<string, string | string[]> {
  return {
    'x-remote-user': headerValue(name),
    ...(uid === '' ? {} : { 'x-remote-uid': headerValue(uid) }),
    ...(groups.length === 0 ? {} : { 'x-remote-group': groups.map(headerValue) }),
    ...Object.fromEntries(
      Object.entries(extra).map(([key, values]) => [`x-remote-extra-${escapeKey(key)}`, values.map(headerValue)]),
    ),
  };
}

/** Escapes characters that a header name cannot contain, and the percent sign. */
function escapeKey(key: string): string {
  return [...Buffer.from(key.toLowerCase())]
    .map((byte) =>
      /[a-z0-9!#$&'*+.^_`|~-]/.test(String.fromCharCode(byte))
        ? String.fromCharCode(byte)
        : `%${byte.toString(16).toUpperCase().padStart(2, '0')}`,
    )
    .join('');
}
