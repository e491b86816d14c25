import { type Clock, sleep } from '../../../base/clock.ts';
import { sha256 } from '../../../base/digest.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { ClusterObjects } from '../../cluster/cluster-objects.ts';
import type { PodEvents } from '../../contracts/events.ts';
import { KubeletError } from '../../contracts/kubelet-error.ts';
import type { PodRejection } from '../../pod/admission.ts';
import type { CsiDrivers } from './csi-drivers.ts';
import type { CsiCallInputs } from './csi-requests.ts';
import type { CsiSource } from './csi-source.ts';

const attachWaitMs = 20_000;
const attachPollMs = 250;
const reportPollMs = 50;
/** The gRPC code for a node that has reached its volume limit. */
const resourceExhausted = 8;
const limitReason = 'VolumeAttachmentLimitExceeded';

export interface AttachmentWaitDeps {
  readonly nodeName: string;
  readonly drivers: CsiDrivers;
  readonly objects: ClusterObjects;
  readonly clock: Clock;
  /** Whether the API server has the volume in the Node's `status.volumesInUse`. If absent, nothing detaches volumes. */
  readonly isReported?: (name: string) => boolean;
  readonly events: Pick<PodEvents, 'pod'>;
  /** Fails a pod whose volume cannot be attached to this node, so that its controller replaces it. */
  readonly reject: (pod: Pod, rejection: PodRejection) => void;
}

export function attachmentId({ handle, driver }: CsiSource, nodeName: string): string {
  return `csi-${sha256(`${handle}${driver}${nodeName}`).toString('hex')}`;
}

/** Returns the publish context of the attachment, which is empty for drivers that do not attach. */
export async function waitForAttachment(
  deps: AttachmentWaitDeps,
  { pod, source, driverObject, publication }: CsiCallInputs,
  signal: AbortSignal | undefined,
): Promise<Readonly<Record<string, string>>> {
  if (!publication.volume.isAttachable) return {};
  const { clock, objects, nodeName } = deps;
  const endMs = clock.monotonicMs() + attachWaitMs;
  const pause = async (delayMs: number, timeoutMessage: string): Promise<void> => {
    if (clock.monotonicMs() > endMs) throw new KubeletError('timeout', timeoutMessage);
    await sleep(clock, delayMs, signal === undefined ? {} : { signal });
  };
  // Until the Node lists the volume, the attach-detach controller is free to detach it under the mount.
  while (deps.isReported?.(publication.volume.key) === false) {
    await pause(reportPollMs, "Volume has not been added to the list of VolumesInUse in the node's volume status");
  }
  for (;;) {
    const attachment = await objects.attachment(attachmentId(source, nodeName));
    // It may still be `attached` while the driver detaches it from an earlier pod.
    if (attachment?.metadata.deletionTimestamp !== undefined) {
      await pause(attachPollMs, `the volume attachment of ${source.handle} is being deleted`);
      continue;
    }
    if (attachment?.status?.attached === true) return attachment.status.attachmentMetadata ?? {};
    const problem = attachment?.status?.attachError;
    if (problem !== undefined) {
      const refreshesLimit = driverObject?.spec.nodeAllocatableUpdatePeriodSeconds !== undefined;
      if (problem.errorCode === resourceExhausted && refreshesLimit) await rejectForLimit(deps, pod, source);
      throw new KubeletError('volume', problem.message ?? `${source.driver} could not attach ${source.handle}`);
    }
    await pause(
      attachPollMs,
      `timed out waiting for external-attacher of ${source.driver} CSI driver to attach volume ${source.handle}`,
    );
  }
}

async function rejectForLimit(deps: AttachmentWaitDeps, pod: Pod, { name, driver }: CsiSource): Promise<void> {
  await deps.drivers.updateLimit(driver).catch(() => undefined);
  const problem = `Node has reached its volume attachment limit, rejecting pod. unattached volumes=[${name}]`;
  deps.events.pod(pod, 'Warning', limitReason, problem);
  deps.reject(pod, { reason: limitReason, message: `Pod was rejected: ${problem}` });
}
