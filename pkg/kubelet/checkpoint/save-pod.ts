import { mkdir, readFile, stat } from 'node:fs/promises';
import { ignoreErrno } from '../../base/errors.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { findImageId } from '../contracts/container-image.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { entriesIn, exists } from '../contracts/directory-entries.ts';
import { shmMode } from '../contracts/sandbox-files.ts';
import { type PodRuntimeState, readySandbox, type RuntimeContainer, runningContainers } from '../pod/runtime-state.ts';
import { readRootId } from '../contracts/user-namespace-file.ts';
import { packDirectory } from './archives.ts';
import {
  findContainerDirectories,
  findMemoryDirectories,
  findNetworkFiles,
  type PodDirectoriesDeps,
  podDirectory,
} from './pod-directories.ts';
import {
  archivePath,
  type SavedDirectory,
  type SavedFile,
  type SavedPod,
  sharedMemory,
  writeSavedPod,
} from './saved-pod.ts';

/** The kernel picks ports from here on, so a program is unlikely to get the same one again. */
const firstEphemeralPort = 32_768;
/** A container whose former run and current run are both this short is in a crash loop, and has no lasting files. */
const crashMsMax = 500;

export interface SavePodDeps extends PodDirectoriesDeps {
  readonly cri: PodDirectoriesDeps['cri'] & Pick<ContainerRuntime, 'containerPid' | 'listContainers'>;
  readonly listeningPorts: (pid: number) => Promise<ReadonlySet<number>>;
}

interface LocatedDirectory extends SavedDirectory {
  readonly path: string;
}

/** What must be read while the pod still runs. */
export interface PodInventory extends Pick<SavedPod, 'stoppedAtMs' | 'addresses' | 'ports' | 'rootId' | 'images'> {
  readonly directories: readonly LocatedDirectory[];
  readonly networkFiles: ReadonlyMap<string, string>;
  /** When the kubelet and the runtime last wrote the network files. */
  readonly hostsWrittenAtMs: number;
  readonly sandboxReadyAtMs: number;
}

async function readPorts(deps: SavePodDeps, pod: Pod, [container]: readonly RuntimeContainer[]): Promise<number[]> {
  if (container === undefined || pod.spec.hostNetwork === true) return [];
  const pid = await deps.cri.containerPid(container.id);
  const ports = pid === undefined ? [] : [...(await deps.listeningPorts(pid))];
  return ports.filter((port) => port < firstEphemeralPort);
}

function isCrashLooping(state: PodRuntimeState, container: RuntimeContainer, nowMs: number): boolean {
  const former = state.containers.find(({ name, id }) => name === container.name && id !== container.id);
  if (former === undefined) return false;
  const formerRunMs = (former.finishedAtNs - former.startedAtNs) / 1e6;
  const currentRunMs = nowMs - container.startedAtNs / 1e6;
  return formerRunMs < crashMsMax && currentRunMs < crashMsMax;
}

/** Changes nothing. Rejects if the pod's files cannot be saved. `restoredIds` are the containers with saved files. */
export async function takeInventory(
  deps: SavePodDeps,
  pod: Pod,
  state: PodRuntimeState,
  stoppedAtMs: number,
  restoredIds: ReadonlySet<string>,
): Promise<PodInventory> {
  const sandbox = readySandbox(state);
  // An ephemeral container never starts again.
  const names = [...(pod.spec.initContainers ?? []), ...pod.spec.containers].map(({ name }) => name);
  const containers = runningContainers(state)
    .filter(({ name }) => names.includes(name))
    .filter((container) => restoredIds.has(container.id) || !isCrashLooping(state, container, stoppedAtMs));
  const memory = await findMemoryDirectories(deps, pod, sandbox?.id ?? 'none');
  const directories: LocatedDirectory[] = [...memory].map(([name, path]) => ({ name, path }));
  const images: Record<string, string> = {};
  for (const running of containers) {
    const { id, name: container } = running;
    for (const [name, path] of await findContainerDirectories(deps, id)) directories.push({ container, name, path });
    images[container] = await findImageId(deps.cri, running);
  }
  const creationTimesMs = state.containers.map(({ createdAtNs }) => createdAtNs / 1e6);
  return {
    stoppedAtMs,
    addresses: sandbox?.ips ?? [],
    ports: await readPorts(deps, pod, containers),
    rootId: await readRootId(podDirectory(deps, pod)),
    images,
    directories,
    networkFiles:
      sandbox === undefined || containers.length === 0 ? new Map() : await findNetworkFiles(deps, pod, sandbox.id),
    hostsWrittenAtMs: Math.max(...creationTimesMs),
    sandboxReadyAtMs: Math.min(...creationTimesMs),
  };
}

async function readChangedNetworkFiles(inventory: PodInventory): Promise<SavedPod['networkFiles']> {
  const files: Record<string, SavedFile> = {};
  for (const [name, file] of inventory.networkFiles) {
    const writtenAtMs = name === 'hosts' ? inventory.hostsWrittenAtMs : inventory.sandboxReadyAtMs;
    const stats = await stat(file).catch(ignoreErrno('ENOENT'));
    if (stats === undefined || stats.ctimeMs <= writtenAtMs) continue;
    const { uid, gid, mode } = stats;
    files[name] = { text: await readFile(file, 'latin1'), uid, gid, mode };
  }
  return files;
}

async function isUnusedShm(directory: string): Promise<boolean> {
  const { uid, gid, mode } = await stat(directory);
  return uid === 0 && gid === 0 && (mode & 0o7777) === shmMode && (await entriesIn(directory)).length === 0;
}

/** The pod's containers must have exited, and must still exist. It is safe to repeat. */
export async function savePod(inventory: PodInventory, directory: string): Promise<void> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const archives: SavedDirectory[] = [];
  for (const { container, name, path } of inventory.directories) {
    // The kubelet sets up only the volumes that a container mounts.
    if (container === undefined && !(await exists(path))) continue;
    if (container === undefined && name === sharedMemory && (await isUnusedShm(path))) continue;
    await packDirectory(path, archivePath(directory, archives.length));
    archives.push({ container, name });
  }
  const { stoppedAtMs, addresses, ports, rootId, images } = inventory;
  const networkFiles = await readChangedNetworkFiles(inventory);
  await writeSavedPod(directory, { stoppedAtMs, addresses, ports, rootId, images, archives, networkFiles });
}
