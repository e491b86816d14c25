import { afterExit, mayRestartAll } from '../../api/restart-rules.ts';
import type {
  Container,
  ContainerStateTerminated,
  ContainerStatus,
  Pod,
  PodStatus,
} from '../../generated/types/core-v1.ts';
import { latestContainer, type PodRuntimeState, readySandbox, type RuntimeContainer } from './runtime-state.ts';
import { lostEnd } from './terminated-statuses.ts';

/**
 * Remembers which containers of a pod have run. A container can disappear from the runtime, for example through `crictl
 * rm`. One that must not run twice would then appear never to have started.
 */
export class ContainerHistory {
  /** By container name: the last status in which it was running or terminated. */
  readonly #last = new Map<string, ContainerStatus>();
  /** Exited containers that stand in for lost ones, by container name. */
  readonly #lost = new Map<string, RuntimeContainer>();
  readonly #nextRestartCounts = new Map<string, number>();
  constructor(status: PodStatus | undefined) {
    this.note(status);
  }

  note(status: PodStatus | undefined): void {
    this.noteRestartCounts(status);
    for (const one of statusesOf(status)) {
      if (one.containerID === undefined) continue;
      // The kubelet has already decided to restart it.
      if (one.state?.waiting !== undefined) this.#last.delete(one.name);
      else this.#last.set(one.name, one);
    }
  }

  noteRestartCounts(status: PodStatus | undefined): void {
    // In a status without an id, the count already refers to the next instance.
    for (const { name, restartCount, containerID } of statusesOf(status))
      this.#nextRestartCounts.set(
        name,
        Math.max(this.nextRestartCount(name), restartCount + (containerID === undefined ? 0 : 1)),
      );
  }

  /** Forgets the last instance of a container, so that the next one gets its restart count. */
  discard(name: string, restartCount: number): void {
    this.#last.delete(name);
    this.#nextRestartCounts.set(name, restartCount);
  }

  /** Returns the restart count of the container's next instance, even if the runtime has lost the earlier ones. */
  nextRestartCount(name: string): number {
    return this.#nextRestartCounts.get(name) ?? 0;
  }

  /**
   * Finds containers that have run, must not run again, and are missing. `state` must be fresh, because a cached one
   * can predate a container. Containers that were running at `savedAtMs` were dropped by a snapshot, not lost.
   */
  findLost(
    pod: Pod,
    state: PodRuntimeState,
    { nowMs, savedAtMs = -Infinity }: { readonly nowMs: number; readonly savedAtMs?: number | undefined },
  ): void {
    // The kubelet itself removes the containers of such a pod to restart them.
    if (mayRestartAll(pod)) return;
    const { initContainers = [], containers, ephemeralContainers = [] } = pod.spec;
    const ephemeral = ephemeralContainers as readonly Container[];
    for (const container of [...initContainers, ...containers, ...ephemeral]) {
      const { name } = container;
      const last = this.#last.get(name);
      if (last === undefined || this.#lost.has(name) || latestContainer(state, name) !== undefined) continue;
      const end = last.state?.terminated ?? { ...lostEnd, ...last.state?.running };
      // An init container that has completed runs again in a new sandbox.
      if (initContainers.includes(container) && end.exitCode === 0) continue;
      const stays = ephemeral.includes(container) || afterExit(pod, container, end.exitCode) === 'stay';
      const wasSaved = last.state?.terminated === undefined && Date.parse(end.startedAt ?? '') <= savedAtMs;
      if (stays && !wasSaved) this.#lost.set(name, standIn(last, end, readySandbox(state)?.id ?? '', nowMs));
    }
  }

  /** Returns the state with an exited container in the place of each lost one. */
  withLost(state: PodRuntimeState): PodRuntimeState {
    const lost = [...this.#lost.values()].filter(({ name }) => latestContainer(state, name) === undefined);
    return lost.length === 0 ? state : { ...state, containers: [...state.containers, ...lost] };
  }
}

function statusesOf(status: PodStatus | undefined): readonly ContainerStatus[] {
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = status ?? {};
  return [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses];
}

function standIn(
  last: ContainerStatus,
  end: ContainerStateTerminated,
  sandboxId: string,
  nowMs: number,
): RuntimeContainer {
  const nanoseconds = (time: string | undefined): number => (Date.parse(time ?? '') || nowMs) * 1e6;
  const { name, containerID: reference = '', restartCount, image, imageID: imageRef } = last;
  return {
    id: reference.replace(/^.*:\/\//, ''),
    reference,
    sandboxId,
    name,
    attempt: restartCount,
    restartCount,
    state: 'CONTAINER_EXITED',
    createdAtNs: nanoseconds(end.startedAt),
    startedAtNs: nanoseconds(end.startedAt),
    finishedAtNs: nanoseconds(end.finishedAt),
    exitCode: end.exitCode,
    reason: end.reason ?? '',
    message: end.message ?? '',
    image,
    imageRef,
    hash: '',
    labels: {},
    annotations: {},
    logPath: '',
    mounts: [],
    stopSignal: '',
  };
}
