import { sha256 } from '../../base/digest.ts';
import type { Node, PersistentVolume, Pod } from '../../generated/types/core-v1.ts';
import type { VolumeAttachment } from '../../generated/types/storage-v1.ts';
import { isTerminated } from './is-terminated.ts';

/** How long the volume of a deleted pod stays attached to an unresponsive node. */
export const unmountWaitMs = 360_000;
const outOfService = 'node.kubernetes.io/out-of-service';

/** Returns upstream's name for the VolumeAttachment, under which kubelets look it up. */
export function attachmentName(handle: string, driver: string, node: string): string {
  return `csi-${sha256(`${handle}${driver}${node}`).toString('hex')}`;
}

/** Returns the volume's name in the status of Nodes. */
export function uniqueVolumeName({ spec }: PersistentVolume): string {
  return `kubernetes.io/csi/${spec.csi?.driver ?? ''}^${spec.csi?.volumeHandle ?? ''}`;
}

export function allowsManyNodes({ spec }: PersistentVolume): boolean {
  return (spec.accessModes ?? []).some((mode) => mode === 'ReadWriteMany' || mode === 'ReadOnlyMany');
}

export interface AttachmentInputs {
  readonly volume: PersistentVolume;
  /** The pods that use the volume's claim. */
  readonly pods: readonly Pod[];
  /** The attachments of this volume. */
  readonly attachments: readonly VolumeAttachment[];
  readonly node: (name: string) => Node | undefined;
  /** Milliseconds since this volume was last needed on the node. */
  readonly unusedMs: (node: string) => number;
}

export interface AttachmentPlan {
  /** Nodes to attach the volume to. */
  readonly attach: readonly string[];
  readonly detach: readonly VolumeAttachment[];
  /** Nodes that must wait until the volume is detached from another one. */
  readonly blocked: readonly string[];
  /** Attachments that are not needed and cannot be removed yet. */
  readonly waiting: readonly VolumeAttachment[];
}

/**
 * A volume is attached where pods use it. It is detached when the node's kubelet has unmounted it; when the node is gone
 * or out of service; or when the node has not been ready for six minutes.
 */
export function planAttachments(inputs: AttachmentInputs): AttachmentPlan {
  const { volume, pods, attachments, node, unusedMs } = inputs;
  const users = pods.filter((pod) => (pod.spec.nodeName ?? '') !== '' && !isTerminated(pod));
  const wanted = [...new Set(users.map(({ spec }) => spec.nodeName ?? ''))];
  const unneeded = attachments.filter(({ spec }) => !wanted.includes(spec.nodeName));
  const isFree = ({ spec }: VolumeAttachment): boolean => {
    const found = node(spec.nodeName);
    if (found === undefined || found.spec.taints?.some(({ key }) => key === outOfService) === true) return true;
    if (found.status.volumesInUse?.includes(uniqueVolumeName(volume)) !== true) return true;
    const isReady = found.status.conditions?.some(({ type, status }) => type === 'Ready' && status === 'True') === true;
    return !isReady && unusedMs(spec.nodeName) >= unmountWaitMs;
  };
  const missing = wanted.filter((name) => !attachments.some(({ spec }) => spec.nodeName === name));
  const first = allowsManyNodes(volume) ? missing : attachments.length === 0 ? missing.slice(0, 1) : [];
  return {
    attach: first,
    detach: unneeded.filter((each) => isFree(each) && each.metadata.deletionTimestamp === undefined),
    blocked: missing.filter((name) => !first.includes(name)),
    waiting: unneeded.filter((each) => !isFree(each)),
  };
}

/**
 * Returns the unneeded attachments of a driver that requires none. They predate its CSIDriver, and a starting pod may
 * still depend on one.
 */
export function superfluousAttachments(
  pods: readonly Pod[],
  attachments: readonly VolumeAttachment[],
): readonly VolumeAttachment[] {
  const starting = pods.filter(({ status }) => (status.phase ?? 'Pending') === 'Pending');
  return attachments.filter(
    ({ metadata, spec }) =>
      metadata.deletionTimestamp === undefined && !starting.some((pod) => pod.spec.nodeName === spec.nodeName),
  );
}
