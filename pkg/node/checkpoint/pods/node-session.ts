import type { CriClient } from '../../../cri/client/cri-client.ts';
import { configSourceAnnotation, podUidLabel } from '../../../kubelet/contracts/labels.ts';
import { type FileSetId, type PendingBoot, rollbackSocketName } from '../../../kubelet/contracts/rollback-calls.ts';
import { kubeletRoot } from '../../saved/volume-paths.ts';
import { ClusterError } from '../../../cluster/model/contracts/cluster-error.ts';
import { poll } from '../../../cluster/host/poll.ts';
import { listDirectory, signalProcess } from '../../../cluster/host/proc.ts';
import type { ImagesByNode } from '../../../cluster/images/retention/checkpoint-images.ts';
import { AgentClient } from '../../../cluster/checkpoint/agent-client.ts';
import type {
  CheckpointPlan,
  CheckpointSummary,
  NodeCalls,
  NodeDelays,
  NodeExpectations,
  NodeInspection,
  PodPorts,
  StartSummary,
  VolumeDirectory,
  VolumeUse,
} from '../../../cluster/checkpoint/contracts.ts';
import { announceRollback } from './announce-rollback.ts';
import { findNodeDelays } from './node-delays.ts';
import { NodeVolumes } from './node-volumes.ts';
import { listPodDirectories, restorePodDirectories } from './pod-files.ts';
import {
  findPodProcesses,
  listeningTcpPorts,
  listPodProcesses,
  pausePodProcesses,
  sharedMappings,
} from './pod-processes.ts';
import { findUnchangedSandboxes, recordSandboxStates, type Sandbox } from './sandbox-states.ts';
import { clearSharedMemory } from './shared-memory.ts';
import type { VolumeCopies } from './volume-copies.ts';

const pollMs = 15;
/** How long to wait for the kubelet to remove one more pod. It never can if the rollback has removed a CSI driver. */
const removalMs = 30_000;

/** The API server assigns UUIDs. A static pod has a hash instead, unless its manifest sets a UID. */
function isUuid(uid: string): boolean {
  return uid.includes('-');
}

export interface NodeSessionDependencies {
  readonly nodeName: string;
  readonly cri: Pick<CriClient, 'listPodSandboxes' | 'listContainers' | 'listImages'>;
  readonly copies: VolumeCopies;
  /** The pods that the kubelet has failed to remove. Sessions share it, so that only one waits for them. */
  readonly stuckPods: Set<string>;
  /** Resolves with a function that starts the controllers again, or with undefined if the node has none. */
  readonly stopControllers: () => Promise<(() => void) | undefined>;
}

/** The work on one node during one checkpoint or one rollback. */
export class NodeSession implements NodeCalls {
  readonly #deps: NodeSessionDependencies;
  readonly #volumes: NodeVolumes;
  /** The functions that resume the paused pods. */
  readonly #resumers: (() => void)[] = [];
  #startControllers: (() => void) | undefined;
  #unchangedSandboxes: Promise<readonly string[]> = Promise.resolve([]);
  /** Undefined unless the kubelet takes part in this rollback. */
  #hold: AgentClient | undefined;
  #releasedAtMs: number | undefined;
  constructor(deps: NodeSessionDependencies) {
    this.#deps = deps;
    this.#volumes = new NodeVolumes(deps.nodeName, deps.copies);
  }

  async stopControllers(): Promise<boolean> {
    this.#startControllers ??= await this.#deps.stopControllers();
    return this.#startControllers !== undefined;
  }

  async startControllers(): Promise<void> {
    this.#startControllers?.();
    this.#startControllers = undefined;
  }

  async holdStarts(): Promise<boolean> {
    const socketPath = `${kubeletRoot}/${rollbackSocketName}`;
    this.#hold ??= await AgentClient.connect(socketPath, `the kubelet of ${this.#deps.nodeName}`);
    await this.#hold?.kubelet.holdStarts();
    return this.#hold !== undefined;
  }

  async shutDownPods(volumesId: string, uids: readonly string[]): Promise<void> {
    await this.#hold?.kubelet.shutDownPods(uids, this.#deps.copies.podsDirectory(volumesId));
  }

  async #readySandboxes(): Promise<readonly Sandbox[]> {
    const sandboxes = await this.#deps.cri.listPodSandboxes();
    const ready = sandboxes.filter(({ state }) => state === 'SANDBOX_READY');
    return ready.map(({ id, metadata }) => ({ id, podUid: metadata.uid }));
  }

  async recordSandboxes(uids: readonly string[]): Promise<void> {
    if (uids.length > 0) await recordSandboxStates(await this.#readySandboxes(), uids);
  }

  async checkSandboxes(): Promise<void> {
    // A sandbox that cannot be checked is replaced.
    this.#unchangedSandboxes = findUnchangedSandboxes(() => this.#readySandboxes()).catch(() => []);
  }

  /** One call kills and clears, because a pod that was only killed would restart without its saved files. */
  async clearPods(uids: readonly string[], losingSandbox: readonly string[]): Promise<void> {
    if (uids.length === 0) return;
    await this.killPods(uids);
    await this.#hold?.kubelet.clearPods(uids, losingSandbox);
    const sandboxes = await this.#readySandboxes();
    await clearSharedMemory(sandboxes.filter(({ podUid }) => uids.includes(podUid)).map(({ id }) => id));
  }

  async releaseStarts(volumesId: string, start: StartSummary, lateFiles: readonly FileSetId[]): Promise<void> {
    announceRollback();
    await this.#hold?.kubelet.releaseStarts({
      directory: this.#deps.copies.podsDirectory(volumesId),
      startingPods: start.startingPods,
      retriedPods: start.awaitedPods,
      lateFiles,
    });
    this.#releasedAtMs = Date.now();
  }

  readLateFiles(volumesId: string): Promise<readonly FileSetId[] | undefined> {
    return this.#deps.copies.readLateFiles(volumesId);
  }

  writeLateFiles(volumesId: string, lateFiles: readonly FileSetId[]): Promise<void> {
    return this.#deps.copies.writeLateFiles(volumesId, lateFiles);
  }

  async listPendingBoots(awaitsAll: boolean): Promise<readonly PendingBoot[]> {
    return (await this.#hold?.kubelet.listPendingBoots(awaitsAll)) ?? [];
  }

  async finishBoots(): Promise<void> {
    await this.#hold?.kubelet.finishBoots();
  }

  async end(): Promise<void> {
    this.#hold?.close();
    this.#hold = undefined;
    await this.resumePods();
    await this.startControllers();
    await this.#volumes.end();
  }

  pausePods(uids: readonly string[]): Promise<void> {
    return pausePodProcesses(uids, (resume) => this.#resumers.push(resume));
  }

  async resumePods(): Promise<void> {
    for (const resume of this.#resumers.splice(0).reverse()) resume();
  }

  async listeningPorts(): Promise<PodPorts> {
    const pids = new Map(listPodProcesses().map(({ podUid, pid }) => [podUid, pid]));
    return Object.fromEntries([...pids].map(([uid, pid]) => [uid, listeningTcpPorts(pid)]));
  }

  async listImages(): Promise<ImagesByNode[string]> {
    const images = await this.#deps.cri.listImages();
    return images.map(({ id, tags, digests }) => ({ id, tags, digestNames: digests }));
  }

  findForeignVolumes(volumes: readonly VolumeDirectory[]): Promise<readonly VolumeDirectory[]> {
    return this.#volumes.findForeign(volumes);
  }

  prepareCopy(volumes: readonly VolumeDirectory[]): Promise<void> {
    return this.#volumes.prepareSave(volumes);
  }

  async copyVolumes(volumesId: string, plan: CheckpointPlan, imageIds: readonly string[]): Promise<void> {
    const { copies } = this.#deps;
    const mappedInodes = new Set(findPodProcesses(plan.podsToPause).flatMap(({ pid }) => sharedMappings(pid)));
    await this.#volumes.save(volumesId, plan.volumes, await listPodDirectories(plan), [...mappedInodes]);
    await copies.protectImages(volumesId, imageIds);
    await this.#confirmHold();
  }

  /** A kubelet that has restarted holds nothing. The call fails then, because its connection has closed. */
  async #confirmHold(): Promise<void> {
    await this.#hold?.kubelet.isRetrying();
  }

  syncVolumes(volumesId: string): Promise<void> {
    return this.#deps.copies.sync(volumesId);
  }

  discardCopies(volumesId: string): Promise<void> {
    return this.#deps.copies.discard(volumesId);
  }

  removeCopiesExcept(volumesIds: readonly string[]): Promise<void> {
    return this.#deps.copies.removeExcept(volumesIds);
  }

  async #presentPods(): Promise<readonly string[]> {
    const { cri, stuckPods } = this.#deps;
    // A starting pod has a directory before the runtime lists its sandbox.
    const uids = new Set(listDirectory(`${kubeletRoot}/pods`).filter(isUuid));
    for (const { metadata, annotations } of await cri.listPodSandboxes()) {
      if (annotations[configSourceAnnotation] === 'api') uids.add(metadata.uid);
      else uids.delete(metadata.uid);
    }
    return [...uids].filter((uid) => !stuckPods.has(uid) || findPodProcesses([uid]).length > 0);
  }

  /** Returns the UIDs of their pods by the IDs of the running containers. */
  async #runningContainers(): Promise<ReadonlyMap<string, string | undefined>> {
    const containers = await this.#deps.cri.listContainers();
    const running = containers.filter(({ state }) => state === 'CONTAINER_RUNNING');
    return new Map(running.map(({ id, labels }) => [id, labels[podUidLabel]]));
  }

  async #reusableSandboxes({ hasEmptyDirs }: CheckpointSummary): Promise<readonly string[]> {
    // An exempt pod is deleted if it needs a new sandbox, and an earlier format cannot return its emptyDir volumes.
    return hasEmptyDirs ? this.#unchangedSandboxes : (await this.#readySandboxes()).map(({ podUid }) => podUid);
  }

  async inspect(checkpoint: CheckpointSummary, use: VolumeUse): Promise<NodeInspection> {
    const isHeld = this.#hold !== undefined;
    const [changedVolumes, unchangedSandboxes] = await Promise.all([
      this.#volumes.inspect(checkpoint, use),
      isHeld ? this.#reusableSandboxes(checkpoint) : [],
    ]);
    const presentPods = await this.#presentPods();
    return { node: this.#deps.nodeName, presentPods, unchangedSandboxes, isHeld, changedVolumes };
  }

  /** It leaves sandboxes to the kubelet. Killing one, or a container that is being created, makes CRI calls fail. */
  async killPods(uids: readonly string[]): Promise<void> {
    if (uids.length === 0) return;
    const running = await this.#runningContainers();
    const withContainers = new Set(running.values());
    for (const { pid, containerId } of findPodProcesses(uids.filter((uid) => withContainers.has(uid)))) {
      if (containerId !== undefined && running.has(containerId)) signalProcess(pid, 'SIGKILL');
    }
  }

  async waitForRemoval(uids: readonly string[]): Promise<void> {
    let remaining = uids;
    const hasRemovedAnother = async (): Promise<boolean> => {
      const count = remaining.length;
      await this.killPods(remaining);
      const presentPods = await this.#presentPods();
      remaining = remaining.filter((uid) => presentPods.includes(uid));
      return remaining.length < count;
    };
    while (remaining.length > 0) {
      if ((await poll(hasRemovedAnother, removalMs, pollMs)) === undefined) break;
    }
    for (const uid of remaining) this.#deps.stuckPods.add(uid);
    if (findPodProcesses(remaining).length === 0) return;
    throw new ClusterError(
      'timeout',
      `the pods of ${this.#deps.nodeName} keep running, although they were killed`,
      'check that its kubelet can reach the API server, and roll back again',
    );
  }

  async restoreVolumes(volumesId: string, directories: readonly string[]): Promise<void> {
    if (directories.length === 0) return;
    await this.#deps.copies.restore(volumesId, directories, () => this.#confirmHold());
  }

  restoreIdleVolumes(volumesId: string): Promise<void> {
    return this.#volumes.restoreIdle(volumesId, () => this.#confirmHold());
  }

  async restorePodFiles(checkpoint: CheckpointSummary, uids: readonly string[]): Promise<void> {
    // Without a hold, the pods are starting already.
    if (uids.length === 0 || this.#hold === undefined) return;
    await restorePodDirectories(this.#deps.copies, checkpoint, uids, () => this.holdStarts());
  }

  async findDelays(expected: NodeExpectations): Promise<NodeDelays> {
    const { silentPods, isBehind } = await findNodeDelays(expected, this.#releasedAtMs ?? expected.refreshedAfterMs);
    return { silentPods, isBehind: isBehind || (await this.#hold?.kubelet.isRetrying()) === true };
  }
}
