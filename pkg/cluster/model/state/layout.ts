/**
 * Every path that Coxswain writes in a state directory and in the user's cache. Either can be any directory, including
 * one in which the user has a `bin`, `cache` or `sandbox`, so host/removal.ts removes only what is declared here.
 */
import path from 'node:path';
import { advice, coxswain } from '../../../base/advice.ts';
import { isTemporaryName } from '../../../base/files/replace-file.ts';
import type { HostMount } from '../config/cluster-settings.ts';
import type { PortMapping } from '../config/port-mappings.ts';
import type { ForwardedPort, RequestedPort } from '../contracts/node.ts';
import type { NodeSpec } from '../contracts/topology.ts';
import { isLockName } from './cluster-lock.ts';
import * as formats from './formats.ts';
import { StoredFile, StoredPath } from './stored-file.ts';

const { listFormat, textFormat } = formats;
const restoreOrDelete = advice`restore the file, or remove the cluster with ${coxswain('delete')}`;

/** Where the Makefile and `startCluster()` keep their cluster. */
export const defaultStateDirectory = '.coxswain';

/** The files of a state directory that are removed with the nodes. */
export const transientFiles = {
  /** Exists while the pods of the cluster are being stopped. */
  stopping: new StoredPath('coxswain-stopping'),
  kubectlCache: new StoredPath('kubectl-cache'),
};

/** The files of the process that serves the ports of a Docker cluster. They are removed when its container stops. */
export const forwarderFiles = {
  pid: new StoredPath('docker-forward.pid'),
  log: new StoredPath('docker-forward.log'),
  rotatedLog: new StoredPath('docker-forward.log.1'),
  ports: new StoredFile('docker-forward.ports.json', listFormat<ForwardedPort>('kind')),
  kubeconfig: new StoredFile('docker-forward.kubeconfig', textFormat, { isPrivate: true }),
  addresses: new StoredFile('docker-forward.nodes', textFormat),
  buildSocket: new StoredPath('docker-forward.sock'),
  /** The loopback ports that the user allows, and those of them that the process has opened. Commas separate them. */
  allowedPorts: new StoredFile('docker-forward.allowed', textFormat),
  openPorts: new StoredFile('docker-forward.open', textFormat),
  /** Like the sandbox's. Only a Linux host has it. */
  apiSocket: new StoredPath('docker-forward.api.sock'),
};

/** The files that outlive the nodes. The prefix keeps them from colliding with the user's. */
export const stateFiles = {
  /** Flags and the URLs of mirrors can contain credentials. */
  record: new StoredFile('coxswain-cluster.json', formats.recordFormat, { isPrivate: true, fix: restoreOrDelete }),
  /** The user may edit it, so Coxswain never connects with it. */
  kubeconfig: new StoredFile('kubeconfig', textFormat, { isPrivate: true }),
  /** The kubeconfig with which Coxswain connects. It is removed with the record. */
  connection: new StoredFile('coxswain-connection.yaml', formats.connectionFormat, { isPrivate: true }),
  /** It can also have the user's rules. Coxswain's are removed with the images. */
  gitIgnore: new StoredPath('.gitignore'),
  /** The port forwarder watches this file, so mappings change without a restart. It is removed with the record. */
  portMappings: new StoredFile('coxswain-ports.json', listFormat<PortMapping>('node')),
  /** Commands append to it without a lock, and the port forwarder watches it. It is removed with the record. */
  requestedPorts: new StoredFile('coxswain-requested-ports.jsonl', formats.linesFormat<RequestedPort>('service')),
  /** The port forwarders of the user's other clusters avoid these ports. It is removed with the record. */
  portClaims: new StoredFile('coxswain-port-claims.json', listFormat<formats.PortClaim>('id')),
  /** Copies of the files that component flags name, under their percent-encoded paths. Removed with the record. */
  flagFiles: new StoredPath('coxswain-flag-files'),
  /** Removed with the cluster's containers. */
  engine: new StoredFile('coxswain-engine.json', formats.engineFormat, {
    fix: 'remove the file, and select the Docker context of the cluster',
  }),
  /** Removed with the cluster's virtual machines, as are the next two. */
  vms: new StoredFile('coxswain-vms.json', formats.vmsFormat, {
    fix: 'remove the file, and destroy the VMs with "vagrant destroy"',
  }),
  /** Vagrant's data directory, with the IDs and keys of the VMs. */
  vagrantData: new StoredPath('coxswain-vagrant'),
  sshConfig: new StoredFile('vagrant-ssh-config', textFormat, { isPrivate: true }),
};

/** The entries of the sandbox's directory. */
export const sandboxFiles = {
  // These describe the nodes' disks.
  nodes: new StoredPath('nodes'),
  /** Written last, because it marks the cluster as existing. */
  nodeList: new StoredFile('nodes.json', listFormat<NodeSpec>('ip'), { fix: restoreOrDelete }),
  // Each boot derives the next two from the record, for the sandbox's processes and to recover a lost record.
  /** The flags of `coxswain single-node`. Only a quick cluster has them. */
  quickFlags: new StoredFile('quick.json', listFormat<string>(), { fix: restoreOrDelete }),
  runtime: new StoredFile('runtime', formats.runtimeFormat),
  /** The saved cluster that this one was restored from. */
  saved: new StoredPath('saved'),
  /** The file that a save or a fork is writing. */
  saving: new StoredPath('saving'),
  /** The builds that have lost their tags, but that pods still need. */
  replacedImages: new StoredPath('replaced-images'),
  /** The image names of the checkpoints, and links to the blobs of the loaded images. */
  checkpointImages: new StoredPath('checkpoint-images'),
  /** The unpacked image layers to which the nodes have symbolic links. */
  sharedLayers: new StoredPath('layers'),
  /** A containerd root with the built-in images, from which new nodes and the next template are seeded. */
  builtInTemplate: new StoredPath('built-in-template'),
  /** A containerd root with the loaded and restored images, from which new nodes are seeded. */
  nodeTemplate: new StoredPath('node-template'),
  localRegistry: new StoredPath('local-registry'),
  /** It persists, so that an open browser tab reconnects after a restart. */
  dashboard: new StoredFile('dashboard.json', formats.dashboardFormat, { isPrivate: true }),
  /** Exists while the user wants a tunnel, and names its link. The tunnel's process exits when it is removed. */
  tunnel: new StoredFile('tunnel', textFormat),
  /** When the last sync of the cluster's files began, in milliseconds. Older changes are on the disk. */
  synced: new StoredFile('synced', textFormat),

  // These have the settings of the last boot. If the record has others, the next start reboots the nodes.
  hostPort: new StoredFile('host-port', formats.portFormat),
  mounts: new StoredFile('mounts.json', listFormat<HostMount>('hostPath')),
  registry: new StoredFile('registry.json', formats.registryFormat, { isPrivate: true }),

  // These describe the running processes, and mean nothing after a reboot of the host.
  cgroup: new StoredPath('cgroup'),
  pid: new StoredPath('pid'),
  ready: new StoredPath('ready'),
  fstab: new StoredPath('fstab'),
  hosts: new StoredPath('hosts'),
  uplinkPid: new StoredPath('uplink.pid'),
  /** Leads the user's other clusters, and the containers on kind's network, to the API server. */
  apiSocket: new StoredPath('api.sock'),
  ports: new StoredFile('ports.json', listFormat<ForwardedPort>('kind')),
  /** Says why pods have no outbound access, although the cluster is not offline. */
  networkNotice: new StoredFile('network-notice', textFormat),
};

/** The processes of a sandbox that have a log. */
export const sandboxLogs = ['sandbox', 'forward', 'uplink'] as const;
export type SandboxLog = (typeof sandboxLogs)[number];
export const sandboxLog = (root: string, name: SandboxLog): string => path.join(root, `${name}.log`);

/** The entries of the directory that is on every node's PATH. */
export const binFiles = {
  bundle: new StoredPath('coxswain.cjs'),
  /** The bundles of single commands. */
  programs: new StoredPath('programs'),
  /** The cluster's copy of deploy/node. */
  scripts: new StoredPath('scripts'),
  /** The CNI plugins that nodes get in addition to those of the root filesystem. */
  cniPlugins: new StoredPath('cni-plugins'),
};
/** The commands there that work with the services of deploy/node. */
export const serviceCommands = ['systemctl', 'journalctl'];
/** The commands there that run the bundle. */
export const bundleCommands = ['coxswain', 'kubeadm', 'kubelet', 'etcdutl', 'etcdctl', 'crictl', ...serviceCommands];
/** The tool that marks the directory as a cluster's. */
export const markerTool = 'crun-rootless';
/** The commands there that are links to deploy/node/tools. */
export const toolCommands = [markerTool, ...'crun service poweroff halt shutdown sudo'.split(' ')];

/** The build outputs in a cluster's cache that any user can use. */
const portableBuilds = {
  /** A symbolic link to the directory `rootfs-ID` that nodes boot from. */
  rootfs: new StoredPath('rootfs'),
  debs: new StoredPath('debs'),
  /** The OCI layout of the built-in and loaded images. */
  layout: new StoredPath('layout'),
  baseLayer: new StoredPath('coxswain-base.tar.gz'),
};
/** The unpacked images, whose owners depend on the user's ID maps, and the file that marks the build as complete. */
const unpackedBuilds = { containerd: new StoredPath('containerd'), state: new StoredPath('state') };

/** Only a cache that refers to the user's tree store has these symbolic links. */
const referenceOnlyBuilds = {
  treeStore: new StoredPath('tree-store'),
  sharedTemplate: new StoredPath('shared-template'),
};

export const cacheFiles = {
  ...referenceOnlyBuilds,
  ...portableBuilds,
  ...unpackedBuilds,
  dockerPrograms: new StoredPath('node-docker'),
  dockerImages: new StoredPath('docker-images'),
  nodeImage: new StoredPath('node.tar'),
  packagedImages: new StoredPath('images.new'),
  /** The programs and sockets of the build engine. builder/build-cache.ts declares its entries. */
  builder: new StoredPath('builder'),
};

/** Each command that is changing the cluster's images has a directory in the cache whose name starts with this. */
export const imageChangePrefix = 'image-change-';

/** Returns a pattern for the names of these paths, and for `others`, which are patterns themselves. */
function namesOf(paths: Readonly<Record<string, StoredPath>>, ...others: readonly string[]): RegExp {
  const names = Object.values(paths).map(({ name }) => name.replaceAll('.', '\\.'));
  return new RegExp(`^(${[...names, ...others].join('|')})$`);
}

const generatedBuilds = ['commands-\\w+', '.+\\.inputs', 'busybox-.+'];
export const portableBuildNames = namesOf(portableBuilds, ...generatedBuilds);
export const unpackedBuildNames = namesOf({ ...unpackedBuilds, ...referenceOnlyBuilds });
export const referenceOnlyNames = namesOf(referenceOnlyBuilds);

export interface OwnedDirectory {
  readonly path: StoredPath;
  /** The entries that the cluster writes. */
  readonly names: RegExp;
  /** Entries that only a cluster creates, and that mark the directory as its own. They are written first. */
  readonly markers: RegExp;
}

/** The subdirectories of a state directory. */
export const ownedDirectories = {
  sandbox: {
    path: new StoredPath('sandbox'),
    names: namesOf(sandboxFiles, `(${sandboxLogs.join('|')})\\.log(\\.1)?`),
    markers: /^(cgroup|host-port)$/,
  },
  bin: {
    path: new StoredPath('bin'),
    names: namesOf(binFiles, ...bundleCommands, ...toolCommands, 'docker(d|-proxy|-init)?'),
    markers: new RegExp(`^(coxswain\\.cjs|${markerTool})$`),
  },
  cache: {
    path: new StoredPath('cache'),
    names: namesOf(cacheFiles, ...generatedBuilds, 'rootfs-\\w+|\\.build-\\w+', `${imageChangePrefix}[\\w-]+`),
    markers: /^(debs|layout)$/,
  },
} as const satisfies Readonly<Record<string, OwnedDirectory>>;

export type DirectoryName = keyof typeof ownedDirectories;

/** Returns the sandbox's directory, which functions call `root`. */
export const sandboxOf = (stateDirectory: string): string => ownedDirectories.sandbox.path.pathIn(stateDirectory);
export const binOf = (stateDirectory: string): string => ownedDirectories.bin.path.pathIn(stateDirectory);
export const cacheOf = (stateDirectory: string): string => ownedDirectories.cache.path.pathIn(stateDirectory);
export const ownedDirectoriesOf = (stateDirectory: string): readonly string[] =>
  Object.values(ownedDirectories).map((directory) => directory.path.pathIn(stateDirectory));
export const layoutOf = (stateDirectory: string): string => cacheFiles.layout.pathIn(cacheOf(stateDirectory));
export const kubeconfigOf = (stateDirectory: string): string => stateFiles.kubeconfig.pathIn(stateDirectory);
/** Returns the directory that has a node's disk. */
export const nodeDirectory = (root: string, name: string): string => path.join(sandboxFiles.nodes.pathIn(root), name);

/** The entries of the user's cache. deploy/build/share.sh writes the lock and the clients. */
export const userCacheFiles = {
  images: new StoredPath('images'),
  releases: new StoredPath('releases'),
  downloads: new StoredPath('downloads'),
  layers: new StoredPath('layers'),
  buildPrograms: new StoredPath('buildkit'),
};
/** Also in the user's cache. Engines may be running on these, so only builder/store removes them. */
export const buildStores = new StoredPath('builds');
/** In the user's data directory. Clusters may be running on these, so only host/tree-store.ts removes them. */
export const treeStore = new StoredPath('trees');
/** A read-only installation unpacks itself into a directory that is named by its hash. */
export const userCacheNames = namesOf(userCacheFiles, 'lock', 'clients', '(envtest-)?[0-9a-f]{12}');

/** If a killed process left `entry` while it was replacing another entry, returns the name of that one. */
export function targetOfTemporary(entry: string): string | undefined {
  if (isTemporaryName(entry)) return entry.slice(1).replace(/\.\d+-\d+-\d+\.tmp$/, '');
  return /^(.+)\.(new|former)(-\d+)?$/.exec(entry)?.[1];
}

/** Whether a pattern has the name of this entry, or of the entry that it was to replace. */
export function isDeclared(names: RegExp, entry: string): boolean {
  return names.test(entry) || names.test(targetOfTemporary(entry) ?? entry);
}

const replacedFiles = [namesOf(stateFiles), namesOf(forwarderFiles)];

/** Whether an entry of a state directory is removed with the nodes. */
export function isTransient(entry: string): boolean {
  const isLeftover = isTemporaryName(entry) && replacedFiles.some((names) => isDeclared(names, entry));
  return isLeftover || namesOf(transientFiles).test(entry) || /^cache\.(new|former)-\d+$/.test(entry);
}

/** Whether Coxswain writes an entry with this name directly in a state directory. `ownedDirectories` do not count. */
export function isStateEntry(entry: string): boolean {
  return isLockName(entry) || isTransient(entry) || replacedFiles.some((names) => isDeclared(names, entry));
}
