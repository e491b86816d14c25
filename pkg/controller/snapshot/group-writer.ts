import { formatTime } from '../../api/meta/time.ts';
import { keyOf } from '../../client/resource.ts';
import type { ControllerContext } from '../contracts.ts';
import { equalStatus } from '../equal-status.ts';
import {
  type VolumeGroupSnapshot,
  type VolumeGroupSnapshotContent,
  type VolumeGroupSnapshotStatus,
  volumeGroupSnapshots,
} from './group-types.ts';
import type { SnapshotWriter } from './snapshot-writer.ts';

/** Writes the status of a group of snapshots. */
export class GroupWriter {
  readonly #context: ControllerContext;
  readonly #writer: SnapshotWriter;
  constructor(context: ControllerContext, writer: SnapshotWriter) {
    this.#context = context;
    this.#writer = writer;
  }

  /** Reports an error in the status and in an event, once per distinct error. */
  async fail(group: VolumeGroupSnapshot, reason: string, message: string, signal: AbortSignal): Promise<void> {
    if (group.status?.error?.message === message) return;
    const error = { time: formatTime(this.#context.clock.nowMs()), message };
    await this.#setStatus(group, { ...group.status, readyToUse: false, error }, signal);
    this.#writer.record(group, { type: 'Warning', reason, message });
  }

  /** Copies the content's status to the group. The creation time is kept once it is known. */
  async follow(
    group: VolumeGroupSnapshot,
    { metadata, status = {} }: VolumeGroupSnapshotContent,
    signal: AbortSignal,
  ): Promise<void> {
    const before = group.status;
    const { readyToUse = false, error } = status;
    const creationTime = before?.creationTime ?? status.creationTime;
    const after: VolumeGroupSnapshotStatus = {
      boundVolumeGroupSnapshotContentName: before?.boundVolumeGroupSnapshotContentName ?? metadata.name ?? '',
      readyToUse,
      ...(creationTime !== undefined && { creationTime }),
      ...(error !== undefined && { error }),
    };
    if (before !== undefined && equalStatus(before, after)) return;
    await this.#setStatus(group, after, signal);
    const normal = (reason: string, message: string): void =>
      this.#writer.record(group, { type: 'Normal', reason, message: `GroupSnapshot ${keyOf(group)} ${message}` });
    if (before?.creationTime === undefined && creationTime !== undefined)
      normal('GroupSnapshotCreated', 'was successfully created by the CSI driver.');
    if (before?.readyToUse !== true && readyToUse) normal('GroupSnapshotReady', 'is ready to use.');
  }

  async #setStatus(group: VolumeGroupSnapshot, status: VolumeGroupSnapshotStatus, signal: AbortSignal): Promise<void> {
    await this.#context.client.update(volumeGroupSnapshots, { ...group, status }, { subresource: 'status', signal });
  }
}
