import { directoryProvisioner, isDirectoryVolume } from '../../api/claim-directories.ts';
import { formatTime } from '../../api/meta/time.ts';
import {
  type DirectoryLocation,
  isSnapshotDirectoryName,
  parseSnapshotHandle,
  snapshotHandle,
} from '../../api/directory-copies.ts';
import { quantityToInteger } from '../../api/quantity.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { AnyInformer, Informer } from '../../client/informer.ts';
import { patchUnchanged } from '../../client/patch-unchanged.ts';
import { nodes, persistentVolumes } from '../../client/resources.ts';
import type { PersistentVolume } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { kindsLoop } from '../kinds-loop.ts';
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
import { DirectoryRequests, workOn } from '../volume/directory-requests.ts';
import { volumeHostname } from '../../api/directory-volume.ts';
import { catchInputError, SnapshotInputError } from './snapshot-input-error.ts';

const isOurs = ({ spec }: VolumeSnapshotContent): boolean => spec.driver === directoryProvisioner;

/** The snapshot controller decides when a bound content may be deleted. An unbound content can always be deleted. */
function isDeletable({ metadata, spec }: VolumeSnapshotContent): boolean {
  const isUnbound = spec.source.snapshotHandle !== undefined && (spec.volumeSnapshotRef.uid ?? '') === '';
  return metadata.deletionTimestamp !== undefined && (isUnbound || metadata.annotations?.[beingDeleted] !== undefined);
}

/** The directory of a snapshot, and the volume that it is copied from unless it is pre-provisioned. */
interface SnapshotLocation extends DirectoryLocation {
  readonly volume?: PersistentVolume;
}

/**
 * Takes and deletes snapshots of `coxswain.local/folder` volumes, as csi-snapshotter does for a CSI driver. A snapshot is
 * a copy of the volume's directory, which the kubelet makes on the same node.
 */
class DirectorySnapshotter {
  readonly #context: ControllerContext;
  readonly #contents: Informer<VolumeSnapshotContent>;
  readonly #classes: Informer<VolumeSnapshotClass>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #requests: DirectoryRequests;
  readonly #events: EventRecorder;
  readonly informers: readonly AnyInformer[];
  constructor(context: ControllerContext, { informers }: ServedInformers) {
    this.#context = context;
    this.#contents = informers.informer(volumeSnapshotContents);
    this.#classes = informers.informer(volumeSnapshotClasses);
    this.#volumes = context.informers.informer(persistentVolumes);
    const nodeInformer = context.informers.informer(nodes);
    this.#requests = new DirectoryRequests(context.client, nodeInformer);
    this.#events = context.recorder(directoryProvisioner);
    this.informers = [this.#contents, this.#classes, this.#volumes, nodeInformer];
  }

  async syncContent(name: string, signal: AbortSignal): Promise<void> {
    const content = this.#contents.get(name);
    if (content === undefined || !isOurs(content)) return;
    if (isDeletable(content)) await this.#delete(content, signal);
    else if (content.status?.readyToUse === true) await this.#clearRequest(content, signal);
    else
      try {
        if (content.spec.source.snapshotHandle === undefined) await this.#create(content, signal);
        else await this.#adopt(content, signal);
      } catch (err) {
        if (!(err instanceof SnapshotInputError)) throw err;
        await this.#fail(content, err.message, signal);
      }
  }

  /** Returns the location that the content's spec describes. Throws SnapshotInputError if it describes none. */
  #locate({ spec }: VolumeSnapshotContent): SnapshotLocation {
    const { snapshotHandle: handle, volumeHandle = '' } = spec.source;
    if (handle !== undefined) {
      const location = parseSnapshotHandle(handle);
      if (location === undefined)
        throw new SnapshotInputError(`"${handle}" is not a snapshot handle of the form HOSTNAME/snapshot-NAME`);
      return location;
    }
    const volume = this.#volumes.get(volumeHandle);
    if (volume === undefined || !isDirectoryVolume(volume))
      throw new SnapshotInputError(`${directoryProvisioner} has no volume ${volumeHandle}`);
    return {
      hostname: volumeHostname(volume) ?? '',
      directory: `snapshot-${spec.volumeSnapshotRef.uid ?? ''}`,
      volume,
    };
  }

  /** Prefers the handle in the status, because the source volume may have been deleted. */
  #knownLocation(content: VolumeSnapshotContent): DirectoryLocation | undefined {
    const location =
      parseSnapshotHandle(content.status?.snapshotHandle ?? '') ?? catchInputError(() => this.#locate(content));
    return location instanceof SnapshotInputError ? undefined : location;
  }

  /** Requests the copy from the kubelet, or records its result. */
  async #create(content: VolumeSnapshotContent, signal: AbortSignal): Promise<void> {
    const [parameter] = Object.keys(this.#classes.get(content.spec.volumeSnapshotClassName ?? '')?.parameters ?? {});
    if (parameter !== undefined)
      throw new SnapshotInputError(`unknown parameter "${parameter}": ${directoryProvisioner} takes none`);
    const location = this.#locate(content);
    const { hostname, directory, volume } = location;
    const node = this.#requests.nodeOf(hostname);
    if (node === undefined) throw new SnapshotInputError('the node of the volume is gone');
    const { copy } = workOn(node, directory);
    if (copy === undefined) await this.#requests.copy(node, volume?.metadata.name ?? '', directory, signal);
    else if (copy.state.kind === 'failed') await this.#fail(content, copy.state.message, signal);
    else if (copy.state.kind === 'done')
      await this.#setStatus(
        content,
        {
          snapshotHandle: snapshotHandle(location),
          creationTime: BigInt(Math.floor(copy.state.atMs)) * 1_000_000n,
          restoreSize: quantityToInteger(volume?.spec.capacity?.['storage'] ?? '0'),
          readyToUse: true,
          error: null,
        },
        signal,
      );
  }

  /** Marks a pre-provisioned snapshot as ready. Its size is unknown, and its directory is checked only on restore. */
  async #adopt(content: VolumeSnapshotContent, signal: AbortSignal): Promise<void> {
    const handle = snapshotHandle(this.#locate(content));
    await this.#setStatus(content, { snapshotHandle: handle, readyToUse: true, error: null }, signal);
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

  /** Removes the finished request from the Node once its result is in the content's status. */
  async #clearRequest(content: VolumeSnapshotContent, signal: AbortSignal): Promise<void> {
    const location = this.#knownLocation(content);
    if (location !== undefined) await this.syncDirectory(location.directory, signal);
  }

  /** Requests the removal of the snapshot's directory. Returns whether it is gone. */
  async #removeDirectory(content: VolumeSnapshotContent, signal: AbortSignal): Promise<boolean> {
    const location = this.#knownLocation(content);
    const node = location && this.#requests.nodeOf(location.hostname);
    // If the node was deleted, so was the directory.
    if (location === undefined || node === undefined) return true;
    const { removal } = workOn(node, location.directory);
    if (removal === undefined) await this.#requests.remove(node, location.directory, signal);
    else if (removal.kind === 'failed')
      this.#events.record(content, {
        type: 'Warning',
        reason: 'SnapshotDeleteError',
        message: `Failed to delete snapshot: ${removal.message}`,
      });
    return removal?.kind === 'done';
  }

  async #delete(content: VolumeSnapshotContent, signal: AbortSignal): Promise<void> {
    const { metadata, spec } = content;
    if (spec.deletionPolicy === 'Delete' && !(await this.#removeDirectory(content, signal))) return;
    const finalizers = (metadata.finalizers ?? []).filter((finalizer) => finalizer !== contentFinalizer);
    await patchUnchanged(this.#context.client, volumeSnapshotContents, content, { metadata: { finalizers } }, signal);
  }

  /** Removes finished requests for a directory that no content is waiting for. */
  async syncDirectory(directory: string, signal: AbortSignal): Promise<void> {
    for (const node of this.#requests.nodesWith(directory)) {
      const { copy, removal } = workOn(node, directory);
      if (removal?.kind === 'done' || (removal === undefined && copy?.state.kind !== 'requested'))
        await this.#requests.clear(node, directory, signal);
    }
  }

  watch(add: (kind: 'content' | 'directory', key: string) => void): void {
    const directoryOf = (content: VolumeSnapshotContent): string =>
      parseSnapshotHandle(content.status?.snapshotHandle ?? content.spec.source.snapshotHandle ?? '')?.directory ??
      `snapshot-${content.spec.volumeSnapshotRef.uid ?? ''}`;
    this.#contents.onChange(({ object, kind }) => {
      if (!isOurs(object)) return;
      const directory = directoryOf(object);
      if (kind !== 'deleted') add('content', object.metadata.name);
      else add('directory', directory);
    });
    this.#classes.onChange(({ object }) => {
      if (object.driver !== directoryProvisioner) return;
      for (const content of this.#contents.list()) if (isOurs(content)) add('content', content.metadata.name);
    });
    this.#requests.watch((directory) => {
      if (!isSnapshotDirectoryName(directory)) return;
      const owner = this.#contents.list().find((content) => isOurs(content) && directoryOf(content) === directory);
      if (owner === undefined) add('directory', directory);
      else add('content', owner.metadata.name);
    });
  }
}

export const directorySnapshotterController: ControllerFactory = (context): Runnable => {
  const served = new ServedInformers(context);
  const snapshotter = new DirectorySnapshotter(context, served);
  const loop = kindsLoop(context, {
    name: 'folder-snapshotter-controller',
    retryMaxMs: 300_000,
    waitFor: snapshotter.informers,
    syncs: {
      content: (name, signal) => snapshotter.syncContent(name, signal),
      directory: (directory, signal) => snapshotter.syncDirectory(directory, signal),
    },
    watch: (add) => snapshotter.watch(add),
  });
  return { name: loop.name, run: (signal) => runServices([served, loop], signal) };
};
