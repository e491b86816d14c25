import type { Features } from '../../api/features/features.ts';
import { isPodTerminal, isStaticPod } from '../../api/pod.ts';
import type { Clock } from '../../base/clock.ts';
import type { Pod, PodStatus } from '../../generated/types/core-v1.ts';
import { rejectedStatus } from '../pod/admission.ts';
import { withForeignConditions } from '../pod/conditions.ts';
import type { ContainerHistory } from '../pod/container-history.ts';
import type { DeviceProvider } from '../pod/device-provider.ts';
import type { PodTermination } from '../pod/termination.ts';
import type { PodRuntimeState } from '../pod/runtime-state.ts';
import { podStatus } from '../pod/status.ts';
import type { PodAllocations } from '../placement/pod-allocations.ts';
import type { KnownContainer, Prober } from '../probes/prober.ts';
import type { PodRuntime } from '../runtime/pod-runtime.ts';
import type { ApiPods } from '../cluster/api-pods.ts';
import type { StatusWriter } from '../cluster/status-writer.ts';

/**
 * The kubelet's internal lifecycle stage of a pod, as distinct from its phase.
 *
 *   syncing ──deletionTimestamp, removed, finished, rejected──> terminating ──all containers exited──> terminated
 *   ──removed──> (forgotten)
 */
export type PodStage = 'syncing' | 'terminating' | 'terminated';

/** The inputs to a status, other than the runtime state. */
export interface PodProgress {
  readonly uid: string;
  readonly pod: Pod;
  readonly stage: PodStage;
  readonly admitted: boolean;
  readonly verdict: PodTermination | undefined;
  /** The last computed status. */
  readonly status: PodStatus | undefined;
  readonly history: ContainerHistory;
}

export interface PodReporterDeps {
  readonly settings: { readonly features: Features };
  readonly clock: Clock;
  readonly runtime: Pick<PodRuntime, 'waiting'>;
  readonly allocations: PodAllocations;
  readonly devices: Pick<DeviceProvider, 'withHealth'>;
  readonly prober: Prober;
  readonly statuses: StatusWriter;
  readonly node: { readonly hostIps: () => readonly string[] };
  readonly api: Pick<ApiPods, 'statusOf'>;
}

/** Computes pod statuses from the runtime state and queues them for writing. */
export class PodReporter {
  readonly #deps: PodReporterDeps;
  constructor(deps: PodReporterDeps) {
    this.#deps = deps;
  }

  /**
   * Returns the kubelet's view of the status. The API server may learn of termination only later. Starts and stops the
   * pod's probes first, since the status includes their results.
   */
  report(record: PodProgress, state: PodRuntimeState): PodStatus {
    const { prober, statuses, node, runtime, clock, allocations } = this.#deps;
    const apiStatus = isStaticPod(record.pod) ? this.#deps.api.statusOf(record.pod) : record.pod.status;
    if (record.status === undefined) record.history.noteRestartCounts(apiStatus);
    const known =
      record.status === undefined
        ? apiStatus
        : { ...record.status, conditions: withForeignConditions(record.status.conditions, apiStatus?.conditions) };
    // The node controller marks the pods of a silent node as unready, but leaves their container statuses as they are.
    const wasReady = known?.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;
    const before = (reference: string): KnownContainer => {
      const found = [...(known?.containerStatuses ?? []), ...(known?.initContainerStatuses ?? [])].find(
        ({ containerID }) => containerID === reference,
      );
      return { ...found, ready: wasReady && found?.ready === true };
    };
    if (record.stage !== 'terminated') prober.follow(record.pod, state, before, record.stage === 'terminating');
    if (record.stage === 'syncing') allocations.observe(record.pod, state);
    const status =
      !record.admitted && record.verdict !== undefined
        ? rejectedStatus(record.pod, record.verdict, clock.nowMs())
        : this.#deps.devices.withHealth(
            record.pod,
            podStatus({
              pod: allocations.granted(record.pod),
              held: allocations.held(record.uid),
              resizeConditions: record.stage === 'terminated' ? [] : allocations.conditions(record.uid),
              state: record.history.withLost(state),
              previous: known,
              waiting: runtime.waiting(record.uid),
              ready: (id) => prober.ready(id),
              started: (id) => prober.started(id),
              hostIps: node.hostIps(),
              version: this.#deps.settings.features.version,
              nowMs: clock.nowMs(),
              terminated: record.stage === 'terminated',
              ...(record.verdict === undefined ? {} : { verdict: record.verdict }),
            }),
          );
    record.history.note(status);
    statuses.set(record.pod, this.#withEnabledFields(this.#reported(record, status, apiStatus?.phase)));
    return status;
  }

  /** The API server drops the fields of disabled features, so they would be written again and again. */
  #withEnabledFields(status: PodStatus): PodStatus {
    const { features } = this.#deps.settings;
    const own = features.enabled('InPlacePodLevelResourcesVerticalScaling')
      ? status
      : { ...status, allocatedResources: undefined, resources: undefined };
    if (features.enabled('ResourceHealthStatus')) return own;
    return {
      ...own,
      containerStatuses: own.containerStatuses?.map(({ allocatedResourcesStatus: _, ...rest }) => rest),
    };
  }

  /**
   * A terminal phase is reported only after the containers have stopped, because the pod's devices and capacity are
   * reused from then on.
   */
  #reported(
    { uid, pod, stage, admitted, verdict }: PodProgress,
    status: PodStatus,
    known: PodStatus['phase'],
  ): PodStatus {
    const isRefused = !admitted && verdict !== undefined;
    if (
      stage === 'terminated' ||
      isRefused ||
      isPodTerminal(pod) ||
      (status.phase !== 'Succeeded' && status.phase !== 'Failed')
    )
      return status;
    const { reason: _, message: __, ...rest } = status;
    return { ...rest, phase: this.#deps.statuses.get(uid)?.phase ?? known ?? 'Running' };
  }
}
