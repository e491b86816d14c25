import { volumeClaimKeys } from '../../api/volumes.ts';
import { errorMessage } from '../../base/errors.ts';
import { sameJson } from '../../base/same-json.ts';
import { hasCode } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { AnyInformer, Informer } from '../../client/informer.ts';
import { csiDrivers, nodes, persistentVolumes, pods, volumeAttachments } from '../../client/resources.ts';
import type { Persisted } from '../../client/resource.ts';
import { tryAll, tryEach } from '../../client/try-each.ts';
import type { Node, PersistentVolume, Pod } from '../../generated/types/core-v1.ts';
import type { CSIDriver, VolumeAttachment } from '../../generated/types/storage-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { kindsLoop } from '../kinds-loop.ts';
import {
  allowsManyNodes,
  attachmentName,
  planAttachments,
  superfluousAttachments,
  uniqueVolumeName,
  unmountWaitMs,
} from './attachments.ts';
import { isTerminated } from './is-terminated.ts';

const claimIndex = 'attach-detach: claims';
const handleIndex = 'attach-detach: driver and handle';
/** How long a newly created attachment is assumed to exist while it is missing from the informer. */
const expectedMs = 30_000;
/** Upstream's time limit for one attempt to attach a volume. */
const attachTimeoutMs = 120_000;

/**
 * Creates VolumeAttachments for the nodes of the pods that use a volume. The driver's external-attacher attaches it,
 * and the kubelet waits for that.
 */
class AttachDetach {
  readonly #context: ControllerContext;
  readonly #pods: Informer<Pod>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #attachments: Informer<VolumeAttachment>;
  readonly #drivers: Informer<CSIDriver>;
  readonly #nodes: Informer<Node>;
  readonly #events: EventRecorder;
  /** When an attachment was first found to be unneeded, by its name. */
  readonly #unneededAtMs = new Map<string, number>();
  /** Attachments that the informer has yet to report, by name. Until then no other node may get the volume. */
  readonly #expected = new Map<string, { readonly volume: string; readonly untilMs: number }>();
  /** When the pods that wait for an attachment get their next event, by its name. */
  readonly #overdueAtMs = new Map<string, number>();
  readonly informers: readonly AnyInformer[];
  constructor(context: ControllerContext) {
    this.#context = context;
    this.#pods = context.informers.informer(pods, {
      indexes: { [claimIndex]: volumeClaimKeys },
    });
    this.#volumes = context.informers.informer(persistentVolumes, {
      indexes: { [handleIndex]: (volume) => (volume.spec.csi === undefined ? [] : [uniqueVolumeName(volume)]) },
    });
    this.#attachments = context.informers.informer(volumeAttachments);
    this.#drivers = context.informers.informer(csiDrivers);
    this.#nodes = context.informers.informer(nodes);
    this.#events = context.recorder('attachdetach-controller');
    this.informers = [this.#pods, this.#volumes, this.#attachments, this.#drivers, this.#nodes];
  }

  #users(volume: Persisted<PersistentVolume>): readonly Pod[] {
    // The volume may only be reserved for its PVC, or that PVC is gone. Pods then use another volume under that name.
    if ((volume.status.phase ?? 'Bound') !== 'Bound') return [];
    const { namespace = '', name = '' } = volume.spec.claimRef ?? {};
    return this.#pods.byIndex(claimIndex, `${namespace}/${name}`);
  }

  /** An attachment refers to one of the volume's PersistentVolumes, which may have been deleted. */
  #attachmentsOf(
    volumes: readonly Persisted<PersistentVolume>[],
    driver: string,
    handle: string,
  ): readonly Persisted<VolumeAttachment>[] {
    return this.#attachments.list().filter(({ metadata, spec }) => {
      const source = spec.source.persistentVolumeName;
      if (source === undefined) return false;
      if (this.#volumes.get(source) !== undefined) return volumes.some((volume) => volume.metadata.name === source);
      return metadata.name === attachmentName(handle, driver, spec.nodeName);
    });
  }

  /**
   * Syncs the volume with this unique name. Several PersistentVolumes can have the same driver and handle. Returns the
   * milliseconds until the next sync; undefined when only a change can make progress.
   */
  async syncVolume(name: string, signal: AbortSignal): Promise<number | undefined> {
    const volumes = this.#volumes.byIndex(handleIndex, name);
    const used = volumes.filter((each) => this.#users(each).some((pod) => !isTerminated(pod)));
    const volume = used.find((each) => !allowsManyNodes(each)) ?? volumes[0];
    if (volume?.spec.csi === undefined) return undefined;
    const { driver, volumeHandle } = volume.spec.csi;
    for (const [attachment, expected] of this.#expected) {
      const leftMs = expected.untilMs - this.#context.clock.monotonicMs();
      if (leftMs <= 0) this.#expected.delete(attachment);
      else if (expected.volume === name) return leftMs;
    }
    const attachments = this.#attachmentsOf(volumes, driver, volumeHandle);
    const users = volumes.flatMap((each) => this.#users(each));
    const volumeFor = (node: string): Persisted<PersistentVolume> =>
      used.find((each) => this.#users(each).some(({ spec }) => spec.nodeName === node)) ?? volume;
    if (this.#drivers.get(driver)?.spec.attachRequired === false) {
      await tryEach(superfluousAttachments(users, attachments), (attachment) => this.#detach(attachment, signal));
      return undefined;
    }
    const nowMs = this.#context.clock.monotonicMs();
    const plan = planAttachments({
      volume,
      pods: users,
      attachments,
      node: (node) => this.#nodes.get(node),
      unusedMs: (node) => {
        if (this.#context.tuning.neverForcesDetach) return 0;
        const key = `${name} ${node}`;
        const sinceMs = this.#unneededAtMs.get(key) ?? nowMs;
        this.#unneededAtMs.set(key, sinceMs);
        return nowMs - sinceMs;
      },
    });
    for (const { spec } of attachments)
      if (!plan.waiting.some((each) => each.spec.nodeName === spec.nodeName))
        this.#unneededAtMs.delete(`${name} ${spec.nodeName}`);
    for (const node of plan.blocked)
      this.#notify(users, node, 'Warning', 'FailedAttachVolume', multiAttachError(volumeFor(node), node, users));
    await tryAll(
      () => tryEach(plan.detach, (attachment) => this.#detach(attachment, signal)),
      () => tryEach(plan.attach, (node) => this.#attach(volumeFor(node), driver, node, signal)),
    );
    const delaysMs = attachments.flatMap(
      (each) => this.#reportIfOverdue(each, volumeFor(each.spec.nodeName), users) ?? [],
    );
    if (plan.waiting.length > 0) delaysMs.push(unmountWaitMs);
    return delaysMs.length > 0 ? Math.min(...delaysMs) : undefined;
  }

  /** Keeps telling pods why their volume is not attached. Returns the milliseconds until the next event, if any. */
  #reportIfOverdue(
    attachment: Persisted<VolumeAttachment>,
    volume: Persisted<PersistentVolume>,
    users: readonly Pod[],
  ): number | undefined {
    const { metadata, spec } = attachment;
    const cause = unattachedCause(attachment, volume);
    if (cause === undefined || !users.some((pod) => pod.spec.nodeName === spec.nodeName && !isTerminated(pod))) {
      this.#overdueAtMs.delete(metadata.name);
      return undefined;
    }
    const nowMs = this.#context.clock.monotonicMs();
    const overdueAtMs = this.#overdueAtMs.get(metadata.name);
    if (overdueAtMs !== undefined) {
      if (nowMs < overdueAtMs) return overdueAtMs - nowMs;
      this.#reportFailure(volume, spec.nodeName, cause, users);
    }
    this.#overdueAtMs.set(metadata.name, nowMs + attachTimeoutMs);
    return attachTimeoutMs;
  }

  #reportFailure(volume: Persisted<PersistentVolume>, node: string, cause: string, users = this.#users(volume)): void {
    const message = `AttachVolume.Attach failed for volume "${volume.metadata.name}" : ${cause}`;
    this.#notify(users, node, 'Warning', 'FailedAttachVolume', message);
  }

  async #detach({ metadata: { name = '', uid } }: VolumeAttachment, signal: AbortSignal): Promise<void> {
    await this.#context.client.delete(volumeAttachments, { name }, { preconditions: { uid } }, { signal });
  }

  async #attach(
    volume: Persisted<PersistentVolume>,
    attacher: string,
    nodeName: string,
    signal: AbortSignal,
  ): Promise<void> {
    const name = attachmentName(volume.spec.csi?.volumeHandle ?? '', attacher, nodeName);
    const untilMs = this.#context.clock.monotonicMs() + expectedMs;
    if (this.#attachments.get(name) === undefined)
      this.#expected.set(name, { volume: uniqueVolumeName(volume), untilMs });
    await this.#context.client
      .create(
        volumeAttachments,
        {
          apiVersion: 'storage.k8s.io/v1',
          kind: 'VolumeAttachment',
          metadata: { name },
          spec: { attacher, nodeName, source: { persistentVolumeName: volume.metadata.name } },
        },
        { signal },
      )
      .catch((err: unknown) => {
        if (hasCode(err, 'alreadyExists')) return;
        this.#expected.delete(name);
        const cause = `kubernetes.io/csi: attacher.Attach failed: ${errorMessage(err)}`;
        if (!signal.aborted) this.#reportFailure(volume, nodeName, cause);
        throw err;
      });
  }

  #notify(users: readonly Pod[], node: string, type: 'Normal' | 'Warning', reason: string, message: string): void {
    for (const pod of users) {
      if (pod.spec.nodeName === node && !isTerminated(pod)) this.#events.record(pod, { type, reason, message });
    }
  }

  /** Updates the node's volumesAttached status, which upstream's kubelet waits for. */
  async syncNode(name: string, signal: AbortSignal): Promise<void> {
    const node = this.#nodes.get(name);
    if (node === undefined) return;
    const volumesAttached = this.#attachments
      .list()
      .filter(({ spec, status, metadata }) => {
        return spec.nodeName === name && status?.attached === true && metadata.deletionTimestamp === undefined;
      })
      .flatMap(({ spec }) => this.#volumes.get(spec.source.persistentVolumeName ?? '') ?? [])
      .map((volume) => ({ name: uniqueVolumeName(volume), devicePath: '' }))
      .sort((a, b) => (a.name < b.name ? -1 : 1));
    if (sameJson(volumesAttached, node.status.volumesAttached ?? [])) return;
    await this.#context.client.patch(
      nodes,
      { name },
      { type: 'merge', subresource: 'status', body: { status: { volumesAttached } } },
      { signal },
    );
  }

  /** Records attach events on the pods when the result changes. */
  #report(now: VolumeAttachment, before: VolumeAttachment | undefined): void {
    const volume = this.#volumes.get(now.spec.source.persistentVolumeName ?? '');
    if (volume === undefined) return;
    const [name, { nodeName }] = [volume.metadata.name, now.spec];
    const problem = now.status?.attachError?.message;
    if (now.status?.attached === true && before?.status?.attached !== true)
      this.#notify(
        this.#users(volume),
        nodeName,
        'Normal',
        'SuccessfulAttachVolume',
        `AttachVolume.Attach succeeded for volume "${name}" `,
      );
    else if (problem !== undefined && problem !== before?.status?.attachError?.message) {
      this.#reportFailure(volume, nodeName, problem);
    }
  }

  watch(add: (kind: 'volume' | 'node', key: string) => void): void {
    const volumeQueue = (volume: Persisted<PersistentVolume> | undefined): void => {
      if (volume?.spec.csi !== undefined) add('volume', uniqueVolumeName(volume));
    };
    const attachmentQueue = ({ metadata, spec }: VolumeAttachment): void => {
      const source = this.#volumes.get(spec.source.persistentVolumeName ?? '');
      if (source !== undefined) return volumeQueue(source);
      for (const volume of this.#volumes.list())
        if (metadata.name === attachmentName(volume.spec.csi?.volumeHandle ?? '', spec.attacher, spec.nodeName))
          volumeQueue(volume);
    };
    this.#volumes.onChange(({ object }) => volumeQueue(object));
    this.#pods.onChange(({ object }) => {
      const claims = volumeClaimKeys(object);
      if (claims.length === 0 || (object.spec.nodeName ?? '') === '') return;
      for (const volume of this.#volumes.list()) {
        const { namespace = '', name = '' } = volume.spec.claimRef ?? {};
        if (claims.includes(`${namespace}/${name}`)) volumeQueue(volume);
      }
    });
    this.#drivers.onChange(({ object, previous }) => {
      if (object.spec.attachRequired === previous?.spec.attachRequired) return;
      for (const volume of this.#volumes.list())
        if (volume.spec.csi?.driver === object.metadata.name) volumeQueue(volume);
    });
    this.#attachments.onChange(({ kind, object, previous }) => {
      this.#expected.delete(object.metadata.name);
      attachmentQueue(object);
      add('node', object.spec.nodeName);
      if (kind === 'deleted') this.#overdueAtMs.delete(object.metadata.name);
      else this.#report(object, previous);
    });
    this.#nodes.onChange(({ object, previous, kind }) => {
      // An earlier leader may have stopped between deleting an attachment and updating the status.
      if (kind === 'added' && (object.status.volumesAttached ?? []).length > 0) add('node', object.metadata.name);
      if (
        kind !== 'deleted' &&
        sameJson(
          [object.status.volumesInUse, object.spec.taints],
          [previous?.status.volumesInUse, previous?.spec.taints],
        )
      )
        return;
      for (const attachment of this.#attachments.list())
        if (attachment.spec.nodeName === object.metadata.name) attachmentQueue(attachment);
    });
  }
}

/** Returns undefined if the volume is attached. */
function unattachedCause({ metadata, spec, status }: VolumeAttachment, volume: PersistentVolume): string | undefined {
  if (metadata.deletionTimestamp !== undefined) return 'volume attachment is being deleted';
  if (status?.attached === true) return undefined;
  const handle = volume.spec.csi?.volumeHandle;
  return (
    status?.attachError?.message ??
    `timed out waiting for external-attacher of ${spec.attacher} CSI driver to attach volume ${handle}`
  );
}

/** Pods of other namespaces are counted, not named: the event's readers may not be allowed to see them. */
function multiAttachError(
  { metadata, spec }: Persisted<PersistentVolume>,
  node: string,
  users: readonly Pod[],
): string {
  const others = users.filter((pod) => ![node, ''].includes(pod.spec.nodeName ?? '') && !isTerminated(pod));
  const names = others
    .filter((pod) => pod.metadata.namespace === spec.claimRef?.namespace)
    .map((pod) => pod.metadata.name);
  const parts = [
    ...(names.length > 0 ? [`pod(s) ${names.join(', ')}`] : []),
    ...(others.length > names.length ? [`${others.length - names.length} pod(s) in different namespaces`] : []),
  ];
  return `Multi-Attach error for volume "${metadata.name}" ${
    parts.length === 0
      ? "Volume is already exclusively attached to one node and can't be attached to another"
      : `Volume is already used by ${parts.join(' and ')}`
  }`;
}

export const attachDetachController: ControllerFactory = (context) => {
  const attachDetach = new AttachDetach(context);
  return kindsLoop(context, {
    name: 'persistentvolume-attach-detach-controller',
    retryMaxMs: 122_000,
    waitFor: attachDetach.informers,
    syncs: {
      volume: async (name, signal) => ({ requeueAfterMs: await attachDetach.syncVolume(name, signal) }),
      node: (name, signal) => attachDetach.syncNode(name, signal),
    },
    watch: (add) => attachDetach.watch(add),
  });
};
