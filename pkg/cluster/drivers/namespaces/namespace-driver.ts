import { existsSync } from 'node:fs';
import { rename } from 'node:fs/promises';
import type { KubernetesVersion } from '../../../base/kubernetes-version.ts';
import { isDualStack, type ClusterRanges } from '../../model/config/address-ranges.ts';
import type { HostMount, EngineHost } from '../../model/config/cluster-settings.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import type { Progress } from '../../model/contracts/progress.ts';
import type { DriverOptions } from '../../host/driver-options.ts';
import { finishAll } from '../../host/in-parallel.ts';
import { outliveLogout } from '../../host/lingering.ts';
import type { ClusterNode, NodeDriver } from '../../model/contracts/node.ts';
import { checkRemovable, removeClusterFiles, removeEmpty, removePath, requireUnmounted } from '../../host/removal.ts';
import { claimDirectories } from '../../host/state-directory.ts';
import { buildRootfs } from '../../rootfs/build-rootfs.ts';
import { currentRootfs, hasUsableRootfs, removeUnusedRootfs } from '../../host/rootfs.ts';
import { keepSharedCache } from '../../rootfs/shared-cache.ts';
import {
  gatewayOf,
  hostAddressOf,
  hostnameOfNode,
  hostNames,
  ipv6AddressOf,
  isControlPlane,
  sharedAddressOf,
  type NodeService,
  type NodeSpec,
} from '../../model/contracts/topology.ts';
import type { CompleteSpec } from '../../model/settings/cluster-spec.ts';
import { kubeadmRanges } from '../../model/state/kubeadm-ranges.ts';
import { bootSandbox, cleanUpSandbox, killSandbox, type SandboxAddresses, writeStateFile } from './boot.ts';
import { dockerCriSocket } from '../../images/node-images/node-runtime.ts';
import { dockerServices, installDocker } from './docker-engine.ts';
import { requireUsableHost } from '../../host/namespace-checks.ts';
import { checkedMounts, savedMounts } from './host-mounts.ts';
import { gatewayRegistryPort } from '../../network/uplink/registry-config.ts';
import { NamespaceNode } from './namespace-node.ts';
import { SandboxNetwork } from './sandbox-network.ts';
import { sandboxHasCgroups, sandboxPid, type SandboxPaths, sandboxPathsOf } from '../../host/sandbox-process.ts';
import { containerd, prepareBoot, replaceService } from './services.ts';
import { isRoot } from '../../host/user-namespace.ts';
import { adminFile, externalAdminFile, singleNodeService } from '../../model/config/quick-node.ts';
import { sandboxFiles, cacheOf, nodeDirectory } from '../../model/state/layout.ts';
import { prepareNodeSeeder, type NodeSeeder } from './node-seeder.ts';
import { pathOnDisk } from '../../model/state/node-disk.ts';
import { installScripts, installCommands } from './node-programs.ts';
import { provideCniPlugins } from './cni-plugins.ts';
import { type SandboxConfig, sandboxConfigOf } from './sandbox-config.ts';
import { updateTunnel } from '../../network/tunnel/tunnel.ts';
import { treeStoreOfCache, verifyTrees, verifyTreesIfDue } from '../../host/tree-store.ts';
import { nodeContainerdRoots } from '../../images/shared-layers/layer-store.ts';
import { lostLayers } from '../../images/shared-layers/lost-layers.ts';
import { lostReferences } from '../../rootfs/build-references.ts';

export interface NamespaceDriverOptions extends DriverOptions {
  /** The address for the ports of the API server and the local registry. Defaults to 127.0.0.1. */
  readonly listenAddress?: string | undefined;
  readonly engineHost?: EngineHost | undefined;
  readonly progress?: Progress;
}

interface NodeSupplies {
  /** The cluster's lines for /etc/hosts. */
  readonly hosts: string;
  /** The files of the extra CNI plugins. */
  readonly plugins: readonly string[];
  readonly seed: NodeSeeder;
}

/** Runs nodes as Linux namespaces on one host, connected by a bridge in a sandbox. See pkg/cluster/README.md. */
export class NamespaceDriver implements NodeDriver {
  readonly network: SandboxNetwork;
  readonly #options: NamespaceDriverOptions;
  #spec: CompleteSpec;
  #config: SandboxConfig;
  readonly #paths: SandboxPaths;
  readonly #cache: string;
  #sharing: Promise<void> | undefined;
  constructor(options: NamespaceDriverOptions) {
    const { stateDirectory, listenAddress, engineHost } = options;
    this.#options = options;
    this.#spec = options.spec;
    this.#config = sandboxConfigOf(options.spec);
    this.#paths = sandboxPathsOf(stateDirectory);
    this.#cache = cacheOf(stateDirectory);
    this.network = new SandboxNetwork({
      paths: this.#paths,
      settings: this.#config.network,
      listenAddress,
      engineHost,
      cluster: () => {
        const { sharedAddress, runtime, hostPort } = this;
        return { specs: this.#specs, ...this.#addresses, sharedAddress, runtime, hostPort, adminFile: this.#adminFile };
      },
    });
  }

  get #sandboxPid(): number | undefined {
    return sandboxPid(this.#paths.root);
  }

  get exists(): boolean {
    return sandboxFiles.nodeList.existsIn(this.#paths.root);
  }

  /** Whether the sandbox runs, and so listens on the API server's port, even if all nodes are off. */
  get hasSandbox(): boolean {
    return this.#sandboxPid !== undefined;
  }

  get hostPort(): number {
    return this.#config.hostPort;
  }

  get runtime(): SandboxConfig['runtime'] {
    return this.#config.runtime;
  }

  get apiServer(): string {
    return `https://127.0.0.1:${this.hostPort}`;
  }

  /** The nodes that have disks, or else those that will be created. */
  get #specs(): readonly NodeSpec[] {
    return sandboxFiles.nodeList.read(this.#paths.root) ?? this.#config.nodes;
  }

  /** The nodes' routes and packet rules follow the control plane, which the user can install again with kubeadm. */
  get ranges(): ClusterRanges {
    const control = this.quick === undefined && this.exists ? this.#specs.find(isControlPlane) : undefined;
    return (control && kubeadmRanges(this.#paths.root, control.name)) ?? this.#config.ranges;
  }

  get #addresses(): SandboxAddresses {
    return { gateway: gatewayOf(this.#specs.find(isControlPlane)?.ip ?? ''), ranges: this.ranges };
  }

  get sharedAddress(): string | undefined {
    return this.#specs.filter(isControlPlane).length > 1 ? sharedAddressOf(this.#addresses.gateway) : undefined;
  }

  /** The flags of `coxswain single-node`, if this is a quick cluster. */
  get quick(): readonly string[] | undefined {
    return this.#config.quick;
  }

  /** The version with which the processes of a quick cluster start. */
  get quickVersion(): KubernetesVersion {
    return this.#spec.kubernetesVersion;
  }

  /** Applies to the nodes that boot or restart from now on. The caller records the version first. */
  async setQuickVersion(kubernetesVersion: KubernetesVersion): Promise<void> {
    this.#spec = { ...this.#spec, kubernetesVersion };
    this.#config = sandboxConfigOf(this.#spec);
    await this.#writeSettings();
  }

  async #writeSettings(): Promise<void> {
    if (this.quick !== undefined) await sandboxFiles.quickFlags.write(this.#paths.root, this.quick);
    await sandboxFiles.runtime.write(this.#paths.root, this.runtime);
  }

  /** Restarts the process of a quick cluster's node with the current flags. Its containers keep running. */
  async restartQuickProcess(node: ClusterNode): Promise<void> {
    await replaceService(node, singleNodeService(this.quick ?? [], node));
  }

  nodes(): readonly NamespaceNode[] {
    if (this.#sandboxPid === undefined) return [];
    const isDocker = this.runtime === 'docker';
    const { gateway, ranges } = this.#addresses;
    const socket = isDocker ? { criSocket: dockerCriSocket } : {};
    const options = {
      sharedAddress: this.sharedAddress,
      hasCgroups: sandboxHasCgroups(this.#paths.root),
      runtime: this.network.runtimeServices(
        isDocker ? dockerServices(`${gateway}:${gatewayRegistryPort}`) : [containerd],
      ),
      ...socket,
    };
    const { quick } = this;
    const prepare = async (disk: string, spec: NodeSpec): Promise<readonly NodeService[]> => {
      const ipv6 = isDualStack(ranges) ? ipv6AddressOf(spec.ip) : undefined;
      const cluster = quick === undefined ? undefined : singleNodeService(quick, { ...spec, ipv6 });
      const services = await prepareBoot(disk, spec, { ...options, cluster });
      await this.network.configureNode(pathOnDisk(disk, '/etc'));
      return services;
    };
    return this.#specs.map(
      (spec) => new NamespaceNode({ ...spec, ...socket, ranges }, this.#paths, (disk) => prepare(disk, spec)),
    );
  }

  /** The existing nodes plus the requested ones. A worker is removed only after it has been drained. */
  get #wantedSpecs(): readonly NodeSpec[] {
    const present = this.#specs;
    return [...present, ...this.#config.nodes.filter(({ name }) => !present.some((spec) => spec.name === name))];
  }

  /** The workers that exist but are no longer wanted. */
  get surplus(): readonly NamespaceNode[] {
    return this.nodes().filter(({ name }) => !this.#config.nodes.some((spec) => spec.name === name));
  }

  /** Deletes the disk of a node that is off. */
  async remove(node: ClusterNode): Promise<void> {
    const disk = nodeDirectory(this.#paths.root, node.name);
    requireUnmounted(disk);
    const others = this.#specs.filter(({ name }) => name !== node.name);
    await sandboxFiles.nodeList.write(this.#paths.root, others);
    // A worker that is added later must not find half of this disk.
    const former = `${sandboxFiles.nodes.pathIn(this.#paths.root)}.former`;
    await removePath(former);
    if (existsSync(disk)) await rename(disk, former);
    await removePath(former);
  }

  async up(
    images: string,
    progress: (detail: string) => void,
    shutDown: () => Promise<void>,
  ): Promise<readonly NamespaceNode[]> {
    this.#rejectUnsupported();
    const mounts = checkedMounts(this.#config.mounts, this.#paths.bin);
    const { stateDirectory } = this.#options;
    await claimDirectories(stateDirectory, 'sandbox', 'bin', 'cache');
    await this.network.check();
    const logoutNotice = await outliveLogout(stateDirectory);
    if (logoutNotice !== undefined) this.#options.progress?.note(logoutNotice);
    const plugins = await this.#installPrograms(progress);
    const seed = await this.#prepareImages(images, progress);
    if (this.#needsRestart(mounts) && this.hasSandbox) await shutDown();
    if (this.hasSandbox) await this.network.repair(progress);
    else await this.#startSandbox(images, () => this.#createNamespaces(mounts, seed), progress);
    await updateTunnel(stateDirectory);
    const hosts = await this.#recordNodes();
    const nodes = await this.#startNodes({ hosts, plugins, seed }, progress);
    this.#startSharing();
    return nodes;
  }

  /** Returns the extra CNI plugins, which each node copies after it has booted. */
  async #installPrograms(progress: (detail: string) => void): Promise<readonly string[]> {
    const { deployDirectory, bundle } = this.#options;
    const build = { cache: this.#cache, deployDirectory, progress, caFiles: this.#config.network.caFiles };
    // Callers that supply their own images have not built the root filesystem.
    if (!existsSync(currentRootfs(this.#cache))) await buildRootfs(build);
    await finishAll([installCommands(this.#paths, this.#cache, bundle), installScripts(this.#paths, deployDirectory)]);
    const plugins = await provideCniPlugins(this.#config, this.#paths.bin, build);
    if (this.runtime === 'docker') await installDocker(build, this.#paths.bin);
    return plugins;
  }

  #prepareImages(images: string, progress: (detail: string) => void): Promise<NodeSeeder> {
    return prepareNodeSeeder({
      stateDirectory: this.#options.stateDirectory,
      nodes: this.#wantedSpecs,
      runtime: this.runtime,
      images,
      progress,
      warn: (text) => this.#options.progress?.note(`Warning: ${text}`),
    });
  }

  /** Mounts and network settings are applied at boot, so a change restarts the nodes. Their disks are kept. */
  #needsRestart(mounts: readonly HostMount[]): boolean {
    const hasOtherPort = (sandboxFiles.hostPort.read(this.#paths.root) ?? this.hostPort) !== this.hostPort;
    const hasOtherMounts = JSON.stringify(mounts) !== JSON.stringify(savedMounts(this.#paths.root));
    return this.network.needsRestart || hasOtherPort || hasOtherMounts;
  }

  /** Adds the requested nodes to the node list and the hosts file. Returns the text of that file. */
  async #recordNodes(): Promise<string> {
    await sandboxFiles.nodeList.write(this.#paths.root, this.#wantedSpecs);
    const hostLine = `${hostAddressOf(this.#addresses.gateway)} ${hostNames.join(' ')}\n`;
    const hosts = this.#specs.map((node) => `${node.ip} ${hostnameOfNode(node)}\n`).join('') + hostLine;
    await writeStateFile(sandboxFiles.hosts.pathIn(this.#paths.root), hosts);
    return hosts;
  }

  /** Boots or repairs each node. It waits only for the control plane: a command on a worker waits for that worker. */
  async #startNodes(
    { hosts, plugins, seed }: NodeSupplies,
    progress: (detail: string) => void,
  ): Promise<readonly NamespaceNode[]> {
    const boot = async (node: NamespaceNode): Promise<void> => {
      if (node.isUp) return node.repair(hosts);
      progress(`booting ${hostnameOfNode(node)}`);
      await seed(node);
      await node.powerOn();
    };
    const start = (node: NamespaceNode): Promise<void> => boot(node).then(() => node.addCniPlugins(plugins));
    const nodes = this.nodes();
    await Promise.all(nodes.filter(isControlPlane).map(start));
    for (const worker of nodes.filter((node) => !isControlPlane(node))) worker.waitFor(start(worker));
    return nodes;
  }

  #startSharing(): void {
    if (this.runtime === 'containerd') this.#sharing = keepSharedCache(this.#cache);
    this.#sharing?.catch(() => undefined);
  }

  /** Waits until later clusters can use this one's build. `up` leaves that to run while the control plane starts. */
  async finishSharing(): Promise<void> {
    await this.#sharing;
  }

  /** Whether the root filesystem or a built-in layer is missing, or known to be damaged. */
  async hasLostRootfs(): Promise<boolean> {
    return this.hasLostTrees || !(await hasUsableRootfs(this.#cache));
  }

  /** Whether the cluster refers to trees in the user's store that are missing, or known to be damaged. */
  get hasLostTrees(): boolean {
    const store = treeStoreOfCache(this.#cache);
    const hasLostLayers = nodeContainerdRoots(this.#paths.root).some((root) => lostLayers(root, store).length > 0);
    return hasLostLayers || lostReferences(this.#cache).length > 0;
  }

  /** Looks for damage in the trees that the cluster refers to. */
  async verifyTrees(when: 'now' | 'if due'): Promise<void> {
    const store = treeStoreOfCache(this.#cache);
    if (store !== undefined) await (when === 'now' ? verifyTrees(store) : verifyTreesIfDue(store));
  }

  #rejectUnsupported(): void {
    requireUsableHost();
    if (!isRoot() && this.runtime === 'docker')
      throw new ClusterError(
        'not-root',
        'the Docker runtime requires root',
        'run the command as root, or use the default runtime, containerd',
      );
  }

  async #startSandbox(
    images: string,
    createNamespaces: () => Promise<void>,
    progress: (detail: string) => void,
  ): Promise<void> {
    progress('starting the sandbox');
    // Written first, because it marks the directory as the cluster's.
    await sandboxFiles.hostPort.write(this.#paths.root, this.hostPort);
    await removeUnusedRootfs(this.#cache);
    try {
      await this.network.start(images, createNamespaces);
    } catch (err) {
      // Otherwise the next call would mistake the partly started sandbox for a working one.
      await this.#powerOff();
      throw err;
    }
  }

  /** The control plane nodes get their images while the sandbox boots. */
  async #createNamespaces(mounts: readonly HostMount[], seed: NodeSeeder): Promise<void> {
    const { root } = this.#paths;
    await this.#writeSettings();
    await sandboxFiles.mounts.write(root, mounts);
    await sandboxFiles.nodeList.write(root, this.#specs);
    const controlPlanes = this.#specs.filter(isControlPlane);
    await finishAll([bootSandbox(this.#paths, this.#addresses), finishAll(controlPlanes.map(seed))]);
  }

  /** The administrator's kubeconfig on the control plane node, at a path that processes in the sandbox can read. */
  get #adminFile(): string {
    const control = this.#specs.find(isControlPlane);
    const file = this.quick === undefined ? adminFile : externalAdminFile;
    return pathOnDisk(nodeDirectory(this.#paths.root, control?.name ?? ''), file);
  }

  async halt(): Promise<void> {
    await this.#powerOff();
    await cleanUpSandbox(this.#paths.root);
    await updateTunnel(this.#options.stateDirectory);
  }

  async down({ purge }: { readonly purge: boolean }): Promise<void> {
    const { stateDirectory } = this.#options;
    const scope = purge ? 'everything' : 'nodes';
    await checkRemovable(stateDirectory, scope);
    await this.halt();
    await removeClusterFiles(stateDirectory, scope);
    await updateTunnel(stateDirectory);
    if (purge) await removeEmpty(stateDirectory);
  }

  /** Kills all processes of the cluster. Disks are kept. */
  async #powerOff(): Promise<void> {
    this.network.stop();
    await killSandbox(this.#paths.root);
  }
}
