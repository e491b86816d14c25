import { folderProvisioner, isFolderVolume } from '../../api/claim-folders.ts';
import { formatTime } from '../../api/meta/time.ts';
import {
  type FolderPlace,
  isSnapshotFolderName,
  parseSnapshotHandle,
  snapshotHandle,
} from '../../api/folder-copies.ts';
import { quantityToInteger } from '../../api/quantity.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { hasCode } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { nodes, persistentVolumes } from '../../client/resources.ts';
import type { PersistentVolume } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { ControllerLoop } from '../loop.ts';
import { ServedInformers } from './served-informers.ts';
import {
  beingDeleted,
  contentFinalizer,
  type SnapshotContentStatus,
  type VolumeSnapshotClass,
  type VolumeSnapshotContent,
  volumeSnapshotClasses,
  volumeSnapshotContents,
} from './types.ts';
import { FolderRequests, workOn } from '../volume/folder-requests.ts';
import { volumeHostname } from '../volume/folder-volume.ts';

const isOurs = ({ spec }: VolumeSnapshotContent): boolean => spec.driver === folderProvisioner;

/** The snapshot controller decides when a snapshot may go; without a snapshot, the content's policy alone does. */
function mayGo({ metadata, spec }: VolumeSnapshotContent): boolean {
  const isFree = spec.source.snapshotHandle !== undefined && (spec.volumeSnapshotRef.uid ?? '') === '';
  return metadata.deletionTimestamp !== undefined && (isFree || metadata.annotations?.[beingDeleted] !== undefined);
}

/**
 * The driver's part of volume snapshots for the volumes of `coxswain.local/folder`, as csi-snapshotter is it for a CSI
 * driver. A snapshot is a copy of the folder on the same node, which that node's kubelet makes.
 */
class FolderSnapshotter {
  readonly #context: ControllerContext;
  readonly #contents: Informer<VolumeSnapshotContent>;
  readonly #classes: Informer<VolumeSnapshotClass>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #requests: FolderRequests;
  readonly #events: EventRecorder;
  readonly informers: readonly Informer<never>[];
  constructor(context: ControllerContext, { informers }: ServedInformers) {
    this.#context = context;
    this.#contents = informers.informer(volumeSnapshotContents);
    this.#classes = informers.informer(volumeSnapshotClasses);
    this.#volumes = context.informers.informer(persistentVolumes);
    const nodeInformer = context.informers.informer(nodes);
    this.#requests = new FolderRequests(context.client, nodeInformer);
    this.#events = context.recorder(folderProvisioner);
    this.informers = [
      this.#contents,
      this.#classes,
      this.#volumes,
      nodeInformer,
    ] as unknown as readonly Informer<never>[];
  }

  async syncContent(name: string, signal: AbortSignal): Promise<void> {
    const content = this.#contents.get(name);
    if (content === undefined || !isOurs(content)) return;
    if (mayGo(content)) await this.#delete(content, signal);
    else if (content.status?.readyToUse === true) await this.#forget(content, signal);
    else if (content.spec.source.snapshotHandle !== undefined) await this.#adopt(content, signal);
    else await this.#take(content, signal);
  }

  /** Returns where the folder of the snapshot is or will be, or why there is none. */
  #place({ spec }: VolumeSnapshotContent): (FolderPlace & { readonly volume?: PersistentVolume }) | string {
    const { snapshotHandle: handle, volumeHandle = '' } = spec.source;
    if (handle !== undefined)
      return parseSnapshotHandle(handle) ?? `"${handle}" is not a snapshot handle of the form HOSTNAME/snapshot-NAME`;
    const volume = this.#volumes.get(volumeHandle);
    if (volume === undefined || !isFolderVolume(volume)) return `${folderProvisioner} has no volume ${volumeHandle}`;
    return { hostname: volumeHostname(volume) ?? '', folder: `snapshot-${spec.volumeSnapshotRef.uid ?? ''}`, volume };
  }

  async #take(content: VolumeSnapshotContent, signal: AbortSignal): Promise<void> {
    const place = this.#place(content);
    const node = typeof place === 'string' ? undefined : this.#requests.nodeOf(place.hostname);
    const problem = this.#classProblem(content) ?? (typeof place === 'string' ? place : undefined);
    if (problem !== undefined || typeof place === 'string' || node === undefined) {
      await this.#fail(content, problem ?? 'the node of the volume is gone', signal);
      return;
    }
    const { copy } = workOn(node, place.folder);
    if (copy === undefined) await this.#requests.copy(node, place.volume?.metadata.name ?? '', place.folder, signal);
    else if (copy.state.kind === 'failed') await this.#fail(content, copy.state.message, signal);
    else if (copy.state.kind === 'done')
      await this.#setStatus(
        content,
        {
          snapshotHandle: snapshotHandle(place),
          creationTime: BigInt(Math.floor(copy.state.atMs)) * 1_000_000n,
          restoreSize: quantityToInteger(place.volume?.spec.capacity?.['storage'] ?? '0'),
          readyToUse: true,
          error: null,
        },
        signal,
      );
  }

  #classProblem({ spec }: VolumeSnapshotContent): string | undefined {
    const parameters = this.#classes.get(spec.volumeSnapshotClassName ?? '')?.parameters ?? {};
    const [parameter] = Object.keys(parameters);
    return parameter === undefined ? undefined : `unknown parameter "${parameter}": ${folderProvisioner} takes none`;
  }

  /** A snapshot that was there before its content: its size is unknown, and the folder is looked for when it is restored. */
  async #adopt(content: VolumeSnapshotContent, signal: AbortSignal): Promise<void> {
    const place = this.#place(content);
    if (typeof place === 'string') await this.#fail(content, place, signal);
    else
      await this.#setStatus(content, { snapshotHandle: snapshotHandle(place), readyToUse: true, error: null }, signal);
  }

  async #setStatus(
    { metadata }: VolumeSnapshotContent,
    status: Omit<SnapshotContentStatus, 'error'> & { readonly error: SnapshotContentStatus['error'] | null },
    signal: AbortSignal,
  ): Promise<void> {
    const patch = { type: 'merge', subresource: 'status', body: { status } } as const;
    await this.#context.client.patch(volumeSnapshotContents, { name: metadata.name ?? '' }, patch, { signal });
  }

  async #fail(content: VolumeSnapshotContent, cause: string, signal: AbortSignal): Promise<void> {
    const { volumeHandle } = content.spec.source;
    const [reason, message] =
      volumeHandle === undefined
        ? ['SnapshotContentCheckandUpdateFailed', `Failed to check and update snapshot content: ${cause}`]
        : [
            'SnapshotCreationFailed',
            `Failed to create snapshot: failed to take snapshot of the volume ${volumeHandle}: ${JSON.stringify(cause)}`,
          ];
    if (content.status?.error?.message === message) return;
    const error = { time: formatTime(this.#context.clock.nowMs()), message };
    await this.#setStatus(content, { readyToUse: false, error }, signal);
    this.#events.record(content, { type: 'Warning', reason, message });
  }

  /** Clears the node's answer once it is in the content. */
  async #forget(content: VolumeSnapshotContent, signal: AbortSignal): Promise<void> {
    // The volume may be gone by now.
    const place = parseSnapshotHandle(content.status?.snapshotHandle ?? '') ?? this.#place(content);
    if (typeof place !== 'string') await this.syncDir(place.folder, signal);
  }

  async #delete(content: VolumeSnapshotContent, signal: AbortSignal): Promise<void> {
    const { metadata, spec, status } = content;
    const taken = parseSnapshotHandle(status?.snapshotHandle ?? '') ?? this.#place(content);
    if (spec.deletionPolicy === 'Delete' && typeof taken !== 'string') {
      // Without a node there is no folder.
      const node = this.#requests.nodeOf(taken.hostname);
      const removal = node === undefined ? 'done' : workOn(node, taken.folder).removal;
      if (node !== undefined && removal === undefined) await this.#requests.remove(node, taken.folder, signal);
      else if (removal !== 'done' && removal !== 'requested')
        this.#events.record(content, {
          type: 'Warning',
          reason: 'SnapshotDeleteError',
          message: `Failed to delete snapshot: ${removal?.replace('failed: ', '') ?? ''}`,
        });
      if (removal !== 'done') return;
    }
    const finalizers = (metadata.finalizers ?? []).filter((finalizer) => finalizer !== contentFinalizer);
    const body = { metadata: { resourceVersion: metadata.resourceVersion, finalizers } };
    const key = { name: metadata.name ?? '' };
    await this.#context.client.patch(volumeSnapshotContents, key, { type: 'merge', body }, { signal });
  }

  /** Clears what a node has answered about a folder when no content waits for it. */
  async syncDir(directory: string, signal: AbortSignal): Promise<void> {
    for (const node of this.#requests.nodesWith(directory)) {
      const { copy, removal } = workOn(node, directory);
      if (removal === 'done' || (removal === undefined && copy?.state.kind !== 'requested'))
        await this.#requests.clear(node, directory, signal);
    }
  }

  watch(addContent: (name: string) => void, addFolder: (directory: string) => void): void {
    const folderOf = (content: VolumeSnapshotContent): string | undefined =>
      parseSnapshotHandle(content.status?.snapshotHandle ?? content.spec.source.snapshotHandle ?? '')?.folder ??
      `snapshot-${content.spec.volumeSnapshotRef.uid ?? ''}`;
    this.#contents.onChange(({ object, kind }) => {
      if (!isOurs(object)) return;
      const directory = folderOf(object);
      if (kind !== 'deleted') addContent(object.metadata.name ?? '');
      else if (directory !== undefined) addFolder(directory);
    });
    this.#classes.onChange(({ object }) => {
      if (object.driver !== folderProvisioner) return;
      for (const content of this.#contents.list()) if (isOurs(content)) addContent(content.metadata.name ?? '');
    });
    this.#requests.watch((directory) => {
      if (!isSnapshotFolderName(directory)) return;
      const owner = this.#contents.list().find((content) => isOurs(content) && folderOf(content) === directory);
      if (owner === undefined) addFolder(directory);
      else addContent(owner.metadata.name ?? '');
    });
  }
}

export const folderSnapshotterController: ControllerFactory = (context): Runnable => {
  const served = new ServedInformers(context);
  const snapshotter = new FolderSnapshotter(context, served);
  const loop = new ControllerLoop(context, {
    name: 'folder-snapshotter-controller',
    waitFor: snapshotter.informers,
    reconcile: async (key, signal) => {
      const [kind, rest] = [key.slice(0, 2), key.slice(2)];
      await (kind === 'c:' ? snapshotter.syncContent(rest, signal) : snapshotter.syncDir(rest, signal)).catch(
        (err: unknown) => {
          if (!hasCode(err, 'notFound')) throw err;
        },
      );
    },
  });
  snapshotter.watch(
    (name) => loop.queue.add(`c:${name}`),
    (directory) => loop.queue.add(`f:${directory}`),
  );
  return { name: loop.name, run: (signal) => runServices([served, loop], signal) };
};
