import type { Clock } from '../../base/clock.ts';
import { containerdApi, containerdNamespace } from './containerd-api.ts';
import { CriChannel } from './cri-channel.ts';
import { ignoreCriCodes } from './cri-error.ts';

/** The part of containerd's own API that this client uses: `containerd.services.snapshots.v1`. */
const snapshots = {
  Snapshots: {
    methods: {
      View: { requestType: 'ViewRequest', responseType: 'MountsResponse' },
      Mounts: { requestType: 'SnapshotRequest', responseType: 'MountsResponse' },
      Remove: { requestType: 'SnapshotRequest', responseType: 'Nothing' },
    },
  },
  ViewRequest: {
    fields: {
      snapshotter: { type: 'string', id: 1 },
      key: { type: 'string', id: 2 },
      parent: { type: 'string', id: 3 },
      labels: { keyType: 'string', type: 'string', id: 4 },
    },
  },
  SnapshotRequest: {
    fields: { snapshotter: { type: 'string', id: 1 }, key: { type: 'string', id: 2 } },
  },
  MountsResponse: { fields: { mounts: { rule: 'repeated', type: 'Mount', id: 1 } } },
  Mount: {
    fields: {
      type: { type: 'string', id: 1 },
      source: { type: 'string', id: 2 },
      options: { rule: 'repeated', type: 'string', id: 4 },
    },
  },
  Nothing: { fields: {} },
};

const timeoutMs = 20_000;
/** With this label containerd does not garbage-collect the snapshot and the layers below it. */
const keptLabel = 'containerd.io/gc.root';

/** Arguments for mount(2). */
export interface LayerMount {
  readonly type: string;
  readonly source: string;
  readonly options: readonly string[];
}

/** Views of unpacked images and of containers' files, from containerd on the socket that also serves CRI. Rejects with CriError. */
export class SnapshotClient {
  readonly #channel: CriChannel;
  constructor(endpoint: string, clock: Clock) {
    this.#channel = new CriChannel(endpoint, clock, {
      ...containerdApi('snapshots', snapshots),
      metadata: containerdNamespace,
    });
  }

  close(): void {
    this.#channel.close();
  }

  /**
   * Returns the read-only view `key` of the layers up to `chainId`; creates it if needed. It exists until it is
   * removed.
   */
  async view(snapshotter: string, key: string, chainId: string): Promise<readonly LayerMount[]> {
    const found = await this.#mounts('Mounts', { snapshotter, key }).catch(ignoreCriCodes('notFound'));
    return found ?? this.#mounts('View', { snapshotter, key, parent: chainId, labels: { [keptLabel]: 'volume' } });
  }

  /** Returns the directory that has a container's own files, or undefined if its snapshot is not an overlay. */
  async upperDirectory(snapshotter: string, key: string): Promise<string | undefined> {
    const [mount] = await this.#mounts('Mounts', { snapshotter, key });
    return mount?.options.find((option) => option.startsWith('upperdir='))?.slice('upperdir='.length);
  }

  /** Removes the view. Succeeds if it does not exist or the runtime is not containerd. */
  async remove(snapshotter: string, key: string): Promise<void> {
    await this.#channel
      .call('Snapshots', 'Remove', { snapshotter, key }, timeoutMs)
      .catch(ignoreCriCodes('notFound', 'unimplemented'));
  }

  async #mounts(method: 'Mounts' | 'View', request: object): Promise<readonly LayerMount[]> {
    const { mounts } = await this.#channel.call<{ readonly mounts?: readonly Partial<LayerMount>[] }>(
      'Snapshots',
      method,
      request,
      timeoutMs,
    );
    return (mounts ?? []).map(({ type = '', source = '', options = [] }) => ({ type, source, options }));
  }
}
