import { lstatSync, readlinkSync, statSync } from 'node:fs';
import path from 'node:path';
import type { HostMount } from '../../model/config/cluster-settings.ts';
import { atimeOptions } from '../../host/atime-options.ts';
import { cgroupRoot, isUnified } from '../../host/cgroups.ts';
import { listDirectory } from '../../host/proc.ts';
import { diskOverlays, plainDirectories, type DiskOverlay } from '../../model/state/node-disk.ts';

/** One line of an fstab. */
export type Mount = readonly [source: string, target: string, type: string, options: string];

/** The cgroup file systems that a sandbox or a node mounts. */
export type CgroupLayout =
  /** The process may not create cgroups, and gets a read-only cgroup v2. */
  | { readonly version: 'none' }
  | { readonly version: 'v2' }
  /** systemd mounts some controllers together, and creates a symbolic link for each of them. */
  | {
      readonly version: 'v1';
      readonly hierarchies: readonly string[];
      readonly links: ReadonlyMap<string, string>;
      readonly isReadOnly?: true;
    };

/** The node's root directory until it calls pivot_root. */
const newRoot = '/run/disk';
// The node's directory and the root filesystem are mounted here first, because a path in an overlay's options cannot
// contain a comma or a colon.
const diskMount = '/run/own';
const rootfsMount = '/run/rootfs';

export function encodeFstab(mounts: readonly Mount[]): string {
  const escape = (field: string): string =>
    field.replace(/[\\ \t\n]/g, (character) => `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`);
  return mounts.map((fields) => `${fields.map(escape).join(' ')} 0 0\n`).join('');
}

/** Reads the layout of the cgroup file systems that are mounted at `root`. */
export function readCgroupLayout(root: string): CgroupLayout {
  if (isUnified(root)) return { version: 'v2' };
  const entries = listDirectory(root).map((name) => ({ name, stats: lstatSync(path.join(root, name)) }));
  const links = entries.filter(({ stats }) => stats.isSymbolicLink());
  return {
    version: 'v1',
    hierarchies: entries.filter(({ stats }) => stats.isDirectory()).map(({ name }) => name),
    links: new Map(links.map(({ name }) => [name, readlinkSync(path.join(root, name))])),
  };
}

/**
 * Returns the layout for a process that may not create cgroups. Its containers read their limits from files that the
 * kubelet mounts over those of the host's controllers, so it needs the host's version.
 */
export function readOnlyCgroupLayout(root: string): CgroupLayout {
  const layout = readCgroupLayout(root);
  if (layout.version !== 'v1' || !layout.hierarchies.includes('memory')) return { version: 'none' };
  const hierarchies = layout.hierarchies.filter((name) => /^(cpu|memory$|pids$)/.test(name));
  const links = new Map(layout.links.entries().filter(([, target]) => hierarchies.includes(target)));
  return { version: 'v1', hierarchies, links, isReadOnly: true };
}

function cgroupMounts(name: string, layout: CgroupLayout): readonly Mount[] {
  // Container runtimes expect a cgroup file system, even one that they cannot use.
  if (layout.version === 'none') return [[name, cgroupRoot, 'cgroup2', 'ro']];
  if (layout.version === 'v2') return [['cgroup2', cgroupRoot, 'cgroup2', 'defaults']];
  const hierarchies = layout.hierarchies.map((hierarchy): Mount => {
    const target = `${cgroupRoot}/${hierarchy}`;
    if (hierarchy === 'unified') return ['cgroup2', target, 'cgroup2', 'X-mount.mkdir'];
    const controllers = hierarchy === 'systemd' ? 'none,name=systemd' : hierarchy;
    return ['cgroup', target, 'cgroup', `${controllers},X-mount.mkdir${layout.isReadOnly ? ',ro' : ''}`];
  });
  return [[name, cgroupRoot, 'tmpfs', 'mode=755'], ...hierarchies];
}

/**
 * Returns /proc, /run, /sys and the cgroups. `mount -a` skips a mount whose source and target exist already, so `name`
 * is used as the source to tell a node's file systems from the sandbox's.
 */
export function systemMounts(name: string, cgroups: CgroupLayout): readonly Mount[] {
  return [
    [name, '/proc', 'proc', `nosuid,nodev,noexec,${atimeOptions('proc')}`],
    [name, '/run', 'tmpfs', 'mode=755'],
    [name, '/sys', 'sysfs', atimeOptions('sysfs')],
    ...cgroupMounts(name, cgroups),
  ];
}

export interface NodeDisk {
  readonly name: string;
  /** The node's directory, which holds everything that survives a power-off. */
  readonly directory: string;
  readonly rootfs: string;
  readonly cgroups: CgroupLayout;
  readonly inUserNamespace: boolean;
  /** Skips all syncs. Unmounting any other overlay syncs the whole file system below it. */
  readonly isVolatile?: boolean;
}

/** Returns the mounts that assemble a node's file system at `newRoot`. */
export function nodeMounts(disk: NodeDisk): readonly Mount[] {
  const { name, directory, rootfs, cgroups, inUserNamespace, isVolatile = false } = disk;
  const overlay = ({ target, lower, upper, work }: DiskOverlay): Mount => {
    const options = [
      `lowerdir=${rootfsMount}${lower}`,
      `upperdir=${diskMount}/${upper}`,
      `workdir=${diskMount}/${work}`,
    ];
    if (inUserNamespace) options.push('userxattr');
    if (isVolatile) options.push('volatile');
    if (target === '/') options.push('X-mount.mkdir');
    return ['overlay', target, 'overlay', options.join(',')];
  };
  const bind = (source: string, target: string): Mount => [source, target, 'none', 'bind'];
  const inNode: readonly Mount[] = [
    overlay(diskOverlays.root),
    ['/dev', '/dev', 'none', 'rbind,rprivate'],
    overlay(diskOverlays.etc),
    overlay(diskOverlays.cni),
    ...Object.entries(plainDirectories).map(([source, target]) => bind(`${diskMount}/${source}`, target)),
    ...systemMounts(name, cgroups),
  ];
  return [
    [directory, diskMount, 'none', 'bind,private,X-mount.mkdir'],
    [`${rootfs}/.`, rootfsMount, 'none', 'bind,ro,X-mount.mkdir'],
    ...inNode.map(([source, target, type, options]): Mount => [source, `${newRoot}${target}`, type, options]),
  ];
}

/** A node starts with mounts that receive those of the host. */
export function shareOptions({ readOnly, followsHost }: HostMount): string {
  return ['rbind', ...(readOnly ? ['ro=recursive'] : []), ...(followsHost ? [] : ['rprivate'])].join();
}

/** The sandbox has its own /run and /usr, and sees the host's root at /.host. */
export function hostMountPaths(mounts: readonly HostMount[]): readonly HostMount[] {
  return mounts.map((mount) => ({ ...mount, hostPath: `/.host${mount.hostPath}` }));
}

/** Returns read-only mounts, at the same paths as on the host, for those of the directories that exist. */
export function readOnlyPaths(directories: readonly string[]): readonly HostMount[] {
  return directories
    .filter((directory) => statSync(directory, { throwIfNoEntry: false })?.isDirectory())
    .map((directory) => ({ hostPath: directory, nodePath: directory, readOnly: true }));
}
