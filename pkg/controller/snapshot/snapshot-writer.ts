import { formatTime } from '../../api/meta/time.ts';
import type { EventRecorder, EventText } from '../../client/event-recorder.ts';
import { type ApiObject, keyOf, type Resource } from '../../client/resource.ts';
import type { ControllerContext } from '../contracts.ts';
import { equalStatus } from '../equal-status.ts';
import { followContent } from './snapshot-status.ts';
import {
  groupOf,
  type VolumeSnapshot,
  type VolumeSnapshotContent,
  type VolumeSnapshotStatus,
  volumeSnapshots,
} from './types.ts';

/**
 * Makes the snapshot controller's writes. Each carries the resourceVersion that was read, so a stale write fails and is
 * retried.
 */
export class SnapshotWriter {
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  constructor(context: ControllerContext) {
    this.#context = context;
    this.#events = context.recorder('snapshot-controller');
  }

  record(object: ApiObject, text: EventText): void {
    this.#events.record(object, text);
  }

  /** Reports an error in the status and in an event, once per distinct error. */
  async fail(snapshot: VolumeSnapshot, reason: string, message: string, signal: AbortSignal): Promise<void> {
    if (snapshot.status?.error?.message === message) return;
    const error = { time: formatTime(this.#context.clock.nowMs()), message };
    await this.#setStatus(snapshot, { ...snapshot.status, readyToUse: false, error }, signal);
    this.record(snapshot, { type: 'Warning', reason, message });
  }

  /** Copies the content's status to the snapshot. */
  async follow(snapshot: VolumeSnapshot, content: VolumeSnapshotContent, signal: AbortSignal): Promise<void> {
    const [before, status] = [snapshot.status, followContent(snapshot.status, content, groupOf(snapshot)?.name)];
    if (before !== undefined && equalStatus(before, status)) return;
    await this.#setStatus(snapshot, status, signal);
    const normal = (reason: string, message: string): void =>
      this.record(snapshot, { type: 'Normal', reason, message: `Snapshot ${keyOf(snapshot)} ${message}` });
    if (before?.creationTime === undefined && status.creationTime !== undefined)
      normal('SnapshotCreated', 'was successfully created by the CSI driver.');
    if (before?.readyToUse !== true && status.readyToUse === true) normal('SnapshotReady', 'is ready to use.');
  }

  async #setStatus(snapshot: VolumeSnapshot, status: VolumeSnapshotStatus, signal: AbortSignal): Promise<void> {
    await this.#context.client.update(volumeSnapshots, { ...snapshot, status }, { subresource: 'status', signal });
  }

  async addFinalizers<T extends ApiObject>(
    resource: Resource<T>,
    object: T,
    added: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { finalizers = [] } = object.metadata;
    await this.#setFinalizers(resource, object, [...finalizers, ...added], signal);
  }

  /** Does nothing if the object has none of these finalizers. */
  async dropFinalizers<T extends ApiObject>(
    resource: Resource<T>,
    object: T,
    dropped: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { finalizers = [] } = object.metadata;
    const kept = finalizers.filter((finalizer) => !dropped.includes(finalizer));
    if (kept.length < finalizers.length) await this.#setFinalizers(resource, object, kept, signal);
  }

  async #setFinalizers<T extends ApiObject>(
    resource: Resource<T>,
    { metadata }: T,
    finalizers: readonly string[],
    signal: AbortSignal,
  ): Promise<void> {
    const { namespace, name = '', resourceVersion } = metadata;
    const body = { metadata: { resourceVersion, finalizers } };
    await this.#context.client.patch(resource, { namespace, name }, { type: 'merge', body }, { signal });
  }
}
