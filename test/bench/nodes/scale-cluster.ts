import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { freePorts } from '../../../pkg/base/testing/free-ports.ts';
import type { ApiClient, ClientDependencies } from '../../../pkg/client/api-client.ts';
import { connectClient } from '../../../pkg/client/connect-client.ts';
import { loadKubeconfig, type ClientConfig } from '../../../pkg/client/kubeconfig.ts';
import { createCertificate, type KeyPair } from '../../../pkg/base/pki/certificates.ts';
import { ControlPlane, type ControlPlaneOptions } from '../../support/control-plane/control-plane.ts';
import { writeCredentials } from '../../support/control-plane/credentials.ts';
import { endWithParent } from '../../support/control-plane/end-with-parent.ts';
import { bundle, endProgram, usage, type Usage } from '../api-rig.ts';

/** The components to start, and the binaries that replace Coxswain's. */
export type Programs = Pick<ControlPlaneOptions, 'etcdProgram' | 'apiserverProgram' | 'programs' | 'apiOnly'> &
  Partial<Pick<ControlPlaneOptions, 'bundle' | 'node'>>;

interface Parts {
  readonly controlPlane: ControlPlane;
  readonly admin: ClientConfig;
  readonly ca: KeyPair;
}

const dayMs = 86_400_000;

/** A control plane on loopback. With several API servers, HAProxy spreads the connections, as in kubeadm's guide. */
export class ScaleCluster {
  readonly #deps: ClientDependencies;
  readonly #dir = mkdtempSync(path.join(tmpdir(), 'nodes-bench-'));
  /** A direct connection to each API server that is running, by name. */
  readonly apiServers = new Map<string, ApiClient>();
  readonly #clients: ApiClient[] = [];
  #started: Parts | undefined;
  #balancer: ChildProcess | undefined;
  constructor(deps: ClientDependencies) {
    this.#deps = deps;
  }

  get #parts(): Parts {
    if (this.#started === undefined) throw new Error('the cluster has not started');
    return this.#started;
  }

  /** `fill` gets etcd's URL before the API server starts. */
  async start(programs: Programs, apiServerCount: number, fill?: (etcd: string) => Promise<void>): Promise<void> {
    const [dir, { clock }] = [this.#dir, this.#deps];
    const free = await freePorts(5 + apiServerCount);
    const [etcdClient = 0, etcdPeer = 0, controllerManager = 0, scheduler = 0, balanced = 0, ...apiPorts] = free;
    const [api = 0] = apiPorts;
    if (apiServerCount > 1) await this.#startBalancer(balanced, apiPorts);
    const server = `https://127.0.0.1:${apiServerCount > 1 ? balanced : api}`;
    const credentials = await writeCredentials(path.join(dir, 'pki'), server, clock.nowMs());
    const controlPlane = new ControlPlane({
      bundle,
      ...programs,
      dir,
      credentials,
      clock,
      ports: { api, etcdClient, etcdPeer, controllerManager, scheduler },
      apiserverFlags: [],
      prepareStore: async () => fill?.(`http://127.0.0.1:${etcdClient}`),
      // The API server loads all stored pods first.
      apiReadyTimeoutMs: 600_000,
      storeFlags: [`--quota-backend-bytes=${8 * 2 ** 30}`],
      podCidr: '10.128.0.0/9',
      // Coxswain's clients have no rate limit.
      programFlags: ['--kube-api-qps=5000', '--kube-api-burst=5000'],
    });
    const ca = {
      certPem: readFileSync(credentials.caFile, 'utf8'),
      keyPem: readFileSync(credentials.caKeyFile, 'utf8'),
    };
    this.#started = { controlPlane, admin: loadKubeconfig(credentials.adminKubeconfig), ca };
    await controlPlane.start();
    for (const [index, port] of apiPorts.entries()) {
      const name = index === 0 ? 'kube-apiserver' : `kube-apiserver-${index + 1}`;
      if (index > 0) await controlPlane.startApiServer(name, port);
      this.apiServers.set(name, this.connect({ server: `https://127.0.0.1:${port}` }));
    }
  }

  /** Completes a control plane that was started with `apiOnly`. */
  startControllers(): void {
    this.#parts.controlPlane.startControllers();
  }

  async #startBalancer(port: number, apiPorts: readonly number[]): Promise<void> {
    const file = path.join(this.#dir, 'haproxy.cfg');
    const lines = [
      'listen kube-apiserver',
      `bind 127.0.0.1:${port}`,
      'balance roundrobin',
      'option redispatch 1',
      ...['connect 5s', 'client 1h', 'server 1h'].map((timeout) => `timeout ${timeout}`),
      ...apiPorts.map((apiPort) => `server s${apiPort} 127.0.0.1:${apiPort} check inter 1s rise 1`),
    ];
    writeFileSync(file, `${lines.join('\n')}\n`);
    const child = endWithParent(
      spawn('haproxy', ['-db', '-q', '-f', file], { stdio: ['ignore', 'ignore', 'inherit'] }),
    );
    await once(child, 'spawn');
    this.#balancer = child;
  }

  /** Returns a client with its own connection. By default, it is the administrator's. `stop` closes it. */
  connect(config: Partial<ClientConfig> = {}): ApiClient {
    const client = connectClient({ ...this.#parts.admin, userAgent: 'bench', ...config }, this.#deps);
    this.#clients.push(client);
    return client;
  }

  /** Returns a client with a kubelet's identity, so that the Node authorizer and NodeRestriction check its requests. */
  async connectNode(name: string): Promise<ApiClient> {
    const nowMs = this.#deps.clock.nowMs();
    const { certPem, keyPem } = await createCertificate(this.#parts.ca, {
      commonName: `system:node:${name}`,
      organizations: ['system:nodes'],
      usages: ['client auth'],
      notBeforeMs: nowMs - dayMs,
      notAfterMs: nowMs + dayMs,
    });
    return this.connect({ cert: { kind: 'inline', text: certPem }, key: { kind: 'inline', text: keyPem } });
  }

  /** Returns the usage of each running component. Throws if one has exited unexpectedly. */
  usage(): ReadonlyMap<string, Usage> {
    const names = ['etcd', ...this.apiServers.keys(), 'kube-controller-manager', 'kube-scheduler'];
    const { controlPlane } = this.#parts;
    const [ended] = controlPlane.ended();
    if (ended !== undefined) throw new Error(ended);
    return new Map(names.map((name) => [name, usage({ pid: controlPlane.pid(name) })]));
  }

  pid(name: string): number {
    return this.#parts.controlPlane.pid(name);
  }

  killApiServer(name: string): void {
    this.#parts.controlPlane.kill(name);
    this.apiServers.delete(name);
  }

  async stop(): Promise<void> {
    for (const client of this.#clients) client.close();
    await this.#started?.controlPlane.stop();
    if (this.#balancer !== undefined) await endProgram(this.#balancer);
    rmSync(this.#dir, { recursive: true, force: true });
  }
}
