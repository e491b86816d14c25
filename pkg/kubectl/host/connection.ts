import { existsSync, readFileSync } from 'node:fs';
import http, { type ClientRequest, type OutgoingHttpHeaders } from 'node:http';
import https from 'node:https';
import type { ConnectionOptions } from 'node:tls';
import type { Clock } from '../../base/clock.ts';
import { attempt, errorMessage } from '../../base/errors.ts';
import { verifyingAgent } from '../../base/pki/verify-peer.ts';
import { CredentialFiles } from '../../client/credentials.ts';
import { Http1Transport } from '../../client/http1-transport.ts';
import { TlsTransport } from '../../client/http2-transport.ts';
import { type ClientConfig, parseKubeconfig } from '../../client/kubeconfig.ts';
import type { Transport, TransportRequest, TransportResponse } from '../../client/transport.ts';
import { Failure } from '../failure.ts';
import type { Flags } from '../flags/flags.ts';
import { type Fields, type Kubeconfig, kubeconfigText } from '../kubeconfig/kubeconfig.ts';
import type { MessageSocket, RequestSettings } from '../terminal.ts';
import { type PluginPolicy, withExecCredential } from './exec-credential.ts';
import type { KubeconfigFiles } from './kubeconfig-files.ts';
import { parseProxyUrl, proxyAgent } from './proxy-agent.ts';

const directAgent = verifyingAgent({ keepAlive: true, timeout: 5000 });

export const defaultServer = 'http://localhost:8080';
const serviceAccount = '/var/run/secrets/kubernetes.io/serviceaccount';

/** The context selected by the flags and kubeconfig files. */
export interface ChosenContext {
  /** The URL of the API server. */
  readonly server: string;
  /** May run a credential plugin. Throws Failure. */
  readonly config: () => ClientConfig;
  readonly namespace: string;
  /** The URL of the proxy; empty for none. */
  readonly proxy: string;
}

/** Throws Failure with upstream's message if the context, cluster or user does not exist. */
export function chooseContext(files: KubeconfigFiles, flags: Flags, allowsPlugin?: PluginPolicy): ChosenContext {
  const config = files.read();
  const inCluster = process.env['KUBERNETES_SERVICE_HOST'];
  if (config.contexts.size === 0 && inCluster !== undefined && !flags.isSet('server') && existsSync(serviceAccount))
    return { ...podContext(inCluster), proxy: flags.text('proxy-url', '') };
  const name = flags.text('context', config.currentContext);
  const context = config.contexts.get(name);
  if (context === undefined && flags.has('context')) throw new Failure(`error: context "${name}" does not exist`);
  if (context === undefined && name !== '')
    throw new Failure(`Error in configuration: context was not found for specified context: ${name}`);
  const cluster = named(
    config.clusters,
    flags.text('cluster', '') || text(context, 'cluster'),
    'cluster',
    flags.isSet('cluster'),
  );
  const user = named(config.users, flags.text('user', '') || text(context, 'user'), 'auth info', flags.isSet('user'));
  const namespace = text(context, 'namespace');
  return {
    server: flags.text('server', '') || text(cluster, 'server') || defaultServer,
    config: () => clientConfig(cluster, user, flags, allowsPlugin),
    namespace: namespace === '' ? 'default' : namespace,
    proxy: flags.text('proxy-url', '') || text(cluster, 'proxy-url'),
  };
}

function text(fields: Fields | undefined, name: string): string {
  const value = fields?.[name];
  return typeof value === 'string' ? value : '';
}

function named(entries: ReadonlyMap<string, Fields>, name: string, what: string, isFlag: boolean): Fields {
  const found = entries.get(name);
  if (found === undefined && isFlag) throw new Failure(`error: ${what} "${name}" does not exist`);
  return found ?? {};
}

/** Flags that override the kubeconfig field of the same name, each with the field that it must clear to take effect. */
const flagFields = {
  cluster: {
    server: 'tls-server-name',
    'certificate-authority': 'certificate-authority-data',
    'tls-server-name': 'tls-server-name',
  },
  user: {
    token: 'tokenFile',
    'client-certificate': 'client-certificate-data',
    'client-key': 'client-key-data',
    username: 'username',
  },
} as const;

function clientConfig(cluster: Fields, user: Fields, flags: Flags, allowsPlugin?: PluginPolicy): ClientConfig {
  const given = (names: Readonly<Record<string, string>>): Fields =>
    Object.fromEntries(
      Object.entries(names).flatMap(([name, replaced]) =>
        flags.isSet(name)
          ? [
              [replaced, ''],
              [name, flags.text(name)],
            ]
          : [],
      ),
    ) as Fields;
  const { 'proxy-url': _, ...withoutProxy } = cluster;
  const chosen: Kubeconfig = {
    currentContext: 'chosen',
    clusters: new Map([
      [
        'chosen',
        {
          server: defaultServer,
          ...withoutProxy,
          ...(flags.on('insecure-skip-tls-verify') && {
            'insecure-skip-tls-verify': true,
            'certificate-authority': '',
            'certificate-authority-data': '',
          }),
          ...given(flagFields.cluster),
        },
      ],
    ]),
    users: new Map([['chosen', withExecCredential({ ...user, ...given(flagFields.user) }, cluster, allowsPlugin)]]),
    contexts: new Map([['chosen', { cluster: 'chosen', user: 'chosen' }]]),
  };
  try {
    const config = parseKubeconfig(kubeconfigText(chosen), { file: 'kubeconfig' });
    if (/^https?:\/\//.test(config.server)) return config;
    const usesTls = (config.ca ?? config.cert) !== undefined || config.insecureSkipVerify === true;
    return { ...config, server: `${usesTls ? 'https' : 'http'}://${config.server}` };
  } catch (err) {
    throw new Failure(`error: ${errorMessage(err)}`);
  }
}

/** Returns the in-cluster configuration, which uses the pod's service account. */
function podContext(host: string): Omit<ChosenContext, 'proxy'> {
  const port = process.env['KUBERNETES_SERVICE_PORT'] ?? '443';
  const server = `https://${host.includes(':') ? `[${host}]` : host}:${port}`;
  return {
    server,
    config: () => ({
      server,
      ca: { kind: 'file', path: `${serviceAccount}/ca.crt` },
      token: { kind: 'file', path: `${serviceAccount}/token` },
    }),
    namespace: readFileSync(`${serviceAccount}/namespace`, 'utf8').trim(),
  };
}

function tlsOptions(config: ClientConfig, credentials: CredentialFiles): ConnectionOptions {
  return {
    ...credentials.tls(),
    rejectUnauthorized: config.insecureSkipVerify !== true,
    ...(config.serverName !== undefined && { servername: config.serverName }),
  };
}

interface Opened {
  readonly config: ClientConfig;
  readonly transport: Transport;
  readonly credentials: CredentialFiles;
  /** Set if a proxy is used. */
  readonly agent: http.Agent | undefined;
}

/** Loads its configuration on the first request, because some commands need no server. */
export class LazyTransport implements Transport {
  readonly #choose: () => ChosenContext;
  readonly #clock: Clock;
  #settings: RequestSettings = { headers: {} };
  #opened: Opened | undefined;
  #failure: { readonly cause: unknown } | undefined;
  constructor(choose: () => ChosenContext, clock: Clock) {
    this.#choose = choose;
    this.#clock = clock;
  }

  configure(settings: RequestSettings): void {
    this.#settings = settings;
  }

  async send(request: TransportRequest): Promise<TransportResponse> {
    const { config, transport, credentials } = this.#open();
    const token = credentials.token();
    // The HTTP/1.1 and HTTP/2 transports both send a list as one header for each value.
    const headers = {
      ...request.headers,
      ...this.#settings.headers,
      ...(token !== undefined && { authorization: `Bearer ${token}` }),
    } as TransportRequest['headers'];
    // A gateway may serve several clusters under different paths of one host.
    const prefix = new URL(config.server).pathname.replace(/\/$/, '');
    const log = this.#startLog(request.method, request.path);
    const response = await transport
      .send({ ...request, path: prefix + request.path, headers })
      .catch((err: unknown) => {
        log();
        throw err;
      });
    log(response.status);
    return response;
  }

  /** Returns the function that logs the response for -v. A request that failed has no status. */
  #startLog(method: string, path: string): (status?: number) => void {
    const [url, startMs] = [this.#open().config.server.replace(/\/$/, '') + path, this.#clock.monotonicMs()];
    return (status) => {
      const words = status === undefined ? '' : `${String(status)} ${http.STATUS_CODES[status] ?? ''}`;
      const ms = String(Math.floor(this.#clock.monotonicMs() - startMs));
      this.#settings.log?.(
        `"Response" verb="${method}" url=${JSON.stringify(url)} status="${words}" milliseconds=${ms}`,
      );
    };
  }

  /** The URL of the server, or undefined if the configuration is unusable. */
  get address(): string | undefined {
    return attempt(() => this.#choose().server);
  }

  async openSocket(path: string, protocol: string, signal: AbortSignal): Promise<MessageSocket> {
    const { config, credentials, agent } = this.#open();
    const { openWebSocket } = await import('./web-socket.ts');
    return openWebSocket({ config, credentials, agent, path, protocol, headers: this.#settings.headers }, signal);
  }

  /** Starts a raw Node.js request, for proxying and connection upgrades. The caller must end it. */
  request(method: string, path: string, headers: OutgoingHttpHeaders, withServerPath = true): ClientRequest {
    const { config, credentials, agent } = this.#open();
    const token = credentials.token();
    const address = new URL(config.server);
    const options = {
      method,
      agent,
      path: (withServerPath ? address.pathname.replace(/\/$/, '') : '') + path,
      headers: {
        ...(token !== undefined && { authorization: `Bearer ${token}` }),
        ...headers,
        ...this.#settings.headers,
      },
    };
    if (address.protocol === 'http:') return http.request(address, options);
    return https.request(address, {
      ...options,
      agent: agent ?? directAgent,
      ...tlsOptions(config, credentials),
    });
  }

  /** Throws Failure if the kubeconfig or its credentials are unusable. */
  checkConfig(): void {
    this.#open();
  }

  close(): void {
    this.#opened?.transport.close();
  }

  /** Caches a failure too, because concurrent requests would each run the credential plugin. */
  #config(): ClientConfig {
    if (this.#failure !== undefined) throw this.#failure.cause;
    try {
      return this.#choose().config();
    } catch (cause) {
      this.#failure = { cause };
      throw cause;
    }
  }

  #open(): Opened {
    if (this.#opened !== undefined) return this.#opened;
    const config = this.#config();
    const credentials = new CredentialFiles(config, this.#clock);
    const server = new URL(config.server);
    const { proxy } = this.#choose();
    const isPlain = server.protocol === 'http:';
    const tls = isPlain || proxy === '' ? undefined : tlsOptions(config, credentials);
    const agent = proxy === '' ? undefined : proxyAgent(parseProxyUrl(proxy), tls);
    const transport =
      isPlain || agent !== undefined
        ? new Http1Transport(server, tls, agent)
        : new TlsTransport(config, credentials, this.#clock);
    this.#opened = { config, transport, credentials, agent };
    return this.#opened;
  }
}
