import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { mkdtemp, realpath, rmdir, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { ifMissing } from '../../base/errors.ts';
import { type MountPoint, parseMountinfo } from '../../base/mountinfo.ts';
import type { LayerMount } from '../../cri/client/snapshot-client.ts';
import { CommandShell } from '../contracts/command-shell.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { isInUserNamespace } from '../host/host-info.ts';
import { layerArguments } from './layer-arguments.ts';

/** Runs a command that can take long, or whose output matters. Rejects with its exit code in `code`. */
type Execute = (
  command: string,
  args: readonly string[],
  options?: { readonly timeout?: number; readonly cwd?: string },
) => Promise<{ readonly stdout: string }>;

interface CommandFailure {
  readonly code?: unknown;
  readonly stdout?: string;
  readonly stderr?: string;
  /** Whether the command ran into its timeout. */
  readonly killed?: boolean;
}

/** Mounts and unmounts file systems on the node with the standard Linux tools. */
export interface Mounter {
  /** Returns the mount points at or under `directory`, deepest first. */
  below(directory: string): Promise<readonly string[]>;
  /** Whether a different file system is mounted at the directory. Much cheaper than `below`. */
  hasOwnFileSystem(directory: string): Promise<boolean>;
  /** Mounts a tmpfs, with noswap if `keepsMemory`. */
  tmpfs(target: string, sizeBytes?: number): Promise<void>;
  /** Changes the size of a mounted tmpfs. 0 removes its limit. Rejects if its files need more. */
  resizeTmpfs(target: string, sizeBytes: number): Promise<void>;
  /** Whether the kernel supports the noswap option for tmpfs. */
  keepsMemory(): Promise<boolean>;
  /** Mounts a hugetlbfs with this page size. */
  hugePages(target: string, pageBytes: number): Promise<void>;
  bind(source: string, target: string, options?: readonly string[]): Promise<void>;
  /** Bind-mounts a directory and its submounts, all read-only. */
  bindReadOnly(source: string, target: string): Promise<void>;
  /** Makes the directory a shared mount, for mount propagation between containers and the node. */
  share(directory: string): Promise<void>;
  /** Stops the propagation of mounts and unmounts inside this mount. */
  makePrivate(target: string): Promise<void>;
  nfs(source: string, target: string, options: readonly string[]): Promise<void>;
  /** Mounts a block device; a blank one gets a file system first, and any other is checked. */
  device(device: string, target: string, fsType: string, options: readonly string[]): Promise<void>;
  /** Grows the file system of a mounted device to the size of the device. */
  grow(device: string, target: string): Promise<void>;
  /** Mounts a read-only view of an image's layers. */
  layers(view: LayerMount, target: string): Promise<void>;
  unmount(target: string): Promise<void>;
}

function isInside(directory: string): (mount: Pick<MountPoint, 'path'>) => boolean {
  const prefix = directory === '/' ? '/' : `${directory}/`;
  return ({ path }) => path === directory || path.startsWith(prefix);
}

/**
 * Returns all mounts, or at least those at or under `directory`. Synchronous inside: no disk is involved, and the
 * kernel returns only one page for each call of the thread pool.
 */
async function mounts(directory = '/'): Promise<readonly MountPoint[]> {
  // Each pod adds several mounts, so only the lines that can match are parsed. Other characters may be escaped.
  const [prefix = ''] = /^[\w/.~-]*/.exec(directory) ?? [];
  const lines = readFileSync('/proc/self/mountinfo', 'utf8').split('\n');
  return parseMountinfo(lines.filter((line) => line.includes(prefix)).join('\n'));
}

/**
 * Returns the path as the kernel lists it, which differs if the kubelet's root directory is behind a symbolic link. The
 * last component is not resolved, because that would block on the mount of an unreachable server.
 */
async function listedPath(target: string): Promise<string> {
  const parent = path.dirname(target);
  const real = await realpath(parent).catch(ifMissing(parent));
  return path.join(real, path.basename(target));
}

/** Returns the mount points at or under `directory`, deepest first. They start with `directory` as it is written. */
export async function mountPointsBelow(
  directory: string,
  table: (directory: string) => Promise<readonly MountPoint[]> = mounts,
): Promise<readonly string[]> {
  const listed = await listedPath(directory);
  return (await table(listed))
    .filter(isInside(listed))
    .map((mount) => path.join(directory, path.relative(listed, mount.path)))
    .reverse();
}

const withOptions = (options: readonly string[]): readonly string[] =>
  options.length === 0 ? [] : ['-o', options.join(',')];

/** Returns the mkfs arguments. ext's default 5% reservation for root is disabled, because pods could not use it. */
export function formatArguments(fsType: string): readonly string[] {
  if (fsType === 'ext3' || fsType === 'ext4') return ['-F', '-m0'];
  return fsType === 'xfs' ? ['-f'] : [];
}

/** Returns the command that grows a mounted file system of this type. */
export function growCommand(type: string, device: string, target: string): readonly [string, ...string[]] {
  switch (type) {
    case 'ext2':
    case 'ext3':
    case 'ext4':
      return ['resize2fs', device];
    case 'xfs':
      return ['xfs_growfs', '-d', target];
    case 'btrfs':
      return ['btrfs', 'filesystem', 'resize', 'max', target];
    default:
      throw new KubeletError('unsupported', `resize of format ${type} is not supported for device ${device}`);
  }
}

export class SystemMounter implements Mounter {
  readonly #shell: Pick<CommandShell, 'run'>;
  #keepsMemory: Promise<boolean> | undefined;
  readonly #execute: Execute;
  readonly #isRootless: () => boolean;
  constructor(
    shell: Pick<CommandShell, 'run'> = new CommandShell(),
    execute: Execute = async (command, args, options = {}) => promisify(execFile)(command, args, options),
    isRootless = isInUserNamespace,
  ) {
    this.#isRootless = isRootless;
    this.#execute = execute;
    this.#shell = shell;
  }

  async below(directory: string): Promise<readonly string[]> {
    return mountPointsBelow(directory);
  }
  async hasOwnFileSystem(directory: string): Promise<boolean> {
    const [own, parent] = await Promise.all([stat(directory), stat(path.dirname(directory))]);
    return own.dev !== parent.dev;
  }
  async tmpfs(target: string, sizeBytes?: number): Promise<void> {
    const options = [
      ...(sizeBytes === undefined ? [] : [`size=${sizeBytes}`]),
      ...((await this.keepsMemory()) ? ['noswap'] : []),
    ];
    await this.#shell.run('mount', ['-t', 'tmpfs', ...withOptions(options), 'tmpfs', target]);
  }
  async resizeTmpfs(target: string, sizeBytes: number): Promise<void> {
    // The kernel rejects a remount that would allow swap again.
    const options = ['remount', `size=${sizeBytes}`, ...((await this.keepsMemory()) ? ['noswap'] : [])];
    await this.#shell.run('mount', ['-t', 'tmpfs', ...withOptions(options), 'tmpfs', target]);
  }
  async keepsMemory(): Promise<boolean> {
    this.#keepsMemory ??= this.#tryNoswap().catch(() => false);
    return this.#keepsMemory;
  }
  /** Linux supports noswap since 6.4, some distributions backport it, and it is not allowed in a user namespace. */
  async #tryNoswap(): Promise<boolean> {
    const directory = await mkdtemp(path.join(tmpdir(), 'tmpfs-noswap-'));
    try {
      await this.#shell.run('mount', ['-t', 'tmpfs', '-o', 'noswap', 'tmpfs', directory]);
      await this.unmount(directory);
      return true;
    } finally {
      await rmdir(directory);
    }
  }
  async hugePages(target: string, pageBytes: number): Promise<void> {
    await this.#shell.run('mount', ['-t', 'hugetlbfs', '-o', `pagesize=${pageBytes}`, 'nodev', target]);
  }
  async bind(source: string, target: string, options: readonly string[] = []): Promise<void> {
    await this.#shell.run('mount', ['--no-canonicalize', '--bind', source, target]);
    if (options.length === 0) return;
    // The kernel ignores options on the initial bind mount, so remount.
    await this.#shell
      .run('mount', ['-o', ['remount', 'bind', ...options].join(','), target])
      .catch(async (err: unknown) => {
        // Otherwise the next attempt would find the volume mounted, and use it without its options.
        await this.unmount(target);
        throw err;
      });
  }
  async bindReadOnly(source: string, target: string): Promise<void> {
    await this.#shell.run('mount', ['--no-canonicalize', '--rbind', source, target]);
    await this.makePrivate(target);
    // The other flags of a mount have to be repeated, or the kernel clears them.
    for (const { path, options } of (await mounts()).filter(isInside(await listedPath(target))))
      await this.#shell.run('mount', [
        '-o',
        ['remount', 'bind', 'ro', ...options.filter((each) => /^(nosuid|nodev|noexec|\w*atime)$/.test(each))].join(','),
        path,
      ]);
  }
  async share(given: string): Promise<void> {
    const directory = await realpath(given);
    const nearest = (await mounts())
      .filter(({ path }) => isInside(path)({ path: directory }))
      .sort((a, b) => a.path.length - b.path.length)
      .at(-1);
    if (nearest?.isShared === true) return;
    if (nearest?.path !== directory) await this.#shell.run('mount', ['--bind', directory, directory]);
    await this.#shell.run('mount', ['--make-rshared', directory]);
  }
  async makePrivate(target: string): Promise<void> {
    await this.#shell.run('mount', ['--no-canonicalize', '--make-rprivate', target]);
  }
  async nfs(source: string, target: string, options: readonly string[]): Promise<void> {
    if (this.#isRootless())
      throw new KubeletError(
        'unsupported',
        'NFS needs root: this node is rootless, and the kernel does not mount NFS in a user namespace; create the cluster with sudo',
      );
    const args = ['-t', 'nfs', ...withOptions(options), source, target];
    await this.#execute('mount', args, { timeout: 60_000 }).catch((cause: unknown) => {
      const { code, killed, stdout = '', stderr = '' } = cause as CommandFailure;
      const status = killed === true ? 'the server did not respond within a minute' : `exit status ${String(code)}`;
      const message = `mount failed: ${status}\nMounting command: mount\nMounting arguments: ${args.join(' ')}\nOutput: ${stderr}${stdout}`;
      throw new KubeletError('volume', message);
    });
  }
  async device(device: string, target: string, fsType: string, options: readonly string[]): Promise<void> {
    // Exits with 2 if the device has neither a file system nor partitions.
    const isBlank = await this.#execute('blkid', ['-p', '-s', 'TYPE', '-s', 'PTTYPE', '-o', 'export', device]).then(
      () => false,
      (err: unknown) => {
        if ((err as CommandFailure).code === 2) return true;
        throw err;
      },
    );
    if (isBlank && !options.includes('ro'))
      await this.#execute(`mkfs.${fsType}`, [...formatArguments(fsType), device], { timeout: 600_000 });
    if (!isBlank && !options.includes('ro')) await this.#repair(device);
    await this.#shell.run('mount', ['-t', fsType, ...withOptions(options), device, target]);
  }
  /** Rejects only if errors remain. The node may have no checker for the file system. */
  async #repair(device: string): Promise<void> {
    await this.#execute('fsck', ['-a', device]).catch((err: unknown) => {
      const { code, stdout = '' } = err as CommandFailure;
      if (code === 4)
        throw new KubeletError(
          'volume',
          `'fsck' found errors on device ${device} but could not correct them: ${stdout}`,
        );
    });
  }
  async grow(device: string, target: string): Promise<void> {
    const { stdout } = await this.#execute('blkid', ['-p', '-s', 'TYPE', '-o', 'value', device]);
    const [command, ...args] = growCommand(stdout.trim(), device, target);
    await this.#execute(command, args, { timeout: 600_000 });
  }
  async layers(view: LayerMount, target: string): Promise<void> {
    const { cwd, args } = layerArguments(view);
    await this.#execute('mount', [...args, target], { cwd });
  }
  async unmount(target: string): Promise<void> {
    try {
      await this.#shell.run('umount', [target]);
    } catch {
      await this.#shell.run('umount', ['-l', target]);
    }
  }
}
