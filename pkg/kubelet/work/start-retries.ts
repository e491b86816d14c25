import { isSidecar } from '../../api/pod.ts';
import type { Clock } from '../../base/clock.ts';
import type { Container, ContainerStatus, Pod, PodStatus } from '../../generated/types/core-v1.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import { removeLog } from '../logs/log-files.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import { shouldRestart } from '../pod/actions.ts';
import { statusBeforeStart } from '../pod/container-status.ts';
import { isRunning, latestContainer, type PodRuntimeState, type RuntimeContainer } from '../pod/runtime-state.ts';
import type { PodRecords, WorkRecord } from './pod-records.ts';

/** The pause leaves the CPU to the pod that the container is waiting for. */
const retryMs = 200;
/** A container without a probe counts as started when it has run this many times as long as its failed attempt. */
const survivalFactor = 1.5;

export interface StartRetriesDeps {
  readonly clock: Clock;
  readonly cri: Pick<ContainerRuntime, 'removeContainer'>;
  readonly cache: Pick<RuntimeCache, 'get'>;
  readonly records: PodRecords;
}

/** Returns the containers that have exited, and that would restart. */
function failedContainers(pod: Pod, state: PodRuntimeState): readonly RuntimeContainer[] {
  const { initContainers = [], containers } = pod.spec;
  return [...initContainers, ...containers].flatMap((container) => {
    const last = latestContainer(state, container.name);
    if (last?.state !== 'CONTAINER_EXITED') return [];
    const hasCompleted = last.exitCode === 0 && initContainers.includes(container) && !isSidecar(container);
    return !hasCompleted && shouldRestart(pod, container, last) ? [last] : [];
  });
}

function withoutAttempt(status: PodStatus, name: string): PodStatus {
  const reset = (container: ContainerStatus): ContainerStatus =>
    container.name === name ? statusBeforeStart(container) : container;
  return {
    ...status,
    initContainerStatuses: status.initContainerStatuses?.map(reset),
    containerStatuses: status.containerStatuses?.map(reset),
  };
}

/**
 * A rollback starts all pods at once, so an application can exit until its database is up. Such an attempt is removed
 * with its log. It causes no back-off, and does not count as a restart.
 */
export class StartRetries {
  readonly #deps: StartRetriesDeps;
  /** How long the last failed attempt has run, by pod UID and container name. */
  #failedRunsMs = new Map<string, Map<string, number>>();
  constructor(deps: StartRetriesDeps) {
    this.#deps = deps;
  }

  /** Replaces the set of pods to which this applies. */
  select(uids: readonly string[]): void {
    this.#failedRunsMs = new Map(uids.map((uid) => [uid, new Map()]));
  }

  appliesTo({ uid, pod }: WorkRecord, state: PodRuntimeState): boolean {
    return this.#failedRunsMs.has(uid) && failedContainers(pod, state).length > 0;
  }

  /** Returns the time until the pod's next sync. */
  async discardFailures(record: WorkRecord, state: PodRuntimeState): Promise<number> {
    for (const container of failedContainers(record.pod, state)) {
      const { id, name, logPath, startedAtNs, finishedAtNs, restartCount } = container;
      const sinceExitMs = this.#deps.clock.nowMs() - finishedAtNs / 1e6;
      if (Math.abs(sinceExitMs) < retryMs) return retryMs - sinceExitMs;
      this.#failedRunsMs.get(record.uid)?.set(name, startedAtNs === 0 ? 0 : (finishedAtNs - startedAtNs) / 1e6);
      if (logPath !== '') await removeLog(logPath);
      await this.#deps.cri.removeContainer(id);
      record.history.discard(name, restartCount);
      record.status &&= withoutAttempt(record.status, name);
      record.shown = undefined;
    }
    return 0;
  }

  isRetrying(): boolean {
    const { records, cache } = this.#deps;
    return records.all().some((record) => {
      if (record.stage !== 'syncing') return false;
      if (this.appliesTo(record, cache.get(record.uid))) return true;
      return record.pod.spec.containers.some((container) => this.#mayFailAgain(record.uid, container));
    });
  }

  #mayFailAgain(uid: string, { name, readinessProbe, startupProbe }: Container): boolean {
    const failedRunMs = this.#failedRunsMs.get(uid)?.get(name);
    if (failedRunMs === undefined) return false;
    const last = latestContainer(this.#deps.cache.get(uid), name);
    if (!isRunning(last)) return true;
    if (readinessProbe !== undefined || startupProbe !== undefined) return false;
    return this.#deps.clock.nowMs() - last.startedAtNs / 1e6 < failedRunMs * survivalFactor + retryMs;
  }
}
