import { isMirrorPod, isPodTerminal } from '../../api/pod.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { PodCgroups } from '../cgroups/pod-cgroups.ts';
import type { ApiPods } from '../cluster/api-pods.ts';
import type { ClusterObjects } from '../cluster/cluster-objects.ts';
import type { ImagePuller } from '../images/image-puller.ts';
import type { PodPlacement } from '../placement/pod-placement.ts';
import { errorText } from '../contracts/error-text.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { formatPod } from '../contracts/labels.ts';
import { isRunning, type PodRuntimeState, runningContainers } from '../pod/runtime-state.ts';
import { podLogDirectory } from '../pod/sandbox-config.ts';
import type { PodAllocations } from '../placement/pod-allocations.ts';
import type { WorkRecord } from './pod-records.ts';
import type { Prober } from '../probes/prober.ts';
import type { PodEvents } from '../contracts/events.ts';
import type { PodRuntime } from '../runtime/pod-runtime.ts';
import type { RuntimeCache } from '../observed/runtime-cache.ts';
import type { StatusWriter } from '../cluster/status-writer.ts';
import type { CsiVolumes } from '../volumes/csi/csi-volumes.ts';
import type { PodVolumes } from '../volumes/pod-volumes.ts';

export interface PodCleanupDeps {
  readonly events: PodEvents;
  readonly cache: RuntimeCache;
  readonly runtime: PodRuntime;
  readonly prober: Prober;
  readonly volumes: PodVolumes;
  readonly csi: Pick<CsiVolumes, 'isPublishing'>;
  readonly cgroups: PodCgroups;
  readonly placement: Pick<PodPlacement, 'release'>;
  readonly allocations: PodAllocations;
  readonly images: ImagePuller;
  readonly objects: ClusterObjects;
  readonly statuses: StatusWriter;
  readonly api: Pick<ApiPods, 'deleteNow'>;
}

/**
 * Terminates pods and cleans up after them. Each step is retried until it succeeds:
 *
 *   containers -> CPUs and devices -> volumes and cgroup -> final status -> API object -> dead containers
 */
export class PodCleanup {
  readonly #deps: PodCleanupDeps;
  readonly #publish: (record: WorkRecord, state: PodRuntimeState) => void;
  constructor(deps: PodCleanupDeps, publish: (record: WorkRecord, state: PodRuntimeState) => void) {
    this.#deps = deps;
    this.#publish = publish;
  }

  /** Stops all containers. The callback runs when the pod's resources can be reused. */
  async terminate(record: WorkRecord, onDrain: () => void): Promise<void> {
    const { uid } = record;
    const { cache, runtime, prober } = this.#deps;
    let state = await cache.refresh(uid);
    // Do not overwrite the status of a pod that terminated before this kubelet started: the runtime may no longer know
    // its containers.
    const ended = isPodTerminal(record.pod) && runningContainers(state).length === 0;
    if (!ended) this.#publish(record, state);
    const ownGrace =
      record.removed && record.pod.metadata.deletionTimestamp === undefined
        ? record.pod.spec.terminationGracePeriodSeconds
        : undefined;
    const graceMax = record.verdict?.graceSecondsMax;
    const grace = graceMax === undefined ? ownGrace : Math.min(graceMax, ownGrace ?? wantedGrace(record.pod));
    await runtime.stop(uid, state, { pod: record.pod, graceSeconds: grace }).catch((err: unknown) => {
      this.#deps.events.pod(record.pod, 'Warning', 'FailedToKillPod', `error killing pod: ${errorText(err)}`);
      throw err;
    });
    state = await cache.refresh(uid);
    // A container can stay in the unknown state after the runtime has stopped it.
    if (state.containers.some(isRunning)) throw new Error(`containers of ${formatPod(record.pod)} are still running`);
    // Release these before the final status is written, because new pods may arrive right after it.
    await this.#releasePlace(record);
    record.stage = 'terminated';
    onDrain();
    prober.forgetPod(uid);
    if (!ended) this.#publish(record, state);
  }

  /** If a driver cannot release the pod's devices, the pod stays and gets an event with the reason. */
  async #releasePlace({ uid, pod }: WorkRecord): Promise<void> {
    await this.#deps.placement.release(uid).catch((err: unknown) => {
      const message = `Failed to unprepare dynamic resources: ${errorText(err)}`;
      this.#deps.events.pod(pod, 'Warning', 'FailedUnprepareDynamicResources', message);
      throw err;
    });
  }

  /**
   * Called after all containers have exited. Releases all resources and updates the API server. Returns whether the pod
   * is gone from its source and fully cleaned up.
   */
  async finish(record: WorkRecord): Promise<boolean> {
    const { uid, pod } = record;
    const { volumes, cgroups } = this.#deps;
    if (!record.cleaned) {
      // As upstream, the API object does not wait for a volume that the pod never got. The pod's directory does.
      if (!record.removed && this.#deps.csi.isPublishing(uid)) await this.#reportEnd(record);
      await volumes.tearDown(uid).catch((err: unknown) => {
        throw new KubeletError('volume', 'failed to tear down the volumes', { cause: err });
      });
      if (!(await cgroups.remove(uid))) throw new Error(`the cgroup of ${formatPod(pod)} is still in use`);
      record.cleaned = true;
    }
    if (!record.removed) {
      await this.#reportEnd(record);
      return false;
    }
    await this.removeContainers(record);
    this.forget(uid);
    return true;
  }

  /** Removes what a reboot would, and the logs. A sandbox that stays keeps the CPUs and the devices. */
  async clear(record: WorkRecord): Promise<void> {
    const { uid, pod } = record;
    const { cache, runtime, prober, volumes } = this.#deps;
    prober.forgetPod(uid);
    record.status = undefined;
    record.shown = undefined;
    const state = await cache.refresh(uid);
    const removesAll = record.restart === 'new sandbox requested';
    const sandboxes = state.sandboxes.filter((sandbox) => removesAll || sandbox.state !== 'SANDBOX_READY');
    await runtime.remove({ ...state, sandboxes }, podLogDirectory(pod));
    await volumes.clear(uid);
    // Without a sandbox, the pod is admitted again.
    if (sandboxes.length === state.sandboxes.length) await this.#releasePlace(record);
  }

  /** Drops what the other modules remember of a pod. */
  forget(uid: string): void {
    const { statuses, runtime, allocations, images, objects } = this.#deps;
    statuses.forget(uid);
    runtime.forgetPod(uid);
    allocations.forget(uid);
    images.forgetPod(uid);
    objects.forgetPod(uid);
  }

  /** Writes the final status, and removes the API object of a deleted pod. */
  async #reportEnd(record: WorkRecord): Promise<void> {
    const { uid, pod } = record;
    await this.#deps.statuses.flushLast(uid);
    record.reported = true;
    if (pod.metadata.deletionTimestamp !== undefined && !isMirrorPod(pod)) await this.#deps.api.deleteNow(pod);
  }

  /** Removes a pod's exited containers and their logs. */
  async removeContainers({ uid, pod }: WorkRecord): Promise<void> {
    const { cache, runtime } = this.#deps;
    // `terminate` has read the state, and nothing has started since.
    await runtime.remove(cache.get(uid), podLogDirectory(pod));
    // Update the cache, so that housekeeping finds only what really remains of this pod.
    await cache.refresh(uid);
  }
}

function wantedGrace({ metadata, spec }: Pod): number {
  return metadata.deletionGracePeriodSeconds ?? spec.terminationGracePeriodSeconds ?? Infinity;
}
