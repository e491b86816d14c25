import { readFileSync } from 'node:fs';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { Etcd3, type IOptions } from 'etcd3';
import { errorMessage } from '../../base/errors.ts';
import { canAccess } from '../../base/files/can-access.ts';
import { badArguments, EtcdctlError, serverMessage } from './errors.ts';
import type { Flags } from './flags.ts';

const reconnectMs = 100;
/** etcd closes connections that ping more often than every five seconds. Upstream's client has the same minimum. */
const keepaliveMinMs = 10_000;

/** etcd3 would repeat a failed write, which may have been applied. */
const noRetries = { execute: (attempt: () => unknown) => attempt() } as unknown as NonNullable<
  NonNullable<IOptions['faultHandling']>['global']
>;

/** Whether the transport failed, as opposed to a server that responded with an error. */
export function isConnectionFailure(err: unknown): boolean {
  const text = errorMessage(err);
  return /^(1 CANCELLED|4 DEADLINE_EXCEEDED|14 UNAVAILABLE): /.test(text) && !text.includes('etcdserver:');
}

function readPem(file: string): Buffer | undefined {
  try {
    return file === '' ? undefined : readFileSync(file);
  } catch (cause) {
    throw new EtcdctlError('badArguments', `cannot read ${file}: ${errorMessage(cause)}`, { cause });
  }
}

function userOf(flags: Flags): IOptions['auth'] {
  const user = flags.string('user');
  if (user === '') return undefined;
  if (flags.string('password') !== '') return { username: user, password: flags.string('password') };
  const colon = user.indexOf(':');
  if (colon < 0) throw badArguments('--user needs a password: use --user=USER:PASSWORD, or --password');
  return { username: user.slice(0, colon), password: user.slice(colon + 1) };
}

/** Opens clients for the endpoints and credentials that the flags name. */
export class Connections {
  readonly endpoints: readonly string[];
  readonly #flags: Flags;
  readonly #tlsFiles: readonly string[];
  readonly #clients: Etcd3[] = [];
  #isClosed = false;

  /** `pkiDirectory` is kubeadm's directory of etcd certificates. It is used when no flag names a server or a user. */
  constructor(flags: Flags, pkiDirectory: string) {
    const local = ['ca.crt', 'server.crt', 'server.key'].map((name) => path.join(pkiDirectory, name));
    const isLocal =
      !['endpoints', 'cacert', 'cert', 'key', 'user'].some((name) => flags.has(name)) &&
      local.every((file) => canAccess(file, 'read'));
    this.#flags = flags;
    this.#tlsFiles = isLocal ? local : ['cacert', 'cert', 'key'].map((name) => flags.string(name));
    this.endpoints = isLocal ? ['https://127.0.0.1:2379'] : flags.list('endpoints');
  }

  /** The call options of a request that --command-timeout limits. */
  deadline(): { readonly deadline: number } {
    return { deadline: Date.now() + this.#flags.durationMs('command-timeout') };
  }

  /** Returns a client of the first endpoint that responds. */
  async connect(endpoints = this.endpoints): Promise<Etcd3> {
    if (endpoints.length === 0) throw badArguments('--endpoints is empty');
    const deadline = Math.max(this.deadline().deadline, Date.now() + this.#flags.durationMs('dial-timeout'));
    const clients = endpoints.map((endpoint) => this.#open(endpoint, deadline));
    const causes = new Set<string>();
    let isConnected = false;
    const reach = async (client: Etcd3): Promise<Etcd3> => {
      while (!isConnected && !this.#isClosed && Date.now() < deadline) {
        try {
          await client.maintenance.status({ deadline });
          return client;
        } catch (err) {
          if (!isConnectionFailure(err)) return client;
          const cause = /Last error: (?:Error: )?(.*?)(?: \(\d{4}-|\. Resolution note|\n|$)/.exec(serverMessage(err));
          if (cause?.[1]) causes.add(cause[1]);
        }
        await sleep(reconnectMs);
      }
      throw new Error('unreachable');
    };
    try {
      return await Promise.any(clients.map(reach));
    } catch {
      throw new EtcdctlError('error', ['context deadline exceeded', ...causes].join(': '));
    } finally {
      isConnected = true;
    }
  }

  #open(endpoint: string, deadline: number): Etcd3 {
    const scheme = /^([a-z0-9+]+):\/\//.exec(endpoint)?.[1];
    if (scheme !== undefined && scheme !== 'http' && scheme !== 'https')
      throw new EtcdctlError('badFeature', `endpoint ${endpoint} is not supported: use http or https`);
    const [rootCertificate, certChain, privateKey] = this.#tlsFiles.map(readPem);
    if ((certChain === undefined) !== (privateKey === undefined))
      throw badArguments('--cert and --key must both be present');
    const isTls = scheme === undefined ? (rootCertificate ?? certChain) !== undefined : scheme === 'https';
    const auth = userOf(this.#flags);
    const client = new Etcd3({
      hosts: endpoint.replace(/\/$/, ''),
      ...(isTls && { credentials: { rootCertificate, certChain, privateKey } as NonNullable<IOptions['credentials']> }),
      ...(auth !== undefined && { auth: { ...auth, callOptions: { deadline } } }),
      faultHandling: { global: noRetries, host: () => noRetries },
      grpcOptions: {
        'grpc.enable_http_proxy': 0,
        'grpc.max_receive_message_length': -1,
        'grpc.initial_reconnect_backoff_ms': reconnectMs,
        'grpc.keepalive_time_ms': Math.max(keepaliveMinMs, this.#flags.durationMs('keepalive-time')),
        'grpc.keepalive_timeout_ms': this.#flags.durationMs('keepalive-timeout'),
      } as NonNullable<IOptions['grpcOptions']>,
    });
    this.#clients.push(client);
    return client;
  }

  close(): void {
    this.#isClosed = true;
    for (const client of this.#clients) client.close();
  }
}
