import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { cgroupRoot, isUnified } from './cgroups.ts';
import { findExecutable } from './find-executable.ts';
import { readValue } from './proc.ts';

/** The controllers that enforce pod limits. */
const needed = ['cpu', 'memory', 'pids'];

export interface CgroupProblem {
  readonly message: string;
  readonly fix?: string;
  readonly rootCommand?: string | undefined;
}

/** Returns the needed controllers that a cgroup v2 lacks. */
function missingControllers(cgroup: string): readonly string[] {
  const present = readFileSync(path.join(cgroup, 'cgroup.controllers'), 'utf8').trim().split(' ');
  return needed.filter((name) => !present.includes(name));
}

/** Whether this is a cgroup v2 that can limit memory and processes, but not CPU. */
export function lacksCpuController(cgroup: string): boolean {
  return isUnified(cgroup) && missingControllers(cgroup).join() === 'cpu';
}

/** Returns a problem if no cgroups are mounted below `root`, or if the kernel lacks a controller that pods need. */
export function controllerProblem(root = cgroupRoot): CgroupProblem | undefined {
  const missing = isUnified(root) ? missingControllers(root) : needed.filter((name) => !existsSync(`${root}/${name}`));
  if (missing.length === 0) return undefined;
  if (!isUnified(root) && missing.length === needed.length)
    return { message: `no cgroups are mounted at ${root}`, fix: `run "mount -t cgroup2 cgroup2 ${root}" as root` };
  return {
    message: `cannot enforce pod limits: this host has no cgroup controller for ${missing.join(', ')}`,
    fix: `boot with ${missing.map((name) => `cgroup_enable=${name}`).join(' ')} on the kernel command line; in a container, check that it has all controllers`,
  };
}

const runtimeDirectory = (): string => `/run/user/${process.getuid?.()}`;

/** Returns the cgroup v2 of a process, or '' if /proc hides that process. */
function cgroupOf(proc: string, pid: 1 | 'self'): string {
  return /^0::(.*)/m.exec(readValue(`${proc}/${pid}/cgroup`))?.[1] ?? '';
}

/** Returns the cgroup of this user's service manager. In WSL or a container, systemd may start below the root. */
function userManager(proc: string): string {
  const [, top = ''] =
    /^(.*)\/init\.scope$/.exec(cgroupOf(proc, 1)) ??
    /^(.*?)\/(?:user\.slice|system\.slice|init\.scope)(?:\/|$)/.exec(cgroupOf(proc, 'self')) ??
    [];
  return `${top}/user.slice/user-${process.getuid?.()}.slice/user@${process.getuid?.()}.service`;
}

/** Whether systemd runs a service manager for this user, in which commands can get cgroups of their own. */
export function hasUserManager(root = cgroupRoot, proc = '/proc', runtime = runtimeDirectory()): boolean {
  const isManaged = isUnified(path.join(root, userManager(proc))) && existsSync(`${runtime}/systemd/private`);
  return isManaged && findExecutable('systemd-run') !== undefined;
}

/** Whether lingering would start this user's service manager, and so give the user cgroups. */
export function lacksOnlyUserManager(): boolean {
  return isUnified(cgroupRoot) && existsSync('/run/systemd/system') && !hasUserManager();
}

/** Returns why systemd cannot delegate a cgroup with the memory controller to this user, or undefined if it can. */
export function delegationProblem(root = cgroupRoot, proc = '/proc', runtime = runtimeDirectory()): string | undefined {
  if (!isUnified(root)) return 'the host does not use cgroup v2';
  if (!hasUserManager(root, proc, runtime)) return 'systemd runs no service manager for this user';
  const missing = missingControllers(path.join(root, userManager(proc))).filter((name) => name !== 'cpu');
  return missing.length === 0 ? undefined : `systemd does not delegate these controllers: ${missing.join(', ')}`;
}

/** Returns why this user's nodes cannot enforce CPU limits, or undefined if they can. */
export function cpuDelegationProblem(
  root = cgroupRoot,
  proc = '/proc',
  runtime = runtimeDirectory(),
): string | undefined {
  const problem = delegationProblem(root, proc, runtime);
  if (problem !== undefined) return problem;
  const lacksCpu = lacksCpuController(path.join(root, userManager(proc)));
  return lacksCpu ? 'systemd does not delegate the cpu controller' : undefined;
}

let systemdVersion: number | undefined;

/** Returns a prefix that runs a command in a new cgroup, which the user's systemd delegates and later removes. */
export function delegatedScope(): readonly string[] {
  const program = findExecutable('systemd-run') ?? 'systemd-run';
  systemdVersion ??= Number(/\d+/.exec(spawnSync(program, ['--version'], { encoding: 'utf8' }).stdout)?.[0]);
  return [
    ...['/usr/bin/env', `XDG_RUNTIME_DIR=${runtimeDirectory()}`, program, '--user', '--scope', '--quiet', '--collect'],
    ...(systemdVersion >= 254 ? ['--expand-environment=no'] : []),
    // systemd's default for a scope is 15 % of the host's threads, which a full cluster can exceed.
    ...['--description=Coxswain', '--property=Delegate=yes', '--property=TasksMax=infinity', '--'],
  ];
}

/**
 * Whether this process may move itself to a delegated cgroup. Only systemd can move it out of a login session's cgroup.
 */
export function isBelowUserManager(): boolean {
  return cgroupOf('/proc', 'self').startsWith(`${userManager('/proc')}/`);
}
