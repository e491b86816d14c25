import { parseCertificates } from '../../base/crypto/parse-certificates.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { ApiClient, ClientDependencies } from '../../client/api-client.ts';
import { Informer } from '../../client/informer.ts';
import { configMaps } from '../../client/resources.ts';
import { CertificateVerifier } from '../authentication/certificate-verifier.ts';
import { FrontProxyAuthenticator, type RequestHeaderNames } from '../authentication/front-proxy.ts';
import { CertificateAuthenticator } from '../authentication/x509.ts';
import type { Authenticator, RequestCredentials } from '../contracts/authenticator.ts';
import type { User } from '../contracts/user.ts';
import { WatchedFiles } from '../files/watched-files.ts';

export interface TrustedCallersConfig {
  /** --client-ca-file */
  readonly clientCaFile?: string;
  /** --requestheader-* */
  readonly requestHeader?: RequestHeaderNames & { readonly caFile: string };
  /** Read settings that no file provides from the ConfigMap that the API server publishes. */
  readonly lookUp: boolean;
  readonly readText: (path: string) => Promise<string>;
}

/** Authenticates client certificates, and the users that a front proxy names. */
export class TrustedCallers implements Authenticator {
  readonly #config: TrustedCallersConfig;
  readonly #client: ApiClient | undefined;
  readonly #deps: ClientDependencies;
  /** Undefined: no client certificate is accepted. */
  #certificates: CertificateAuthenticator | undefined;
  /** Undefined: headers of a front proxy do not count. */
  #frontProxy: FrontProxyAuthenticator | undefined;
  constructor(config: TrustedCallersConfig, client: ApiClient | undefined, deps: ClientDependencies) {
    this.#config = config;
    this.#client = client;
    this.#deps = deps;
  }

  async authenticate(credentials: RequestCredentials, nowMs: number): Promise<User | undefined> {
    return (
      (await this.#frontProxy?.authenticate(credentials, nowMs)) ?? this.#certificates?.authenticate(credentials, nowMs)
    );
  }

  /** Reads the files, and returns the services that keep the CA bundles up to date. */
  async services(): Promise<readonly Runnable[]> {
    const { clientCaFile, requestHeader, lookUp, readText } = this.#config;
    const watched = new WatchedFiles(readText, this.#deps);
    if (clientCaFile !== undefined) await watched.add([clientCaFile], ([pem]) => this.#useClients(pem));
    if (requestHeader !== undefined)
      await watched.add([requestHeader.caFile], ([pem]) => this.#useProxies(pem, requestHeader));
    const services: Runnable[] = clientCaFile === undefined && requestHeader === undefined ? [] : [watched];
    if (!lookUp || (clientCaFile !== undefined && requestHeader !== undefined)) return services;
    if (this.#client !== undefined) return [...services, this.#published(this.#client)];
    this.#deps.logger.warn(
      {},
      'client certificates are not accepted: no client CA is available without --authentication-kubeconfig',
    );
    return services;
  }

  /** Watches the ConfigMap in which the API server publishes its client CAs. */
  #published(client: ApiClient): Runnable {
    const query = {
      namespace: 'kube-system',
      fieldSelector: 'metadata.name=extension-apiserver-authentication',
    };
    const informer = new Informer(client, configMaps, query, this.#deps);
    informer.onChange(({ kind, object }) => this.#usePublished(kind === 'deleted' ? {} : (object.data ?? {})));
    return informer;
  }

  #usePublished(data: Readonly<Record<string, string>>): void {
    const list = (key: string): readonly string[] => JSON.parse(data[`requestheader-${key}`] ?? '[]') as string[];
    if (this.#config.clientCaFile === undefined) this.#useClients(data['client-ca-file']);
    if (this.#config.requestHeader === undefined)
      this.#useProxies(data['requestheader-client-ca-file'], {
        allowedNames: list('allowed-names'),
        usernameHeaders: list('username-headers'),
        uidHeaders: list('uid-headers'),
        groupHeaders: list('group-headers'),
        extraHeaderPrefixes: list('extra-headers-prefix'),
      });
  }

  #useClients(pem: string | undefined): void {
    this.#certificates = pem === undefined ? undefined : new CertificateAuthenticator(verifierOf(pem));
  }
  #useProxies(pem: string | undefined, names: RequestHeaderNames): void {
    this.#frontProxy = pem === undefined ? undefined : new FrontProxyAuthenticator(verifierOf(pem), names);
  }
}

function verifierOf(pem: string): CertificateVerifier {
  return new CertificateVerifier(parseCertificates(pem));
}
