import { type Runnable, runServices } from '../../base/lifecycle.ts';
import type { AnyInformer, Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { persistentVolumeClaims, persistentVolumes } from '../../client/resources.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import { GroupDeletion } from './group-deletion.ts';
import { GroupMembers } from './group-members.ts';
import { groupSources, newGroupContent } from './group-source.ts';
import {
  defaultGroupClass,
  groupBeingDeleted,
  groupContentFinalizer,
  groupContentNameOf,
  groupFinalizer,
  groupHandle,
  groupSnapshotGroup,
  type VolumeGroupSnapshot,
  type VolumeGroupSnapshotContent,
  volumeGroupSnapshotClasses,
  volumeGroupSnapshotContents,
  volumeGroupSnapshots,
} from './group-types.ts';
import { kindsLoop } from '../kinds-loop.ts';
import type { OtherController } from './other-controller.ts';
import { ServedInformers } from './served-informers.ts';
import { restoredSnapshot } from './snapshot-deletion.ts';
import { followGroupContent } from './snapshot-status.ts';
import { SnapshotWriter } from './snapshot-writer.ts';
import {
  groupOf,
  pointsTo,
  type VolumeSnapshot,
  type VolumeSnapshotClass,
  type VolumeSnapshotContent,
  volumeSnapshotContents,
  volumeSnapshots,
} from './types.ts';
import { catchInputError, SnapshotInputError } from './snapshot-input-error.ts';

const isReady = ({ status }: VolumeGroupSnapshot): boolean => status?.readyToUse === true;

/**
 * The driver-independent part of group snapshots: finds the volumes, creates the content, and creates a VolumeSnapshot
 * and content for each member. As for single snapshots, each sync makes the next missing write.
 */
class GroupBinder {
  readonly #groups: Informer<VolumeGroupSnapshot>;
  readonly #contents: Informer<VolumeGroupSnapshotContent>;
  readonly #classes: Informer<VolumeSnapshotClass>;
  readonly #snapshots: Informer<VolumeSnapshot>;
  readonly #memberContents: Informer<VolumeSnapshotContent>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #writer: SnapshotWriter<VolumeGroupSnapshot, VolumeGroupSnapshotContent>;
  readonly #members: GroupMembers;
  readonly #deletion: GroupDeletion;
  readonly informers: readonly AnyInformer[];
  constructor(context: ControllerContext, single: ServedInformers, served: ServedInformers) {
    this.#groups = served.informers.informer(volumeGroupSnapshots);
    this.#contents = served.informers.informer(volumeGroupSnapshotContents);
    this.#classes = served.informers.informer(volumeGroupSnapshotClasses);
    this.#snapshots = single.informers.informer(volumeSnapshots);
    this.#memberContents = single.informers.informer(volumeSnapshotContents);
    this.#claims = context.informers.informer(persistentVolumeClaims);
    this.#volumes = context.informers.informer(persistentVolumes);
    const own = { owners: this.#groups, contents: this.#contents, classes: this.#classes };
    this.#writer = new SnapshotWriter(context, own, {
      title: 'GroupSnapshot',
      noun: 'group snapshot',
      refField: 'volumeGroupSnapshotRef',
      classField: 'volumeGroupSnapshotClassName',
      contentFinalizer: groupContentFinalizer,
      beingDeleted: groupBeingDeleted,
      defaultClassAnnotation: defaultGroupClass,
    });
    this.#members = new GroupMembers({
      context,
      snapshots: this.#snapshots,
      contents: this.#memberContents,
      volumes: this.#volumes,
    });
    this.#deletion = new GroupDeletion({
      context,
      groups: this.#groups,
      snapshots: this.#snapshots,
      claims: this.#claims,
      writer: this.#writer,
    });
    this.informers = [
      this.#groups,
      this.#contents,
      this.#classes,
      this.#snapshots,
      this.#memberContents,
      this.#claims,
      this.#volumes,
    ];
  }

  async syncGroup(key: string, signal: AbortSignal): Promise<void> {
    const group = this.#groups.get(key);
    if (group === undefined) return;
    const { source } = group.spec;
    if (group.metadata.deletionTimestamp !== undefined) await this.#deletion.sync(group, signal);
    else if (group.metadata.finalizers?.includes(groupFinalizer) !== true)
      await this.#writer.addFinalizers(volumeGroupSnapshots, group, [groupFinalizer], signal);
    else if (isReady(group)) await this.#checkBinding(group, signal);
    else if (source.volumeGroupSnapshotContentName === undefined) await this.#take(group, signal);
    else await this.#bindToNamed(group, source.volumeGroupSnapshotContentName, signal);
  }

  async #checkBinding(group: VolumeGroupSnapshot, signal: AbortSignal): Promise<void> {
    const content = await this.#writer.checkBinding(group, group.status?.boundVolumeGroupSnapshotContentName, signal);
    if (content?.spec.source.groupSnapshotHandles !== undefined) await this.#members.adopt(group, content, signal);
  }

  async #bindToNamed(group: VolumeGroupSnapshot, name: string, signal: AbortSignal): Promise<void> {
    const content = await this.#writer.bindToNamed(group, name, signal);
    if (content === undefined) return;
    await this.#members.adopt(group, content, signal);
    await this.#writer.report(group, followGroupContent(group.status, content), signal);
  }

  /** Creates a content that requests simultaneous snapshots of all selected claims. */
  async #take(group: VolumeGroupSnapshot, signal: AbortSignal): Promise<void> {
    const name = groupContentNameOf(group);
    const content = this.#contents.get(name);
    if (content !== undefined) {
      if (!pointsTo(content, group)) await this.#writer.failMisbound(group, name, signal);
      else if (await this.#members.make(group, content, signal))
        await this.#writer.report(group, followGroupContent(group.status, content), signal);
      return;
    }
    // Never retake them, because they would have later data under the same name.
    if (group.status?.creationTime !== undefined) {
      await this.#checkBinding(group, signal);
      return;
    }
    const className = group.spec.volumeGroupSnapshotClassName;
    if (className === undefined) {
      const driverOf = (): string | undefined => groupSources(group, this.#claims, this.#volumes)[0]?.driver;
      await this.#writer.setDefaultClass(group, driverOf, signal);
      return;
    }
    const desired = catchInputError(() => {
      const groupClass = this.#classes.get(className);
      if (groupClass === undefined)
        throw new SnapshotInputError(`volumegroupsnapshotclass.${groupSnapshotGroup} "${className}" not found`);
      return newGroupContent(group, groupClass, groupSources(group, this.#claims, this.#volumes));
    });
    if (desired instanceof SnapshotInputError) {
      const cause = `failed to get input parameters to create group snapshot ${group.metadata.name ?? ''}: ${JSON.stringify(desired.message)}`;
      const message = `failed to create group snapshot content with error ${cause}`;
      await this.#writer.fail(group, 'GroupSnapshotContentCreationFailed', message, signal);
    } else await this.#writer.createContent(group, desired, signal);
  }

  syncContent(name: string, signal: AbortSignal): Promise<void> {
    return this.#writer.protectContent(name, signal);
  }

  async syncMember(key: string, signal: AbortSignal): Promise<void> {
    const snapshot = this.#snapshots.get(key);
    if (snapshot !== undefined) await this.#deletion.syncMember(snapshot, signal);
  }

  watch(add: (kind: 'group' | 'content' | 'member', key: string) => void, other: OtherController): void {
    other.onChange(() => {
      for (const group of this.#groups.list()) add('group', keyOf(group));
      for (const content of this.#contents.list()) add('content', keyOf(content));
      for (const snapshot of this.#snapshots.list())
        if (groupOf(snapshot) !== undefined) add('member', keyOf(snapshot));
    });
    const addUnready = (namespace?: string): void => {
      for (const group of this.#groups.list(namespace)) if (!isReady(group)) add('group', keyOf(group));
    };
    this.#groups.onChange(({ object }) => {
      add('group', keyOf(object));
      for (const snapshot of this.#snapshots.list(object.metadata.namespace))
        if (groupOf(snapshot)?.uid === object.metadata.uid) add('member', keyOf(snapshot));
    });
    this.#contents.onChange(({ object }) => {
      const { namespace = '', name = '' } = object.spec.volumeGroupSnapshotRef;
      add('content', keyOf(object));
      add('group', `${namespace}/${name}`);
    });
    this.#snapshots.onChange(({ object }) => {
      const owner = groupOf(object);
      if (owner === undefined) return;
      add('member', keyOf(object));
      add('group', `${object.metadata.namespace ?? ''}/${owner.name}`);
    });
    this.#memberContents.onChange(({ object: { metadata, spec, status } }) => {
      if (metadata.annotations?.[groupHandle] === undefined && status?.volumeGroupSnapshotHandle === undefined) return;
      const { namespace = '', name = '' } = spec.volumeSnapshotRef;
      const owner = groupOf(this.#snapshots.get(`${namespace}/${name}`) ?? { metadata: {} });
      if (owner !== undefined) add('group', `${namespace}/${owner.name}`);
      else
        for (const group of this.#groups.list(namespace))
          if (group.spec.source.volumeGroupSnapshotContentName !== undefined) add('group', keyOf(group));
    });
    this.#claims.onChange(({ object }) => {
      addUnready(object.metadata.namespace);
      const owner = groupOf(this.#snapshots.get(restoredSnapshot(object) ?? '') ?? { metadata: {} });
      if (owner !== undefined) add('group', `${object.metadata.namespace ?? ''}/${owner.name}`);
    });
    this.#volumes.onChange(({ object: { spec } }) => {
      if (spec.claimRef !== undefined) addUnready(spec.claimRef.namespace);
    });
    this.#classes.onChange(() => addUnready());
  }
}

/** Runs alongside the snapshot controller and shares its informers. */
export function groupSnapshotService(
  context: ControllerContext,
  single: ServedInformers,
  other: OtherController,
): Runnable {
  const served = new ServedInformers(context, `volumegroupsnapshots.${groupSnapshotGroup}`);
  const binder = new GroupBinder(context, single, served);
  const loop = kindsLoop(context, {
    name: 'volumegroupsnapshot-controller',
    retryMaxMs: 300_000,
    waitFor: [...binder.informers, ...other.informers],
    syncs: {
      group: other.unlessInstalled((key, signal) => binder.syncGroup(key, signal)),
      content: other.unlessInstalled((key, signal) => binder.syncContent(key, signal)),
      member: other.unlessInstalled((key, signal) => binder.syncMember(key, signal)),
    },
    watch: (add) => binder.watch(add, other),
  });
  return { name: loop.name, run: (signal) => runServices([served, loop], signal) };
}
