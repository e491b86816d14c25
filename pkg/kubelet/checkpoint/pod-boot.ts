import type { Clock } from '../../base/clock.ts';
import type { SandboxStatus } from '../../cri/client/messages.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { FileSetId, PendingBoot } from '../contracts/rollback-calls.ts';
import { shouldRestart } from '../pod/actions.ts';
import {
  isRunning,
  latestContainer,
  type PodRuntimeState,
  readySandbox,
  type RuntimeContainer,
} from '../pod/runtime-state.ts';
import { readRootId } from '../contracts/user-namespace-file.ts';
import { describeSleepers, listProcesses } from './container-processes.ts';
import { findContainerDirectories, findMemoryDirectories, podDirectory } from './pod-directories.ts';
import {
  type PodArchives,
  restoreContainer,
  restoreMemory,
  restoreNetworkFiles,
  restoreWhileRunning,
} from './restore-pod.ts';
import type { SavePodDeps } from './save-pod.ts';
import { fileSetId } from './saved-pod.ts';

/** A port may have belonged to a process of `kubectl exec`, which does not return. */
const portsMsMax = 10_000;
/** Some programs never rest. */
const restMsMax = 1_000;

export interface PodBootDeps extends SavePodDeps {
  readonly clock: Clock;
}

export interface CreatedContainer {
  readonly name: string;
  readonly id: string;
  readonly sandbox: Pick<SandboxStatus, 'id' | 'ips'>;
}

/** How far the programs of the pod's current containers have come. */
interface Progress {
  readonly runningAtMs: number;
  listeningAtMs?: number;
  sleepers?: string | undefined;
}

/** One start of a pod with its saved files. */
export class PodBoot {
  readonly archives: PodArchives;
  readonly #deps: PodBootDeps;
  readonly #uid: string;
  readonly #lateFiles: Set<FileSetId>;
  /** How often each container has been created. */
  readonly #attempts = new Map<string, number>();
  #hasMemory = false;
  #progress: Progress | undefined;
  #isComplete = false;
  constructor(deps: PodBootDeps, uid: string, archives: PodArchives, lateFiles: readonly FileSetId[]) {
    this.#deps = deps;
    this.#uid = uid;
    this.archives = archives;
    this.#lateFiles = new Set(this.#fileSets().filter((id) => lateFiles.includes(id)));
  }

  #fileSets(): readonly FileSetId[] {
    return [...new Set(this.archives.saved.archives.map(({ container }) => fileSetId(this.#uid, container)))];
  }

  get #containerNames(): readonly string[] {
    return Object.keys(this.archives.saved.images);
  }

  get hasLateFiles(): boolean {
    return this.#lateFiles.size > 0;
  }

  /** Whether the pod's programs have started, and have all their files. */
  get isComplete(): boolean {
    return this.#isComplete;
  }

  wasCreated(container: string): boolean {
    return this.#attempts.has(container);
  }

  get isEachCreated(): boolean {
    return this.#hasMemory && this.#containerNames.every((name) => this.wasCreated(name));
  }

  /** Gives the container's next instance fresh files at first. */
  postponeFiles(container: string): void {
    if (this.#containerNames.includes(container)) this.#lateFiles.add(fileSetId(this.#uid, container));
  }

  async beforeCreate(pod: Pod, sandboxId: string): Promise<void> {
    if (this.#hasMemory) return;
    if ((await readRootId(podDirectory(this.#deps, pod))) !== this.archives.saved.rootId) {
      throw new Error('its user namespace has other IDs now');
    }
    if (!this.#lateFiles.has(this.#uid)) await restoreMemory(this.#deps, this.archives, pod, sandboxId);
    this.#hasMemory = true;
  }

  async beforeStart(pod: Pod, container: CreatedContainer): Promise<void> {
    this.#attempts.set(container.name, (this.#attempts.get(container.name) ?? 0) + 1);
    this.#progress = undefined;
    this.#isComplete = false;
    await restoreNetworkFiles(this.#deps, this.archives.saved, pod, container.sandbox);
    const isLate = this.#lateFiles.has(fileSetId(this.#uid, container.name));
    if (!isLate && this.#containerNames.includes(container.name)) {
      await restoreContainer(this.#deps, this.archives, container);
    }
  }

  /** Call this repeatedly. It restores the late files when the programs have started. */
  async advance(pod: Pod, state: PodRuntimeState): Promise<void> {
    if (this.#isComplete) return;
    const active = this.#containerNames.filter((name) => !hasSucceeded(pod, state, name));
    const containers = active.map((name) => latestContainer(state, name)).filter(isRunning);
    const pids = await Promise.all(containers.map(({ id }) => this.#deps.cri.containerPid(id)));
    const livePids = pids.filter((pid) => pid !== undefined);
    if (!this.isEachCreated || livePids.length < active.length) return;
    const progress = (this.#progress ??= { runningAtMs: this.#deps.clock.monotonicMs() });
    if (!(await this.#haveStarted(progress, livePids))) return;
    try {
      await this.#restoreLateFiles(pod, state, containers, livePids);
    } catch (err) {
      // The next instance of a container that has exited meanwhile gets the files.
      if ((await listLiveProcesses(livePids)) === undefined) return;
      throw err;
    }
    this.#isComplete = this.#progress === progress;
  }

  async #restoreLateFiles(
    pod: Pod,
    state: PodRuntimeState,
    containers: readonly RuntimeContainer[],
    livePids: readonly number[],
  ): Promise<void> {
    const [firstPid, ...otherPids] = livePids;
    if (firstPid !== undefined && this.#lateFiles.has(this.#uid)) {
      const targets = await findMemoryDirectories(this.#deps, pod, readySandbox(state)?.id ?? 'none');
      await restoreWhileRunning(this.archives, pod, { targets, pids: [firstPid, ...otherPids] });
    }
    for (const [index, { id, name }] of containers.entries()) {
      const pid = livePids[index];
      if (pid === undefined || !this.#lateFiles.has(fileSetId(this.#uid, name))) continue;
      const targets = await findContainerDirectories(this.#deps, id);
      await restoreWhileRunning(this.archives, pod, { container: name, targets, pids: [pid] });
    }
  }

  /** Programs have started when they listen on their former ports, and have rested between two calls. */
  async #haveStarted(progress: Progress, pids: readonly number[]): Promise<boolean> {
    const [firstPid] = pids;
    if (firstPid === undefined) return true;
    const nowMs = this.#deps.clock.monotonicMs();
    if (progress.listeningAtMs === undefined) {
      const openPorts = await this.#deps.listeningPorts(firstPid);
      const isListening = this.archives.saved.ports.every((port) => openPorts.has(port));
      if (!isListening && nowMs < progress.runningAtMs + portsMsMax) return false;
      progress.listeningAtMs = nowMs;
    }
    const processes = await listLiveProcesses(pids);
    if (processes === undefined) return false;
    const formerSleepers = progress.sleepers;
    progress.sleepers = await describeSleepers(processes);
    const hasRested = progress.sleepers !== undefined && progress.sleepers === formerSleepers;
    return hasRested || nowMs > progress.listeningAtMs + restMsMax;
  }

  describe(pod: Pod, state: PodRuntimeState): PendingBoot {
    const failed = [...this.#attempts].filter(([name, attempts]) => {
      const isDown = latestContainer(state, name)?.state === 'CONTAINER_EXITED' && !hasSucceeded(pod, state, name);
      return attempts > 1 || isDown;
    });
    const fileSets = this.#fileSets().filter((id) => !this.#lateFiles.has(id));
    const used = failed.flatMap(([name]) => [this.#uid, fileSetId(this.#uid, name)]);
    const suspects = fileSets.filter((id) => used.includes(id));
    return { uid: this.#uid, isComplete: this.#isComplete, fileSets, suspects };
  }
}

/** Returns undefined if one of the containers has exited, which the runtime reports a little later. */
async function listLiveProcesses(pids: readonly number[]): Promise<readonly number[] | undefined> {
  const processes = await listProcesses(pids);
  return pids.every((pid) => processes.includes(pid)) ? processes : undefined;
}

/** Whether the container has done its work, as an init container or that of a Job does. */
function hasSucceeded(pod: Pod, state: PodRuntimeState, name: string): boolean {
  const last = latestContainer(state, name);
  if (last?.state !== 'CONTAINER_EXITED' || last.exitCode !== 0) return false;
  const container = pod.spec.containers.find((each) => each.name === name);
  return container === undefined || !shouldRestart(pod, container, last);
}
