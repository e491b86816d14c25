import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { ignoreCodes } from '../../client/client-error.ts';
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
  groupContentFinalizer,
  groupContentNameOf,
  groupFinalizer,
  groupHandle,
  groupSnapshotGroup,
  pointsToGroup,
  type VolumeGroupSnapshot,
  type VolumeGroupSnapshotClass,
  type VolumeGroupSnapshotContent,
  volumeGroupSnapshotClasses,
  volumeGroupSnapshotContents,
  volumeGroupSnapshots,
} from './group-types.ts';
import { GroupWriter } from './group-writer.ts';
import { kindsLoop } from '../kinds-loop.ts';
import type { OtherController } from './other-controller.ts';
import { ServedInformers } from './served-informers.ts';
import { restoredSnapshot } from './snapshot-deletion.ts';
import { SnapshotWriter } from './snapshot-writer.ts';
import {
  groupOf,
  type VolumeSnapshot,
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
  readonly #context: ControllerContext;
  readonly #groups: Informer<VolumeGroupSnapshot>;
  readonly #contents: Informer<VolumeGroupSnapshotContent>;
  readonly #classes: Informer<VolumeGroupSnapshotClass>;
  readonly #snapshots: Informer<VolumeSnapshot>;
  readonly #memberContents: Informer<VolumeSnapshotContent>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #objects: SnapshotWriter;
  readonly #writer: GroupWriter;
  readonly #members: GroupMembers;
  readonly #deletion: GroupDeletion;
  readonly informers: readonly AnyInformer[];
  constructor(context: ControllerContext, single: ServedInformers, served: ServedInformers) {
    this.#context = context;
    this.#groups = served.informers.informer(volumeGroupSnapshots);
    this.#contents = served.informers.informer(volumeGroupSnapshotContents);
    this.#classes = served.informers.informer(volumeGroupSnapshotClasses);
    this.#snapshots = single.informers.informer(volumeSnapshots);
    this.#memberContents = single.informers.informer(volumeSnapshotContents);
    this.#claims = context.informers.informer(persistentVolumeClaims);
    this.#volumes = context.informers.informer(persistentVolumes);
    this.#objects = new SnapshotWriter(context);
    this.#writer = new GroupWriter(context, this.#objects);
    this.#members = new GroupMembers({
      context,
      snapshots: this.#snapshots,
      contents: this.#memberContents,
      volumes: this.#volumes,
    });
    this.#deletion = new GroupDeletion({
      context,
      groups: this.#groups,
      contents: this.#contents,
      snapshots: this.#snapshots,
      claims: this.#claims,
      writer: this.#objects,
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
      await this.#objects.addFinalizers(volumeGroupSnapshots, group, [groupFinalizer], signal);
    else if (isReady(group)) await this.#checkBinding(group, signal);
    else if (source.volumeGroupSnapshotContentName === undefined) await this.#take(group, signal);
    else await this.#bindToNamed(group, source.volumeGroupSnapshotContentName, signal);
  }

  async #checkBinding(group: VolumeGroupSnapshot, signal: AbortSignal): Promise<void> {
    const content = this.#contents.get(group.status?.boundVolumeGroupSnapshotContentName ?? '');
    if (content === undefined)
      await this.#writer.fail(group, 'GroupSnapshotContentMissing', 'VolumeGroupSnapshotContent is missing', signal);
    else if (!pointsToGroup(content, group)) {
      const message = 'VolumeGroupSnapshotContent is not bound to the VolumeGroupSnapshot correctly';
      await this.#writer.fail(group, 'GroupSnapshotMisbound', message, signal);
    } else if (content.spec.source.groupSnapshotHandles !== undefined)
      await this.#members.adopt(group, content, signal);
  }

  /** Binds a pre-provisioned content. */
  async #bindToNamed(group: VolumeGroupSnapshot, name: string, signal: AbortSignal): Promise<void> {
    const content = this.#contents.get(name);
    const ref = content?.spec.volumeGroupSnapshotRef;
    const { uid } = group.metadata;
    const { volumeGroupSnapshotClassName } = group.spec;
    // A copied manifest may have an empty uid.
    const bound = ref?.uid === '' ? undefined : ref?.uid;
    if (content === undefined)
      await this.#writer.fail(group, 'GroupSnapshotContentMissing', 'VolumeGroupSnapshotContent is missing', signal);
    else if (content.spec.source.groupSnapshotHandles === undefined) {
      const message = 'VolumeGroupSnapshotContent is dynamically provisioned while expecting a pre-provisioned one';
      await this.#writer.fail(group, 'GroupSnapshotContentMismatch', message, signal);
    } else if (`${ref?.namespace ?? ''}/${ref?.name ?? ''}` !== keyOf(group) || (bound ?? uid) !== uid)
      await this.#misbound(group, name, signal);
    else if (
      bound === undefined ||
      (volumeGroupSnapshotClassName !== undefined && content.spec.volumeGroupSnapshotClassName === undefined)
    ) {
      const spec = {
        volumeGroupSnapshotRef: { uid },
        ...(volumeGroupSnapshotClassName !== undefined && { volumeGroupSnapshotClassName }),
      };
      const patch = { type: 'merge', body: { spec } } as const;
      await this.#context.client.patch(volumeGroupSnapshotContents, { name }, patch, { signal });
    } else {
      await this.#members.adopt(group, content, signal);
      await this.#writer.follow(group, content, signal);
    }
  }

  async #misbound(group: VolumeGroupSnapshot, content: string, signal: AbortSignal): Promise<void> {
    const message = `VolumeGroupSnapshotContent [${content}] is bound to a different group snapshot`;
    await this.#writer.fail(group, 'GroupSnapshotContentMisbound', message, signal);
  }

  /** Creates a content that requests simultaneous snapshots of all selected claims. */
  async #take(group: VolumeGroupSnapshot, signal: AbortSignal): Promise<void> {
    const name = groupContentNameOf(group);
    const content = this.#contents.get(name);
    if (content !== undefined) {
      if (!pointsToGroup(content, group)) await this.#misbound(group, name, signal);
      else if (await this.#members.make(group, content, signal)) await this.#writer.follow(group, content, signal);
      return;
    }
    // Never retake them, because they would have later data under the same name.
    if (group.status?.creationTime !== undefined) {
      await this.#checkBinding(group, signal);
      return;
    }
    const className = group.spec.volumeGroupSnapshotClassName;
    if (className === undefined) {
      await this.#setDefaultClass(group, signal);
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
      return;
    }
    // The cache does not have it yet.
    await this.#context.client
      .create(volumeGroupSnapshotContents, desired, { signal })
      .catch(ignoreCodes('alreadyExists'));
    const message = `Waiting for a group snapshot ${keyOf(group)} to be created by the CSI driver.`;
    this.#objects.record(group, { type: 'Normal', reason: 'CreatingGroupSnapshot', message });
  }

  /** Throws SnapshotInputError unless the driver of the group's first volume has exactly one default class. */
  #defaultClass(group: VolumeGroupSnapshot): VolumeGroupSnapshotClass {
    const [source] = groupSources(group, this.#claims, this.#volumes);
    const defaults = this.#classes
      .list()
      .filter(
        ({ metadata, driver }) => metadata.annotations?.[defaultGroupClass] === 'true' && driver === source?.driver,
      );
    const [found] = defaults;
    if (found === undefined) throw new SnapshotInputError('cannot find default group snapshot class');
    if (defaults.length > 1) throw new SnapshotInputError(`${defaults.length} default snapshot classes were found`);
    return found;
  }

  async #setDefaultClass(group: VolumeGroupSnapshot, signal: AbortSignal): Promise<void> {
    const found = catchInputError(() => this.#defaultClass(group));
    if (found instanceof SnapshotInputError) {
      const message = `Failed to set default group snapshot class with error ${found.message}`;
      await this.#writer.fail(group, 'SetDefaultGroupSnapshotClassFailed', message, signal);
      return;
    }
    const { namespace, name = '', resourceVersion } = group.metadata;
    const body = { metadata: { resourceVersion }, spec: { volumeGroupSnapshotClassName: found.metadata.name } };
    await this.#context.client.patch(volumeGroupSnapshots, { namespace, name }, { type: 'merge', body }, { signal });
  }

  async syncContent(name: string, signal: AbortSignal): Promise<void> {
    const content = this.#contents.get(name);
    if (content === undefined || content.metadata.deletionTimestamp !== undefined) return;
    if ((content.spec.volumeGroupSnapshotRef.uid ?? '') === '') return;
    if (content.metadata.finalizers?.includes(groupContentFinalizer) === true) return;
    await this.#objects.addFinalizers(volumeGroupSnapshotContents, content, [groupContentFinalizer], signal);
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
