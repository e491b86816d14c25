import { randomBytes } from 'node:crypto';
import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:net';
import path from 'node:path';
import type { NetworkSettings } from '../cluster-settings.ts';
import { MachineError, type ForwardedPort } from '../machine.ts';
import { savedFolder } from '../saved/open-cluster.ts';
import { apiPort, isControlPlane, type MachineSpec } from '../topology.ts';
import { isListening } from './is-listening.ts';
import type { LabPaths } from './lab-machine.ts';
import { labPid, uplinkPid } from './lab-process.ts';
import { PagePort } from './page-port.ts';
import type { MachineService } from './services.ts';
import { spawnInLab, spawnOnHost } from './spawn-service.ts';
import { toolboxFor } from './toolbox.ts';

/** What the network needs to know about its cluster. */
export interface NetworkedCluster {
  readonly specs: readonly MachineSpec[];
  readonly sharedAddress: string | undefined;
  readonly runtime: 'containerd' | 'docker';
  /** The port of 127.0.0.1 for the API server. */
  readonly hostPort: number;
  /** The administrator's kubeconfig, at a path that a process in the cluster's namespaces can read. */
  readonly adminFile: string;
}

export interface LabNetworkOptions {
  readonly paths: LabPaths;
  /** Called whenever the answer is needed, because it changes while a cluster is created. */
  readonly cluster: () => NetworkedCluster;
  /** Absent: an existing cluster keeps its settings, and a new one gets the defaults. */
  readonly settings?: NetworkSettings | undefined;
  /** Turns outbound access on, whatever the settings say. */
  readonly uplink?: boolean | undefined;
}

/** Where pulled images stay, beside the layout of those that were built. */
export function pulledLayout(layout: string): string {
  return path.join(path.dirname(layout), 'pulled');
}

/** In a directory that the cluster's own processes have, and neither its nodes nor their pods. */
const uplinkSocket = '/run/uplink.sock';

/** containerd 1.6 ignores a file that has a server and no host. */
const registryHosts = (key: string | undefined): string =>
  `server = "http://192.168.1.1:5000"
[host."http://192.168.1.1:5000"]
  capabilities = ["pull", "resolve"]
${key === undefined ? '' : `  [host."http://192.168.1.1:5000".header]\n    x-coxswain-machine = "${key}"\n`}`;

/** Connects a cluster to its host: forwarded ports, the dashboard, the registry and outbound access. */
export class LabNetwork {
  readonly #options: LabNetworkOptions;
  readonly #paths: LabPaths;
  constructor(options: LabNetworkOptions) {
    this.#options = options;
    this.#paths = options.paths;
  }

  get #labPid(): number | undefined {
    return labPid(this.#paths.root);
  }

  #file(name: string): string {
    return path.join(this.#paths.root, name);
  }

  get #hasUplink(): boolean {
    return existsSync(this.#file('uplink.pid'));
  }

  /** The images that came with the cluster, when it is from a file. */
  get #savedLayout(): string | undefined {
    const layout = path.join(this.#paths.root, savedFolder, 'images');
    return existsSync(layout) ? layout : undefined;
  }

  get #page(): PagePort {
    return new PagePort(this.#file('page.json'));
  }

  get pageAddress(): string | undefined {
    return this.#labPid === undefined ? undefined : this.#page.address;
  }

  hostPorts(): readonly ForwardedPort[] {
    const file = this.#file('ports.json');
    if (this.#labPid === undefined || !existsSync(file)) return [];
    return JSON.parse(readFileSync(file, 'utf8')) as readonly ForwardedPort[];
  }

  /** Whether running nodes must restart to get the requested settings. */
  get needsRestart(): boolean {
    return this.#labPid !== undefined && this.#options.uplink === true && uplinkPid(this.#paths.root) === undefined;
  }

  /** Writes a stopped node's resolver and registry configuration. `etc` is the directory that becomes its /etc. */
  async configureNode(etc: string): Promise<void> {
    const keyFile = this.#file('registry.key');
    const key = existsSync(keyFile) ? readFileSync(keyFile, 'utf8') : undefined;
    if (this.#options.cluster().runtime === 'containerd')
      await replaceFile(path.join(etc, 'containerd/certs.d/_default/hosts.toml'), registryHosts(key), 0o600);
    if (this.#hasUplink) await replaceFile(path.join(etc, 'resolv.conf'), 'nameserver 10.0.2.3\n', 0o644);
  }

  /** Returns the container runtime's services, with the environment that they need to pull images. */
  runtimeServices(services: readonly MachineService[]): readonly MachineService[] {
    return services;
  }

  /**
   * Reserves the host's ports, calls `createNamespaces`, and starts the processes that connect those namespaces to the
   * host. `images` is the OCI layout of the built-in and loaded images.
   */
  async start(images: string, createNamespaces: () => Promise<void>): Promise<void> {
    await this.#withListeners(async (listener, page) => {
      await createNamespaces();
      if (this.#options.uplink === true) {
        const script = path.join(this.#paths.scripts, 'uplink.sh');
        await toolboxFor(this.#paths.root).mustRun([script, this.#paths.root, String(this.#labPid)], {
          fix: 'see that slirp4netns is installed ("make deps"), then run "UPLINK=1 make up" again',
        });
        this.#startUplink(images);
      }
      if (this.#options.cluster().runtime === 'containerd' && (this.#hasUplink || this.#savedLayout !== undefined))
        await writeFile(this.#file('registry.key'), randomBytes(16).toString('hex'), { mode: 0o600 });
      this.#startForwarder(images, listener, page);
    });
  }

  /** Restarts what has exited in a running cluster. */
  async repair(images: string, progress: (detail: string) => void): Promise<void> {
    if (await isListening(this.#options.cluster().hostPort)) return this.#repairPage();
    progress('starting the forwarder of ports again');
    await this.#withListeners((listener, page) => Promise.resolve(this.#startForwarder(images, listener, page)));
  }

  /** Ends the processes that run outside the cluster's PID namespace. Call it before that namespace is killed. */
  stop(): void {
    const pid = uplinkPid(this.#paths.root);
    if (pid !== undefined) process.kill(pid, 'SIGTERM');
  }

  async #withListeners(use: (listener: Server, page: Server) => Promise<void>): Promise<void> {
    const listener = await listenForApi(this.#options.cluster().hostPort);
    const page = await this.#page.listen();
    try {
      await use(listener, page);
    } finally {
      listener.close();
      page.close();
    }
  }

  /** The forwarder of an earlier release does not serve the dashboard. */
  async #repairPage(): Promise<void> {
    const { port, file } = this.#page;
    if (port !== undefined && (await isListening(port))) return;
    const page = await this.#page.listen();
    const flags = ['--kubeconfig', this.#options.cluster().adminFile, '--page-file', file];
    spawnInLab(this.#paths, 'page', ['cluster', 'page', ...flags], [fileDescriptor(page)]);
    page.close();
  }

  /** Serves the registry and the dashboard, and forwards the host's ports to the API server and to Services. */
  #startForwarder(images: string, listener: Server, page: Server): void {
    const { specs, sharedAddress, adminFile } = this.#options.cluster();
    const control = specs.find(isControlPlane);
    const hostNetwork = openSync('/proc/self/ns/net', 'r');
    const uplink = this.#hasUplink ? ['--uplink-socket', uplinkSocket] : [];
    const key = existsSync(this.#file('registry.key')) ? ['--registry-key', this.#file('registry.key')] : [];
    const saved = this.#savedLayout === undefined ? [] : ['--saved-layout', this.#savedLayout];
    spawnInLab(
      this.#paths,
      'forward',
      [
        ...['cluster', 'forward', '--target', `${sharedAddress ?? control?.ip}:${apiPort}`],
        ...['--kubeconfig', adminFile, '--state-file', this.#file('ports.json'), '--page-file', this.#page.file],
        ...['--machines', specs.map(({ ip }) => ip).join(',')],
        ...['--layout', images, '--listen', '192.168.1.1:5000', ...uplink, ...key, ...saved],
      ],
      [fileDescriptor(listener), hostNetwork, fileDescriptor(page)],
    );
    closeSync(hostNetwork);
  }

  /** On the host's network, but in the cluster's PID namespace, so that it ends with the cluster. */
  #startUplink(images: string): void {
    const flags = ['--layout', pulledLayout(images), '--listen', `/proc/${this.#labPid}/root${uplinkSocket}`];
    spawnOnHost(this.#paths, 'uplink', ['cluster', 'uplink', ...flags]);
  }
}

async function replaceFile(file: string, text: string, mode: number): Promise<void> {
  await mkdir(path.dirname(file), { recursive: true });
  // It may be a symbolic link to a file of the host.
  await rm(file, { force: true });
  await writeFile(file, text, { mode });
}

/** Opens the socket on which the host's kubectl reaches the API server. The forwarder inherits it. */
function listenForApi(port: number): Promise<Server> {
  return new Promise((resolve, reject) => {
    const server = createServer();
    server.once('error', (cause) => {
      reject(
        new MachineError(
          'port-taken',
          `127.0.0.1:${port} cannot be listened on: ${cause.message}`,
          `take another port ("make up PORT=7443"), or end what listens there ("ss -ltnp | grep ${port}" names it)`,
          { cause },
        ),
      );
    });
    server.listen(port, '127.0.0.1', () => resolve(server));
  });
}

function fileDescriptor(server: Server): number {
  const handle = (server as unknown as { readonly _handle: { readonly fd: number } })._handle;
  return handle.fd;
}
