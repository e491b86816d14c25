import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, lstatSync, readFileSync } from 'node:fs';
import { mkdir, readdir, readFile } from 'node:fs/promises';
import path from 'node:path';
import { advice, type Advice, coxswain } from '../../../base/advice.ts';
import { attempt } from '../../../base/errors.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import { builtInServices } from '../../../node/systemd/units/names.ts';
import { isDualStack, rangesOf, type ClusterRanges } from '../../model/config/address-ranges.ts';
import { ClusterError, notRunningError } from '../../model/contracts/cluster-error.ts';
import type { CommandOptions, CommandResult, ClusterNode } from '../../model/contracts/node.ts';
import { writeFileCommand } from '../../host/remote-node.ts';
import { checkResult, exitCodeOf, runCommand } from '../../host/run-command.ts';
import { hostnameOfNode, ipv6AddressOf, type NodeService, type NodeSpec } from '../../model/contracts/topology.ts';
import { bootNode, killNode } from './boot.ts';
import { isNodePaused, pauseNode, resumeNode } from './pause-node.ts';
import { delegatedScope, isBelowUserManager, lacksCpuController } from '../../host/cgroup-support.ts';
import { cgroupRoot } from '../../host/cgroups.ts';
import { poll } from '../../host/poll.ts';
import { nodePids, sandboxHasCgroups, sandboxPid, type SandboxPaths } from '../../host/sandbox-process.ts';
import { standardPath, Toolbox, type Command } from '../../host/toolbox.ts';
import { hasSingleId, isRoot, joinUserNamespaceFlags } from '../../host/user-namespace.ts';
import { nodeDirectory } from '../../model/state/layout.ts';
import { bootFiles } from '../../model/state/node-disk.ts';
import { inheritOnly } from '../../host/cluster-environment.ts';

const home = '/var/lib/root';
const adminKubeconfig = '/etc/kubernetes/admin.conf';
const namespaces = { mnt: 'mount', net: 'net', pid: 'pid', uts: 'uts', ipc: 'ipc', cgroup: 'cgroup' };

/**
 * Returns the nsenter arguments for a command in the sandbox, or on a node. `pids` is the sandbox's PID 1, optionally
 * followed by the node's in the sandbox's PID namespace. join.sh is slow, so it is used only on hosts that need it.
 */
export function enter(scripts: string, pids: readonly number[], command: readonly string[]): readonly string[] {
  const user = joinUserNamespaceFlags(pids[0] ?? 0);
  const joins = user.length > 0 || /^\S+ \S+ cgroup2 \S*nsdelegate/m.test(readFileSync('/proc/self/mounts', 'utf8'));
  const directory = `/proc/${pids.join('/root/proc/')}/ns`;
  const flags = Object.entries(namespaces).flatMap(([file, flag]) =>
    joins && flag === 'cgroup' ? [] : [`--${flag}=${directory}/${file}`],
  );
  return [...user, ...flags, '--', ...(joins ? [path.join(scripts, 'join.sh')] : []), ...command];
}

/** Returns the full command line for `enter`. It uses the root filesystem's nsenter, because the host may have none. */
export function enterCommand(paths: SandboxPaths, pids: readonly number[], command: readonly string[]): Command {
  const nsenter = new Toolbox(path.dirname(paths.root)).nsenter(enter(paths.scripts, pids, command));
  if (isRoot() || !sandboxHasCgroups(paths.root) || isBelowUserManager()) return nsenter;
  const [program = '', ...args] = delegatedScope();
  return [program, ...args, ...nsenter];
}

/** Returns the environment of commands on a node. */
function environment(bin: string): Readonly<Record<string, string | undefined>> {
  return {
    ...inheritOnly(),
    PATH: `${bin}:${standardPath}`,
    // The root filesystem has no other locale.
    LANG: 'C.UTF-8',
    KUBECONFIG: adminKubeconfig,
    HOME: home,
  };
}

/** A start asks this a thousand times. Through the thread pool, that would take a fifth of a second. */
function isSymbolicLink(file: string): boolean {
  return attempt(() => lstatSync(file, { throwIfNoEntry: false }))?.isSymbolicLink() === true;
}

/**
 * A node that is a set of namespaces in the sandbox. nodes/NAME/pid holds its PID 1, in the sandbox's PID namespace.
 */
export class NamespaceNode implements ClusterNode {
  readonly name: string;
  readonly hostname: string | undefined;
  readonly ip: string;
  readonly ipv6: string | undefined;
  readonly readyTimeoutMs = 120_000;
  readonly sharesDisk = true;
  readonly #paths: SandboxPaths;
  readonly #ranges: ClusterRanges;
  readonly #prepareBoot: (disk: string) => Promise<readonly NodeService[]>;
  readonly criSocket?: string;
  #booting: Promise<void> = Promise.resolve();
  constructor(
    spec: NodeSpec & Pick<ClusterNode, 'criSocket'> & { readonly ranges?: ClusterRanges },
    paths: SandboxPaths,
    prepareBoot: (disk: string) => Promise<readonly NodeService[]>,
  ) {
    this.name = spec.name;
    this.hostname = spec.hostname;
    this.ip = spec.ip;
    this.#ranges = spec.ranges ?? rangesOf({});
    this.ipv6 = isDualStack(this.#ranges) ? ipv6AddressOf(spec.ip) : undefined;
    if (spec.criSocket !== undefined) this.criSocket = spec.criSocket;
    this.#paths = paths;
    this.#prepareBoot = prepareBoot;
  }

  /** Makes later commands wait for `boot`, and fail if it fails. */
  waitFor(boot: Promise<void>): void {
    this.#booting = boot;
    boot.catch(() => undefined);
  }

  get #disk(): string {
    return nodeDirectory(this.#paths.root, this.name);
  }

  get #pids(): readonly [sandbox: number, node: number] | undefined {
    return nodePids(this.#paths.root, this.name);
  }

  /** Like `#pids`, but throws if the node is not running. */
  get #runningPids(): readonly [sandbox: number, node: number] {
    const pids = this.#pids;
    if (pids === undefined) throw notRunningError(hostnameOfNode(this));
    return pids;
  }

  /** Like `#runningPids`, but also throws if the node is paused, where a command could hang. */
  get #activePids(): readonly [sandbox: number, node: number] {
    const pids = this.#runningPids;
    if (!isNodePaused(pids)) return pids;
    const name = hostnameOfNode(this);
    throw new ClusterError('not-up', `${name} is paused`, advice`run "docker unpause ${name}" or ${coxswain('start')}`);
  }

  get isPaused(): boolean {
    const pids = this.#pids;
    return pids !== undefined && isNodePaused(pids);
  }

  get isUp(): boolean {
    return this.#pids !== undefined;
  }

  get notice(): string | undefined {
    const sandbox = this.#pids?.[0];
    if (sandbox === undefined) return undefined;
    const limitsCpu = sandboxHasCgroups(this.#paths.root) && !lacksCpuController(`/proc/${sandbox}/root${cgroupRoot}`);
    const limits = [
      ...(limitsCpu ? [] : ['does not enforce CPU limits']),
      ...(hasSingleId(sandbox) ? ['cannot run containers as another user than root'] : []),
    ];
    return limits.length === 0 ? undefined : `${limits.join(', and ')}; "coxswain doctor" explains why`;
  }

  get kubeletLog(): Advice {
    return advice`read /var/log/kubelet.log on ${hostnameOfNode(this)} (${coxswain('shell', hostnameOfNode(this))})`;
  }

  async exec(command: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    await this.#booting;
    return this.#run(this.#activePids, command, options);
  }

  /** Runs a command, by default an interactive shell, on this process's terminal. Returns its exit code. */
  async shell(command: readonly string[] = []): Promise<number> {
    const wanted = ['env', `--chdir=${home}`, '--', ...(command.length > 0 ? command : ['bash', '-i'])];
    const [program, ...args] = enterCommand(this.#paths, this.#activePids, wanted);
    // kubectl works from the start, and a file that the user copies to ~/.kube/config takes precedence.
    const hasAdmin = existsSync(this.pathFromHere(adminKubeconfig));
    const KUBECONFIG = hasAdmin ? `${home}/.kube/config:${adminKubeconfig}` : undefined;
    const child = spawn(program, args, { stdio: 'inherit', env: { ...environment(this.#paths.bin), KUBECONFIG } });
    await once(child, 'exit');
    return exitCodeOf(child);
  }

  #run(pids: readonly number[], command: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    const [program, ...args] = enterCommand(this.#paths, pids, command);
    return runCommand(program, args, { ...options, env: { ...environment(this.#paths.bin), ...options.env } });
  }

  async #mustRun(pids: readonly number[], command: readonly string[], options?: CommandOptions): Promise<string> {
    return checkResult(command, await this.#run(pids, command, options));
  }

  /** Returns the host's path to a file on the node. Use it only where pods cannot create symbolic links, as in /run. */
  pathFromHere(file: string): string {
    return `/proc/${this.#runningPids.join('/root/proc/')}/root${file}`;
  }

  /**
   * Returns the host's path to a file on the node, which avoids starting a process there. Returns undefined if the path
   * contains a symbolic link, which would resolve on the host.
   */
  async #hostPathOf(file: string): Promise<string | undefined> {
    await this.#booting;
    let seen = this.pathFromHere('');
    for (const part of file.split('/').filter((name) => name !== '')) {
      seen += `/${part}`;
      if (part === '..' || isSymbolicLink(seen)) return undefined;
    }
    return seen;
  }

  async writeFile(file: string, content: string, mode = 0o644): Promise<void> {
    const seen = await this.#hostPathOf(file);
    if (seen !== undefined) {
      await mkdir(path.dirname(seen), { recursive: true, mode: 0o700 });
      return replaceFile(seen, content, { mode });
    }
    await this.#mustRun(this.#runningPids, writeFileCommand(file, mode), { input: content });
  }

  async readFile(file: string): Promise<string> {
    const seen = await this.#hostPathOf(file);
    return seen === undefined ? this.#mustRun(this.#runningPids, ['cat', file]) : readFile(seen, 'utf8');
  }

  async listFiles(directory: string): Promise<readonly string[]> {
    const seen = await this.#hostPathOf(directory);
    if (seen === undefined)
      return (await this.#mustRun(this.#runningPids, ['find', directory, '-printf', '%P\n'])).split('\n');
    return readdir(seen, { recursive: true });
  }

  /**
   * Starts Coxswain's services if they are not running, but not those that the user has stopped or disabled. Also adds
   * the lines of `hosts` that /etc/hosts lacks, for nodes that have joined since this one booted, and resumes a paused
   * node.
   */
  async repair(hosts: string): Promise<void> {
    // `exec` and `readFile` would deadlock here, because the driver passes this call to `waitFor`.
    const pids = this.#runningPids;
    await this.setPaused(false);
    const present = (await this.#run(pids, ['cat', '/etc/hosts'])).stdout.split('\n');
    const missing = hosts.split('\n').filter((line) => line !== '' && !present.includes(line));
    if (missing.length > 0)
      await this.#run(pids, ['tee', '--append', '/etc/hosts'], { input: `${missing.join('\n')}\n` });
    const services = this.pathFromHere('/run/services');
    const wanted = builtInServices.filter(
      (name) => existsSync(path.join(services, name)) && !existsSync(path.join(services, name, 'stopped')),
    );
    if (wanted.length > 0) await this.#run(pids, ['systemctl', 'start', ...wanted]);
  }

  /** Copies these files to the directory of CNI plugins, unless it has files of the same names. */
  async addCniPlugins(files: readonly string[]): Promise<void> {
    if (files.length > 0) await this.#mustRun(this.#runningPids, ['cp', '--update=none', ...files, '/opt/cni/bin']);
  }

  async powerOff(): Promise<void> {
    const pids = this.#pids;
    if (pids === undefined) return;
    // The link goes down first. Otherwise the kernel would close the killed processes' connections gracefully.
    await this.#run([pids[0]], ['ip', 'link', 'set', `v-${this.name}`, 'down']);
    // The launcher is paused with the node, and could not reap it.
    await resumeNode(this.#paths.root, this.name, pids);
    await killNode(this.#paths.root, this.name, pids[0]);
    // Its launcher has yet to reap it.
    await poll(() => !this.isUp, 10_000);
  }

  async setLink(isUp: boolean): Promise<void> {
    await this.#mustRun([this.#sandboxPid], ['ip', 'link', 'set', `v-${this.name}`, isUp ? 'up' : 'down']);
  }

  async setPaused(isPaused: boolean): Promise<void> {
    await (isPaused ? pauseNode : resumeNode)(this.#paths.root, this.name, this.#runningPids);
  }

  async powerOn(): Promise<void> {
    if (this.isUp) return;
    const { name, ip } = this;
    const sandbox = this.#sandboxPid;
    // Two boots must never share a disk.
    const hasBooted = Object.values(bootFiles).some((file) => file.existsIn(this.#disk));
    if (hasBooted) await killNode(this.#paths.root, name, sandbox);
    const services = await this.#prepareBoot(this.#disk);
    const runInSandbox = (command: readonly string[]): Promise<string> => this.#mustRun([sandbox], command);
    await bootNode({
      paths: this.#paths,
      name,
      hostname: this.hostname ?? name,
      ip,
      ranges: this.#ranges,
      sandbox,
      services,
      runInSandbox,
      runOnNode: (pid, command) => this.#mustRun([sandbox, pid], command),
    });
  }

  get #sandboxPid(): number {
    const pid = sandboxPid(this.#paths.root);
    if (pid === undefined) throw notRunningError();
    return pid;
  }
}
