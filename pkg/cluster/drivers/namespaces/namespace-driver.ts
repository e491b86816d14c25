import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { copyFile, link, mkdir, rename, rm, symlink, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { isDualStack, rangesOf, type ClusterRanges } from '../../config/address-ranges.ts';
import type { ClusterSettings, HostMount } from '../../config/cluster-settings.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { checkResult } from '../../host/run-command.ts';
import type { ForwardedPort, ClusterNode, NodeDriver } from '../../contracts/node.ts';
import { checkRemovable, removeClusterFiles, removeEmpty, removePath, requireUnmounted } from '../../host/removal.ts';
import { claimDirectories } from '../../host/state-directory.ts';
import { buildRootfs } from '../../rootfs/build-rootfs.ts';
import { provideNodeCommands } from '../../rootfs/bundle-files.ts';
import { currentRootfs, removeUnusedRootfs } from '../../host/rootfs.ts';
import { keepSharedCache } from '../../rootfs/shared-cache.ts';
import {
  addressOfNode,
  apiPort,
  defaultNodeSpecs,
  gatewayOf,
  hostAddressOf,
  hostnameOfNode,
  hostNames,
  ipv6AddressOf,
  isControlPlane,
  nodeNetworkCidr,
  sharedAddressOf,
  type NodeSpec,
} from '../../contracts/topology.ts';
import { bootSandbox, cleanUpSandbox, killSandbox, type SandboxAddresses } from './boot.ts';
import { DockerEngine, dockerCriSocket, dockerServices } from './docker-engine.ts';
import { requireUsableHost } from '../../host/namespace-checks.ts';
import { checkedMounts, savedMounts, saveMounts } from './host-mounts.ts';
import { ImageStore } from '../../images/image-store.ts';
import { installedRanges } from './installed-ranges.ts';
import { gatewayRegistryPort } from './registry-config.ts';
import { NamespaceNode } from './namespace-node.ts';
import { SandboxNetwork } from './sandbox-network.ts';
import { nodePids, sandboxHasCgroups, sandboxPid, type SandboxPaths } from '../../host/sandbox-process.ts';
import { containerd, prepareBoot, startCommand } from './services.ts';
import { startScript } from './start-script.ts';
import { isRoot } from '../../host/user-namespace.ts';
import {
  adminFile,
  saveQuickFlags,
  externalAdminFile,
  quickFlags,
  singleNodeService,
} from '../../config/quick-node.ts';
import type { EngineHost } from './uplink-firewall.ts';
import { savedDirectory } from '../../host/owned-files.ts';
import { RestoredImages } from '../../images/restored-images.ts';

export interface NamespaceDriverOptions {
  /** Holds the nodes' disks, logs and PID files. */
  readonly stateDirectory: string;
  /** The installation's deploy directory. */
  readonly deployDirectory: string;
  /** The path of dist/coxswain.cjs. Nodes run a copy of it. */
  readonly bundle: string;
  /** The API server's port on 127.0.0.1, applied when the cluster boots. Defaults to the previous port, or 6443. */
  readonly hostPort?: number;
  /** The address for the ports of the API server and the local registry. Defaults to 127.0.0.1. */
  readonly listenAddress?: string;
  readonly engineHost?: EngineHost | undefined;
  /** The nodes of a new cluster. Defaults to three, or to one for a quick cluster. */
  readonly nodes?: readonly NodeSpec[] | undefined;
  /** The /24 on which the nodes of a new cluster get their addresses. Defaults to that of `make up`. */
  readonly nodeNetwork?: string | undefined;
  /** The pod and Service ranges of a new cluster. */
  readonly ranges?: ClusterRanges | undefined;
  /** The container runtime of a new cluster. Defaults to containerd. */
  readonly runtime?: 'containerd' | 'docker';
  /** Enables outbound network access for nodes, pods and image pulls. Applied when the cluster boots. */
  readonly uplink?: boolean;
  /** Flags for `coxswain single-node`. If set, a new cluster runs one process per node and does not use kubeadm. */
  readonly quick?: readonly string[] | undefined;
  /**
   * Applied when the cluster boots. Without them, an existing cluster keeps its own and a new one gets the defaults.
   */
  readonly settings?: ClusterSettings | undefined;
}

/**
 * In the sandbox's directory: the flags that a cluster of release 1.36.0 was created with. Newer clusters have none.
 */
const creationFlagsFile = 'begun.json';

/** Commands that users and tutorials expect on a node. */
const systemTools = ['systemctl', 'service', 'journalctl', 'poweroff', 'halt', 'shutdown', 'sudo'];

/** Runs nodes as Linux namespaces on one host, connected by a bridge in a sandbox. See pkg/cluster/README.md. */
export class NamespaceDriver implements NodeDriver {
  readonly name = 'namespaces';
  readonly #options: NamespaceDriverOptions;
  readonly #paths: SandboxPaths;
  readonly #cache: string;
  readonly #images: ImageStore;
  readonly #docker: DockerEngine;
  readonly #network: SandboxNetwork;
  constructor(options: NamespaceDriverOptions) {
    this.#options = options;
    this.#paths = {
      root: path.join(options.stateDirectory, 'lab'),
      scripts: path.join(realPath(options.deployDirectory), 'node'),
      bin: path.join(options.stateDirectory, 'bin'),
    };
    const cache = path.join(options.stateDirectory, 'cache');
    this.#cache = cache;
    this.#images = new ImageStore(path.join(cache, 'containerd'));
    const caFiles = options.settings?.network.caFiles;
    this.#docker = new DockerEngine({ deployDirectory: options.deployDirectory, cache, bin: this.#paths.bin, caFiles });
    this.#network = new SandboxNetwork({
      paths: this.#paths,
      settings: options.settings?.network,
      uplink: options.uplink,
      listenAddress: options.listenAddress,
      engineHost: options.engineHost,
      cluster: () => {
        const { sharedAddress, runtime, hostPort } = this;
        return { specs: this.#specs, ...this.#addresses, sharedAddress, runtime, hostPort, adminFile: this.#adminFile };
      },
    });
  }

  get #sandboxPid(): number | undefined {
    return sandboxPid(this.#paths.root);
  }

  /** A running cluster keeps the port that it was started with. */
  get hostPort(): number {
    const file = path.join(this.#paths.root, 'host-port');
    const own = existsSync(file) ? Number(readFileSync(file, 'utf8')) : undefined;
    return (this.#sandboxPid === undefined ? (this.#options.hostPort ?? own) : own) ?? apiPort;
  }

  /** A cluster keeps the runtime that it was created with. */
  get runtime(): 'containerd' | 'docker' {
    const file = path.join(this.#paths.root, 'runtime');
    if (!existsSync(file)) return this.#options.runtime ?? 'containerd';
    return readFileSync(file, 'utf8') === 'docker' ? 'docker' : 'containerd';
  }

  get apiServer(): string {
    return `https://127.0.0.1:${this.hostPort}`;
  }

  hostPorts(): readonly ForwardedPort[] {
    return this.#network.hostPorts();
  }

  get dashboardUrl(): string | undefined {
    return this.#network.dashboardUrl;
  }

  get #specsFile(): string {
    return path.join(this.#paths.root, 'machines.json');
  }

  /** A cluster keeps the nodes that it was created with. */
  get #specs(): readonly NodeSpec[] {
    if (existsSync(this.#specsFile)) return JSON.parse(readFileSync(this.#specsFile, 'utf8')) as readonly NodeSpec[];
    const { quick, nodeNetwork = nodeNetworkCidr } = this.#options;
    const { nodes = quick === undefined ? defaultNodeSpecs : defaultNodeSpecs.slice(0, 1) } = this.#options;
    return onNetwork(nodes, nodeNetwork);
  }

  /** A cluster keeps the addresses that it was created with. */
  get #addresses(): SandboxAddresses {
    const { name = '', ip = nodeNetworkCidr } = this.#specs.find(isControlPlane) ?? {};
    const installed = existsSync(this.#specsFile) ? installedRanges(this.#paths.root, name) : undefined;
    return { gateway: gatewayOf(ip), ranges: installed ?? this.#options.ranges ?? rangesOf({}) };
  }

  get sharedAddress(): string | undefined {
    return this.#specs.filter(isControlPlane).length > 1 ? sharedAddressOf(this.#addresses.gateway) : undefined;
  }

  /** The flags of `coxswain single-node` if this is, or will be, a quick cluster. */
  get quick(): readonly string[] | undefined {
    return existsSync(this.#specsFile) ? quickFlags(this.#paths.root) : this.#options.quick;
  }

  /** Changes the flags of a quick cluster. They apply to the nodes that boot or restart from now on. */
  async setQuickFlags(flags: readonly string[]): Promise<void> {
    await saveQuickFlags(this.#paths.root, flags);
  }

  /** Restarts the process of a quick cluster's node with the current flags. Its containers keep running. */
  async restartQuickProcess(node: ClusterNode): Promise<void> {
    const service = singleNodeService(this.quick ?? [], node);
    // One command, so that an interruption cannot leave the service stopped.
    const script = `systemctl stop ${service.name} && exec "$@"`;
    const command = ['setsid', '-w', 'sh', '-c', script, 'sh', ...startCommand(this.#paths.scripts, service)];
    checkResult(command, await node.exec(command));
  }

  get isHalted(): boolean {
    return this.#sandboxPid === undefined && existsSync(this.#specsFile);
  }

  nodes(): readonly NamespaceNode[] {
    if (this.#sandboxPid === undefined) return [];
    const isDocker = this.runtime === 'docker';
    const { gateway, ranges } = this.#addresses;
    const socket = isDocker ? { criSocket: dockerCriSocket } : {};
    const options = {
      scripts: this.#paths.scripts,
      sharedAddress: this.sharedAddress,
      hasCgroups: sandboxHasCgroups(this.#paths.root),
      runtime: this.#network.runtimeServices(
        isDocker ? dockerServices(`${gateway}:${gatewayRegistryPort}`) : [containerd],
      ),
      ...socket,
    };
    const { quick } = this;
    const prepare = async (disk: string, spec: NodeSpec): Promise<void> => {
      const ipv6 = isDualStack(ranges) ? ipv6AddressOf(spec.ip) : undefined;
      const cluster = quick === undefined ? undefined : singleNodeService(quick, { ...spec, ipv6 });
      await prepareBoot(disk, spec, { ...options, cluster });
      await this.#network.configureNode(path.join(disk, 'etc/upper'));
    };
    return this.#specs.map(
      (spec) => new NamespaceNode({ ...spec, ...socket, ranges }, this.#paths, (disk) => prepare(disk, spec)),
    );
  }

  /** A kubeadm cluster cannot be converted to a quick cluster. */
  #rejectOtherKind(): void {
    if (this.#options.quick !== undefined && this.quick === undefined)
      throw new ClusterError(
        'boot-failed',
        'the existing cluster is not a quick cluster',
        'omit --quick to keep using it, or delete it with "coxswain delete"',
      );
  }

  /** Workers can be added and removed, but the control plane nodes are fixed when the cluster is created. */
  #rejectOtherControlPlane(): void {
    const names = (specs: readonly NodeSpec[]): string => specs.map(({ name }) => name).join(', ');
    const { nodes = this.#specs } = this.#options;
    const [requested, present] = [nodes, this.#specs].map((specs) => names(specs.filter(isControlPlane)));
    if (requested !== present)
      throw new ClusterError(
        'boot-failed',
        `the existing cluster has the nodes ${names(this.#specs)}, not ${names(nodes)}`,
        `to keep using it, pass --control-planes=${this.#specs.filter(isControlPlane).length} or omit that flag and --workers; or delete it with "coxswain delete"`,
      );
  }

  /** The existing nodes plus the requested ones. A worker is removed only after it has been drained. */
  get #wantedSpecs(): readonly NodeSpec[] {
    const present = this.#specs;
    const others = (this.#options.nodes ?? []).filter(({ name }) => !present.some((spec) => spec.name === name));
    return [...present, ...onNetwork(others, this.#addresses.gateway)];
  }

  get surplus(): readonly NamespaceNode[] {
    const { nodes } = this.#options;
    return this.nodes().filter(({ name }) => nodes?.some((spec) => spec.name === name) === false);
  }

  async remove(node: ClusterNode): Promise<void> {
    const disk = path.join(this.#paths.root, 'nodes', node.name);
    requireUnmounted(disk);
    await node.powerOff();
    await writeFile(this.#specsFile, JSON.stringify(this.#specs.filter(({ name }) => name !== node.name)));
    await removePath(disk);
  }

  /** Unpacks the images for the nodes' containerd. */
  async prepare(images: string, progress: (detail: string) => void): Promise<void> {
    if (this.runtime !== 'containerd') return;
    await this.#images.prepare(images, progress);
    await keepSharedCache(this.#cache);
  }

  async up(
    images: string,
    progress: (detail: string) => void,
    shutDown = (): Promise<void> => this.halt(),
  ): Promise<readonly NamespaceNode[]> {
    this.#rejectUnsupported();
    const mounts = checkedMounts(this.#options.settings?.mounts ?? savedMounts(this.#paths.root), this.#paths);
    await claimDirectories(this.#options.stateDirectory, 'lab', 'bin', 'cache');
    this.#rejectOtherKind();
    this.#rejectOtherControlPlane();
    await this.#network.check();
    await this.#requireRootfs(progress);
    await this.#installPrograms();
    const { runtime } = this;
    if (runtime === 'docker') await this.#docker.installPrograms(progress);
    const diskOf = ({ name }: Pick<NodeSpec, 'name'>): string =>
      path.join(this.#paths.root, 'nodes', name, 'var-lib', runtime);
    const digest = await (runtime === 'docker'
      ? this.#docker.prepare(images, progress)
      : this.#images.prepareFor(this.#wantedSpecs.map(diskOf), images, progress));
    // Mounts and network settings are applied at boot, so a change restarts the nodes. Their disks are kept.
    const hasOtherMounts = JSON.stringify(mounts) !== JSON.stringify(savedMounts(this.#paths.root));
    const needsRestart = this.#network.needsRestart || hasOtherMounts || this.#needsNewerSandbox;
    if (needsRestart && this.#sandboxPid !== undefined) await shutDown();
    if (this.#sandboxPid === undefined) await this.#startSandbox(images, mounts, progress);
    else await this.#network.repair(images, progress);
    const specs = this.#wantedSpecs;
    if (specs.length > this.#specs.length) await writeFile(this.#specsFile, JSON.stringify(specs));
    const hostLine = `${hostAddressOf(this.#addresses.gateway)} ${hostNames.join(' ')}\n`;
    const hosts = this.#specs.map((node) => `${node.ip} ${hostnameOfNode(node)}\n`).join('') + hostLine;
    await writeFile(path.join(this.#paths.root, 'hosts'), hosts);
    const restored = new RestoredImages(path.join(this.#paths.root, savedDirectory), this.#images.template, images);
    const boot = async (node: NamespaceNode): Promise<void> => {
      if (node.isUp) return node.repair(hosts);
      progress(`booting ${node.name}`);
      const disk = diskOf(node);
      if (runtime === 'docker') await this.#docker.seed(disk, digest);
      else await this.#images.seed(disk, digest, () => restored.templateFor(node.name, digest));
      await node.powerOn();
    };
    const nodes = this.nodes();
    await Promise.all(nodes.filter(isControlPlane).map(boot));
    for (const worker of nodes.filter((node) => !isControlPlane(node))) worker.waitFor(boot(worker));
    if (runtime === 'containerd') await keepSharedCache(this.#cache);
    return nodes;
  }

  /** A sandbox that release 1.36.0 started uses the host's tools, which may be too old to boot another node. */
  get #needsNewerSandbox(): boolean {
    const pid = this.#sandboxPid;
    if (pid === undefined || existsSync(`/proc/${pid}/root/.host`)) return false;
    return this.#wantedSpecs.some(({ name }) => nodePids(this.#paths.root, name) === undefined);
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

  /** Callers that supply their own images have not built the root filesystem. */
  async #requireRootfs(progress: (detail: string) => void): Promise<void> {
    if (existsSync(currentRootfs(this.#cache))) return;
    await buildRootfs({ cache: this.#cache, deployDirectory: this.#options.deployDirectory, progress });
  }

  async #installPrograms(): Promise<void> {
    if (!existsSync(this.#options.bundle))
      throw new ClusterError('missing-program', `${this.#options.bundle} does not exist`, 'install Coxswain again');
    await mkdir(this.#paths.bin, { recursive: true });
    const bundle = path.join(this.#paths.bin, 'coxswain.cjs');
    const commands = await provideNodeCommands(this.#cache, this.#options.bundle);
    // A build writes new files, so a hard link keeps what the nodes are running.
    await rm(`${bundle}.new`, { force: true });
    await linkOrCopy(commands.bundle, `${bundle}.new`);
    await rename(`${bundle}.new`, bundle);
    // rename does nothing if both names are links to the same file.
    await rm(`${bundle}.new`, { force: true });
    const programs = path.join(this.#paths.bin, 'programs');
    await removePath(`${programs}.new`);
    await mkdir(`${programs}.new`);
    for (const file of commands.files) await linkOrCopy(file, path.join(`${programs}.new`, path.basename(file)));
    await removePath(programs);
    await rename(`${programs}.new`, programs);
    for (const name of ['coxswain', 'kubeadm', 'kubelet', 'etcdutl', 'etcdctl', 'crictl'])
      await replaceFile(path.join(this.#paths.bin, name), startScript(this.#paths.bin, name), { mode: 0o755 });
    // Earlier releases linked the host's Node.js here.
    await rm(path.join(this.#paths.bin, 'node'), { force: true });
    const tools = [...systemTools, 'crun-rootless'].map(
      (name) => [name, path.join(this.#paths.scripts, 'tools', name)] as const,
    );
    for (const [name, target] of tools) {
      const tool = path.join(this.#paths.bin, name);
      await rm(tool, { force: true });
      await symlink(target, tool);
    }
  }

  async #startSandbox(images: string, mounts: readonly HostMount[], progress: (detail: string) => void): Promise<void> {
    progress('starting the sandbox');
    await mkdir(this.#paths.root, { recursive: true });
    await removeUnusedRootfs(this.#cache);
    try {
      await this.#network.start(images, () => this.#createNamespaces(mounts));
    } catch (err) {
      // Otherwise the next call would mistake the partly started sandbox for a working one.
      await this.#powerOff();
      throw err;
    }
  }

  async #createNamespaces(mounts: readonly HostMount[]): Promise<void> {
    await writeFile(path.join(this.#paths.root, 'host-port'), String(this.hostPort));
    const specs = this.#specs;
    if (this.quick !== undefined) await saveQuickFlags(this.#paths.root, this.quick);
    if (!existsSync(this.#specsFile)) await writeFile(path.join(this.#paths.root, creationFlagsFile), '[]');
    await writeFile(this.#specsFile, JSON.stringify(specs));
    await writeFile(path.join(this.#paths.root, 'runtime'), this.runtime);
    await saveMounts(this.#paths.root, mounts);
    await bootSandbox(this.#paths, this.#addresses);
  }

  /** The administrator's kubeconfig on the control plane node, at a path that processes in the sandbox can read. */
  get #adminFile(): string {
    const control = this.#specs.find(isControlPlane);
    const file = path.relative('/etc', this.quick === undefined ? adminFile : externalAdminFile);
    return path.join(this.#paths.root, 'nodes', control?.name ?? '', 'etc/upper', file);
  }

  async halt(): Promise<void> {
    await this.#powerOff();
    await cleanUpSandbox(this.#paths.root);
  }

  async down({ purge }: { readonly purge: boolean }): Promise<void> {
    const [{ stateDirectory }, scope] = [this.#options, purge ? 'everything' : 'nodes'] as const;
    await checkRemovable(stateDirectory, scope);
    await this.halt();
    await removeClusterFiles(stateDirectory, scope);
    if (purge) await removeEmpty(stateDirectory);
  }

  /** Kills all processes of the cluster. Disks are kept. */
  async #powerOff(): Promise<void> {
    this.#network.stop();
    await killSandbox(this.#paths.root);
  }
}

function onNetwork(specs: readonly NodeSpec[], neighbor: string): readonly NodeSpec[] {
  return specs.map((spec) => ({ ...spec, ip: addressOfNode(spec.name, neighbor) }));
}

/** The scripts are mounted into nodes only at their real path. */
function realPath(directory: string): string {
  return existsSync(directory) ? realpathSync(directory) : directory;
}

async function linkOrCopy(from: string, to: string): Promise<void> {
  await link(from, to).catch(() => copyFile(from, to));
}
