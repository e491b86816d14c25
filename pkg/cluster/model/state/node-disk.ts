/**
 * The layout of a node's disk, which is a directory of the host. Saved clusters contain these paths, so they cannot
 * change. Other modules name a file as the node sees it, and call `pathOnDisk`.
 */
import { existsSync, lstatSync, readdirSync } from 'node:fs';
import path from 'node:path';
import { StoredPath } from './stored-file.ts';

/** The files of the last boot, outside the node's file system. deploy/node/init-node.sh reads the first two. */
export const bootFiles = {
  fstab: new StoredPath('fstab'),
  settings: new StoredPath('boot.env'),
  log: new StoredPath('boot.log'),
  /** The node's first process, in the sandbox's PID namespace. */
  pid: new StoredPath('pid'),
};

export interface DiskOverlay {
  /** The mount point on the node. */
  readonly target: string;
  /** The directory in the root filesystem. */
  readonly lower: string;
  /** The directory of the disk that has the node's changes. */
  readonly upper: string;
  readonly work: string;
}

export const diskOverlays = {
  root: { target: '/', lower: '', upper: 'disk/%/upper', work: 'disk/%/work' },
  etc: { target: '/etc', lower: '/etc', upper: 'etc/upper', work: 'etc/work' },
  // Pod networks such as Flannel add their plugins here.
  cni: { target: '/opt/cni/bin', lower: '/usr/lib/cni', upper: 'cni/upper', work: 'cni/work' },
} as const satisfies Readonly<Record<string, DiskOverlay>>;

/** These are not overlays, so that the container runtime and pods can create their own overlays in them. */
export const plainDirectories = { 'var-lib': '/var/lib', 'var-log': '/var/log', mnt: '/mnt', srv: '/srv' };

/** The directories of a disk that must exist before its node boots. */
export const diskDirectories: readonly string[] = [
  ...Object.values(diskOverlays).flatMap(({ upper, work }) => [upper, work]),
  ...['mnt', 'srv', 'var-lib/kubelet', 'var-lib/cni', 'var-log/pods'],
];

/** containerd's root, relative to the disk. */
export const containerdRootOnDisk = 'var-lib/containerd';

const mountsOfDisk: Readonly<Record<string, string>> = {
  ...plainDirectories,
  [diskOverlays.etc.upper]: diskOverlays.etc.target,
  [diskOverlays.cni.upper]: diskOverlays.cni.target,
};

/**
 * Returns where a disk stores the file that its node sees at the absolute path `file`. A file of the root filesystem is
 * there only if the node has changed it. Symbolic links are not resolved.
 */
export function pathOnDisk(disk: string, file: string): string {
  for (const [source, target] of Object.entries(mountsOfDisk)) {
    if (`${file}/`.startsWith(`${target}/`)) return path.join(disk, source, file.slice(target.length));
  }
  return path.join(disk, diskOverlays.root.upper, file);
}

/** Reverses `pathOnDisk` for a path that is relative to a disk. Returns undefined for what the node does not see. */
export function pathOnNode(entry: string): string | undefined {
  const source = Object.keys(mountsOfDisk).find((directory) => `${entry}/`.startsWith(`${directory}/`));
  if (source !== undefined) return `${mountsOfDisk[source]}${entry.slice(source.length)}`;
  const { upper } = diskOverlays.root;
  return entry.startsWith(`${upper}/`) ? entry.slice(upper.length) : undefined;
}

const checkpointsName = 'coxswain-checkpoints';

/** The directories in which a node keeps its part of the checkpoints. A saved cluster does not include them. */
export const checkpointPaths = {
  objects: `/var/lib/${checkpointsName}/objects`,
  volumes: `/var/lib/${checkpointsName}/volumes`,
} as const;

/** The volumes of a kind cluster, as its nodes see them. deploy/node/init-node.sh makes this mount. */
export const kindVolumes = { source: '/var/lib/local-path-provisioner', mountPoint: '/var/local-path-provisioner' };

/**
 * Lists the paths below `nodes` that a copy includes. Names are in Latin-1, which preserves bytes that are not UTF-8.
 * containerd's data is left out. So are the IP address allocations of its pods, which nothing would ever release.
 */
export function persistentPaths(nodes: string): readonly string[] {
  const onHost = (name: string): Buffer => Buffer.concat([Buffer.from(`${nodes}/`), Buffer.from(name, 'latin1')]);
  const exists = (name: string): boolean => lstatSync(onHost(name), { throwIfNoEntry: false }) !== undefined;
  const list = (name: string): readonly string[] =>
    existsSync(onHost(`${name}/`)) ? readdirSync(onHost(name), 'latin1').map((entry) => path.join(name, entry)) : [];
  const except = (names: readonly string[], excluded: readonly string[]): readonly string[] =>
    names.filter((name) => !excluded.includes(path.basename(name)));
  return list('.').flatMap((node) => [
    ...[`${node}/etc`, `${node}/cni`, ...list(`${node}/disk`)].map((overlay) => `${overlay}/upper`).filter(exists),
    ...['mnt', 'srv', 'home', 'root', 'var-log'].map((name) => `${node}/${name}`).filter(exists),
    ...except(list(`${node}/etc`), ['upper', 'work']),
    ...except(list(`${node}/var-lib`), ['containerd', 'containerd.images', 'cni', checkpointsName]),
  ]);
}

/**
 * Paths in a node's directory that the host creates, replaces, removes, reads or mounts from outside the node. A
 * symbolic link there could point to the host's own files. Extend this list when a driver starts to use another path.
 * The parent of each path must match too.
 */
const usedByHost: readonly RegExp[] = [
  /^[^/]*$/,
  /^(etc|cni)\/[^/]+$/,
  /^disk(\/[^/]+){1,2}$/,
  /^disk\/%\/upper\/(dev|etc|mnt|proc|run|srv|sys|var(\/(lib|log))?|opt(\/cni(\/bin)?)?)$/,
  /^etc\/upper\/(containerd|keepalived|docker|coxswain)(\/|$)/,
  /^etc\/upper\/(kubernetes(\/(lab-)?admin\.conf)?|ssl(\/certs)?)$/,
  /^var-lib\/((containerd|docker)(\.images)?|cni|root|kubelet(\/(config\.yaml|saved-at))?)$/,
  /^var-log\/pods$/,
];
/** Saved clusters omit the runtime's data, but a later save reads images from it. */
const runtimeData = /^var-lib\/(containerd|docker)\//;

/** Reports whether the host uses this path, which is relative to a disk, to boot the node. */
export function isUsedAtBoot(entry: string): boolean {
  return usedByHost.some((pattern) => pattern.test(entry));
}

/** Reports whether a directory that is used at boot can have entries that are used too. */
export function hasEntriesUsedAtBoot(directory: string): boolean {
  return /^($|etc|cni|disk|var-log$|var-lib(\/kubelet)?$)/.test(directory);
}

/**
 * Reports whether the host uses this path below `sandbox/nodes`. A saved cluster may have only a file or directory
 * there.
 */
export function isUsedByHost(file: string): boolean {
  const entry = file.split('/').slice(1).join('/');
  return runtimeData.test(entry) || isUsedAtBoot(entry);
}
