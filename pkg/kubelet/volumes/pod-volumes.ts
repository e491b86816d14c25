import { mkdir, readdir } from 'node:fs/promises';
import path from 'node:path';
import { ifMissing } from '../../base/errors.ts';
import { removeTree } from '../../base/files/file-tree.ts';
import type { Runnable } from '../../base/lifecycle.ts';
import type { Pod, Volume } from '../../generated/types/core-v1.ts';
import { objectAgeMsMax, objectFreshMs } from '../cluster/cluster-objects.ts';
import { entriesIn } from '../contracts/directory-entries.ts';
import { storageLabels, storageWork, volumePluginName } from '../contracts/instruments.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { NodeFacts } from '../pod/downward.ts';
import { podName, podNamespace, podUid } from '../contracts/labels.ts';
import { isWritten } from './atomic-writer.ts';
import { ClaimVolumes, type ClaimVolumesDeps } from './claim-volumes.ts';
import { inlineSource } from './csi/csi-source.ts';
import { isMountedDevice, unlinkLocalDevices } from './device-links.ts';
import { remoteStorageUrl } from '../contracts/remote-storage.ts';
import { setUpEmptyDir } from './empty-dir.ts';
import { prepareHostPath } from './host-path.ts';
import { ImageVolumes } from './image-volumes.ts';
import { livePlugin, LiveVolumes, type LiveVolumesDeps } from './live-volumes.ts';
import { mountStepError, type VolumeProblem } from './mount-step.ts';
import { fitFileMountPoints } from './nested-mounts.ts';
import { noteWritableStorage } from './note-writable-storage.ts';
import { isOlderThanMarks, isSetUp, markSetUp } from './ready-markers.ts';
import type { MountedClaim, OwnVolume } from './volume-usage.ts';

const csiDirectory = 'kubernetes.io~csi';
const emptyDirDirectory = 'kubernetes.io~empty-dir';

export interface PodVolumesDeps extends ClaimVolumesDeps, LiveVolumesDeps {
  readonly images: ImageVolumes;
  /** Called when a pod's directory has been removed. */
  readonly onRemoved: (uid: string) => void;
}

interface SetUpAttempt {
  /** The maximum age of cached API objects. */
  readonly ageMs: number;
  /** Whether the volume was already fully set up for this pod. */
  readonly isAgain: boolean;
  readonly signal?: AbortSignal | undefined;
}

export class VolumeSetUpError extends KubeletError {
  /** An event for each volume that failed. */
  readonly problems: readonly VolumeProblem[];
  constructor(problems: readonly VolumeProblem[]) {
    super('volume', problems.map(({ message }) => message).join('; '));
    this.problems = problems;
  }
}

function claimNameOf(pod: Pod, { name, persistentVolumeClaim, ephemeral }: Volume): string | undefined {
  return persistentVolumeClaim?.claimName ?? (ephemeral === undefined ? undefined : `${podName(pod)}-${name}`);
}

/** Whether the volume's content comes from API objects and is updated while the pod runs. */
export function isLive(volume: Volume): boolean {
  return livePlugin(volume) !== undefined;
}

/** Returns the volumes that containers use. Like upstream, skips the others, whose sources may not exist. */
function usedVolumes({ spec }: Pod): readonly Volume[] {
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  const names = new Set(
    containers.flatMap(({ volumeMounts = [], volumeDevices = [] }) =>
      [...volumeMounts, ...volumeDevices].map(({ name }) => name),
    ),
  );
  return (spec.volumes ?? []).filter(({ name }) => names.has(name));
}

/** Whether containers can change the volume's ownership and modes, which a restarted kubelet must preserve. */
function isTheirs({ emptyDir, persistentVolumeClaim, ephemeral, csi }: Volume): boolean {
  return [emptyDir, persistentVolumeClaim, ephemeral, csi].some((source) => source !== undefined);
}

/**
 * The volumes of a pod that name the same claim share one mount on the node, which is writable if any of them is. A
 * container's own mount of a read-only volume is still read-only.
 */
function isOnlyRead(pod: Pod, claimName: string): boolean {
  const volumes = usedVolumes(pod).filter((volume) => claimNameOf(pod, volume) === claimName);
  return volumes.every(({ persistentVolumeClaim }) => persistentVolumeClaim?.readOnly === true);
}

/** Manages the pod directories under the kubelet's root directory, and the volumes in them. */
export class PodVolumes implements Runnable {
  readonly name = 'pod volumes';
  readonly #deps: PodVolumesDeps;
  readonly #claims: ClaimVolumes;
  readonly #live: LiveVolumes;
  readonly #ready = new Map<string, Map<string, string>>();
  constructor(deps: PodVolumesDeps) {
    this.#deps = deps;
    this.#claims = new ClaimVolumes(deps);
    this.#live = new LiveVolumes(deps);
  }

  async run(signal: AbortSignal): Promise<void> {
    await this.#claims.run(signal);
  }

  podDir(uid: string): string {
    return path.join(this.#deps.rootDir, 'pods', uid);
  }

  /**
   * Sets up all volumes that containers of the pod use and that are not ready yet. Returns their paths on the node. Tries
   * all volumes; then rejects with VolumeSetUpError if any has failed. The signal ends the wait for CSI drivers.
   */
  async setUp(pod: Pod, facts: NodeFacts, signal?: AbortSignal): Promise<ReadonlyMap<string, string>> {
    const uid = podUid(pod);
    const ready = this.#ready.get(uid) ?? new Map<string, string>();
    this.#ready.set(uid, ready);
    const directory = this.podDir(uid);
    if (ready.size === 0) await mkdir(path.join(directory, 'volumes'), { recursive: true, mode: 0o750 });
    const areOld = ready.size === 0 && (await isOlderThanMarks(directory));
    const problems = await this.#forEachVolume(
      pod,
      usedVolumes(pod).filter(({ name }) => !ready.has(name)),
      async (volume) => {
        const plugin = volumePluginName(volume);
        const isAgain = isTheirs(volume) && (areOld || (await isSetUp(directory, plugin, volume.name)));
        const found = await storageWork
          .time(this.#deps.clock, storageLabels('volume_mount', plugin), () =>
            this.#setUpOne(pod, volume, facts, { ageMs: objectFreshMs, isAgain, signal }),
          )
          .catch(async (err: unknown) => this.#reuseWritten(pod, volume, err));
        if (isTheirs(volume)) await markSetUp(directory, plugin, volume.name);
        if (isLive(volume) || volume.emptyDir !== undefined) this.#deps.seLinux?.relabel(uid, found);
        ready.set(volume.name, found);
      },
    );
    if (problems.length > 0) throw new VolumeSetUpError(problems);
    await fitFileMountPoints(pod, usedVolumes(pod).filter(isLive), ready);
    return ready;
  }

  /**
   * Updates live volumes from their objects, and CSI and local volumes from their claims. A volume that cannot be
   * updated keeps its contents. Returns the errors.
   */
  async refresh(pod: Pod, facts: NodeFacts): Promise<readonly VolumeProblem[]> {
    const problems = await this.#forEachVolume(pod, usedVolumes(pod).filter(isLive), async (volume) => {
      await this.#setUpOne(pod, volume, facts, { ageMs: objectAgeMsMax, isAgain: true });
    });
    // A slow driver must not keep the pod's containers from being restarted or stopped.
    void this.#deps.csi.refresh(pod);
    return [...problems, ...(await this.#deps.sizes.refresh(pod))];
  }

  async #forEachVolume(
    pod: Pod,
    volumes: readonly Volume[],
    work: (volume: Volume) => Promise<void>,
  ): Promise<readonly VolumeProblem[]> {
    const outcomes = await Promise.all(
      volumes.map(async (volume) =>
        work(volume).then(
          () => undefined,
          async (err: unknown) => mountStepError('MountVolume.SetUp', await this.#nameOf(pod, volume), err),
        ),
      ),
    );
    return outcomes.filter((outcome) => outcome !== undefined);
  }

  /** Returns the name to show in events. For a PVC, it is the name of the PersistentVolume. */
  async #nameOf(pod: Pod, volume: Volume): Promise<string> {
    const claimName = claimNameOf(pod, volume);
    if (claimName === undefined) return volume.name;
    const claim = await this.#deps.objects.claim(podNamespace(pod), claimName).catch(() => undefined);
    return claim?.spec.volumeName ?? volume.name;
  }

  /**
   * Returns the directory of a live volume that a previous kubelet wrote. It remains usable if its objects are gone or
   * the API server is unreachable.
   */
  async #reuseWritten(pod: Pod, volume: Volume, err: unknown): Promise<string> {
    const plugin = livePlugin(volume);
    const directory = plugin === undefined ? undefined : this.#directory(pod, plugin, volume.name);
    if (directory === undefined || !(await isWritten(directory))) throw err;
    return directory;
  }

  #directory(pod: Pod, plugin: string, name: string): string {
    return path.join(this.podDir(podUid(pod)), 'volumes', `kubernetes.io~${plugin}`, name);
  }

  async #setUpOne(
    pod: Pod,
    volume: Volume,
    facts: NodeFacts,
    { ageMs, isAgain, signal }: SetUpAttempt,
  ): Promise<string> {
    if (volume.hostPath !== undefined) {
      await noteWritableStorage(pod, volume.name, volume.hostPath.path);
      return prepareHostPath(volume.hostPath, this.#deps.features);
    }
    if (volume.emptyDir !== undefined) return this.#emptyDir(pod, volume, facts, isAgain);
    const plugin = livePlugin(volume);
    if (plugin !== undefined) {
      const directory = this.#directory(pod, plugin, volume.name);
      await this.#live.write(directory, { pod, volume, facts, ageMs });
      return directory;
    }
    if (volume.nfs !== undefined) {
      const { nfs } = volume;
      if (nfs.readOnly !== true) await noteWritableStorage(pod, volume.name, remoteStorageUrl({ nfs }));
      return this.#claims.nfs(pod, volume.name, nfs);
    }
    if (volume.csi !== undefined) {
      return this.#deps.csi.setUp(pod, inlineSource(pod, volume.name, volume.csi), { isSetUp: isAgain, signal });
    }
    // Mounted when the first container that uses it starts: the image is not pulled earlier.
    if (volume.image !== undefined) return ImageVolumes.directory(this.podDir(podUid(pod)), volume.name);
    if (volume.persistentVolumeClaim !== undefined) {
      const { claimName } = volume.persistentVolumeClaim;
      return this.#claims.setUp(pod, {
        name: volume.name,
        claimName,
        readOnly: isOnlyRead(pod, claimName),
        isEphemeral: false,
        isSetUp: isAgain,
        signal,
      });
    }
    if (volume.ephemeral !== undefined) {
      const claimName = `${podName(pod)}-${volume.name}`;
      return this.#claims.setUp(pod, {
        name: volume.name,
        claimName,
        readOnly: false,
        isEphemeral: true,
        isSetUp: isAgain,
        signal,
      });
    }
    const kind = Object.keys(volume).find((key) => key !== 'name') ?? 'nothing';
    throw new KubeletError('unsupported', `volumes of kind ${kind} are not supported by this kubelet`);
  }

  async #emptyDir(pod: Pod, volume: Volume, facts: NodeFacts, isAgain: boolean): Promise<string> {
    const directory = this.#directory(pod, 'empty-dir', volume.name);
    await setUpEmptyDir(directory, {
      pod,
      source: volume.emptyDir ?? {},
      facts,
      mounter: this.#deps.mounter,
      isSetUp: isAgain,
    });
    return directory;
  }

  /** Returns the pod with the supplemental groups that its PersistentVolumes grant. Call `setUp` first. */
  withVolumeGroups(pod: Pod): Pod {
    const groups = this.#claims.groups(podUid(pod));
    if (groups.length === 0) return pod;
    const { securityContext } = pod.spec;
    const supplementalGroups = [...(securityContext?.supplementalGroups ?? []), ...groups];
    return { ...pod, spec: { ...pod.spec, securityContext: { ...securityContext, supplementalGroups } } };
  }

  /** Returns the names of the PersistentVolumes behind the pod's volumes. Call `setUp` first. */
  persistentNames(uid: string): ReadonlyMap<string, string> {
    return this.#claims.names(uid);
  }

  /** Returns the volumes that the pod uses, and whether each one is set up. */
  states(pod: Pod): readonly { readonly volume: Volume; readonly isReady: boolean }[] {
    const ready = this.#ready.get(podUid(pod));
    return usedVolumes(pod).map((volume) => ({ volume, isReady: ready?.has(volume.name) === true }));
  }

  /** Returns the PVCs that are set up for the pod. */
  mountedClaims(pod: Pod): readonly MountedClaim[] {
    const uid = podUid(pod);
    return (pod.spec.volumes ?? []).flatMap((volume) => {
      const { name } = volume;
      const claim = claimNameOf(pod, volume);
      const directory = this.#ready.get(uid)?.get(name);
      if (claim === undefined || directory === undefined) return [];
      return [{ uid, namespace: podNamespace(pod), claim, volume: name, directory }];
    });
  }

  /** Returns the pod's volumes other than PVCs and hostPaths. */
  ownVolumes(pod: Pod): readonly OwnVolume[] {
    const uid = podUid(pod);
    return (pod.spec.volumes ?? []).flatMap((volume) => {
      const { name, emptyDir, configMap } = volume;
      const directory = this.#ready.get(uid)?.get(name);
      if (directory === undefined || (emptyDir === undefined && !isLive(volume))) return [];
      const isOnDisk = configMap !== undefined || (emptyDir !== undefined && (emptyDir.medium ?? '') === '');
      return [{ uid, volume: name, directory, isOnDisk }];
    });
  }

  /** Unmounts all volumes of the pod but those of CSI drivers. */
  async #unmountBuiltIn(uid: string): Promise<void> {
    const { mounter } = this.#deps;
    const directory = this.podDir(uid);
    const ofDrivers = path.join(directory, 'volumes', csiDirectory);
    const own = (await mounter.below(directory)).filter((point) => !point.startsWith(`${ofDrivers}/`));
    // A mount inside a bound directory is a copy of one at the source, which must not be unmounted with it.
    for (const point of own) if (own.some((inner) => inner.startsWith(`${point}/`))) await mounter.makePrivate(point);
    for (const point of own) await mounter.unmount(point);
  }

  /**
   * Empties the pod's directory, so that `setUp` begins anew. The volumes of CSI drivers stay mounted, because their
   * driver may be restarting too. The emptyDir volumes on disk stay, as at a reboot. The sandbox keeps its range of user
   * IDs.
   */
  async clear(uid: string): Promise<void> {
    const directory = this.podDir(uid);
    await this.#unmountBuiltIn(uid);
    await this.#deps.images.release(uid, directory);
    for (const parent of ['volumes', 'plugins']) {
      for (const plugin of await entriesIn(path.join(directory, parent))) {
        if (plugin === csiDirectory || plugin === emptyDirDirectory) continue;
        await removeTree(path.join(directory, parent, plugin));
      }
    }
    for (const name of ['containers', 'etc-hosts', 'volume-subpaths']) await removeTree(path.join(directory, name));
    this.#ready.delete(uid);
  }

  /** Unmounts and deletes all volumes of the pod. Mounts are removed first, so that their content is never deleted. */
  async tearDown(uid: string): Promise<void> {
    const { mounter, csi } = this.#deps;
    const directory = this.podDir(uid);
    // This includes subPath mounts. Remove them first, because a driver cannot unmount a volume in use.
    await this.#unmountBuiltIn(uid);
    for (const point of await mounter.below(path.join(this.#deps.rootDir, 'plugins/kubernetes.io')))
      if (isMountedDevice(this.#deps.rootDir, uid, point)) await mounter.unmount(point);
    await csi.tearDown(uid);
    const remaining = await mounter.below(directory);
    for (const point of remaining) await mounter.unmount(point);
    if (remaining.length > 0 && (await mounter.below(directory)).length > 0) {
      throw new KubeletError('volume', `found remaining mounts under ${directory}`);
    }
    await this.#deps.images.release(uid, directory);
    await unlinkLocalDevices(this.#deps.rootDir, uid);
    await removeTree(directory);
    this.#ready.delete(uid);
    await this.#claims.release(uid);
    this.#deps.sizes.forget(uid);
    this.#deps.seLinux?.forget(uid);
    this.#deps.onRemoved(uid);
  }

  /** Returns the UIDs of pods that have a directory on this node. */
  async uids(): Promise<readonly string[]> {
    return readdir(path.join(this.#deps.rootDir, 'pods')).catch(ifMissing([]));
  }
}
