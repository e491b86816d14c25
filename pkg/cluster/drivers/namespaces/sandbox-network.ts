import { randomBytes } from 'node:crypto';
import { request } from 'node:http';
import type { Server } from 'node:net';
import path from 'node:path';
import { text } from 'node:stream/consumers';
import { isDeepStrictEqual } from 'node:util';
import { errorMessage } from '../../../base/errors.ts';
import { canConnect } from '../../../base/http/can-connect.ts';
import { responseTo } from '../../../base/http/client-response.ts';
import type { NetworkSettings, EngineHost } from '../../model/config/cluster-settings.ts';
import { ClusterError, notRunningError } from '../../model/contracts/cluster-error.ts';
import type { ForwardedPort } from '../../model/contracts/node.ts';
import { apiPort, isControlPlane, type NodeSpec, type NodeService } from '../../model/contracts/topology.ts';
import { tunFix, tunProblem } from '../../host/namespace-checks.ts';
import { signalProcess } from '../../host/proc.ts';
import { poll } from '../../host/poll.ts';
import { keyHeader } from '../../images/registry/layout-registry.ts';
import type { SandboxAddresses } from './boot.ts';
import { isListening } from '../../../base/http/is-listening.ts';
import { startOutboundAccess } from './outbound-access.ts';
import { firewallOf } from '../../network/uplink/uplink-firewall.ts';
import { sandboxPid, uplinkPid, type SandboxPaths } from '../../host/sandbox-process.ts';
import { dashboardUrl, listenForDashboard, listenForForwarder } from './dashboard-port.ts';
import {
  needsUplink,
  readRegistryConfig,
  reloadPortsPath,
  uplinkSocket,
} from '../../network/uplink/registry-config.ts';
import { checkNetworkSettings, withUplink, writeRegistryFiles } from './registry-node-files.ts';
import { spawnInSandbox, spawnOnHost } from './spawn-service.ts';
import type { RegistryConfig } from '../../model/state/formats.ts';
import { sandboxFiles, sandboxLog } from '../../model/state/layout.ts';
import { advice, coxswain } from '../../../base/advice.ts';

/** The properties of a cluster that its network depends on. */
export interface NetworkedCluster extends SandboxAddresses {
  readonly specs: readonly NodeSpec[];
  readonly sharedAddress: string | undefined;
  readonly runtime: 'containerd' | 'docker';
  /** The port of 127.0.0.1 for the API server. */
  readonly hostPort: number;
  /** The administrator's kubeconfig, at a path that a process in the cluster's namespaces can read. */
  readonly adminFile: string;
}

export interface SandboxNetworkOptions {
  readonly paths: SandboxPaths;
  /** A function, because the result changes while a cluster is being created. */
  readonly cluster: () => NetworkedCluster;
  readonly settings: NetworkSettings;
  /** Set only in the container of the docker driver. */
  readonly listenAddress?: string | undefined;
  readonly engineHost?: EngineHost | undefined;
}

const uplinkStartMsMax = 20_000;

/** The host's sockets that the forwarder inherits. */
interface Listeners {
  readonly api: Server;
  readonly dashboard: Server;
  readonly registry: Server | undefined;
}

/** Connects a cluster to its host: forwarded ports, the dashboard, the registry and outbound access. */
export class SandboxNetwork {
  readonly #options: SandboxNetworkOptions;
  readonly #paths: SandboxPaths;
  readonly #wanted: NetworkSettings;
  constructor(options: SandboxNetworkOptions) {
    this.#options = options;
    this.#paths = options.paths;
    this.#wanted = options.settings;
  }

  get #sandboxPid(): number | undefined {
    return sandboxPid(this.#paths.root);
  }

  /** The settings of the last boot. */
  get #present(): NetworkSettings | undefined {
    return readRegistryConfig(this.#paths.root)?.network;
  }

  /** The configuration that a running sandbox has booted with. */
  get #config(): RegistryConfig {
    const config = readRegistryConfig(this.#paths.root);
    if (config !== undefined) return config;
    const file = sandboxFiles.registry.pathIn(this.#paths.root);
    throw new ClusterError('bad-file', `${file} is missing or damaged`, advice`run ${coxswain('start')}`);
  }

  /** Says why pods have no outbound access although the cluster is not offline. */
  get notice(): string | undefined {
    return sandboxFiles.networkNotice.read(this.#paths.root);
  }

  /** Waits until the uplink process has started, and returns the text of its response. */
  async #askUplink(urlPath: string, key: string): Promise<string> {
    const socketPath = this.#uplinkSocket;
    await poll(() => canConnect({ path: socketPath }), uplinkStartMsMax, 50);
    const response = await responseTo(
      request({ socketPath, path: urlPath, headers: { [keyHeader]: key }, agent: false }),
    );
    const body = await text(response);
    if (response.statusCode !== 200) throw new Error(body);
    return body;
  }

  /** Gives a running cluster the requested loopback ports. The connections to the ports that remain stay open. */
  async applyLoopbackPorts(): Promise<void> {
    const { root } = this.#paths;
    if (this.#sandboxPid === undefined) throw notRunningError();
    const config = this.#config;
    const { hostLoopbackPorts } = this.#wanted;
    const hasUplink = await canConnect({ path: this.#uplinkSocket });
    const network = { ...withoutLoopbackPorts(config.network), ...(hostLoopbackPorts && { hostLoopbackPorts }) };
    await sandboxFiles.registry.write(root, { ...config, network });
    if (!hasUplink && !needsUplink(network)) return;
    if (!hasUplink) this.#startUplink();
    await this.#askUplink(reloadPortsPath, config.key ?? '').catch((cause: unknown) => {
      const problem = `cannot apply the host's loopback ports: ${errorMessage(cause)}`;
      throw new ClusterError('command-failed', problem, `see ${sandboxLog(root, 'uplink')}`, { cause });
    });
  }

  get dashboardUrl(): string | undefined {
    return this.#sandboxPid === undefined ? undefined : dashboardUrl(this.#paths.root);
  }

  hostPorts(): readonly ForwardedPort[] {
    return this.#sandboxPid === undefined ? [] : (sandboxFiles.ports.read(this.#paths.root) ?? []);
  }

  /** Whether running nodes must restart to get the requested settings. */
  get needsRestart(): boolean {
    if (this.#sandboxPid === undefined) return false;
    const present = this.#present;
    return !isDeepStrictEqual(withoutLoopbackPorts(this.#wanted), present && withoutLoopbackPorts(present));
  }

  /** Throws ClusterError for settings that cannot be honored. Call it before a running cluster is stopped for them. */
  async check(): Promise<void> {
    if (this.#sandboxPid !== undefined && !this.needsRestart) return;
    await checkNetworkSettings(this.#wanted, this.#options.cluster().runtime);
    const port = this.#wanted.localRegistryPort;
    if (this.needsRestart && port !== this.#present?.localRegistryPort) (await listenForRegistry(port))?.close();
  }

  /** Writes a stopped node's resolver and registry configuration. `etc` is the directory that becomes its /etc. */
  async configureNode(etc: string): Promise<void> {
    const config = this.#config;
    const [node = ''] = path.relative(sandboxFiles.nodes.pathIn(this.#paths.root), etc).split(path.sep);
    await writeRegistryFiles(etc, config, { node });
  }

  /** Returns the container runtime's services, with the environment that they need to pull images. */
  runtimeServices(services: readonly NodeService[]): readonly NodeService[] {
    const config = readRegistryConfig(this.#paths.root);
    return config === undefined ? services : withUplink(services, config.network);
  }

  /**
   * Reserves the host's ports, calls `createNamespaces`, and starts the processes that connect those namespaces to the
   * host. `images` is the OCI layout of the built-in and loaded images.
   */
  async start(images: string, createNamespaces: () => Promise<void>): Promise<void> {
    const network = this.#wanted;
    await this.check();
    await this.#withListeners(async (listeners) => {
      const config = await this.#writeConfig(images, {
        key: randomBytes(16).toString('hex'),
        encryptionKey: randomBytes(32).toString('hex'),
      });
      await createNamespaces();
      await sandboxFiles.networkNotice.remove(this.#paths.root);
      if (needsUplink(network)) this.#startUplink();
      if (!network.offline) await this.#startOutboundAccess(config);
      this.#startForwarder(listeners);
    });
  }

  /** Names the helper processes of a running cluster that have exited for good. */
  async exitedProcesses(): Promise<readonly string[]> {
    const { root } = this.#paths;
    const network = readRegistryConfig(root)?.network;
    if (network === undefined) return [];
    const hasOutbound = !network.offline && this.notice === undefined;
    return [
      ...((await this.#hasForwarder()) ? [] : ['the port forwarder']),
      ...(needsUplink(network) && !(await canConnect({ path: this.#uplinkSocket })) ? ['the uplink process'] : []),
      ...(hasOutbound && uplinkPid(root) === undefined ? ['slirp4netns'] : []),
    ];
  }

  get #uplinkSocket(): string {
    return `/proc/${this.#sandboxPid}/root${uplinkSocket}`;
  }

  /** Restarts the helper processes of a running cluster that have exited. */
  async repair(progress: (detail: string) => void): Promise<void> {
    const network = this.#wanted;
    const config = this.#config;
    if (!network.offline && uplinkPid(this.#paths.root) === undefined) await this.#startOutboundAccess(config);
    if (network.hostLoopbackPorts !== undefined || config.network.hostLoopbackPorts !== undefined) {
      await this.applyLoopbackPorts();
    } else if (needsUplink(network) && !(await canConnect({ path: this.#uplinkSocket }))) {
      this.#startUplink();
    }
    if (await this.#hasForwarder()) return;
    progress('restarting the port forwarder');
    await this.#withListeners((listeners) => Promise.resolve(this.#startForwarder(listeners)));
  }

  /** The forwarder resets connections while the API server is down. */
  #hasForwarder(): Promise<boolean> {
    return isListening({ host: '127.0.0.1', port: this.#options.cluster().hostPort });
  }

  async #writeConfig(layout: string, keys: Pick<RegistryConfig, 'key' | 'encryptionKey'>): Promise<RegistryConfig> {
    const { gateway, ranges, runtime } = this.#options.cluster();
    const { settings: network, engineHost } = this.#options;
    const config: RegistryConfig = { network, gateway, ranges, layout, runtime, engineHost, ...keys };
    await sandboxFiles.registry.write(this.#paths.root, config);
    return config;
  }

  /** Gives nodes and pods outbound access. Pulls do not depend on it, so a cluster starts without it, with a notice. */
  async #startOutboundAccess(config: RegistryConfig): Promise<void> {
    const report = (cause: string): Promise<void> =>
      sandboxFiles.networkNotice.write(
        this.#paths.root,
        `nodes pull images, but pods and RUN steps have no outbound access: ${cause}`,
      );
    const problem = tunProblem();
    if (problem !== undefined) return report(`${problem}; ${tunFix}`);
    await startOutboundAccess(this.#paths.root, sandboxPid(this.#paths.root) ?? 0, firewallOf(config)).then(
      () => sandboxFiles.networkNotice.remove(this.#paths.root),
      (err: unknown) => report(errorMessage(err)),
    );
  }

  /** Ends the processes that run outside the cluster's PID namespace. Call it before that namespace is killed. */
  stop(): void {
    const pid = uplinkPid(this.#paths.root);
    if (pid !== undefined) signalProcess(pid, 'SIGTERM');
  }

  async #withListeners(use: (listeners: Listeners) => Promise<void>): Promise<void> {
    const opened: (Server | undefined)[] = [];
    const keep = <Opened extends Server | undefined>(server: Opened): Opened => {
      opened.push(server);
      return server;
    };
    try {
      const api = keep(await listenOn(this.#options.cluster().hostPort, '--api-port', this.#options.listenAddress));
      const registry = keep(await listenForRegistry(this.#wanted.localRegistryPort, this.#options.listenAddress));
      await use({ api, registry, dashboard: keep(await listenForDashboard(this.#paths.root)) });
    } finally {
      for (const server of opened) server?.close();
    }
  }

  /** Serves the registry and the dashboard, and forwards the host's ports to the API server and to Services. */
  #startForwarder({ api, dashboard, registry }: Listeners): void {
    const { specs, sharedAddress, adminFile } = this.#options.cluster();
    const control = specs.find(isControlPlane);
    spawnInSandbox(
      this.#paths,
      'forward',
      [
        ...['internal', 'forward', '--target', `${sharedAddress ?? control?.ip}:${apiPort}`],
        ...['--kubeconfig', adminFile, '--state-file', sandboxFiles.ports.pathIn(this.#paths.root)],
        ...['--page-file', sandboxFiles.dashboard.pathIn(this.#paths.root)],
        ...['--machines', specs.map(({ ip }) => ip).join(','), '--lab-dir', this.#paths.root],
        ...(this.#options.listenAddress === undefined ? [] : ['--in-container']),
      ],
      [fileDescriptor(api), fileDescriptor(dashboard), ...(registry ? [fileDescriptor(registry)] : [])],
    );
  }

  /** On the host's network, but in the cluster's PID namespace, so that it ends with the cluster. */
  #startUplink(): void {
    const flags = ['--lab-dir', this.#paths.root, '--listen', this.#uplinkSocket];
    spawnOnHost(this.#paths, 'uplink', ['internal', 'uplink', ...flags]);
  }
}

/** Returns the settings that apply only when the nodes boot. */
function withoutLoopbackPorts({ hostLoopbackPorts: _, ...others }: NetworkSettings): NetworkSettings {
  return others;
}

function listenForRegistry(port: number | undefined, address?: string): Promise<Server | undefined> {
  return port === undefined ? Promise.resolve(undefined) : listenOn(port, '--registry', address);
}

/** `flag` chooses the port. */
function listenOn(port: number, flag: string, address?: string): Promise<Server> {
  return listenForForwarder(port, address).catch((cause: unknown) => {
    const fix = `choose another port with ${flag}=PORT, or stop the process that uses it (see "ss -ltnp | grep ${port}")`;
    throw new ClusterError('port-taken', `cannot listen on 127.0.0.1:${port}: ${errorMessage(cause)}`, fix, { cause });
  });
}

function fileDescriptor(server: Server): number {
  const { _handle: handle } = server as Server & { readonly _handle: { readonly fd: number } };
  return handle.fd;
}
