import { statSync } from 'node:fs';
import path from 'node:path';
import { advice, coxswain } from '../../../base/advice.ts';
import { SystemClock } from '../../../base/clock.ts';
import { attempt } from '../../../base/errors.ts';
import { CriChannel } from '../../../cri/client/cri-channel.ts';
import { ignoreCriCodes } from '../../../cri/client/cri-error.ts';
import type { ImageFsInfoResponse, ListContainersResponse, ListImagesResponse } from '../../../generated/grpc/cri.ts';
import { ClusterError } from '../../model/contracts/cluster-error.ts';
import { poll } from '../../host/poll.ts';
import { treeStoreOfCache } from '../../host/tree-store.ts';
import { treeStoreOnNode } from '../../model/state/tree-reference.ts';
import { cacheOf, sandboxFiles } from '../../model/state/layout.ts';
import { containerdRootOnDisk } from '../../model/state/node-disk.ts';
import { ContainerdClient, snapshotter } from '../containerd/client.ts';
import type { ContainerdRoot } from '../containerd/root.ts';
import { layerStoreOnNode } from '../shared-layers/layer-store.ts';

/** Where this process reaches the container runtime of a running node. */
export interface RuntimeAddress {
  readonly hostname: string;
  /** The node's root directory, below /proc. */
  readonly rootDirectory: string;
  /** The node's directory in the state directory. */
  readonly disk: string;
  /** The socket on the node, if the runtime is not containerd. */
  readonly criSocket?: string | undefined;
}

/** An image as a node's runtime lists it. */
export interface NodeImage {
  readonly id: string;
  readonly tags: readonly string[];
  /** Names of the form REPOSITORY@DIGEST. */
  readonly digestNames: readonly string[];
  readonly bytes: number;
}

export const containerdSocket = '/run/containerd/containerd.sock';
export const dockerCriSocket = 'unix:///run/cri-dockerd.sock';
const containerdRoot = '/var/lib/containerd';
const timeoutMs = 60_000;
/** A script may restart the runtime and load an image at once. */
const startMsMax = 30_000;

/** The images of one node. Methods reject with CriError. */
export class NodeRuntime implements Disposable {
  readonly hostname: string;
  /** Undefined if the runtime is Docker. */
  readonly containerd: ContainerdClient | undefined;
  readonly #address: RuntimeAddress;
  readonly #cri: CriChannel;

  /** `lease` is the name of the lease for what `containerd` creates. */
  constructor(address: RuntimeAddress, lease?: string) {
    const { hostname, rootDirectory, criSocket } = address;
    const socket = rootDirectory + (criSocket ?? containerdSocket).replace(/^unix:\/\//, '');
    this.hostname = hostname;
    this.containerd = criSocket === undefined ? new ContainerdClient(socket, lease) : undefined;
    this.#address = address;
    this.#cri = new CriChannel(socket, new SystemClock());
  }

  [Symbol.dispose](): void {
    this.#cri.close();
    this.containerd?.[Symbol.dispose]();
  }

  /**
   * Waits until the runtime responds. Returns its root, unless it cannot share layers with other nodes: because it is
   * Docker, or because the user has given it another directory or snapshotter.
   */
  async waitForRoot(signal?: AbortSignal): Promise<ContainerdRoot | undefined> {
    let failure: unknown;
    const request = async (): Promise<ImageFsInfoResponse | undefined> => {
      signal?.throwIfAborted();
      return this.#cri
        .call<ImageFsInfoResponse>('ImageService', 'ImageFsInfo', {}, startMsMax)
        .catch((err: unknown) => {
          failure = err;
          return undefined;
        });
    };
    const response = await poll(request, startMsMax, 50);
    if (response === undefined) {
      const fix = advice`run ${coxswain('start')} to restart it, or read its log in /var/log (${coxswain('shell', this.hostname)})`;
      const problem = `the container runtime of ${this.hostname} does not respond`;
      throw new ClusterError('not-up', problem, fix, { cause: failure });
    }
    const mountPoint = response.image_filesystems?.[0]?.fs_id?.mountpoint;
    const directory = path.join(this.#address.disk, containerdRootOnDisk);
    const isUsual = mountPoint === `${containerdRoot}/io.containerd.snapshotter.v1.${snapshotter}`;
    const isOnDisk = isSameFile(directory, this.#address.rootDirectory + containerdRoot);
    if (this.containerd === undefined || !isUsual || !isOnDisk) return undefined;
    const layerStore = sandboxFiles.sharedLayers.pathIn(path.resolve(this.#address.disk, '../..'));
    const hasStore = isSameFile(layerStore, this.#address.rootDirectory + layerStoreOnNode);
    const treeStore = treeStoreOfCache(cacheOf(path.resolve(this.#address.disk, '../../..')));
    const hasTrees = treeStore !== undefined && isSameFile(treeStore, this.#address.rootDirectory + treeStoreOnNode);
    return {
      client: this.containerd,
      directory,
      layerStore: hasStore ? layerStore : undefined,
      treeStore: hasTrees ? treeStore : undefined,
    };
  }

  async images(): Promise<readonly NodeImage[]> {
    const { images = [] } = await this.#cri.call<ListImagesResponse>('ImageService', 'ListImages', {}, timeoutMs);
    return images.map((image) => ({
      id: image.id ?? '',
      tags: image.repo_tags ?? [],
      digestNames: image.repo_digests ?? [],
      bytes: Number(image.size ?? 0),
    }));
  }

  /** Returns the images of the containers that have not exited, by their IDs or their digests. */
  async runningImages(): Promise<ReadonlySet<string>> {
    const { containers = [] } = await this.#cri.call<ListContainersResponse>(
      'RuntimeService',
      'ListContainers',
      {},
      timeoutMs,
    );
    const running = containers.filter(({ state }) => state !== 'CONTAINER_EXITED');
    return new Set(running.flatMap((container) => [container.image_ref ?? '', container.image_id ?? '']));
  }

  /** Removes names of the form REPOSITORY@DIGEST, and with `id`, their image. Docker can only do the latter. */
  async removeBuild(digestNames: readonly string[], id: string | undefined): Promise<void> {
    if (this.containerd !== undefined) {
      await this.containerd.removeImages(id === undefined ? digestNames : [...digestNames, id]);
    } else if (id !== undefined) {
      await this.#cri
        .call('ImageService', 'RemoveImage', { image: { image: id } }, timeoutMs)
        .catch(ignoreCriCodes('notFound'));
    }
  }
}

function isSameFile(first: string, second: string): boolean {
  const [a, b] = [first, second].map((file) => attempt(() => statSync(file, { bigint: true })));
  return a !== undefined && a.dev === b?.dev && a.ino === b.ino;
}
