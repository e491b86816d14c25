import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, rmdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { attempt } from '../../base/errors.ts';
import { canAccess } from '../../base/files/can-access.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { poll } from './poll.ts';
import { isRunning, listDirectory, readValue, signalProcess } from './proc.ts';

// A host has either one cgroup v2 tree, or one v1 hierarchy per controller with an optional v2 tree named "unified".
// deploy/node/cgroups.sh creates the cgroups, because it runs inside the cgroup namespaces.

export const cgroupRoot = '/sys/fs/cgroup';

/** It never changes, so that the sandboxes of every release are found. */
export const sandboxCgroupPrefix = 'coxswain-lab.';

/** Returns a name that no other sandbox ever has. It ends with this process's ID, which `sweepCgroups` checks. */
export function newSandboxCgroup(): string {
  return `${sandboxCgroupPrefix}${randomBytes(4).toString('hex')}.${process.pid}`;
}

export function isUnified(root = cgroupRoot): boolean {
  return existsSync(path.join(root, 'cgroup.controllers'));
}

/** Whether this process may create top-level cgroups. */
export function canCreateCgroups(root = cgroupRoot): boolean {
  return ['cgroup.procs', 'memory/tasks'].some((name) => canAccess(path.join(root, name), 'write'));
}

/** Returns the directory of a top-level cgroup in each hierarchy that has it. */
function directoriesOf(name: string, root: string): readonly string[] {
  const hierarchies = isUnified(root) ? [''] : listDirectory(root);
  return hierarchies.map((hierarchy) => path.join(root, hierarchy, name)).filter((directory) => existsSync(directory));
}

/** Moves a process of the host into a sandbox's cgroup, so that it is killed with the sandbox. */
export function addToSandboxCgroup(name: string, pid: number, root = cgroupRoot): void {
  if (!name.startsWith(sandboxCgroupPrefix) || !canCreateCgroups(root)) return;
  // With cgroup v2, only leaves can hold processes.
  for (const directory of directoriesOf(isUnified(root) ? `${name}/init` : name, root))
    writeFileSync(path.join(directory, 'cgroup.procs'), String(pid));
}

/** Lists a cgroup and its descendants, children before their parents. */
function* cgroupTree(directory: string): Generator<string> {
  // It may have been removed meanwhile.
  const entries = attempt(() => readdirSync(directory, { withFileTypes: true }));
  if (entries === undefined) return;
  for (const entry of entries) if (entry.isDirectory()) yield* cgroupTree(path.join(directory, entry.name));
  yield directory;
}

/** A process in another PID namespace is listed as 0 by cgroup v2, and not at all by cgroup v1. */
export function* processesIn(directory: string): Generator<number> {
  for (const cgroup of cgroupTree(directory))
    yield* readValue(path.join(cgroup, 'cgroup.procs')).split('\n').filter(Boolean).map(Number);
}

/** Removes a cgroup and its descendants. Waits up to three seconds for processes that are exiting. */
export async function removeCgroupTree(directory: string): Promise<void> {
  const tryToRemove = (): boolean => {
    // This fails for a cgroup that is still in use.
    for (const cgroup of cgroupTree(directory)) attempt(() => rmdirSync(cgroup));
    return !existsSync(directory);
  };
  await poll(tryToRemove, 3000, 5);
}

/**
 * Thaws a cgroup and its descendants, after their processes were killed. With cgroup v1, a frozen process does not
 * exit, and runc leaves a container frozen if it is killed while it signals or updates that container.
 */
export function thawKilled(cgroup: string, root = cgroupRoot): void {
  // A cgroup may have been removed meanwhile, or belong to another user. The caller reports processes that remain.
  for (const directory of cgroupTree(path.join(root, 'freezer', cgroup)))
    if (readValue(path.join(directory, 'freezer.self_freezing')) === '1')
      attempt(() => writeFileSync(path.join(directory, 'freezer.state'), 'THAWED'));
}

async function killProcessesIn(directory: string, thaw: () => void): Promise<void> {
  let pids: readonly number[] = [];
  const killRemaining = (): boolean => {
    pids = [...processesIn(directory)].filter((pid) => pid > 0);
    for (const pid of pids) signalProcess(pid, 'SIGKILL');
    if (pids.length > 0) thaw();
    return pids.length === 0;
  };
  if (await poll(killRemaining, 15_000, 20)) return;
  throw new ClusterError(
    'timeout',
    `these processes of the cluster did not exit: ${pids.join(' ')}`,
    'check with "ps" whether they are in state D, which means that they are waiting for a disk',
  );
}

/**
 * Removes the cgroups of stopped sandboxes. Processes that remain in the cgroup `own` are killed first: a sandbox whose
 * start was interrupted leaves no other trace.
 */
export async function sweepCgroups(own?: string, root = cgroupRoot): Promise<void> {
  if (!canCreateCgroups(root)) return;
  const hierarchies = directoriesOf('', root);
  const names = new Set(hierarchies.flatMap(listDirectory).filter((name) => name.startsWith(sandboxCgroupPrefix)));
  for (const name of names) {
    const parts = name.split('.');
    // Another process may have created this cgroup for a sandbox that has not joined it yet.
    if (name !== own && isRunning(Number(parts.at(-1)))) continue;
    // With cgroup v1, only this count includes the processes of other PID namespaces.
    if (name !== own && Number(readValue(path.join(root, 'pids', name, 'pids.current'))) > 0) continue;
    for (const directory of directoriesOf(name, root)) {
      // A name without a random part can recur after a reboot.
      if (name === own && parts.length > 2) await killProcessesIn(directory, () => thawKilled(name, root));
      if (name === own || processesIn(directory).next().done === true) await removeCgroupTree(directory);
    }
  }
}

/** The interface files of a cgroup's freezer. */
export interface Freezer {
  readonly controlFile: string;
  readonly thawValue: string;
  readonly canStall: boolean;
  set(state: 'frozen' | 'thawed'): void;
  isFrozen(): boolean;
}

/** `cgroup` is relative to the root of the hierarchy. */
export function freezerOf(cgroup: string, root = cgroupRoot): Freezer {
  const v1 = path.join(root, 'freezer', cgroup, 'freezer.state');
  if (existsSync(v1)) {
    return {
      controlFile: v1,
      thawValue: 'THAWED',
      canStall: true,
      set: (state) => writeFileSync(v1, state.toUpperCase()),
      isFrozen: () => readValue(v1) === 'FROZEN',
    };
  }
  const controlFile = path.join(root, cgroup, 'cgroup.freeze');
  return {
    controlFile,
    thawValue: '0',
    canStall: false,
    set: (state) => writeFileSync(controlFile, state === 'frozen' ? '1' : '0'),
    isFrozen: () => /^frozen 1$/m.test(readValue(path.join(root, cgroup, 'cgroup.events'))),
  };
}

/** Waits until processes have stopped. `subject` names them in the error. */
export async function waitUntilPaused(subject: string, isPaused: () => boolean, intervalMs: number): Promise<void> {
  if (await poll(isPaused, 30_000, intervalMs)) return;
  const fix = 'check with "ps" for processes in state D, which are waiting for a disk';
  throw new ClusterError('timeout', `${subject} could not be paused`, fix);
}

const freezeCheckMs = 5;
const checksPerThaw = 50;

/**
 * With cgroup v1, a process that forks or calls exec at that moment can miss the request, or wait for one that is frozen
 * already. The cgroup then stays FREEZING. So the request is repeated, and at times taken back until the next check.
 */
export async function freeze(freezer: Pick<Freezer, 'canStall' | 'set' | 'isFrozen'>, subject: string): Promise<void> {
  let checks = 0;
  const isFrozen = (): boolean => {
    const isFirst = checks++ === 0;
    if (!isFirst && freezer.isFrozen()) return true;
    if (isFirst || freezer.canStall) freezer.set(checks % checksPerThaw === 0 ? 'thawed' : 'frozen');
    return freezer.isFrozen();
  };
  try {
    await waitUntilPaused(subject, isFrozen, freezeCheckMs);
  } catch (err) {
    attempt(() => freezer.set('thawed'));
    throw err;
  }
}

/** Pauses all processes in a cgroup and its descendants, and resolves once they have stopped. */
export function freezeCgroup(cgroup: string, root = cgroupRoot): Promise<void> {
  return freeze(freezerOf(cgroup, root), `the processes in cgroup ${cgroup}`);
}

/** Resumes a cgroup. Descendants that were frozen on their own stay frozen. */
export function thawCgroup(cgroup: string, root = cgroupRoot): void {
  freezerOf(cgroup, root).set('thawed');
}
