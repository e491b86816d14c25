import { at } from '../../api/behavior.ts';
import { jsonObjects, type JsonObject } from '../../base/json.ts';
import type { Random } from '../../base/random.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { headerValue } from '../contracts/header-lines.ts';
import type { KeptConnections, Outgoing, OutgoingResponse, OutgoingRequest, Upgraded } from '../contracts/outgoing.ts';
import type { User } from '../contracts/user.ts';
import { readyEndpoints, slicesOf, type ReadyEndpoint } from '../services/ready-endpoints.ts';
import type { Storage } from '../storage/storage.ts';
import type { ServiceReference } from '../contracts/service-reference.ts';
import type { Registration } from './api-service.ts';

/** The client certificate with which this server authenticates as a front proxy. */
export interface ProxyIdentity {
  readonly cert: string;
  readonly key: string;
}

export interface RemoteDeps {
  readonly storage: Storage;
  readonly random: Random;
  readonly outgoing: Outgoing;
  /** --enable-aggregator-routing: connect to an endpoint of the Service, not to its cluster IP. */
  readonly toEndpoints: boolean;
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

  /** Throws an Error with the reason if the Service cannot be reached. */
  async locate({ namespace, name, port }: ServiceReference): Promise<ReadyEndpoint> {
    const stored = await this.#deps.storage.get(storedAt('', 'services'), { namespace, name }, { match: 'any' });
    if (stored === undefined) throw new Error(`services ${JSON.stringify(name)} not found`);
    const { object } = stored;
    if (at(object, 'spec', 'type') === 'ExternalName')
      return { host: String(at(object, 'spec', 'externalName')), port };
    const servicePort = servicePortOf(object, port);
    if (servicePort === undefined) throw new Error(`no service port ${port} found for service ${JSON.stringify(name)}`);
    if (this.#deps.toEndpoints) return this.#endpoint(namespace, name, servicePort);
    const host = at(object, 'spec', 'clusterIP');
    if (typeof host !== 'string' || host === '' || host === 'None')
      throw new Error(`cannot route to service ${JSON.stringify(name)} with ClusterIP ${JSON.stringify(host ?? '')}`);
    return { host, port };
  }

  async #endpoint(namespace: string, name: string, servicePort: JsonObject): Promise<ReadyEndpoint> {
    const places = readyEndpoints(await this.slices(namespace, name), String(servicePort['name'] ?? ''));
    const place = places[Math.floor(this.#deps.random.next() * places.length)];
    if (place === undefined) throw new Error(`no endpoints available for service ${JSON.stringify(name)}`);
    return place;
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

export function servicePortOf(service: JsonObject, port: number): JsonObject | undefined {
  const ports = at(service, 'spec', 'ports');
  return jsonObjects(ports).find((one) => one['port'] === port);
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
