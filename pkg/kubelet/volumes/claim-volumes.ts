import { mkdir, stat } from 'node:fs/promises';
import { isIPv6 } from 'node:net';
import path from 'node:path';
import { isDirectoryVolume } from '../../api/claim-directories.ts';
import type { Features } from '../../api/features/features.ts';
import { matchesNodeSelector, type NamedNode } from '../../api/selectors/node-affinity.ts';
import { homeAnnotation } from '../../api/shared-directories.ts';
import { isNotFound } from '../../base/errors.ts';
import type { Logger } from '../../base/log.ts';
import { untilAborted } from '../../base/signals.ts';
import { WorkQueue } from '../../base/workqueue.ts';
import type {
  LocalVolumeSource,
  NFSVolumeSource,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
} from '../../generated/types/core-v1.ts';
import type { ClusterObjects } from '../cluster/cluster-objects.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podNamespace, podUid } from '../contracts/labels.ts';
import { makeClaimDirectory } from './copy-directory.ts';
import { persistentSource } from './csi/csi-source.ts';
import type { CsiVolumes } from './csi/csi-volumes.ts';
import { linkDevice } from './device-links.ts';
import { prepareHostPath } from './host-path.ts';
import { localVolumeDirectory, mountedLocalDevices, mountLocalDevice, releaseLocalDevice } from './local-device.ts';
import type { LocalSizes } from './local-sizes.ts';
import { lastingStorageUrl, noteWritableStorage } from './note-writable-storage.ts';
import { MountStepError } from './mount-step.ts';
import type { Mounter } from './mounts.ts';
import { type OwnershipReporter, ownVolume } from './ownership.ts';
import { isSetUpForAny, markSetUp } from './ready-markers.ts';
import type { SeLinuxLabels } from './selinux-labels.ts';
import { provideSharedDirectory } from './shared-claims.ts';
import { SinglePodVolumes } from './single-pod-volumes.ts';
import { unmountBackoff } from './volume-backoff.ts';
import { KeyedMutex } from '../contracts/keyed-mutex.ts';

export interface ClaimVolumesDeps extends OwnershipReporter {
  readonly rootDir: string;
  readonly logger: Logger;
  readonly objects: ClusterObjects;
  readonly mounter: Mounter;
  readonly csi: CsiVolumes;
  readonly sizes: LocalSizes;
  readonly features: Features;
  /** Undefined if the node has no SELinux. */
  readonly seLinux?: SeLinuxLabels | undefined;
  /** This node, with its current labels. */
  readonly node: () => NamedNode;
}

/** How one pod uses a claim. */
export interface ClaimUse {
  /** The volume's name in the pod. */
  readonly name: string;
  readonly claimName: string;
  readonly readOnly: boolean;
  /** Whether this is an ephemeral PVC that the pod owns. */
  readonly isEphemeral: boolean;
  /** Whether the volume was already fully set up for this pod. */
  readonly isSetUp: boolean;
  /** Ends the wait for a CSI driver. */
  readonly signal?: AbortSignal | undefined;
}

const localPlugin = 'kubernetes.io/local-volume';

/** Volumes behind PVCs: local directories and devices, NFS exports, and CSI volumes. */
export class ClaimVolumes {
  readonly #deps: ClaimVolumesDeps;
  readonly #turns = new KeyedMutex();
  readonly #singles: SinglePodVolumes;
  /** The local devices that may have lost their last pod. */
  readonly #devices: WorkQueue;
  /** The groups that the annotations of each pod's PersistentVolumes grant, by pod UID. */
  readonly #groups = new Map<string, readonly number[]>();
  /** The PersistentVolume behind each of a pod's volumes, by pod UID. */
  readonly #names = new Map<string, ReadonlyMap<string, string>>();
  constructor(deps: ClaimVolumesDeps) {
    this.#deps = deps;
    this.#singles = new SinglePodVolumes(deps.rootDir);
    const { clock, logger } = deps;
    this.#devices = new WorkQueue({ name: 'local-devices', clock, logger, workers: Infinity, backoff: unmountBackoff });
  }

  /** Unmounts the local devices that no pod uses, including those that a previous kubelet left. */
  async run(signal: AbortSignal): Promise<void> {
    const { mounter, rootDir } = this.#deps;
    const release = (name: string): Promise<void> =>
      this.#turns.take(`mounts of ${name}`, () => releaseLocalDevice(mounter, rootDir, name));
    await this.#queueDevices();
    await this.#devices.run((name) => untilAborted(release(name), signal), signal);
  }

  async #queueDevices(): Promise<void> {
    for (const name of await mountedLocalDevices(this.#deps.rootDir)) this.#devices.add(name);
  }

  /** Returns the path of the directory, or of the device for a block volume. */
  async setUp(pod: Pod, use: ClaimUse): Promise<string> {
    // A pod can name a claim twice. Its second volume then finds the mount of the first.
    return this.#turns.take(`claim ${use.claimName} of ${podUid(pod)}`, () => this.#setUpClaim(pod, use));
  }

  async #setUpClaim(pod: Pod, use: ClaimUse): Promise<string> {
    const claim = await this.#claim(pod, use);
    const name = claim.spec.volumeName ?? '';
    const volume = await this.#deps.objects.volume(name);
    if (volume === undefined) throw new KubeletError('volume', `persistentvolume "${name}" not found`);
    const { hostPath, local, nfs, volumeMode = 'Filesystem' } = volume.spec;
    const mountOptions = mountOptionsOf(volume);
    if (!use.isSetUp) assertBoundTo(volume, claim);
    assertMode(pod, use.name, volumeMode);
    const required = volume.spec.nodeAffinity?.required;
    // Pods with nodeName bypass the scheduler. A pod that already has the volume keeps it when labels change.
    if (required !== undefined && !use.isSetUp && !matchesNodeSelector(required, this.#deps.node()))
      throw new MountStepError('MountVolume.NodeAffinity check', name, 'no matching NodeSelectorTerms');
    const seLinuxLabel = this.#deps.seLinux?.mountLabel(pod, use.name, volume);
    await this.#singles.take(pod, volume);
    this.#names.set(podUid(pod), new Map([...this.names(podUid(pod)), [use.name, name]]));
    const group = volume.metadata.annotations?.['pv.beta.kubernetes.io/gid'] ?? '';
    if (/^\d+$/.test(group)) this.#groups.set(podUid(pod), [...new Set([...this.groups(podUid(pod)), Number(group)])]);
    const location = (hostPath ?? local)?.path ?? lastingStorageUrl(volume);
    // A rollback finds the directories of the built-in storage class by itself.
    if (!use.readOnly && !isDirectoryVolume(volume)) await noteWritableStorage(pod, use.name, location);
    if (hostPath !== undefined) {
      if (mountOptions.length > 0)
        throw new KubeletError('volume', 'Mount options are not supported for this volume type');
      return prepareHostPath(hostPath, this.#deps.features);
    }
    if (local !== undefined) {
      const found = await this.#local(pod, volume, local, use);
      if (!use.readOnly) this.#deps.seLinux?.relabel(podUid(pod), found);
      // Directories of the built-in storage class are managed by their provisioner.
      if (use.readOnly || isDirectoryVolume(volume)) return found;
      const hasFileSystem = volumeMode === 'Filesystem' && (await stat(local.path)).isBlockDevice();
      await this.#deps.sizes.add(pod, { claim, path: found, ...(hasFileSystem ? { device: local.path } : {}) });
      return found;
    }
    // As upstream, the `readOnly` of an NFS PersistentVolume has no effect.
    if (nfs !== undefined) return this.nfs(pod, name, { ...nfs, readOnly: use.readOnly }, mountOptions);
    const source = persistentSource(volume, claim, use.readOnly);
    if (source !== undefined) return this.#deps.csi.setUp(pod, { ...source, seLinuxLabel }, use);
    throw new KubeletError(
      'unsupported',
      `persistent volume "${name}" is of kind ${kindOf(volume)}, which this kubelet does not support`,
    );
  }

  groups(uid: string): readonly number[] {
    return this.#groups.get(uid) ?? [];
  }
  names(uid: string): ReadonlyMap<string, string> {
    return this.#names.get(uid) ?? new Map();
  }

  /** Call this after the pod's directory was removed. */
  async release(uid: string): Promise<void> {
    await this.#queueDevices();
    this.#groups.delete(uid);
    this.#names.delete(uid);
  }

  async #claim(pod: Pod, { claimName, isEphemeral, isSetUp }: ClaimUse): Promise<PersistentVolumeClaim> {
    const claim = await this.#deps.objects.claim(podNamespace(pod), claimName);
    if (claim === undefined) throw new KubeletError('volume', `persistentvolumeclaim "${claimName}" not found`);
    if (isEphemeral && claim.metadata.ownerReferences?.some(({ uid }) => uid === podUid(pod)) !== true)
      throw new KubeletError(
        'volume',
        `PVC ${podNamespace(pod)}/${claimName} was not created for pod ${podNamespace(pod)}/${pod.metadata.name ?? ''} (pod is not owner)`,
      );
    const { deletionTimestamp, finalizers = [] } = claim.metadata;
    // Without the finalizer, the volume can be deleted while the pod uses it.
    if (!isSetUp && deletionTimestamp !== undefined && !finalizers.includes('kubernetes.io/pvc-protection'))
      throw new KubeletError('volume', `PVC ${podNamespace(pod)}/${claimName} is being deleted`);
    if (claim.status.phase !== 'Bound' || (claim.spec.volumeName ?? '') === '')
      throw new KubeletError('volume', `PVC ${podNamespace(pod)}/${claimName} is not bound`);
    return claim;
  }

  async #provideDirectory({ metadata }: PersistentVolume, local: LocalVolumeSource): Promise<string> {
    if (metadata.annotations?.[homeAnnotation] !== undefined) return provideSharedDirectory(metadata.name ?? '');
    await this.#turns.take(local.path, async () => makeClaimDirectory(local.path));
    return local.path;
  }

  async #local(
    pod: Pod,
    volume: PersistentVolume,
    local: LocalVolumeSource,
    { readOnly, isSetUp }: ClaimUse,
  ): Promise<string> {
    const { mounter, rootDir } = this.#deps;
    const name = volume.metadata.name ?? '';
    const options = withReadOnly(mountOptionsOf(volume), readOnly);
    const source = isDirectoryVolume(volume) ? await this.#provideDirectory(volume, local) : local.path;
    const found = await stat(source).catch((err: unknown) => {
      if (!isNotFound(err)) throw err;
      throw new MountStepError('MountVolume.NewMounter initialization', name, `path "${source}" does not exist`);
    });
    if (volume.spec.volumeMode === 'Block') {
      const device = await prepareHostPath({ path: source, type: 'BlockDevice' }, this.#deps.features);
      await linkDevice({ rootDir, uid: podUid(pod), plugin: 'local-volume', name }, device);
      return device;
    }
    if (!found.isDirectory() && !found.isBlockDevice())
      throw new KubeletError('volume', `path "${source}" is neither a directory nor a block device`);
    const directory = localVolumeDirectory(rootDir, podUid(pod), name);
    await this.#turns.take(`mounts of ${name}`, async () => {
      await mkdir(directory, { recursive: true, mode: 0o750 });
      if ((await mounter.below(directory)).includes(directory)) return;
      if (found.isDirectory()) await mounter.bind(source, directory, options);
      else {
        const device = { name, device: source, fsType: localFileSystem(local), options };
        await mountLocalDevice(mounter, rootDir, device, directory);
      }
    });
    if (!readOnly && !isSetUp) await this.#own(pod, name, directory);
    return directory;
  }

  /**
   * Applies ownership only for the first pod that uses the volume on this node. Later pods see it as that pod left it.
   */
  async #own(pod: Pod, name: string, directory: string): Promise<void> {
    const group = pod.spec.securityContext?.fsGroup;
    if (group === undefined) return;
    const pods = path.join(this.#deps.rootDir, 'pods');
    await this.#turns.take(`owner of ${name}`, async () => {
      if (!(await isSetUpForAny(pods, localPlugin, name))) await ownVolume(pod, directory, this.#deps);
      else {
        const { gid } = await stat(directory);
        const message = `The requested fsGroup is ${group}, but the volume ${name} has GID ${gid}. The volume may not be shareable.`;
        if (gid !== group) this.#deps.events.pod(pod, 'Warning', 'AlreadyMountedVolume', message);
      }
      await markSetUp(path.join(pods, podUid(pod)), localPlugin, name);
    });
  }

  async nfs(
    pod: Pod,
    name: string,
    { server, path: source, readOnly }: NFSVolumeSource,
    mountOptions: readonly string[] = [],
  ): Promise<string> {
    const { mounter, rootDir } = this.#deps;
    const directory = path.join(rootDir, 'pods', podUid(pod), 'volumes', 'kubernetes.io~nfs', name);
    await mkdir(directory, { recursive: true, mode: 0o750 });
    const host = isIPv6(server) ? `[${server}]` : server;
    if (!(await mounter.below(directory)).includes(directory))
      await mounter.nfs(`${host}:${source}`, directory, withReadOnly(mountOptions, readOnly === true));
    return directory;
  }
}

/** The annotation is older than the field, and takes precedence. It does not apply to CSI volumes. */
function mountOptionsOf({ metadata, spec }: PersistentVolume): readonly string[] {
  const options = metadata.annotations?.['volume.beta.kubernetes.io/mount-options']?.split(',') ?? spec.mountOptions;
  return (options ?? []).filter((option) => option !== '');
}

function withReadOnly(options: readonly string[], readOnly: boolean): readonly string[] {
  return [...new Set([...options, ...(readOnly ? ['ro'] : [])])];
}

/** A claim that names a volume of another claim must not get its data. */
function assertBoundTo({ metadata, spec }: PersistentVolume, claim: PersistentVolumeClaim): void {
  const uid = spec.claimRef?.uid ?? claim.metadata.uid;
  if (uid === claim.metadata.uid) return;
  throw new KubeletError(
    'volume',
    `found PV object ${metadata.name ?? ''} but its pv.Spec.ClaimRef.UID ${uid ?? ''} does not point to claim.UID ${claim.metadata.uid ?? ''}`,
  );
}

/** Returns the file system type of a local device. Go clients send an empty string if it is unset. */
export function localFileSystem({ fsType = '' }: LocalVolumeSource): string {
  return fsType === '' ? 'ext4' : fsType;
}

function assertMode({ spec }: Pod, name: string, mode: 'Filesystem' | 'Block'): void {
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  const isMounted = containers.some(({ volumeMounts }) => volumeMounts?.some((mount) => mount.name === name));
  const isDevice = containers.some(({ volumeDevices }) => volumeDevices?.some((device) => device.name === name));
  if (mode === 'Block' && isMounted)
    throw new KubeletError('volume', `volume ${name} has volumeMode Block, but is specified in volumeMounts`);
  if (mode === 'Filesystem' && isDevice)
    throw new KubeletError('volume', `volume ${name} has volumeMode Filesystem, but is specified in volumeDevices`);
}

const commonFields = new Set([
  'accessModes',
  'capacity',
  'claimRef',
  'mountOptions',
  'nodeAffinity',
  'persistentVolumeReclaimPolicy',
  'storageClassName',
  'volumeAttributesClassName',
  'volumeMode',
]);

function kindOf({ spec }: PersistentVolume): string {
  return Object.keys(spec).find((key) => !commonFields.has(key)) ?? 'nothing';
}
