import { mkdir, rm } from 'node:fs/promises';
import path from 'node:path';
import { type Clock, sleep } from '../../../base/clock.ts';
import { sha256 } from '../../../base/digest.ts';
import type { Logger } from '../../../base/log.ts';
import { replaceFile } from '../../../base/files/replace-file.ts';
import type { NodeServiceCapability_RPC_Type as Capability, VolumeCapability } from '../../../generated/grpc/csi.ts';
import type { PersistentVolume, Pod, SecretReference } from '../../../generated/types/core-v1.ts';
import type { CSIDriver } from '../../../generated/types/storage-v1.ts';
import { type ClusterObjects, objectFreshMs } from '../../cluster/cluster-objects.ts';
import { errorText } from '../../contracts/error-text.ts';
import { removeIfEmpty } from '../../contracts/directory-entries.ts';
import { KubeletError } from '../../contracts/kubelet-error.ts';
import type { PodRejection } from '../../pod/admission.ts';
import { podUid } from '../../contracts/labels.ts';
import type { PodEvents } from '../../contracts/events.ts';
import { driverDeviceRecord, linkDevice, unlinkDevice } from '../device-links.ts';
import type { Mounter } from '../mounts.ts';
import { ownVolume } from '../ownership.ts';
import { secretContents } from '../payload.ts';
import type { SeLinuxLabels } from '../selinux-labels.ts';
import type { FileSystemUsage } from '../volume-usage.ts';
import { KeyedMutex } from '../../contracts/keyed-mutex.ts';
import type { CsiDriver } from './csi-driver.ts';
import type { CsiDrivers } from './csi-drivers.ts';
import { assertLifecycle, type CsiSource, givesToGroup, podContext, volumeCapability } from './csi-source.ts';
import { reportedUsage } from './csi-usage.ts';
import { expandClaim } from './expand-claim.ts';
import { recordFile, removeEmptyDirectory, stageVolume, unstageVolume } from './staging.ts';
import { blockTarget, csiPlugin, type FoundVolume, podUids, readVolumes, type VolumeRecord } from './volume-records.ts';

const tokensKey = 'csi.storage.k8s.io/serviceAccount.tokens';
const tokenSecondsDefault = 3600;
const attachWaitMs = 20_000;
const attachPollMs = 250;
const reportPollMs = 50;
/** The gRPC code for a node that has reached its volume limit. */
const resourceExhausted = 8;
const limitReason = 'VolumeAttachmentLimitExceeded';

interface Mounted {
  readonly source: CsiSource;
  readonly target: string;
}

export interface CsiVolumesDeps {
  readonly rootDir: string;
  readonly nodeName: string;
  readonly drivers: CsiDrivers;
  readonly objects: ClusterObjects;
  readonly mounter: Pick<Mounter, 'below'>;
  readonly clock: Clock;
  /** Called with `inUse()` when it changed, for the Node's status. */
  readonly onChange: (inUse: readonly string[]) => void;
  /** Whether the API server has this entry of `inUse()`. If absent, nothing detaches volumes. */
  readonly isReported?: (name: string) => boolean;
  readonly logger?: Pick<Logger, 'warn'>;
  /** Undefined if the node has no SELinux. */
  readonly seLinux?: SeLinuxLabels | undefined;
  readonly events: Pick<PodEvents, 'pod'>;
  /** Fails a pod whose volume cannot be attached to this node, so that its controller replaces it. */
  readonly reject: (pod: Pod, rejection: PodRejection) => void;
}

/**
 * CSI volumes: attached by the cluster, staged once per node, then published for each pod. A pod's volumes are read
 * from its directory, so they are also unmounted after a kubelet restart.
 */
export class CsiVolumes {
  readonly #deps: CsiVolumesDeps;
  readonly #turns = new KeyedMutex();
  readonly #mounted = new Map<string, Map<string, Mounted>>();
  readonly #used = new Map<string, Set<string>>();
  /** The known sizes of volumes on this node, by their staging paths. */
  readonly #sizes = new Map<string, string>();
  constructor(deps: CsiVolumesDeps) {
    this.#deps = deps;
  }

  /** Reconstructs the volumes that a previous kubelet mounted. */
  async start(): Promise<void> {
    const { rootDir, logger } = this.#deps;
    for (const uid of await podUids(rootDir))
      for (const { record, file } of await readVolumes(rootDir, uid)) {
        if (record === undefined) logger?.warn({ file }, 'skipping CSI volume with a corrupt record');
        else if (record.volumeLifecycleMode === 'Persistent') {
          const name = uniqueName(record.driverName, record.volumeHandle);
          this.#use(uid, name);
          this.#deps.seLinux?.restore(uid, name, record.seLinuxMountContext ?? '');
        }
      }
    this.#deps.onChange(this.inUse());
  }

  /** Returns the names of all volumes that must stay attached, as in the status of Nodes. */
  inUse(): readonly string[] {
    return [...new Set([...this.#used.values()].flatMap((names) => [...names]))].sort();
  }

  /** Returns the usage of the volume at this path, or undefined if no driver reports it. Rejects if the driver fails. */
  async usage(target: string): Promise<FileSystemUsage | undefined> {
    const all = [...this.#mounted.values()].flatMap((volumes) => [...volumes.values()]);
    const source = all.find((mounted) => mounted.target === target)?.source;
    return source && reportedUsage(this.#deps.drivers.need(source.driver), source.handle, target);
  }

  #use(uid: string, name: string): boolean {
    const names = this.#used.get(uid) ?? new Set<string>();
    if (names.has(name)) return false;
    this.#used.set(uid, names.add(name));
    return true;
  }

  /**
   * Returns the path of the mounted volume, or of the device for a block volume. `isSetUp` means that it was already
   * fully set up for this pod, so ownership is not applied again while it is still mounted.
   */
  async setUp(pod: Pod, source: CsiSource, isSetUp = false): Promise<string> {
    const { seLinux } = this.#deps;
    const labeled = await this.#withLabel(pod, source);
    const target = await this.#mount(pod, labeled, isSetUp);
    if (!source.isBlock && !source.readOnly && (labeled.seLinuxLabel ?? '') === '')
      await seLinux?.relabelIfSupported(podUid(pod), target);
    return target;
  }

  /** Keeps the SELinux label only if the driver supports mounting with it. */
  async #withLabel(pod: Pod, source: CsiSource): Promise<CsiSource> {
    const { seLinux, objects } = this.#deps;
    const { driver, handle, name, seLinuxLabel } = source;
    if (seLinux === undefined || seLinuxLabel === undefined) return source;
    const isSupported = (await objects.csiDriver(driver, objectFreshMs))?.spec.seLinuxMount === true;
    const label = isSupported ? seLinux.take(podUid(pod), { key: uniqueName(driver, handle), name }, seLinuxLabel) : '';
    return { ...source, seLinuxLabel: label };
  }

  async #mount(pod: Pod, source: CsiSource, isSetUp: boolean): Promise<string> {
    const { drivers, objects, mounter, rootDir } = this.#deps;
    const directory = this.#directoryOf(podUid(pod), source);
    const target = source.isBlock ? blockTarget(rootDir, source.name, podUid(pod)) : path.join(directory, 'mount');
    // A running pod keeps its volume while the driver is down or has not registered yet.
    const isMounted = (await mounter.below(target)).includes(target);
    if (drivers.get(source.driver) === undefined && isMounted) {
      this.#remember(pod, { source, target });
      return target;
    }
    const driver = drivers.need(source.driver);
    const known = await objects.csiDriver(source.driver, objectFreshMs);
    assertLifecycle(source, known);
    const mounted = { source, target };
    this.#remember(pod, mounted);
    const attached = await this.#untilAttached(pod, source, known);
    await this.#turns.take(this.#staging(source), async () => {
      await this.#record(
        source,
        source.isBlock ? driverDeviceRecord(rootDir, source.name) : path.join(directory, recordFile),
      );
      if (source.isBlock) await linkDevice({ rootDir, uid: podUid(pod), plugin: 'csi', name: source.name }, target);
      const capabilities = await driver.capabilities();
      const group = pod.spec.securityContext?.fsGroup;
      const capability = volumeCapability(source, capabilities, group);
      const context = { publish_context: attached, volume_capability: capability };
      await this.#stage(driver, source, capabilities, context);
      await this.#publish(pod, { driver, source, known, capabilities, target, context });
      if (!(isSetUp && isMounted) && givesToGroup(source, known, capabilities))
        await ownVolume(pod, target, this.#deps);
      await this.#expand(pod, mounted, driver, capabilities);
    });
    return target;
  }

  /** Expands volumes whose claims have grown, and republishes those whose driver requires it. Returns the errors. */
  async refresh(pod: Pod): Promise<readonly string[]> {
    const outcomes = await Promise.all(
      [...(this.#mounted.get(podUid(pod))?.values() ?? [])].map(async (mounted) =>
        this.#refreshOne(pod, mounted).then(
          () => undefined,
          (err: unknown) => `MountVolume.SetUp failed for volume "${mounted.source.name}" : ${errorText(err)}`,
        ),
      ),
    );
    return outcomes.filter((outcome) => outcome !== undefined);
  }

  async #refreshOne(pod: Pod, mounted: Mounted): Promise<void> {
    const { source, target } = mounted;
    const driver = this.#deps.drivers.need(source.driver);
    const known = await this.#deps.objects.csiDriver(source.driver);
    await this.#turns.take(this.#staging(source), async () => {
      const capabilities = await driver.capabilities();
      if (known?.spec.requiresRepublish === true) {
        const capability = volumeCapability(source, capabilities, pod.spec.securityContext?.fsGroup);
        const context = {
          publish_context: await this.#untilAttached(pod, source, known),
          volume_capability: capability,
        };
        await this.#publish(pod, { driver, source, known, capabilities, target, context });
      }
      await this.#expand(pod, mounted, driver, capabilities);
    });
  }

  /**
   * Unpublishes all volumes of the pod, and unstages those that no other pod on the node uses. One failure does not
   * block the other volumes, since another node may be waiting for them. Rejects at the end with the first failure.
   */
  async tearDown(uid: string): Promise<void> {
    const problems: unknown[] = [];
    for (const found of await readVolumes(this.#deps.rootDir, uid))
      await this.#release(found).catch((err: unknown) => problems.push(err));
    if (problems.length > 0) throw problems[0];
    this.#mounted.delete(uid);
    if (this.#used.delete(uid)) this.#deps.onChange(this.inUse());
  }

  /** Removes the pod's record last, so that a retry after a failure still finds the volume. */
  async #release(found: FoundVolume): Promise<void> {
    const { drivers, mounter, objects } = this.#deps;
    const { target, directory } = found;
    const record = found.record ?? (await this.#recover(found));
    if (record === undefined) return;
    const { driverName, volumeHandle } = record;
    const staging = this.#stagingOf(driverName, volumeHandle);
    await this.#turns.take(staging, async () => {
      const isMounted = (await mounter.below(target)).length > 0 || (await mounter.below(staging)).length > 0;
      // Nothing is mounted after a reboot, but the driver still has state, such as the data of an inline volume. Wait
      // for it to register, unless it has been uninstalled.
      const isNeeded =
        isMounted ||
        drivers.get(driverName) !== undefined ||
        (await objects.csiDriver(driverName, objectFreshMs)) !== undefined;
      const driver = isNeeded ? drivers.need(driverName) : undefined;
      await driver?.unpublish(volumeHandle, target);
      // A block device is a file in the volume's directory.
      await rm(target, { force: true }).catch(async () => removeEmptyDirectory(target));
      if (path.dirname(target) !== directory) await removeIfEmpty(path.dirname(target));
      const isLast = record.volumeLifecycleMode !== 'Ephemeral' && !(await this.#isUsedElsewhere(record, directory));
      if (isLast) {
        await unstageVolume(driver, volumeHandle, staging);
        this.#sizes.delete(staging);
      }
      if (found.device !== undefined) return unlinkDevice(found.device, isLast);
      await rm(found.file, { force: true });
      await removeIfEmpty(directory);
    });
  }

  /**
   * Rebuilds a corrupt record from the PersistentVolume. Returns undefined if that is gone and nothing is mounted, as
   * after the power loss that corrupted the record.
   */
  async #recover({ directory, target, file }: FoundVolume): Promise<DriverVolume | undefined> {
    const { objects, mounter } = this.#deps;
    const isMounted = (await mounter.below(target)).length > 0;
    const lookUp = async (): Promise<PersistentVolume | undefined> => objects.volume(path.basename(directory));
    // The node loses access to the PersistentVolume with its last pod.
    const csi = (await lookUp().catch(() => undefined))?.spec.csi;
    if (csi !== undefined)
      return { driverName: csi.driver, volumeHandle: csi.volumeHandle, volumeLifecycleMode: 'Persistent' };
    if (!isMounted) return undefined;
    throw new KubeletError('volume', `${file} is corrupt, so the volume's driver is unknown; unmount ${target}`);
  }

  async #isUsedElsewhere({ driverName, volumeHandle }: DriverVolume, privateDirectory: string): Promise<boolean> {
    const { rootDir } = this.#deps;
    for (const uid of await podUids(rootDir))
      for (const { record, directory } of await readVolumes(rootDir, uid)) {
        const isSame =
          record === undefined
            ? path.basename(directory) === path.basename(privateDirectory)
            : record.driverName === driverName && record.volumeHandle === volumeHandle;
        if (isSame && directory !== privateDirectory) return true;
      }
    return false;
  }

  #directoryOf(uid: string, { isBlock, name }: CsiSource): string {
    return path.join(this.#deps.rootDir, 'pods', uid, isBlock ? 'volumeDevices' : 'volumes', csiPlugin, name);
  }
  #stagingOf(driver: string, handle: string): string {
    return path.join(
      this.#deps.rootDir,
      'plugins/kubernetes.io/csi',
      driver,
      sha256(handle).toString('hex'),
      'globalmount',
    );
  }
  #staging({ driver, handle }: CsiSource): string {
    return this.#stagingOf(driver, handle);
  }

  #remember(pod: Pod, mounted: Mounted): void {
    const uid = podUid(pod);
    const volumes = this.#mounted.get(uid) ?? new Map<string, Mounted>();
    this.#mounted.set(uid, volumes.set(mounted.source.name, mounted));
    const { driver, handle, isInline } = mounted.source;
    if (!isInline && this.#use(uid, uniqueName(driver, handle))) this.#deps.onChange(this.inUse());
  }

  /** Written before mounting, so that the volume can be unmounted if the kubelet exits in between. */
  async #record(source: CsiSource, file: string): Promise<void> {
    const seLinuxMountContext = source.seLinuxLabel ?? '';
    const record: VolumeRecord = {
      specVolID: source.name,
      volumeHandle: source.handle,
      driverName: source.driver,
      nodeName: this.#deps.nodeName,
      attachmentID: this.#attachmentName(source),
      volumeLifecycleMode: source.isInline ? 'Ephemeral' : 'Persistent',
      ...(seLinuxMountContext !== '' && { seLinuxMountContext }),
    };
    await mkdir(path.dirname(file), { recursive: true, mode: 0o750 });
    await replaceFile(file, JSON.stringify(record));
  }

  #attachmentName({ handle, driver }: CsiSource): string {
    return `csi-${sha256(`${handle}${driver}${this.#deps.nodeName}`).toString('hex')}`;
  }

  /** Waits for the attachment and returns its publish context, which is empty for drivers that do not attach. */
  async #untilAttached(
    pod: Pod,
    source: CsiSource,
    known: CSIDriver | undefined,
  ): Promise<Readonly<Record<string, string>>> {
    if (source.isInline || known?.spec.attachRequired === false) return {};
    const { clock, objects } = this.#deps;
    const name = this.#attachmentName(source);
    const endMs = clock.monotonicMs() + attachWaitMs;
    // Until the Node lists the volume, the attach-detach controller is free to detach it under the mount.
    while (this.#deps.isReported?.(uniqueName(source.driver, source.handle)) === false) {
      if (clock.monotonicMs() > endMs)
        throw new KubeletError(
          'timeout',
          "Volume has not been added to the list of VolumesInUse in the node's volume status",
        );
      await sleep(clock, reportPollMs);
    }
    for (;;) {
      const attachment = await objects.attachment(name);
      // It may still be `attached` while the driver detaches it from an earlier pod.
      const isGoing = attachment?.metadata.deletionTimestamp !== undefined;
      const status = isGoing ? undefined : attachment?.status;
      if (status?.attached === true) return status.attachmentMetadata ?? {};
      const problem = status?.attachError;
      if (problem !== undefined) {
        if (problem.errorCode === resourceExhausted && known?.spec.nodeAllocatableUpdatePeriodSeconds !== undefined)
          await this.#rejectForLimit(pod, source);
        throw new KubeletError('volume', problem.message ?? `${source.driver} could not attach ${source.handle}`);
      }
      if (isGoing && clock.monotonicMs() > endMs)
        throw new KubeletError('timeout', `the volume attachment of ${source.handle} is being deleted`);
      if (clock.monotonicMs() > endMs)
        throw new KubeletError(
          'timeout',
          `timed out waiting for external-attacher of ${source.driver} CSI driver to attach volume ${source.handle}`,
        );
      await sleep(clock, attachPollMs);
    }
  }

  async #rejectForLimit(pod: Pod, { name, driver }: CsiSource): Promise<void> {
    await this.#deps.drivers.updateLimit(driver).catch(() => undefined);
    const problem = `Node has reached its volume attachment limit, rejecting pod. unattached volumes=[${name}]`;
    this.#deps.events.pod(pod, 'Warning', limitReason, problem);
    this.#deps.reject(pod, { reason: limitReason, message: `Pod was rejected: ${problem}` });
  }

  async #stage(
    driver: CsiDriver,
    source: CsiSource,
    capabilities: ReadonlySet<Capability>,
    context: MountContext,
  ): Promise<void> {
    if (source.isInline || !capabilities.has('STAGE_UNSTAGE_VOLUME')) return;
    await stageVolume(source.driver, driver, {
      ...context,
      volume_id: source.handle,
      staging_target_path: this.#staging(source),
      secrets: await this.#secrets(source.stageSecret),
      volume_context: source.attributes,
    });
  }

  async #publish(
    pod: Pod,
    inputs: {
      readonly driver: CsiDriver;
      readonly source: CsiSource;
      readonly known: CSIDriver | undefined;
      readonly capabilities: ReadonlySet<Capability>;
      readonly target: string;
      readonly context: MountContext;
    },
  ): Promise<void> {
    const { driver, source, known, capabilities, target, context } = inputs;
    const isStaged = !source.isInline && capabilities.has('STAGE_UNSTAGE_VOLUME');
    const tokens = await this.#tokens(pod, known);
    const areSecret = known?.spec.serviceAccountTokenInSecrets === true;
    await mkdir(path.dirname(target), { recursive: true, mode: 0o750 });
    await driver.publish({
      ...context,
      volume_id: source.handle,
      ...(isStaged ? { staging_target_path: this.#staging(source) } : {}),
      target_path: target,
      readonly: source.readOnly,
      secrets: { ...(await this.#secrets(source.publishSecret)), ...(areSecret ? tokens : {}) },
      volume_context: {
        ...source.attributes,
        ...(known?.spec.podInfoOnMount === true ? podContext(pod, source) : {}),
        ...(areSecret ? {} : tokens),
      },
    });
  }

  /** Returns the service account tokens that the driver requests. */
  async #tokens(pod: Pod, known: CSIDriver | undefined): Promise<Readonly<Record<string, string>>> {
    const requests = known?.spec.tokenRequests ?? [];
    if (requests.length === 0) return {};
    const rows = await Promise.all(
      requests.map(async ({ audience = '', expirationSeconds = tokenSecondsDefault }) => {
        const { text, expiresMs } = await this.#deps.objects.tokenUntil(pod, audience, expirationSeconds);
        const expirationTimestamp = new Date(expiresMs).toISOString().replace(/\.\d+Z$/, 'Z');
        return [audience, { token: text, expirationTimestamp }] as const;
      }),
    );
    return { [tokensKey]: JSON.stringify(Object.fromEntries(rows)) };
  }

  async #secrets(reference: SecretReference | undefined): Promise<Readonly<Record<string, string>>> {
    if (reference === undefined) return {};
    const { namespace = '', name = '' } = reference;
    const found = await this.#deps.objects.secret(namespace, name);
    if (found === undefined) throw new KubeletError('volume', `failed to get Secret ${namespace}/${name}: not found`);
    return Object.fromEntries([...secretContents(found)].map(([key, content]) => [key, content.toString('utf8')]));
  }

  async #expand(
    pod: Pod,
    { source, target }: Mounted,
    driver: CsiDriver,
    capabilities: ReadonlySet<Capability>,
  ): Promise<void> {
    if (source.claim === undefined || source.readOnly || !capabilities.has('EXPAND_VOLUME')) return;
    const { objects, clock, events, nodeName } = this.#deps;
    const staging = this.#staging(source);
    const before = { nowMs: clock.nowMs(), size: this.#sizes.get(staging) };
    const { isDone, size } = await expandClaim(objects, source.claim, before, async (bytes) => {
      await driver.expand({
        volume_id: source.handle,
        volume_path: target,
        ...(capabilities.has('STAGE_UNSTAGE_VOLUME') ? { staging_target_path: staging } : {}),
        capacity_range: { required_bytes: bytes },
        volume_capability: volumeCapability(source, capabilities, undefined),
        secrets: await this.#secrets(source.expandSecret),
      });
    });
    if (size !== undefined) this.#sizes.set(staging, size);
    if (!isDone) return;
    const message = `MountVolume.NodeExpandVolume succeeded for volume "${source.name}" ${nodeName}`;
    events.pod(pod, 'Normal', 'FileSystemResizeSuccessful', message);
  }
}

type DriverVolume = Pick<VolumeRecord, 'driverName' | 'volumeHandle' | 'volumeLifecycleMode'>;

interface MountContext {
  readonly publish_context: Readonly<Record<string, string>>;
  readonly volume_capability: VolumeCapability;
}

function uniqueName(driver: string, handle: string): string {
  return `kubernetes.io/csi/${driver}^${handle}`;
}
