import type { CriClient } from '../../../cri/client/cri-client.ts';
import type { Sandbox } from '../../../cri/client/messages.ts';
import { configSourceAnnotation } from '../../../kubelet/contracts/labels.ts';
import { kubeletRoot } from '../../../snapshot/node/volume-paths.ts';
import { ClusterError } from '../../contracts/cluster-error.ts';
import { poll } from '../../host/poll.ts';
import { listDirectory, signalProcess } from '../../host/proc.ts';
import type {
  CheckpointSummary,
  NodeCalls,
  NodeDelays,
  NodeExpectations,
  NodeInspection,
  PodPorts,
  VolumeDirectory,
} from '../contracts.ts';
import { findNodeDelays } from './node-delays.ts';
import {
  findPodProcesses,
  listeningTcpPorts,
  listPodProcesses,
  pausePodProcesses,
  sharedMappings,
} from './pod-processes.ts';
import type { VolumeCopies } from './volume-copies.ts';
import { listLocalVolumes } from './volume-roots.ts';

const pollMs = 15;
/** How long to wait for the kubelet to remove one more pod. It never can if the rollback has removed a CSI driver. */
const removalMs = 10_000;

export interface NodeSessionDependencies {
  readonly nodeName: string;
  readonly cri: Pick<CriClient, 'listPodSandboxes'>;
  readonly copies: VolumeCopies;
  /** Resolves with a function that starts the controllers again, or with undefined if the node has none. */
  readonly stopControllers: () => Promise<(() => void) | undefined>;
}

/** The work on one node during one checkpoint or one rollback. */
export class NodeSession implements NodeCalls {
  readonly #deps: NodeSessionDependencies;
  readonly #resumers: (() => void)[] = [];
  constructor(deps: NodeSessionDependencies) {
    this.#deps = deps;
  }

  async stopControllers(): Promise<boolean> {
    const startControllers = await this.#deps.stopControllers();
    if (startControllers !== undefined) this.#resumers.push(startControllers);
    return startControllers !== undefined;
  }

  pausePods(uids: readonly string[]): Promise<void> {
    return pausePodProcesses(uids, (resume) => this.#resumers.push(resume));
  }

  async resume(): Promise<void> {
    for (const resume of this.#resumers.splice(0).reverse()) resume();
  }

  async listeningPorts(): Promise<PodPorts> {
    const pids = new Map(listPodProcesses().map(({ podUid, pid }) => [podUid, pid]));
    return Object.fromEntries([...pids].map(([uid, pid]) => [uid, listeningTcpPorts(pid)]));
  }

  async #volumesOnNode(volumes: readonly VolumeDirectory[]): Promise<readonly string[]> {
    const provisioned = volumes.filter(({ node }) => node === this.#deps.nodeName).map(({ path }) => path);
    return [...provisioned, ...(await listLocalVolumes())];
  }

  async copyVolumes(volumesId: string, volumes: readonly VolumeDirectory[]): Promise<void> {
    const processes = findPodProcesses(volumes.flatMap(({ pods }) => pods));
    const mappedInodes = new Set(processes.flatMap(({ pid }) => sharedMappings(pid)));
    await this.#deps.copies.save(volumesId, await this.#volumesOnNode(volumes), [...mappedInodes]);
  }

  syncVolumes(volumesId: string): Promise<void> {
    return this.#deps.copies.sync(volumesId);
  }

  removeCopiesExcept(volumesIds: readonly string[]): Promise<void> {
    return this.#deps.copies.removeExcept(volumesIds);
  }

  async inspect({ volumesId }: CheckpointSummary, volumes: readonly VolumeDirectory[]): Promise<NodeInspection> {
    const { nodeName, cri, copies } = this.#deps;
    const isRunningFromApi = ({ state, annotations }: Sandbox): boolean =>
      state === 'SANDBOX_READY' && annotations[configSourceAnnotation] === 'api';
    const changedVolumes =
      volumesId === undefined ? [] : await copies.findChanged(volumesId, await this.#volumesOnNode(volumes));
    const sandboxes = (await cri.listPodSandboxes()).filter(isRunningFromApi);
    return { node: nodeName, runningPods: sandboxes.map(({ metadata }) => metadata.uid), changedVolumes };
  }

  async killPods(uids: readonly string[]): Promise<void> {
    for (const { pid } of findPodProcesses(uids)) signalProcess(pid, 'SIGKILL');
  }

  /** Returns the pods that still have a sandbox or a directory. A starting pod gets the directory first. */
  async #remainingPods(uids: readonly string[]): Promise<readonly string[]> {
    const directories = listDirectory(`${kubeletRoot}/pods`);
    const sandboxes = await this.#deps.cri.listPodSandboxes();
    const present = new Set([...directories, ...sandboxes.map(({ metadata }) => metadata.uid)]);
    return uids.filter((uid) => present.has(uid));
  }

  async waitForRemoval(uids: readonly string[]): Promise<void> {
    let remaining = uids;
    const hasRemovedAnother = async (): Promise<boolean> => {
      const count = remaining.length;
      await this.killPods(remaining);
      remaining = await this.#remainingPods(remaining);
      return remaining.length < count;
    };
    while (remaining.length > 0) {
      if ((await poll(hasRemovedAnother, removalMs, pollMs)) === undefined) break;
    }
    if (findPodProcesses(remaining).length === 0) return;
    throw new ClusterError(
      'timeout',
      `the pods of ${this.#deps.nodeName} keep running, although they were killed`,
      'check that its kubelet can reach the API server, and roll back again',
    );
  }

  async restoreVolumes(volumesId: string, directories: readonly string[]): Promise<void> {
    if (directories.length > 0) await this.#deps.copies.restore(volumesId, directories);
  }

  findDelays(expected: NodeExpectations): Promise<NodeDelays> {
    return findNodeDelays(expected);
  }
}
