/** Checks the settings that name paths of the host, and decides what happens after such a path has gone. */
import { existsSync, statSync } from 'node:fs';
import { mkdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { advice, type Advice, coxswain, setting } from '../../base/advice.ts';
import { OptionError } from '../../base/option-error.ts';
import { replaceFile } from '../../base/files/replace-file.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { isAtOrBelow, mountsOfNode, shareNode, type HostMount } from '../model/config/cluster-settings.ts';
import type { ComponentArg } from '../model/config/component-settings.ts';
import type { ClusterConfig, ClusterSpec } from '../model/settings/cluster-spec.ts';
import { errorMessage } from '../../base/errors.ts';
import { removeEmpty } from './removal.ts';
import { hasRecord } from '../model/state/cluster-record.ts';
import { stateFiles } from '../model/state/layout.ts';

/** A file that a component reads when it starts, such as an audit policy. */
interface FlagFile {
  readonly arg: ComponentArg;
  readonly nodePath: string;
  /** The innermost mount that contains the file. */
  readonly mount: HostMount | undefined;
  readonly hostPath: string | undefined;
}

/** The flags that name a file to read. Others with such a name are written, or optional. */
const inputFlag = /^(?!log-|lock-|boot-id-|machine-id-)(.*-)?(file|config|kubeconfig)$/;
/** Nodes have files of their own here. */
const nodeDirectories =
  /^\/(etc\/(kubernetes\/(pki\/|[^/]+\.conf$)|ssl\/|pki\/|ca-cert)|var\/(lib|run)\/|(usr|run|dev|proc)\/)/;

function innermost<T>(items: readonly T[], pathOf: (item: T) => string, file: string): T | undefined {
  const around = items.filter((item) => isAtOrBelow(file, pathOf(item)));
  return around.sort((a, b) => pathOf(b).length - pathOf(a).length)[0];
}

export function flagFiles({ extraArgs = [], extraVolumes = [], mounts = [] }: ClusterSpec): readonly FlagFile[] {
  return extraArgs
    .filter(({ name, value }) => inputFlag.test(name) && value.startsWith('/'))
    .map((arg) => {
      const file = path.posix.normalize(arg.value);
      const volumes = extraVolumes.filter(({ component }) => component === arg.component);
      const volume = innermost(volumes, ({ mountPath }) => mountPath, file);
      const nodePath = volume === undefined ? file : volume.hostPath + file.slice(volume.mountPath.length);
      const mount = innermost(mountsOfNode(mounts, arg.node ?? 'm-k8s'), (each) => each.nodePath, nodePath);
      return {
        arg,
        nodePath,
        mount,
        hostPath: mount && path.join(mount.hostPath, nodePath.slice(mount.nodePath.length)),
      };
    });
}

const flagOf = ({ component, name, value }: ComponentArg): string => `${component}'s --${name}=${value}`;
const isThere = (file: string | undefined): file is string => file !== undefined && existsSync(file);
const isDirectory = (file: string): boolean => statSync(file, { throwIfNoEntry: false })?.isDirectory() === true;

/** Throws an OptionError for a flag of a new cluster whose file the component would not find. */
export function checkFlagFiles(spec: ClusterSpec): void {
  for (const { arg, nodePath, hostPath } of flagFiles(spec)) {
    const hasNoMounts = spec.quick !== true && (arg.component === 'etcd' || arg.component === 'kube-proxy');
    if (hasNoMounts && !nodeDirectories.test(nodePath))
      throw new OptionError(`${flagOf(arg)} cannot be read, because that pod gets no mounts; omit the flag`);
    if (hostPath !== undefined && !existsSync(hostPath))
      throw new OptionError(`${flagOf(arg)} refers to ${hostPath}, which does not exist on this host; create it first`);
    if (hostPath === undefined && !nodeDirectories.test(nodePath))
      throw new OptionError(
        advice`${flagOf(arg)} is not a file on the nodes; mount it with ${setting('mount')} FILE:${nodePath}:ro`,
      );
  }
}

/** Directories of every node that a mount may replace. */
const emptyDirectories = ['/tmp', '/mnt', '/srv', '/home', '/root', '/media', '/var/tmp'];

/** Throws an OptionError for a mount that can have no mount point. */
export function checkMountPoints(mounts: readonly HostMount[]): void {
  for (const mount of mounts) {
    const { hostPath, nodePath } = mount;
    const fail = (why: string): never => {
      throw new OptionError(advice`${setting('mount')}: cannot mount ${hostPath} at ${nodePath}: ${why}`);
    };
    if (!isDirectory(hostPath) && emptyDirectories.includes(nodePath))
      fail(`that is a directory; use ${nodePath}/${path.basename(hostPath)}`);
    const outer = innermost(
      mounts.filter((other) => other !== mount && shareNode(other, mount)),
      (other) => other.nodePath,
      nodePath,
    );
    if (outer === undefined) continue;
    const point = path.join(outer.hostPath, nodePath.slice(outer.nodePath.length));
    if (!isDirectory(outer.hostPath)) fail(`${outer.nodePath} is a mounted file; choose another path on the nodes`);
    if (existsSync(point) && isDirectory(point) !== isDirectory(hostPath))
      fail(`it would cover ${point}, and only one of them is a directory; choose another path on the nodes`);
    if (!existsSync(point) && outer.readOnly) fail(`${outer.nodePath} is read-only; create ${point} first`);
  }
}

export interface UsableSettings<Spec> {
  readonly spec: Spec;
  readonly warnings: readonly Advice[];
}

const remountFix = advice`restore it, or replace the mounts with ${coxswain('start', '--mount=none')} or another ${setting('mount')}`;

function lostFileError({ arg, hostPath }: FlagFile): ClusterError {
  return new ClusterError('bad-file', `${flagOf(arg)} needs ${hostPath}, which no longer exists`, remountFix);
}

function lostMountError({ hostPath, nodePath }: HostMount): ClusterError {
  return new ClusterError('bad-file', `cannot mount ${hostPath} at ${nodePath}: it no longer exists`, remountFix);
}

/** Without a mount, pods would write to a node's disk, where the mount hides their files when it is back. */
export function requireMountSources(spec: ClusterSpec): void {
  const mount = spec.mounts?.find(({ hostPath }) => !existsSync(hostPath));
  if (mount !== undefined) throw lostMountError(mount);
  const file = flagFiles(spec).find(({ hostPath }) => hostPath !== undefined && !existsSync(hostPath));
  if (file !== undefined) throw lostFileError(file);
}

const copyOf = (stateDirectory: string, { nodePath }: FlagFile): string =>
  path.join(stateFiles.flagFiles.pathIn(stateDirectory), encodeURIComponent(nodePath));

/** Returns the settings without the CAs that have gone. */
export function withoutGoneCas<Spec extends ClusterSpec>(spec: Spec): UsableSettings<Spec> {
  const gone = spec.caFiles?.filter((file) => !existsSync(file)) ?? [];
  return {
    spec: { ...spec, caFiles: spec.caFiles?.filter((file) => !gone.includes(file)) },
    warnings: gone.map(
      (file) =>
        advice`${file} no longer exists, so nodes do not trust it; ${coxswain('start', '--ca=none')} clears the list`,
    ),
  };
}

/**
 * Returns the settings without the CAs that have gone, and with a copy of each file that a flag names and that is not
 * mounted: without its encryption or authorization settings, a component would lose data or expose it.
 */
export function withoutGonePaths<Spec extends ClusterSpec>(stored: Spec, stateDirectory: string): UsableSettings<Spec> {
  const { spec, warnings } = withoutGoneCas(stored);
  // A copy can replace the mount of a single file, but not that of a directory.
  const needsCopy = ({ mount, hostPath }: FlagFile): boolean => mount?.hostPath === hostPath && !isThere(hostPath);
  const copied = flagFiles(spec).filter((file) => needsCopy(file) && existsSync(copyOf(stateDirectory, file)));
  const copies = new Map<string, HostMount>();
  for (const file of copied) {
    copies.set(file.nodePath, { hostPath: copyOf(stateDirectory, file), nodePath: file.nodePath, readOnly: true });
  }
  const remaining = spec.mounts?.filter((mount) => !copied.some((file) => file.mount === mount));
  return {
    spec: { ...spec, mounts: remaining && [...remaining, ...copies.values()] },
    warnings: [...warnings, ...copied.map(({ arg }) => `${flagOf(arg)} uses a copy of the file from an earlier start`)],
  };
}

/** A configuration file is far smaller. */
const copyBytesMax = 4 * 2 ** 20;

/** Copies the files that flags name, for `withoutGonePaths`. */
export async function copyFlagFiles(spec: ClusterSpec, stateDirectory: string): Promise<void> {
  for (const file of flagFiles(spec)) {
    const stats = isThere(file.hostPath) ? statSync(file.hostPath) : undefined;
    if (file.hostPath === undefined || stats?.isFile() !== true || stats.size > copyBytesMax) continue;
    await mkdir(stateFiles.flagFiles.pathIn(stateDirectory), { recursive: true, mode: 0o700 });
    await replaceFile(copyOf(stateDirectory, file), await readFile(file.hostPath), { mode: 0o600 });
  }
}

/** Creates the missing directories that a kind file mounts. If `start` fails, it removes those that are still empty. */
export async function withMountedDirectories<T>(
  config: Pick<ClusterConfig, 'directories'>,
  stateDirectory: string,
  start: () => Promise<T>,
): Promise<T> {
  // A directory that an existing cluster has lost may be on a disk that is unplugged.
  const record = stateFiles.record.readUnlessDamaged(stateDirectory);
  const mounted = record?.isComplete === true ? (record.spec.mounts ?? []) : [];
  const isNew = (directory: string): boolean => !mounted.some(({ hostPath }) => hostPath === directory);
  const directories = (config.directories ?? []).filter(isNew);
  try {
    for (const directory of directories)
      await mkdir(directory, { recursive: true }).catch((cause: unknown) => {
        const fix = 'create it, or change its hostPath in extraMounts';
        throw new ClusterError('bad-file', `cannot create ${directory}: ${errorMessage(cause)}`, fix, { cause });
      });
    return await start();
  } catch (err) {
    // The nodes of a cluster that outlives the failure have them mounted.
    if (hasRecord(stateDirectory)) throw err;
    for (const directory of directories) await removeEmpty(directory);
    throw err;
  }
}
