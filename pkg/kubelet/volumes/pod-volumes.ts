import { chmod, chown, mkdir, readdir } from 'node:fs/promises';
import path from 'node:path';
import type { Clock } from '../../base/clock.ts';
import { errorMessage, isNotFound } from '../../base/errors.ts';
import { removeTree } from '../../base/file-tree.ts';
import type { Random } from '../../base/random.ts';
import type { Pod, Volume, VolumeProjection } from '../../generated/types/core-v1.ts';
import type { CertificateSources } from '../certificates/certificate-sources.ts';
import { objectAgeMsMax, objectFreshMs } from '../cluster/cluster-objects.ts';
import { storageLabels, storageWork, volumePluginName } from '../contracts/instruments.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import type { NodeFacts } from '../pod/downward.ts';
import { podName, podNamespace, podUid } from '../contracts/labels.ts';
import { holdsInMemory, isWritten, type Payload, type ProjectedFile, writeAtomically } from './atomic-writer.ts';
import { ClaimVolumes, type ClaimVolumesDeps, NodeAffinityError } from './claim-volumes.ts';
import { inlineSource } from './csi/csi-source.ts';
import { isMountedDevice, unlinkLocalDevices } from './device-links.ts';
import { setUpEmptyDir } from './empty-dir.ts';
import { prepareHostPath } from './host-path.ts';
import { ImageVolumes } from './image-volumes.ts';
import { tokenOwner } from './ownership.ts';
import { isOlderThanMarks, isSetUp, markSetUp } from './ready-markers.ts';
import { downwardFiles, keyFiles, modeDefault } from './payload.ts';
import type { MountedClaim, OwnVolume } from './volume-usage.ts';

const tokenSecondsDefault = 3600;

export interface PodVolumesDeps extends ClaimVolumesDeps {
  readonly images: ImageVolumes;
  readonly certificates: Pick<CertificateSources, 'files'>;
  readonly clock: Clock;
  readonly random: Random;
  /** Called when a pod's directory has been removed. */
  readonly onRemoved: (uid: string) => void;
}

function claimNameOf(pod: Pod, { name, persistentVolumeClaim, ephemeral }: Volume): string | undefined {
  return persistentVolumeClaim?.claimName ?? (ephemeral === undefined ? undefined : `${podName(pod)}-${name}`);
}

/** Whether the volume's content comes from API objects and is updated while the pod runs. */
export function isLive(volume: Volume): boolean {
  return (
    volume.configMap !== undefined ||
    volume.secret !== undefined ||
    volume.projected !== undefined ||
    volume.downwardAPI !== undefined
  );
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

/** Manages the pod directories under the kubelet's root directory, and the volumes in them. */
export class PodVolumes {
  readonly #deps: PodVolumesDeps;
  readonly #claims: ClaimVolumes;
  readonly #ready = new Map<string, Map<string, string>>();
  constructor(deps: PodVolumesDeps) {
    this.#deps = deps;
    this.#claims = new ClaimVolumes(deps);
  }

  podDir(uid: string): string {
    return path.join(this.#deps.rootDir, 'pods', uid);
  }

  /**
   * Sets up all volumes that containers of the pod use and that are not ready yet. Returns their paths on the node. Tries
   * all volumes; then rejects with KubeletError `volume` for the first failure.
   */
  async setUp(pod: Pod, facts: NodeFacts): Promise<ReadonlyMap<string, string>> {
    const uid = podUid(pod);
    const ready = this.#ready.get(uid) ?? new Map<string, string>();
    this.#ready.set(uid, ready);
    const directory = this.podDir(uid);
    await mkdir(path.join(directory, 'volumes'), { recursive: true, mode: 0o750 });
    const areOld = ready.size === 0 && (await isOlderThanMarks(directory));
    const problems = await this.#forEachVolume(
      pod,
      usedVolumes(pod).filter(({ name }) => !ready.has(name)),
      async (volume) => {
        const plugin = volumePluginName(volume);
        const isAgain = isTheirs(volume) && (areOld || (await isSetUp(directory, plugin, volume.name)));
        const found = await storageWork
          .time(this.#deps.clock, storageLabels('volume_mount', plugin), () =>
            this.#setUpOne(pod, volume, facts, { ageMs: objectFreshMs, isAgain }),
          )
          .catch(async (err: unknown) => this.#reuseWritten(pod, volume, err));
        if (isTheirs(volume)) await markSetUp(directory, plugin, volume.name);
        if (isLive(volume) || volume.emptyDir !== undefined) this.#deps.seLinux?.relabel(uid, found);
        ready.set(volume.name, found);
      },
    );
    if (problems[0] !== undefined) throw new KubeletError('volume', problems[0]);
    return ready;
  }

  /**
   * Updates live volumes from their objects, and CSI and local volumes from their claims. A volume that cannot be
   * updated keeps its contents. Returns the errors.
   */
  async refresh(pod: Pod, facts: NodeFacts): Promise<readonly string[]> {
    const problems = await this.#forEachVolume(pod, usedVolumes(pod).filter(isLive), async (volume) => {
      await this.#setUpOne(pod, volume, facts, { ageMs: objectAgeMsMax, isAgain: true });
    });
    return [...problems, ...(await this.#deps.csi.refresh(pod)), ...(await this.#deps.sizes.refresh(pod))];
  }

  async #forEachVolume(
    pod: Pod,
    volumes: readonly Volume[],
    work: (volume: Volume) => Promise<void>,
  ): Promise<readonly string[]> {
    const outcomes = await Promise.all(
      volumes.map(async (volume) =>
        work(volume).then(
          () => undefined,
          async (err: unknown) =>
            err instanceof NodeAffinityError
              ? err.message
              : `MountVolume.SetUp failed for volume "${await this.#nameOf(pod, volume)}" : ${errorMessage(err)}`,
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
    const plugin =
      volume.configMap !== undefined
        ? 'configmap'
        : volume.secret !== undefined
          ? 'secret'
          : volume.projected !== undefined
            ? 'projected'
            : undefined;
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
    { ageMs, isAgain }: { readonly ageMs: number; readonly isAgain: boolean },
  ): Promise<string> {
    if (volume.hostPath !== undefined) return prepareHostPath(volume.hostPath, this.#deps.features);
    if (volume.emptyDir !== undefined) return this.#emptyDir(pod, volume, facts, isAgain);
    if (volume.configMap !== undefined) {
      const mode = volume.configMap.defaultMode ?? modeDefault;
      return this.#write(
        pod,
        volume.name,
        'configmap',
        await this.#objectFiles('configMap', pod, volume.configMap, { mode, ageMs }),
        false,
      );
    }
    if (volume.secret !== undefined) {
      const { secretName = '', ...rest } = volume.secret;
      return this.#write(
        pod,
        volume.name,
        'secret',
        await this.#objectFiles(
          'secret',
          pod,
          { name: secretName, ...rest },
          { mode: volume.secret.defaultMode ?? modeDefault, ageMs },
        ),
        true,
      );
    }
    if (volume.downwardAPI !== undefined) {
      return this.#write(
        pod,
        volume.name,
        'downward-api',
        downwardFiles(pod, volume.downwardAPI.items, volume.downwardAPI.defaultMode ?? modeDefault, facts),
        true,
      );
    }
    if (volume.projected !== undefined) {
      return this.#write(pod, volume.name, 'projected', await this.#projected(pod, volume, facts, ageMs), true);
    }
    if (volume.nfs !== undefined) return this.#claims.nfs(pod, volume.name, volume.nfs);
    if (volume.csi !== undefined) return this.#deps.csi.setUp(pod, inlineSource(pod, volume.name, volume.csi), isAgain);
    // Mounted when the first container that uses it starts: the image is not pulled earlier.
    if (volume.image !== undefined) return ImageVolumes.directory(this.podDir(podUid(pod)), volume.name);
    if (volume.persistentVolumeClaim !== undefined) {
      const { claimName, readOnly = false } = volume.persistentVolumeClaim;
      return this.#claims.setUp(pod, {
        name: volume.name,
        claimName,
        readOnly,
        isEphemeral: false,
        isSetUp: isAgain,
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

  async #write(pod: Pod, name: string, plugin: string, payload: Payload, memory: boolean): Promise<string> {
    const directory = this.#directory(pod, plugin, name);
    const group = pod.spec.securityContext?.fsGroup;
    const files: Payload =
      group === undefined
        ? payload
        : new Map(
            [...payload].map(([key, file]): [string, ProjectedFile] => [key, { ...file, mode: file.mode | 0o440 }]),
          );
    if (memory && holdsInMemory(directory, files)) return directory;
    await mkdir(directory, { recursive: true });
    if (memory && !(await this.#deps.mounter.hasOwnFileSystem(directory))) await this.#deps.mounter.tmpfs(directory);
    if (group !== undefined) await chown(directory, -1, group);
    await chmod(directory, (memory ? 0o1777 : 0o777) | (group === undefined ? 0 : 0o2000));
    await writeAtomically(directory, files, {
      nowMs: this.#deps.clock.nowMs(),
      suffix: this.#deps.random.bytes(4).toString('hex'),
      group,
    });
    return directory;
  }

  /** The files of a ConfigMap or a Secret. */
  async #objectFiles(
    kind: 'configMap' | 'secret',
    pod: Pod,
    source: {
      readonly name?: string | undefined;
      readonly items?: Parameters<typeof keyFiles>[2];
      readonly optional?: boolean | undefined;
    },
    { mode, ageMs }: { readonly mode: number; readonly ageMs: number },
  ): Promise<Payload> {
    const { name = '', items, optional = false } = source;
    const word = kind === 'secret' ? 'secret' : 'configmap';
    const found = await this.#deps.objects[kind](podNamespace(pod), name, ageMs);
    if (found !== undefined) return keyFiles(word, found, items, { mode, optional });
    if (optional) return new Map();
    throw new KubeletError('volume', `${word} "${name}" not found`);
  }

  async #projected(pod: Pod, volume: Volume, facts: NodeFacts, ageMs: number): Promise<Payload> {
    const mode = volume.projected?.defaultMode ?? modeDefault;
    const payloads = await Promise.all(
      (volume.projected?.sources ?? []).map(async (source, index) =>
        this.#projection(pod, source, { mode, facts, ageMs, volume: volume.name, index }),
      ),
    );
    return new Map(payloads.flatMap((payload) => [...payload]));
  }

  async #projection(
    pod: Pod,
    source: VolumeProjection,
    { mode, facts, ageMs, ...place }: { mode: number; facts: NodeFacts; ageMs: number; volume: string; index: number },
  ): Promise<Payload> {
    if (source.configMap !== undefined) return this.#objectFiles('configMap', pod, source.configMap, { mode, ageMs });
    if (source.secret !== undefined) return this.#objectFiles('secret', pod, source.secret, { mode, ageMs });
    if (source.downwardAPI !== undefined) return downwardFiles(pod, source.downwardAPI.items, mode, facts);
    if (source.serviceAccountToken !== undefined) {
      const { audience, expirationSeconds, path: name } = source.serviceAccountToken;
      const token = await this.#deps.objects.token(pod, audience, expirationSeconds ?? tokenSecondsDefault);
      return new Map([[name, { content: Buffer.from(token, 'utf8'), ...tokenOwner(pod, mode) }]]);
    }
    const files = await this.#deps.certificates.files(pod, place, source);
    if (files !== undefined)
      return new Map(files.map(([name, pem]) => [name, { content: Buffer.from(pem), ...tokenOwner(pod, mode) }]));
    throw new KubeletError(
      'unsupported',
      `projected sources of kind ${Object.keys(source)[0] ?? 'nothing'} are not supported by this kubelet`,
    );
  }

  /** Returns the PVCs that the pod has mounted as file systems. */
  mountedClaims(pod: Pod): readonly MountedClaim[] {
    const uid = podUid(pod);
    const containers = [...(pod.spec.initContainers ?? []), ...pod.spec.containers];
    const devices = new Set(containers.flatMap(({ volumeDevices = [] }) => volumeDevices.map(({ name }) => name)));
    return (pod.spec.volumes ?? []).flatMap((volume) => {
      const { name } = volume;
      const claim = claimNameOf(pod, volume);
      const directory = this.#ready.get(uid)?.get(name);
      if (claim === undefined || directory === undefined || devices.has(name)) return [];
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

  /** Unmounts and deletes all volumes of the pod. Mounts are removed first, so that their content is never deleted. */
  async tearDown(uid: string): Promise<void> {
    const { mounter, csi } = this.#deps;
    const directory = this.podDir(uid);
    // subPath mounts are elsewhere in the directory. Remove them first, because a driver cannot unmount a volume in
    // use.
    const ofDrivers = path.join(directory, 'volumes', 'kubernetes.io~csi');
    for (const point of await mounter.below(directory))
      if (!point.startsWith(`${ofDrivers}/`)) await mounter.unmount(point);
    for (const point of await mounter.below(path.join(this.#deps.rootDir, 'plugins/kubernetes.io')))
      if (isMountedDevice(this.#deps.rootDir, uid, point)) await mounter.unmount(point);
    await csi.tearDown(uid);
    for (const point of await mounter.below(directory)) await mounter.unmount(point);
    if ((await mounter.below(directory)).length > 0)
      throw new KubeletError('volume', `found remaining mounts under ${directory}`);
    await this.#deps.images.release(uid, directory);
    await unlinkLocalDevices(this.#deps.rootDir, uid);
    await removeTree(directory);
    this.#ready.delete(uid);
    this.#deps.sizes.forget(uid);
    this.#deps.seLinux?.forget(uid);
    this.#deps.onRemoved(uid);
  }

  /** Returns the UIDs of pods that have a directory on this node. */
  async uids(): Promise<readonly string[]> {
    try {
      return await readdir(path.join(this.#deps.rootDir, 'pods'));
    } catch (err) {
      if (isNotFound(err)) return [];
      throw err;
    }
  }
}
