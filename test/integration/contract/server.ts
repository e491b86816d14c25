import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { emulatedVersionFlags } from '../../../pkg/base/flags/emulated-version-flag.ts';
import { defaultKubernetesVersion } from '../../../pkg/base/kubernetes-version.ts';
import { silentLogger } from '../../../pkg/base/log.ts';
import { EtcdClient } from '../../../pkg/etcd/client/etcd-client.ts';
import { ControlPlane } from '../../support/control-plane/control-plane.ts';
import { writeCredentials, type Credentials } from '../../support/control-plane/credentials.ts';
import { WireClient, type Encoding } from './wire-client.ts';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';

export const clock = new SystemClock();
/** COXSWAIN_BUNDLE selects another build. */
export const bundle = path.resolve(
  process.env['COXSWAIN_BUNDLE'] ?? path.join(import.meta.dirname, '../../../dist/coxswain.cjs'),
);

export interface ServerOptions {
  readonly flags?: readonly string[];
  /** The etcd binary. Undefined selects Coxswain's. */
  readonly etcdProgram?: string;
  /** Another kube-apiserver binary, for comparison. */
  readonly apiserverProgram?: string | undefined;
  /** Runs controllers and scheduler too. */
  readonly hasControllers?: boolean;
  /** Fills etcd before the API server starts. */
  readonly prepareStore?: (store: EtcdClient) => Promise<void>;
}

/** Runs etcd and kube-apiserver on loopback, and provides an etcd client. */
export class ContractServer {
  readonly credentials: Credentials;
  readonly store: EtcdClient;
  readonly #directory: string;
  readonly #ports: readonly number[];
  readonly #clients: WireClient[] = [];
  #controlPlane: ControlPlane;
  private constructor(directory: string, ports: readonly number[], credentials: Credentials, options: ServerOptions) {
    this.#directory = directory;
    this.#ports = ports;
    this.credentials = credentials;
    this.store = new EtcdClient({ endpoints: [`http://127.0.0.1:${ports[1] ?? 0}`], clock, logger: silentLogger });
    this.#controlPlane = this.#make(options);
  }

  static async start(options: ServerOptions = {}): Promise<ContractServer> {
    const directory = mkdtempSync(path.join(tmpdir(), 'coxswain-contract-'));
    const ports = await freePorts(5);
    const credentials = await writeCredentials(
      path.join(directory, 'pki'),
      `https://127.0.0.1:${ports[0] ?? 0}`,
      clock.nowMs(),
    );
    const server = new ContractServer(directory, ports, credentials, options);
    await server.#controlPlane.start();
    return server;
  }

  /** Restarts with other flags, keeping the data and the ports. */
  async restart(options: ServerOptions): Promise<void> {
    this.#closeClients();
    await this.#controlPlane.stop();
    this.#controlPlane = this.#make(options);
    await this.#controlPlane.start();
  }

  #make({
    flags = [],
    etcdProgram,
    apiserverProgram,
    prepareStore,
    hasControllers = false,
  }: ServerOptions): ControlPlane {
    const [api = 0, etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0] = this.#ports;
    return new ControlPlane({
      dir: this.#directory,
      credentials: this.credentials,
      bundle,
      clock,
      ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
      etcdProgram,
      ...(apiserverProgram === undefined ? {} : { apiserverProgram }),
      apiserverFlags: flags,
      // Another binary runs as its own version.
      sharedFlags: apiserverProgram === undefined ? emulatedVersionFlags(defaultKubernetesVersion) : [],
      apiOnly: !hasControllers,
      ...(prepareStore === undefined ? {} : { prepareStore: () => prepareStore(this.store) }),
    });
  }

  get storeAddress(): string {
    return `127.0.0.1:${this.#ports[1] ?? 0}`;
  }

  /** Returns a client with its own connection, authenticated as one of the users in credentials.ts. */
  client(encoding: Encoding, user = 'admin'): WireClient {
    const { users } = JSON.parse(readFileSync(this.credentials.usersFile, 'utf8')) as {
      readonly users: Readonly<Record<string, { readonly token: string }>>;
    };
    return this.clientWithToken(encoding, users[user]?.token ?? '');
  }

  clientWithToken(encoding: Encoding, token: string): WireClient {
    const client = new WireClient({
      port: this.#ports[0] ?? 0,
      ca: readFileSync(this.credentials.caFile),
      token,
      encoding,
    });
    this.#clients.push(client);
    return client;
  }

  #closeClients(): void {
    for (const client of this.#clients.splice(0)) client.close();
  }

  async stop(): Promise<void> {
    this.#closeClients();
    await this.store.close();
    const ended = this.#controlPlane.ended();
    await this.#controlPlane.stop();
    rmSync(this.#directory, { recursive: true, force: true });
    if (ended.length > 0) throw new Error(`during the test, ${ended.join('; ')}`);
  }
}
