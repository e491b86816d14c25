import path from 'node:path';
import { sandboxCgroupPrefix } from './cgroups.ts';
import { allPids, childPids, isSameDirectory, processState, readValue, signalProcess } from './proc.ts';
import { sandboxFiles, binFiles, sandboxOf, binOf, nodeDirectory } from '../model/state/layout.ts';
import { bootFiles } from '../model/state/node-disk.ts';

export interface SandboxPaths {
  /** The sandbox's directory, .coxswain/sandbox. */
  readonly root: string;
  /** The cluster's copy of deploy/node. */
  readonly scripts: string;
  /** The directory of commands on every node's PATH. */
  readonly bin: string;
}

export function sandboxPathsOf(stateDirectory: string): SandboxPaths {
  const bin = binOf(stateDirectory);
  return { root: sandboxOf(stateDirectory), scripts: binFiles.scripts.pathIn(bin), bin };
}

/**
 * Returns the full path of the cgroup `name` if a process is in it or below it. `processDirectory` is a directory in a proc file
 * system. Each line of its `cgroup` file is "ID:CONTROLLERS:PATH".
 */
export function enclosingCgroup(processDirectory: string, name: string): string | undefined {
  for (const line of readValue(path.join(processDirectory, 'cgroup')).split('\n')) {
    const cgroup = `${line.split(':').slice(2).join(':')}/`;
    const index = cgroup.indexOf(`/${name}/`);
    if (index >= 0) return `${cgroup.slice(0, index)}/${name}`;
  }
  return undefined;
}

/** Returns the arguments of an init script, or none if the process is not the PID 1 that runs it. */
function initArguments(processDirectory: string, script: string): readonly string[] {
  const args = readValue(path.join(processDirectory, 'cmdline')).split('\0');
  const index = args.findIndex((arg) => arg.endsWith(`/${script}`));
  return index >= 0 && args.some((arg) => path.basename(arg) === 'tini-static') ? args.slice(index + 1) : [];
}

/** Recognizes the PID 1 of a sandbox, or of its node `name`, by its command line. This also works without cgroups. */
function isInit(processDirectory: string, root: string, name?: string): boolean {
  const [directory, node] = initArguments(processDirectory, name === undefined ? 'init-sandbox.sh' : 'init-node.sh');
  return directory !== undefined && isSameDirectory(directory, root) && (name === undefined || node === name);
}

/** Returns the name of the cgroup that the sandbox in this directory was last started with. */
export function sandboxCgroup(root: string): string | undefined {
  const name = readValue(sandboxFiles.cgroup.pathIn(root));
  return name.startsWith(sandboxCgroupPrefix) && !name.includes('/') && !isCopy(root, name) ? name : undefined;
}

/** A copy of a running cluster's directory has the original's PID and cgroup, but must not touch its processes. */
function isCopy(root: string, cgroup: string): boolean {
  const [original] = initArguments(`/proc/${readValue(sandboxFiles.pid.pathIn(root))}`, 'init-sandbox.sh');
  return (
    original !== undefined &&
    !isSameDirectory(original, root) &&
    readValue(sandboxFiles.cgroup.pathIn(original)) === cgroup
  );
}

/**
 * Returns the PID 1 of the sandbox in this directory, or undefined if it is not running. The PID file survives a reboot
 * and PIDs are reused, so the process must also be in the sandbox's cgroup, whose name is unique.
 */
export function sandboxPid(root: string): number | undefined {
  const [pid, cgroup] = [Number(readValue(sandboxFiles.pid.pathIn(root))), sandboxCgroup(root)];
  if (!(pid > 0) || cgroup === undefined) return undefined;
  return enclosingCgroup(`/proc/${pid}`, cgroup) !== undefined || isInit(`/proc/${pid}`, root) ? pid : undefined;
}

/** Whether the running sandbox has its own cgroups, so that its nodes can enforce resource limits. */
export function sandboxHasCgroups(root: string): boolean {
  const pid = sandboxPid(root);
  return pid !== undefined && enclosingCgroup(`/proc/${pid}`, sandboxCgroup(root) ?? '') !== undefined;
}

/** Finds the PID 1 of the sandbox or of a node, and its launcher, even if the PID file was never written or is lost. */
export function bootProcesses(root: string, node?: string): readonly number[] {
  return allPids().filter((pid) => isInit(`/proc/${pid}`, root, node));
}

/**
 * Continues each nsenter that Ctrl+Z has suspended while it ran a command in this sandbox. A PID namespace cannot exit
 * until nsenter has reaped that command.
 */
export function continueShells(sandbox: number): void {
  for (const pid of allPids())
    if (processState(pid) === 'T' && readValue(`/proc/${pid}/cmdline`).includes(`\0--pid=/proc/${sandbox}/`))
      signalProcess(pid, 'SIGCONT');
}

/** Returns the PID 1 of the sandbox, and that of a node in the sandbox's PID namespace, if both are running. */
export function nodePids(root: string, name: string): readonly [sandbox: number, node: number] | undefined {
  const sandbox = sandboxPid(root);
  const pid = Number(readValue(bootFiles.pid.pathIn(nodeDirectory(root, name))));
  if (sandbox === undefined || !(pid > 0)) return undefined;
  const processDirectory = `/proc/${sandbox}/root/proc/${pid}`;
  const isInCgroup = enclosingCgroup(processDirectory, `${sandboxCgroup(root)}/${name}`) !== undefined;
  return isInCgroup || isInit(processDirectory, root, name) ? [sandbox, pid] : undefined;
}

/** Translates the result of `nodePids` to the host's PID of the node's PID 1, a grandchild of the sandbox's. */
export function hostPidOfNode([sandbox, node]: readonly [number, number]): number | undefined {
  const pidsOf = (pid: number): readonly string[] =>
    /^NSpid:\s+(.*)$/m.exec(readValue(`/proc/${pid}/status`))?.[1]?.split(/\s+/) ?? [];
  const depth = pidsOf(sandbox).length;
  return childPids(sandbox)
    .flatMap((launcher) => childPids(launcher))
    .find((pid) => pidsOf(pid)[depth - 1] === String(node));
}

/** Returns the sandbox's slirp4netns process. Podman runs processes of the same name. */
export function uplinkPid(root: string): number | undefined {
  const pid = Number(readValue(sandboxFiles.uplinkPid.pathIn(root)));
  const args = pid > 0 ? readValue(`/proc/${pid}/cmdline`).split('\0') : [];
  const isOurs = args.includes('uplink0') && args.includes(readValue(sandboxFiles.pid.pathIn(root)));
  return isOurs && args[0] === 'slirp4netns' ? pid : undefined;
}
