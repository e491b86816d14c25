import type { Runnable } from '../../../base/lifecycle.ts';
import { untilAborted } from '../../../base/signals.ts';
import { WorkQueue } from '../../../base/workqueue.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { objectFreshMs } from '../../cluster/cluster-objects.ts';
import type { PodEvents } from '../../contracts/events.ts';
import { KeyedMutex } from '../../contracts/keyed-mutex.ts';
import { KubeletError } from '../../contracts/kubelet-error.ts';
import { podUid } from '../../contracts/labels.ts';
import { type MountStep, mountStepError, runMountStep } from '../mount-step.ts';
import type { Mounter } from '../mounts.ts';
import { ownVolume } from '../ownership.ts';
import { unmountBackoff } from '../volume-backoff.ts';
import type { FileSystemUsage } from '../volume-usage.ts';
import { expandRequest, type CsiCallInputs, needsStaging, publishRequest, stageRequest } from './csi-requests.ts';
import { assertLifecycle, type CsiSource, givesToGroup } from './csi-source.ts';
import { reportedUsage } from './csi-usage.ts';
import { expandClaim } from './expand-claim.ts';
import { VolumeOperations } from './volume-operations.ts';
import { type PublishPaths, publishPaths, type VolumeRecord } from './volume-records.ts';
import { type Publication, volumeKey, VolumeStates, type VolumeStatesDeps } from './volume-states.ts';
import { attachmentId, type AttachmentWaitDeps, waitForAttachment } from './wait-for-attachment.ts';

export interface CsiVolumesDeps extends AttachmentWaitDeps, VolumeStatesDeps {
  readonly events: Pick<PodEvents, 'pod' | 'claim'>;
  readonly mounter: Pick<Mounter, 'below'>;
  /** Called with `inUse()` when it changed, for the Node's status. */
  readonly onChange: (inUse: readonly string[]) => void;
}

interface SetUpOptions {
  /** Whether the volume was already fully set up for this pod, so that its ownership stays while it is mounted. */
  readonly isSetUp?: boolean;
  /** Ends the wait. A call to the driver goes on, and its result is recorded. */
  readonly signal?: AbortSignal | undefined;
}

/** Returns upstream's names of the steps, for events. */
function stepNames({ isBlock, isInline }: CsiSource): Readonly<Record<'attach' | 'stage' | 'publish', MountStep>> {
  if (isBlock) {
    return { attach: 'MapVolume.WaitForAttach', stage: 'MapVolume.SetUpDevice', publish: 'MapVolume.MapPodDevice' };
  }
  const publish = 'MountVolume.SetUp';
  return { attach: 'MountVolume.WaitForAttach', stage: isInline ? publish : 'MountVolume.MountDevice', publish };
}

/**
 * CSI volumes: attached by the cluster, staged once per node, then published for each pod. The state of a volume
 * decides which calls its driver gets, one at a time. A pod waits only for its own publications. A volume that no pod
 * needs is unstaged in the background, and stays in use until that succeeds.
 */
export class CsiVolumes implements Runnable {
  readonly name = 'CSI volumes';
  readonly #deps: CsiVolumesDeps;
  readonly #states: VolumeStates;
  readonly #operations: VolumeOperations;
  readonly #queue: WorkQueue;
  readonly #turns = new KeyedMutex();
  readonly #refreshing = new Set<Publication>();
  #isStopped = false;
  constructor(deps: CsiVolumesDeps) {
    const { clock, logger } = deps;
    this.#deps = deps;
    this.#states = new VolumeStates(deps);
    this.#operations = new VolumeOperations(deps, this.#states);
    this.#queue = new WorkQueue({ name: 'csi-volumes', clock, logger, workers: Infinity, backoff: unmountBackoff });
  }

  /** Takes over the volumes of a previous kubelet. Call this first. */
  async start(): Promise<void> {
    await this.#states.reconstruct();
    this.#deps.onChange(this.inUse());
    this.reconcileAll();
  }

  /** Resolves when the operations in progress have ended, which closing the drivers brings about. */
  async run(signal: AbortSignal): Promise<void> {
    await this.#queue.run((key) => this.#turns.take(key, () => this.#releaseIfUnused(key)), signal);
    this.#isStopped = true;
    for (const key of this.#states.volumes.keys()) await this.#turns.take(key, () => Promise.resolve());
  }

  /** Checks every volume without back-off. Call this when a driver has registered. */
  reconcileAll(): void {
    for (const key of this.#states.volumes.keys()) this.#queue.add(key);
  }

  async #releaseIfUnused(key: string): Promise<void> {
    const volume = this.#states.volumes.get(key);
    if (volume === undefined || this.#states.isNeeded(volume)) return;
    await this.#operations.unstage(volume);
    // A pod may have arrived during the call.
    if (this.#states.isNeeded(volume)) return;
    this.#states.volumes.delete(key);
    if (volume.isAttachable) this.#deps.onChange(this.inUse());
  }

  /** Returns the names of all volumes that must stay attached, as in the status of Nodes. */
  inUse(): readonly string[] {
    const attachable = [...this.#states.volumes.values()].filter(({ isAttachable }) => isAttachable);
    return attachable.map(({ key }) => key).sort();
  }

  /** Returns the usage of the volume at this path, or undefined if no driver reports it. Rejects if the driver fails. */
  async usage(target: string): Promise<FileSystemUsage | undefined> {
    const volume = this.#states.publications.get(target)?.volume;
    return volume && reportedUsage(this.#deps.drivers.need(volume.driver), volume.handle, target);
  }

  /** Whether a driver has yet to answer the call that mounts a volume of the pod for the first time. */
  isPublishing(uid: string): boolean {
    return this.#states.podPublications(uid).some(({ state, isPublishing }) => isPublishing && state === 'uncertain');
  }

  /** Returns the path of the mounted volume, or of the device for a block volume. */
  async setUp(pod: Pod, requested: CsiSource, { isSetUp = false, signal }: SetUpOptions = {}): Promise<string> {
    const { seLinux, rootDir, mounter, drivers } = this.#deps;
    const source = await this.#withLabel(pod, requested);
    const publication = this.#states.ensurePublication(source, publishPaths(rootDir, podUid(pod), source));
    const { target } = publication.paths;
    const isUsable = isSetUp && (await mounter.below(target)).includes(target);
    // A running pod keeps its volume while the driver is down. `refresh` confirms the mount later.
    if (!isUsable || drivers.get(source.driver) !== undefined) {
      const inputs = await untilAborted(this.#readInputs(pod, source, publication, objectFreshMs), signal);
      await untilAborted(this.#mount(inputs, { isSetUp: isUsable, signal }), signal);
    }
    publication.source = source;
    if (!source.isBlock && !source.readOnly && (source.seLinuxLabel ?? '') === '') {
      await seLinux?.relabelIfSupported(podUid(pod), target);
    }
    return target;
  }

  /** Keeps the SELinux label only if the driver supports mounting with it. */
  async #withLabel(pod: Pod, source: CsiSource): Promise<CsiSource> {
    const { seLinux, objects } = this.#deps;
    const { driver, name, seLinuxLabel } = source;
    if (seLinux === undefined || seLinuxLabel === undefined) return source;
    const isSupported = (await objects.csiDriver(driver, objectFreshMs))?.spec.seLinuxMount === true;
    const label = isSupported ? seLinux.take(podUid(pod), { key: volumeKey(source), name }, seLinuxLabel) : '';
    return { ...source, seLinuxLabel: label };
  }

  async #readInputs(pod: Pod, source: CsiSource, publication: Publication, ageMs?: number): Promise<CsiCallInputs> {
    const { objects, drivers } = this.#deps;
    const capabilities = await runMountStep(stepNames(source).stage, source.name, () =>
      drivers.need(source.driver).capabilities(),
    );
    const driverObject = await objects.csiDriver(source.driver, ageMs);
    return { pod, source, publication, driverObject, capabilities };
  }

  async #mount(inputs: CsiCallInputs, { isSetUp, signal }: SetUpOptions): Promise<void> {
    const { pod, source, publication, driverObject, capabilities } = inputs;
    const { volume, paths } = publication;
    const steps = stepNames(source);
    assertLifecycle(source, driverObject);
    const isAttachable = !source.isInline && driverObject?.spec.attachRequired !== false;
    if (volume.isAttachable !== isAttachable) {
      volume.isAttachable = isAttachable;
      this.#deps.onChange(this.inUse());
    }
    const context = await runMountStep(steps.attach, source.name, () => waitForAttachment(this.#deps, inputs, signal));
    const isWanted = (): boolean => signal?.aborted !== true && this.#states.has(publication);
    await this.#turns.take(volume.key, async () => {
      if (this.#isStopped) throw new KubeletError('volume', 'the kubelet is stopping');
      if (!isWanted()) return;
      if (needsStaging(inputs)) await runMountStep(steps.stage, source.name, () => this.#stage(inputs, context));
      const request = await publishRequest(this.#deps.objects, inputs, context);
      if (!isWanted()) return;
      await runMountStep(steps.publish, source.name, () =>
        this.#operations.publish(publication, this.#record(source), request),
      );
      if (!isWanted()) return;
      if (!isSetUp && givesToGroup(source, driverObject, capabilities)) await ownVolume(pod, paths.target, this.#deps);
      // A volume that cannot be expanded holds up only a pod that does not have it yet.
      if (!isSetUp) await this.#expand(inputs);
    });
  }

  async #stage(inputs: CsiCallInputs, publishContext: Readonly<Record<string, string>>): Promise<void> {
    const { volume } = inputs.publication;
    const { seLinuxLabel = '' } = inputs.source;
    // The label of a staged volume cannot change.
    const hasOtherLabel = volume.label !== seLinuxLabel;
    if (hasOtherLabel && this.#states.mounts(volume).length === 0) await this.#operations.unstage(volume);
    if (volume.state === 'mounted') return;
    await this.#operations.stage(volume, seLinuxLabel, await stageRequest(this.#deps.objects, inputs, publishContext));
  }

  #record(source: CsiSource): VolumeRecord {
    const { nodeName } = this.#deps;
    const { seLinuxLabel = '' } = source;
    return {
      specVolID: source.name,
      volumeHandle: source.handle,
      driverName: source.driver,
      nodeName,
      attachmentID: attachmentId(source, nodeName),
      volumeLifecycleMode: source.isInline ? 'Ephemeral' : 'Persistent',
      ...(seLinuxLabel !== '' && { seLinuxMountContext: seLinuxLabel }),
    };
  }

  async #expand(inputs: CsiCallInputs): Promise<void> {
    const { pod, source, capabilities, publication } = inputs;
    if (publication.state !== 'mounted') return;
    if (source.claim === undefined || source.readOnly || !capabilities.has('EXPAND_VOLUME')) return;
    const { objects, clock, events, nodeName, drivers } = this.#deps;
    const before = { nowMs: clock.nowMs(), size: publication.volume.size };
    const { isDone, size } = await expandClaim(objects, source.claim, before, async (bytes) =>
      drivers.need(source.driver).expand(await expandRequest(objects, inputs, bytes)),
    );
    publication.volume.size = size;
    if (!isDone) return;
    const message = `MountVolume.NodeExpandVolume succeeded for volume "${source.name}" ${nodeName}`;
    events.pod(pod, 'Normal', 'FileSystemResizeSuccessful', message);
    events.claim(source.claim, 'Normal', 'FileSystemResizeSuccessful', message);
  }

  /**
   * Expands volumes whose claims have grown. Republishes those that are unconfirmed, or whose driver requires it.
   * Failures become events.
   */
  async refresh(pod: Pod): Promise<void> {
    await Promise.all(
      this.#states.podPublications(podUid(pod)).map((publication) => this.#refreshOne(pod, publication)),
    );
  }

  async #refreshOne(pod: Pod, publication: Publication): Promise<void> {
    const { source, volume } = publication;
    if (source === undefined || this.#refreshing.has(publication)) return;
    this.#refreshing.add(publication);
    try {
      const inputs = await this.#readInputs(pod, source, publication);
      const needsPublishing = publication.state !== 'mounted' || inputs.driverObject?.spec.requiresRepublish === true;
      if (needsPublishing) await this.#mount(inputs, { isSetUp: true });
      await runMountStep('NodeExpandVolume.NodeExpandVolume', source.name, () =>
        this.#turns.take(volume.key, () => this.#expand(inputs)),
      );
    } catch (err) {
      const { reason, message } = mountStepError(stepNames(source).publish, source.name, err);
      if (this.#states.has(publication)) this.#deps.events.pod(pod, 'Warning', reason, message);
    } finally {
      this.#refreshing.delete(publication);
    }
  }

  /**
   * Unpublishes all volumes of the pod. One that fails or hangs does not block the others, since another node may be
   * waiting for them. Rejects at the end with the first failure.
   */
  async tearDown(uid: string): Promise<void> {
    const unidentified = [...this.#states.unidentified.values()].filter((paths) => paths.uid === uid);
    const removals = [
      ...this.#states.podPublications(uid).map((publication) => this.#remove(publication)),
      ...unidentified.map((paths) => this.#removeUnidentified(paths)),
    ];
    await Promise.allSettled(removals);
    await Promise.all(removals);
  }

  async #remove(publication: Publication): Promise<void> {
    const { volume, paths } = publication;
    const forget = (): void => {
      if (this.#states.has(publication)) this.#states.publications.delete(paths.target);
      this.#queue.add(volume.key);
    };
    // A pod that never got the volume does not wait for a call that stages or unstages it.
    if (publication.state === 'unmounted') return forget();
    await this.#turns.take(volume.key, async () => {
      await this.#operations.unpublish(publication);
      forget();
    });
  }

  /**
   * Takes the driver of a corrupt record from the PersistentVolume. Gives up if that is gone and nothing is mounted, as
   * after the power loss that corrupted the record.
   */
  async #removeUnidentified(paths: PublishPaths): Promise<void> {
    const { objects, mounter } = this.#deps;
    const { name, target, file } = paths;
    // The node loses access to the PersistentVolume with its last pod.
    const csi = (await objects.volume(name).catch(() => undefined))?.spec.csi;
    if (csi === undefined && (await mounter.below(target)).length > 0) {
      throw new KubeletError('volume', `${file} is corrupt, so the volume's driver is unknown; unmount ${target}`);
    }
    const publication =
      csi && this.#states.ensurePublication({ driver: csi.driver, handle: csi.volumeHandle, isInline: false }, paths);
    this.#states.unidentified.delete(target);
    this.reconcileAll();
    if (publication !== undefined) await this.#remove(publication);
  }
}
