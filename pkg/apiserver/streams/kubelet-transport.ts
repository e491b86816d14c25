import { at } from '../../api/behavior.ts';
import { jsonObjects, type JsonObject } from '../../base/json.ts';
import type { OutgoingResponse, OutgoingRequest, TlsIdentity, Upgraded } from '../contracts/outgoing.ts';
import { type ServerDeps } from '../contracts/server-deps.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { type ApiError, badRequest, notFound, resourceName } from '../contracts/api-error.ts';
import type { WatchedFiles } from '../files/watched-files.ts';

export interface KubeletConfig {
  /** --kubelet-client-certificate and --kubelet-client-key */
  readonly clientCertificateFile?: string;
  readonly clientKeyFile?: string;
  /** --kubelet-certificate-authority; absent: the kubelet's certificate is not verified, as in upstream. */
  readonly authorityFile?: string;
  /** --kubelet-preferred-address-types */
  readonly addressTypes: readonly string[];
}

export interface KubeletEndpoint {
  readonly host: string;
  readonly port: number;
}

type KubeletRequest = Pick<OutgoingRequest, 'method' | 'path' | 'headers' | 'body' | 'signal'>;
type TransportDeps = Pick<ServerDeps, 'storage' | 'outgoing'>;

const defaultPort = 10_250;

/**
 * Calls kubelets over HTTPS with the client certificate of the API server. The address of a kubelet comes from its Node
 * object.
 */
export class KubeletTransport {
  /** Replaced when the certificate files change. */
  identity: TlsIdentity;
  readonly #addressTypes: readonly string[];
  readonly #deps: TransportDeps;
  private constructor(identity: TlsIdentity, addressTypes: readonly string[], deps: TransportDeps) {
    this.identity = identity;
    this.#addressTypes = addressTypes;
    this.#deps = deps;
  }

  static async create(
    config: KubeletConfig,
    deps: TransportDeps & { readonly watched: Pick<WatchedFiles, 'add'> },
  ): Promise<KubeletTransport> {
    const { clientCertificateFile, clientKeyFile, authorityFile, addressTypes } = config;
    const insecure = authorityFile === undefined;
    const transport = new KubeletTransport({ insecure }, addressTypes, deps);
    const files = Object.entries({
      clientCert: clientCertificateFile,
      clientKey: clientKeyFile,
      ca: authorityFile,
    }).filter((entry): entry is [string, string] => entry[1] !== undefined);
    if (files.length > 0)
      await deps.watched.add(
        files.map(([, file]) => file),
        (texts) => {
          transport.identity = {
            insecure,
            ...Object.fromEntries(files.map(([field], index) => [field, texts[index]])),
          };
        },
      );
    return transport;
  }

  async locate(nodeName: string): Promise<KubeletEndpoint> {
    const stored = await this.#deps.storage.get(
      storedAt('', 'nodes'),
      { namespace: '', name: nodeName },
      { match: 'any' },
    );
    if (stored === undefined) throw notFound(resourceName('', 'nodes'), nodeName);
    return kubeletEndpoint(stored.object, nodeName, this.#addressTypes);
  }

  send(endpoint: KubeletEndpoint, request: KubeletRequest, skipVerify = false): Promise<OutgoingResponse> {
    const tls = skipVerify ? { ...this.identity, insecure: true } : this.identity;
    return this.#deps.outgoing.send({ ...request, ...endpoint, tls });
  }

  upgrade(endpoint: KubeletEndpoint, request: KubeletRequest): Promise<OutgoingResponse | Upgraded> {
    return this.#deps.outgoing.upgrade({ ...request, ...endpoint, tls: this.identity });
  }
}

/** Returns the error as Go reports it: dial tcp 192.168.1.101:10250: connect: connection refused. */
export function dialText({ host, port }: KubeletEndpoint, err: Error): string {
  // OpenSSL's alert has the code EPROTO if it interrupts a write, so only the message identifies it.
  if (err.message.includes('tlsv1 alert internal error')) return 'remote error: tls: internal error';
  const code = 'code' in err ? String(err.code) : '';
  const texts: Readonly<Record<string, string>> = {
    ECONNREFUSED: 'connect: connection refused',
    EHOSTUNREACH: 'connect: no route to host',
    ENETUNREACH: 'connect: network is unreachable',
    ETIMEDOUT: 'i/o timeout',
  };
  return `dial tcp ${host.includes(':') ? `[${host}]` : host}:${port}: ${texts[code] ?? err.message}`;
}

export function kubeletEndpoint(node: JsonObject, name: string, addressTypes: readonly string[]): KubeletEndpoint {
  const addresses = at(node, 'status', 'addresses');
  const list = jsonObjects(addresses);
  const host = addressTypes
    .map((type) => list.find((address) => address['type'] === type)?.['address'])
    .find((address) => typeof address === 'string');
  const port = at(node, 'status', 'daemonEndpoints', 'kubeletEndpoint', 'Port');
  if (typeof host !== 'string') throw noAddress(name, addressTypes);
  return { host, port: typeof port === 'number' && port > 0 ? port : defaultPort };
}

function noAddress(name: string, addressTypes: readonly string[]): ApiError {
  return badRequest(
    `no preferred addresses found for node "${name}"; known addresses must be of type [${addressTypes.join(' ')}]`,
  );
}
