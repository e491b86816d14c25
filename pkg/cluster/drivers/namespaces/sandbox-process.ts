import { readdirSync, readFileSync, realpathSync } from 'node:fs';
import path from 'node:path';

function firstLine(file: string): string {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    return '';
  }
}

/**
 * Whether a process, given as its folder in some /proc, is in this cgroup or below it. Each line of the file is
 * "number:controllers:path".
 */
function isInGroup(process: string, group: string): boolean {
  return firstLine(path.join(process, 'cgroup'))
    .split('\n')
    .some((line) => `${line.split(':').slice(2).join(':')}/`.includes(`/${group}/`));
}

function isSameDirectory(a: string, b: string): boolean {
  try {
    return a === b || realpathSync(a) === realpathSync(b);
  } catch {
    return false;
  }
}

/** Without cgroups, the first process of a lab or a node is recognized by its arguments. */
function isInit(process: string, kind: 'lab' | 'node', root: string, name = ''): boolean {
  const words = firstLine(path.join(process, 'cmdline')).split('\0');
  const script = words.findIndex((word) => word.endsWith('/inside.sh'));
  if (script < 0 || !words.includes('/usr/bin/tini-static')) return false;
  const [itsKind, itsRoot = '', itsName = ''] = words.slice(script + 1);
  return itsKind === kind && itsName === name && isSameDirectory(itsRoot, root);
}

/**
 * The first process of the lab in this folder, or undefined when it does not run. A number alone proves nothing: the file
 * outlives a reboot, and numbers are used again. The lab's cgroup has a name that no other one ever has.
 */
export function sandboxPid(root: string): number | undefined {
  const [pid, group] = [Number(firstLine(path.join(root, 'pid'))), firstLine(path.join(root, 'cgroup'))];
  if (!(pid > 0 && group.startsWith('coxswain-lab.'))) return undefined;
  return isInGroup(`/proc/${pid}`, group) || isInit(`/proc/${pid}`, 'lab', root) ? pid : undefined;
}

/** Whether the running lab has cgroups of its own, so that its nodes can enforce limits. */
export function sandboxHasCgroups(root: string): boolean {
  const pid = sandboxPid(root);
  return pid !== undefined && isInGroup(`/proc/${pid}`, firstLine(path.join(root, 'cgroup')));
}

/** The lab's first process and the one that started it, also when the boot was interrupted before its ID was written. */
export function bootProcesses(root: string): readonly number[] {
  return (process.platform === 'linux' ? readdirSync('/proc') : [])
    .filter((name) => /^\d+$/.test(name) && isInit(`/proc/${name}`, 'lab', root))
    .map(Number);
}

/** The first process of a machine, as the lab counts, and the lab's; undefined when one of them does not run. */
export function nodePids(root: string, name: string): readonly [lab: number, node: number] | undefined {
  const lab = sandboxPid(root);
  const pid = Number(firstLine(path.join(root, 'nodes', name, 'pid')));
  const group = `${firstLine(path.join(root, 'cgroup'))}/${name}`;
  if (lab === undefined || !(pid > 0)) return undefined;
  const process = `/proc/${lab}/root/proc/${pid}`;
  return isInGroup(process, group) || isInit(process, 'node', root, name) ? [lab, pid] : undefined;
}

/** The process that gives a lab its uplink. Podman has one of the same name for each of its networks. */
export function uplinkPid(root: string): number | undefined {
  const pid = Number(firstLine(path.join(root, 'uplink.pid')));
  const words = pid > 0 ? firstLine(`/proc/${pid}/cmdline`).split('\0') : [];
  const isOurs = words.includes('uplink0') && words.includes(firstLine(path.join(root, 'pid')));
  return isOurs && words[0] === 'slirp4netns' ? pid : undefined;
}
