import { mkdir, readdir } from 'node:fs/promises';
import path from 'node:path';
import { ifMissing } from '../../base/errors.ts';
import { errorText } from '../contracts/error-text.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { ImageSpec, SandboxConfig } from '../../cri/client/messages.ts';
import type { PullCredential } from '../images/pull-secrets.ts';
import type { SnapshotClient } from '../../cri/client/snapshot-client.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { normalizeImage } from '../../cri/client/image-name.ts';
import type { ImagePuller } from '../images/image-puller.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { podUid } from '../contracts/labels.ts';
import type { Mounter } from './mounts.ts';

const pluginDirectory = 'kubernetes.io~image';
const snapshotterDefault = 'overlayfs';
/**
 * The first containerd version that supports both CRI mount fields. 2.1 ignores `image_sub_path` and mounts the whole
 * image. Older versions also ignore `image`.
 */
const ownMountsSince: readonly [major: number, minor: number] = [2, 2];

/** Whether the runtime supports `image` and `image_sub_path` in CRI mounts. */
export function mountsImages(runtimeName: string, runtimeVersion: string): boolean {
  if (runtimeName !== 'containerd') return true;
  const [major = 0, minor = 0] = runtimeVersion
    .replace(/^v/, '')
    .split('.')
    .map((part) => parseInt(part, 10));
  return major > ownMountsSince[0] || (major === ownMountsSince[0] && minor >= ownMountsSince[1]);
}

/**
 * For each mounted image volume: the image that the runtime mounts, or undefined if the kubelet has mounted it in the
 * volume's directory.
 */
export type ImageMounts = ReadonlyMap<string, ImageSpec | undefined>;

export interface PullInputs {
  readonly secrets: (image: string) => Promise<readonly PullCredential[]>;
  readonly sandbox: SandboxConfig;
  readonly signal: AbortSignal;
}

export interface ImageVolumesDeps {
  readonly cri: Pick<ContainerRuntime, 'version' | 'snapshotter' | 'imageChainId'>;
  readonly snapshots: Pick<SnapshotClient, 'view' | 'remove'>;
  readonly images: Pick<ImagePuller, 'ensure'>;
  readonly mounter: Mounter;
}

/**
 * Image volumes: pulled like container images, then mounted by the runtime. If the runtime is too old, the kubelet
 * mounts a read-only view of the image's layers. A pod keeps the image that it got first, even if the tag is pulled
 * again.
 */
export class ImageVolumes {
  readonly #deps: ImageVolumesDeps;
  #snapshotter: string | undefined;
  constructor(deps: ImageVolumesDeps) {
    this.#deps = deps;
  }

  static directory(podDir: string, name: string): string {
    return path.join(podDir, 'volumes', pluginDirectory, name);
  }

  /** Rejects with ImageError if an image cannot be pulled, with KubeletError `volume` if it cannot be mounted. */
  async prepare(
    pod: Pod,
    container: Container,
    directories: ReadonlyMap<string, string>,
    pull: PullInputs,
  ): Promise<ImageMounts> {
    const prepared = new Map<string, ImageSpec | undefined>();
    for (const { name, image } of pod.spec.volumes ?? []) {
      if (image === undefined || !(container.volumeMounts ?? []).some((mount) => mount.name === name)) continue;
      prepared.set(
        name,
        await this.#prepareOne(
          pod,
          { name, directory: directories.get(name) ?? '', reference: image.reference ?? '', policy: image.pullPolicy },
          pull,
        ),
      );
    }
    return prepared;
  }

  async #prepareOne(
    pod: Pod,
    volume: {
      readonly name: string;
      readonly directory: string;
      readonly reference: string;
      readonly policy: Container['imagePullPolicy'];
    },
    pull: PullInputs,
  ): Promise<ImageSpec | undefined> {
    const { name, directory, reference, policy } = volume;
    const { cri, images, mounter } = this.#deps;
    if ((await mounter.below(directory)).includes(directory)) return undefined;
    // Its events refer to the pod, not to a container.
    const requested: Container = {
      name: '',
      image: reference,
      ...(policy === undefined ? {} : { imagePullPolicy: policy }),
    };
    const { ref } = await images.ensure(pod, requested, await pull.secrets(reference), pull.sandbox, pull);
    const { runtimeName, runtimeVersion } = await cri.version();
    if (mountsImages(runtimeName, runtimeVersion)) return { image: ref, user_specified_image: reference };
    try {
      await this.#mount(podUid(pod), name, ref, directory);
    } catch (err) {
      throw new KubeletError(
        'volume',
        `ImageVolumeMountFailed: image ${reference} of volume "${name}": ${errorText(err)}`,
        { cause: err },
      );
    }
    return undefined;
  }

  async #mount(uid: string, name: string, ref: string, directory: string): Promise<void> {
    const { cri, snapshots, mounter } = this.#deps;
    const chainId = await cri.imageChainId(ref);
    if (chainId === undefined) throw new Error('the runtime does not report its layers');
    // Create the directory first, because `release` uses it to detect the view.
    await mkdir(directory, { recursive: true });
    const [layers, ...more] = await snapshots.view(await this.#snapshotterName(), snapshotKey(uid, name), chainId);
    if (layers === undefined || more.length > 0)
      throw new Error(`the runtime's snapshotter needs ${more.length + 1} mounts, which is not supported`);
    await mounter.layers(layers, directory);
  }

  async #snapshotterName(): Promise<string> {
    this.#snapshotter ??= (await this.#deps.cri.snapshotter()) ?? snapshotterDefault;
    return this.#snapshotter;
  }

  /**
   * Removes the snapshot views of the pod's unmounted volumes. They are found by their directories, so this includes
   * those of a previous kubelet.
   */
  async release(uid: string, podDir: string): Promise<void> {
    const names = await readdir(path.join(podDir, 'volumes', pluginDirectory)).catch(ifMissing([]));
    for (const name of names) await this.#deps.snapshots.remove(await this.#snapshotterName(), snapshotKey(uid, name));
  }
}

/**
 * Returns the full names of the images that pods use as volumes. As in runtimes, the tag is dropped if there is a
 * digest.
 */
export function volumeImages(pods: readonly Pod[]): readonly string[] {
  return pods.flatMap((pod) =>
    (pod.spec.volumes ?? [])
      .map(({ image }) => normalizeImage(image?.reference ?? ''))
      .filter((name) => name !== undefined)
      .map((name) => name.replace(/:[^/:]+@/, '@')),
  );
}

function snapshotKey(uid: string, name: string): string {
  return `volume/${uid}/${name}`;
}
