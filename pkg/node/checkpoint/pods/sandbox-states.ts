/**
 * A new sandbox takes longer than a new container, and changes the pod's address. So a rollback keeps a sandbox if all
 * that is configured in it is as it was when the pod had just started. Each sandbox has a file with that state.
 */
import { mkdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { ignoreErrno } from '../../../base/errors.ts';
import { runCommand } from '../../../cluster/host/run-command.ts';
import { scriptCommand } from '../../../cluster/host/shell-script.ts';
import { entriesIn } from '../../../kubelet/contracts/directory-entries.ts';
import { containerdSandboxes, sandboxFileNames, sandboxFilePaths } from '../../../kubelet/contracts/sandbox-files.ts';
import { listPodProcesses, type PodProcess } from './pod-processes.ts';

const statesDirectory = '/run/coxswain-checkpoints/sandboxes';
/** containerd writes each file of a sandbox once. No container starts this soon afterwards. */
const creationMsMax = 20;
const parallelHashes = 4;

export interface Sandbox {
  readonly id: string;
  readonly podUid: string;
}

/** Returns the hashes by PID. A large process takes much longer to start another than xargs does. */
async function hashNamespaces(pids: readonly number[]): Promise<ReadonlyMap<number, string>> {
  if (pids.length === 0) return new Map();
  const enter = ['nsenter', '--target=@PID', '--net', '--ipc', '--uts', ...scriptCommand('hash-sandbox.sh', ['@PID'])];
  const { stdout } = await runCommand('xargs', ['-I@PID', `-P${parallelHashes}`, ...enter], { input: pids.join('\n') });
  return new Map([...stdout.matchAll(/^(\d+) (\w+)/gm)].map(([, pid, hash = '']) => [Number(pid), hash]));
}

/** Returns undefined if a container has changed one of them, which it might do again at its next start. */
async function describeFiles(id: string): Promise<readonly unknown[] | undefined> {
  const description: unknown[] = [];
  for (const file of sandboxFileNames.flatMap((name) => sandboxFilePaths(id, name))) {
    const stats = await stat(file).catch(ignoreErrno('ENOENT'));
    if (stats === undefined) continue;
    const isRewritten = stats.birthtimeMs > 0 && stats.ctimeMs > stats.birthtimeMs + creationMsMax;
    if (isRewritten && file.startsWith(containerdSandboxes)) return undefined;
    description.push([stats.mode, stats.uid, stats.gid, await readFile(file, 'utf8')]);
  }
  return description;
}

/** Returns the states by the IDs of the sandboxes. It leaves out one that it cannot describe. */
async function readStates(sandboxes: readonly Sandbox[]): Promise<ReadonlyMap<string, string>> {
  const states = new Map<string, string>();
  if (sandboxes.length === 0) return states;
  const processes = listPodProcesses();
  const firstProcess = (id: string): PodProcess | undefined => processes.find(({ containerId }) => containerId === id);
  const hashes = await hashNamespaces(sandboxes.flatMap(({ id }) => firstProcess(id)?.pid ?? []));
  for (const { id } of sandboxes) {
    const hash = hashes.get(firstProcess(id)?.pid ?? 0);
    const files = await describeFiles(id);
    if (hash !== undefined && files !== undefined) states.set(id, JSON.stringify([hash, files]));
  }
  return states;
}

/** Notes the state of each sandbox of these pods that has none yet. `sandboxes` are all of the node's. */
export async function recordSandboxStates(sandboxes: readonly Sandbox[], uids: readonly string[]): Promise<void> {
  const recordedIds = await entriesIn(statesDirectory);
  for (const id of recordedIds) {
    if (!sandboxes.some((sandbox) => sandbox.id === id)) await rm(path.join(statesDirectory, id));
  }
  const unrecorded = sandboxes.filter(({ id, podUid }) => uids.includes(podUid) && !recordedIds.includes(id));
  await mkdir(statesDirectory, { recursive: true, mode: 0o700 });
  for (const [id, state] of await readStates(unrecorded)) await writeFile(path.join(statesDirectory, id), state);
}

/** Returns the UIDs of the pods whose sandboxes still have their recorded state. */
export async function findUnchangedSandboxes(
  listSandboxes: () => Promise<readonly Sandbox[]>,
): Promise<readonly string[]> {
  const recordedIds = await entriesIn(statesDirectory);
  if (recordedIds.length === 0) return [];
  const recorded = (await listSandboxes()).filter(({ id }) => recordedIds.includes(id));
  const states = await readStates(recorded);
  const uids: string[] = [];
  for (const { id, podUid } of recorded) {
    if (states.get(id) === (await readFile(path.join(statesDirectory, id), 'utf8'))) uids.push(podUid);
  }
  return uids;
}
