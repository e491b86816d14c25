import { randomUUID } from 'node:crypto';
import { SystemClock } from '../../../base/clock.ts';
import { containerdNamespace } from '../../../cri/client/containerd-api.ts';
import { CriChannel } from '../../../cri/client/cri-channel.ts';
import { ignoreCriCodes } from '../../../cri/client/cri-error.ts';
import type { Descriptor } from '../oci/oci.ts';
import { containerdServices } from './api.ts';

export type Labels = Readonly<Record<string, string>>;

export interface SnapshotMount {
  readonly type?: string;
  readonly source?: string;
  readonly options?: readonly string[];
}

/** A snapshot that only this client knows. */
export interface TemporarySnapshot {
  readonly key: string;
  readonly mounts: readonly SnapshotMount[];
}

export interface ImageRecord {
  readonly name: string;
  readonly target: Descriptor;
  readonly updatedAt?: { readonly seconds?: number };
}

interface Labeled {
  readonly labels?: Labels;
}

export interface Lease extends Labeled {
  readonly id: string;
}

export const snapshotter = 'overlayfs';

/** A call can wait for the disk, or for a garbage collection that removes a large image. */
const timeoutMs = 300_000;
const unpackTimeoutMs = 6 * 3_600_000;
const commitAction = 2;
const expiryLabel = 'containerd.io/gc.expire';
const ownLeaseLabel = 'io.coxswain.lease';
/** The CRI plugin rewrites an image record that lacks this label. */
const managedLabels: Labels = { 'io.cri-containerd.image': 'managed' };

/**
 * A client of one containerd. Whatever it creates belongs to its lease, and is garbage as soon as that is released,
 * unless an image refers to it. Methods reject with CriError.
 */
export class ContainerdClient implements Disposable {
  readonly #channel: CriChannel;
  readonly #lease: string;
  constructor(socket: string, lease = '') {
    this.#lease = lease;
    const metadata = lease === '' ? containerdNamespace : { ...containerdNamespace, 'containerd-lease': lease };
    this.#channel = new CriChannel(socket, new SystemClock(), { ...containerdServices, metadata });
  }

  [Symbol.dispose](): void {
    this.#channel.close();
  }

  #call<Response = object>(service: string, method: string, request: object): Promise<Response> {
    return this.#channel.call<Response>(service, method, request, timeoutMs);
  }

  /** Returns undefined if containerd does not have what the request names. */
  #callIfPresent<Response = object>(service: string, method: string, request: object): Promise<Response | undefined> {
    return this.#call<Response>(service, method, request).catch(ignoreCriCodes('notFound'));
  }

  /** containerd releases the lease by itself after `lifetimeMs`. */
  async createLease(lifetimeMs: number): Promise<void> {
    const labels = { [expiryLabel]: new Date(Date.now() + lifetimeMs).toISOString(), [ownLeaseLabel]: 'true' };
    await this.#call('leases.v1.Leases', 'Create', { id: this.#lease, labels });
  }

  async leases(): Promise<readonly Lease[]> {
    const { leases = [] } = await this.#call<{ readonly leases?: readonly Lease[] }>('leases.v1.Leases', 'List', {});
    return leases;
  }

  /** A pull holds a lease that expires. The leases of pods do not. */
  async isPulling(): Promise<boolean> {
    const leases = await this.leases();
    return leases.some(({ labels = {} }) => labels[expiryLabel] !== undefined && labels[ownLeaseLabel] === undefined);
  }

  /** With `sync`, it resolves when the garbage is gone. */
  async releaseLease({ id = this.#lease, sync = false } = {}): Promise<void> {
    await this.#callIfPresent('leases.v1.Leases', 'Delete', { id, sync });
  }

  /** Keeps a blob or a snapshot, and everything that it refers to, for as long as the lease exists. */
  async keep(kind: 'content' | 'snapshot', id: string): Promise<void> {
    const type = kind === 'content' ? kind : `snapshots/${snapshotter}`;
    await this.#call('leases.v1.Leases', 'AddResource', { id: this.#lease, resource: { id, type } });
  }

  /** Returns undefined if containerd does not have the blob. */
  async blobLabels(digest: string): Promise<Labels | undefined> {
    const response = await this.#callIfPresent<{ readonly info?: Labeled }>('content.v1.Content', 'Info', { digest });
    return response && (response.info?.labels ?? {});
  }

  /** An empty value removes its label. */
  async addBlobLabels(digest: string, labels: Labels): Promise<void> {
    const paths = Object.keys(labels).map((name) => `labels.${name}`);
    await this.#call('content.v1.Content', 'Update', { info: { digest, labels }, mask: { paths } });
  }

  /** Adopts a file that is in the content store already. containerd does not read it. */
  async registerBlob({ digest, size }: Descriptor, labels: Labels): Promise<void> {
    // containerd treats such a file as a write that has reached its end.
    const request = { action: commitAction, ref: randomUUID(), offset: size, total: size, expected: digest, labels };
    await this.#channel.receive('content.v1.Content', 'Write', () => undefined, { request });
  }

  async hasSnapshot(key: string): Promise<boolean> {
    return (await this.#callIfPresent('snapshots.v1.Snapshots', 'Stat', { snapshotter, key })) !== undefined;
  }

  /** Returns 0 if there is no such snapshot. The size does not include its parents. */
  async snapshotBytes(key: string): Promise<number> {
    const request = { snapshotter, key };
    const usage = await this.#callIfPresent<{ readonly size?: number }>('snapshots.v1.Snapshots', 'Usage', request);
    return Number(usage?.size ?? 0);
  }

  /** `Prepare` creates an empty, writable layer above `parent`. `View` shows `parent` itself. */
  async createSnapshot(method: 'Prepare' | 'View', parent: string | undefined): Promise<TemporarySnapshot> {
    const key = `${this.#lease}-${randomUUID()}`;
    const { mounts = [] } = await this.#call<Partial<TemporarySnapshot>>('snapshots.v1.Snapshots', method, {
      snapshotter,
      key,
      parent,
    });
    return { key, mounts };
  }

  async commitSnapshot({ key }: TemporarySnapshot, name: string): Promise<void> {
    try {
      await this.#call('snapshots.v1.Snapshots', 'Commit', { snapshotter, name, key });
    } catch (err) {
      // A pull or another load has unpacked the same layer meanwhile.
      if (!(await this.hasSnapshot(name))) throw err;
    }
  }

  /** Extracts a layer into a snapshot, and returns the digest of its uncompressed content. */
  async unpack(layer: Descriptor, { mounts }: TemporarySnapshot, signal?: AbortSignal): Promise<string> {
    const { applied } = await this.#channel.call<{ readonly applied?: Descriptor }>(
      'diff.v1.Diff',
      'Apply',
      { diff: layer, mounts },
      unpackTimeoutMs,
      signal && { signal },
    );
    return applied?.digest ?? '';
  }

  /** Returns the manifest or index that an image name refers to. */
  async imageTarget(name: string): Promise<Descriptor | undefined> {
    const response = await this.#callIfPresent<{ readonly image?: ImageRecord }>('images.v1.Images', 'Get', { name });
    return response?.image?.target;
  }

  async images(): Promise<readonly ImageRecord[]> {
    const { images = [] } = await this.#call<{ readonly images?: readonly ImageRecord[] }>(
      'images.v1.Images',
      'List',
      {},
    );
    return images;
  }

  async setImage(name: string, target: Descriptor): Promise<void> {
    const current = await this.imageTarget(name);
    if (current?.digest === target.digest) return;
    const request = { image: { name, labels: managedLabels, target } };
    await this.#call('images.v1.Images', current === undefined ? 'Create' : 'Update', request);
  }

  /** With `sync`, it resolves when the blobs and layers that only these names have kept are gone. */
  async removeImages(names: readonly string[], { sync = true } = {}): Promise<void> {
    for (const name of names) {
      const request = { name, sync: sync && name === names.at(-1) };
      await this.#callIfPresent('images.v1.Images', 'Delete', request);
    }
  }
}
