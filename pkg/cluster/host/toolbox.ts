import { existsSync, lstatSync, realpathSync } from 'node:fs';
import path from 'node:path';
import { errorMessage } from '../../base/errors.ts';
import { isDisposable } from '../../base/files/disposable-files.ts';
import type { Advice } from '../../base/advice.ts';
import type { CommandResult } from '../model/contracts/node.ts';
import { clusterDirectories, coveredPaths } from './covered-paths.ts';
import { findExecutable } from './find-executable.ts';
import { hostFailure } from './namespace-checks.ts';
import { packageDirectory } from './package-directory.ts';
import { currentRootfs, withOwnLibraries } from './rootfs.ts';
import { checkResult, runCommand, mustRun, type HostCommandOptions } from './run-command.ts';
import { sandboxPid } from './sandbox-process.ts';
import { withStandardUmask } from './standard-umask.ts';
import { syncTreesCommand } from './sync-trees.ts';
import { isRoot, joinUserNamespaceFlags, newUserNamespaceFlags } from './user-namespace.ts';
import { sandboxOf, cacheOf } from '../model/state/layout.ts';
import { inheritOnly } from './cluster-environment.ts';

/** A program and its arguments. */
export type Command = readonly [string, ...string[]];

export const standardPath = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

type NamespaceKind = 'mount' | 'net' | 'pid';

/** The flags name each file, because with --target, nsenter would try to enter the others before the user namespace. */
function namespaceFlags(pid: number, kinds: readonly NamespaceKind[]): readonly string[] {
  const others = kinds.map((kind) => `--${kind}=/proc/${pid}/ns/${kind === 'mount' ? 'mnt' : kind}`);
  return [...joinUserNamespaceFlags(pid), ...others];
}

/**
 * Returns the path under which a command of the toolbox sees any file of the host. Only such paths can be linked to
 * each other, because every other top-level directory of the toolbox is a mount of its own.
 */
export function pathInToolbox(file: string): string {
  return `/.host${realpathSync(file)}`;
}

/**
 * Runs the tools of the nodes' root filesystem on the host, which therefore needs none of its own. Without a root
 * filesystem, as before the first build, it runs the host's tools.
 */
export class Toolbox {
  readonly #stateDirectory: string;
  constructor(stateDirectory: string) {
    this.#stateDirectory = stateDirectory;
  }

  get #rootfs(): string | undefined {
    const link = currentRootfs(cacheOf(this.#stateDirectory));
    return existsSync(link) ? realpathSync(link) : undefined;
  }

  get hasTools(): boolean {
    return this.#rootfs !== undefined;
  }

  /** Returns the command for nsenter, in the caller's own namespaces. */
  nsenter(args: readonly string[]): Command {
    const rootfs = this.#rootfs;
    const program: Command = rootfs === undefined ? ['nsenter'] : withOwnLibraries(rootfs, 'usr/bin/nsenter');
    return withStandardUmask([...program, ...args]);
  }

  /** Wraps a command so that it runs in the user namespace of a process, and in the given other ones. */
  enter(pid: number, kinds: readonly NamespaceKind[], command: readonly string[]): Command {
    return this.nsenter([...namespaceFlags(pid, kinds), '--', ...command]);
  }

  /** Enters all of those namespaces, and the root of the process. In a chroot, its mount namespace has another root. */
  enterWithRoot(pid: number, command: readonly string[]): Command {
    const rootFlags = [`--root=/proc/${pid}/root`, `--wd=/proc/${pid}/root`];
    return this.nsenter([...namespaceFlags(pid, ['mount', 'net', 'pid']), ...rootFlags, '--', ...command]);
  }

  /**
   * Wraps a command so that it sees the host's files, processes and network, but the root filesystem's /usr. For an
   * ordinary user it runs as root of a user namespace: the cluster's if that is running, otherwise a new one.
   */
  command(command: readonly string[]): Command {
    const rootfs = this.#rootfs;
    if (rootfs === undefined) return [command[0] ?? '', ...command.slice(1)];
    const deploy = realpathSync(path.join(packageDirectory(), 'deploy'));
    const realPaths = [path.dirname(deploy), realpathSync(this.#stateDirectory)];
    const linkedPaths = coveredPaths('/usr', [packageDirectory(), ...clusterDirectories(this.#stateDirectory)]);
    const kept = [...realPaths, ...linkedPaths.flatMap((file) => (realPaths.includes(file) ? [] : ['--keep', file]))];
    const script = [path.join(rootfs, 'usr/bin/busybox'), 'sh', path.join(deploy, 'node/toolbox.sh'), rootfs, ...kept];
    const unshare = (flags: readonly string[]): Command => [
      ...withOwnLibraries(rootfs, 'usr/bin/unshare'),
      // When the host unmounts a disk, the copy of its mount must not keep it in use.
      ...[...flags, '--mount', '--propagation=slave', '--', ...script, ...command],
    ];
    if (isRoot()) return unshare([]);
    const pid = sandboxPid(sandboxOf(this.#stateDirectory));
    if (pid === undefined) return unshare(newUserNamespaceFlags());
    return this.enter(pid, [], unshare([]));
  }

  /**
   * Returns the mounts that make the cluster's directories, and `others`, visible again after /run has been covered in
   * the toolbox. udisks mounts other disks there.
   */
  mountsBelowRun(...others: readonly string[]): readonly (readonly [source: string, target: string])[] {
    const directories = coveredPaths('/run', [...clusterDirectories(this.#stateDirectory), ...others]);
    return directories.map((directory) => [pathInToolbox(directory), directory]);
  }

  /** `prefix` is a command of the host that starts the toolbox. */
  async run(command: readonly string[], options: ToolOptions = {}): Promise<CommandResult> {
    const start = (wanted: readonly string[], settings?: HostCommandOptions): Promise<CommandResult> => {
      const [program = '', ...args] = [...(options.prefix ?? []), ...this.command(wanted)];
      return runCommand(program, args, { ...settings, env: { ...inheritOnly('PATH', 'TMPDIR'), ...settings?.env } });
    };
    const result = await start(command, options);
    // If even `true` fails, the toolbox itself does not work.
    if (result.code !== 0 && (await start(['true'])).code !== 0) throw await this.failure(result.stderr);
    return result;
  }

  /**
   * Resolves when the files of these trees are on the disk, unless they are disposable. With `sinceMs`, it skips the
   * files that have not changed since that time.
   */
  async sync(directories: string | readonly string[], sinceMs?: number): Promise<void> {
    const trees = [directories].flat().filter((directory) => existsSync(directory) && !isDisposable(directory));
    if (trees.length === 0) return;
    const command = syncTreesCommand(
      trees.map((tree) => path.resolve(tree)),
      sinceMs,
    );
    const options = { fix: 'check the disk with "dmesg"' };
    await this.mustRun(command, options).catch((err: unknown) => {
      // After a failed write, a second attempt would wrongly succeed.
      if (errorMessage(err).includes(': error syncing ') || findExecutable('sync') === undefined) throw err;
      // The root filesystem is missing or damaged, and the host's tools may lack the script's options.
      return mustRun('sync', ['-f', ...trees], options);
    });
  }

  /** Returns the error for a command that could not create its namespaces. */
  failure(output: string): Promise<Error> {
    return hostFailure('not-root', `cannot create the cluster's namespaces: ${output.trim()}`, this.#stateDirectory);
  }

  /** Returns the command's output, and throws when it fails. */
  async mustRun(command: readonly string[], options: ToolOptions = {}): Promise<string> {
    return checkResult(command, await this.run(command, options), options.fix);
  }
}

export interface ToolOptions extends HostCommandOptions {
  readonly fix?: Advice;
  readonly prefix?: readonly string[];
}

/** Returns the toolbox of the state directory that contains `file`. */
export function toolboxFor(file: string): Toolbox {
  for (let directory = path.resolve(file); ; directory = path.dirname(directory)) {
    // Its executables are run, so a root filesystem that another user left in a parent directory is ignored.
    const link = currentRootfs(cacheOf(directory));
    if (existsSync(link) && lstatSync(link).uid === process.getuid?.()) return new Toolbox(directory);
    if (directory === path.dirname(directory)) return new Toolbox('/nonexistent');
  }
}
