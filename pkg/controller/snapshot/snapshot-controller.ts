import { directoryProvisioner } from '../../api/claim-directories.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { referenceTo } from '../../client/event-recorder.ts';
import type { AnyInformer, Informer } from '../../client/informer.ts';
import { keyOf, type NewObject } from '../../client/resource.ts';
import { persistentVolumeClaims, persistentVolumes } from '../../client/resources.ts';
import type { PersistentVolume, PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { deletionSecret, snapshotSecretKeys } from './deletion-secret.ts';
import { groupSnapshotService } from './group-controller.ts';
import { kindsLoop } from '../kinds-loop.ts';
import { OtherController } from './other-controller.ts';
import { ServedInformers } from './served-informers.ts';
import { contentNameOf, deleteSnapshot, restoredSnapshot } from './snapshot-deletion.ts';
import { type SnapshotSource, snapshotSource } from './snapshot-source.ts';
import { followContent } from './snapshot-status.ts';
import { SnapshotWriter } from './snapshot-writer.ts';
import {
  beingDeleted,
  boundFinalizer,
  sourceClaimFinalizer,
  contentFinalizer,
  defaultClassAnnotation,
  deletionSecretName,
  deletionSecretNamespace,
  groupOf,
  pointsTo,
  sourceFinalizer,
  type VolumeSnapshot,
  type VolumeSnapshotClass,
  type VolumeSnapshotContent,
  volumeSnapshotClasses,
  volumeSnapshotContents,
  volumeSnapshots,
} from './types.ts';
import { catchInputError, SnapshotInputError } from './snapshot-input-error.ts';

const isReady = ({ status }: VolumeSnapshot): boolean => status?.readyToUse === true;
const claimOf = ({ metadata, spec }: VolumeSnapshot): string | undefined =>
  spec.source.persistentVolumeClaimName === undefined
    ? undefined
    : `${metadata.namespace ?? ''}/${spec.source.persistentVolumeClaimName}`;

/**
 * The driver-independent part of volume snapshots: chooses the class, creates the content, binds the two, copies the
 * content's status, and protects objects in use. Each sync makes the next missing write, whose event triggers the next
 * sync.
 */
class SnapshotBinder {
  readonly #snapshots: Informer<VolumeSnapshot>;
  readonly #contents: Informer<VolumeSnapshotContent>;
  readonly #classes: Informer<VolumeSnapshotClass>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #writer: SnapshotWriter<VolumeSnapshot, VolumeSnapshotContent>;
  readonly informers: readonly AnyInformer[];
  constructor(context: ControllerContext, { informers }: ServedInformers) {
    this.#snapshots = informers.informer(volumeSnapshots);
    this.#contents = informers.informer(volumeSnapshotContents);
    this.#classes = informers.informer(volumeSnapshotClasses);
    this.#claims = context.informers.informer(persistentVolumeClaims);
    this.#volumes = context.informers.informer(persistentVolumes);
    const own = { owners: this.#snapshots, contents: this.#contents, classes: this.#classes };
    this.#writer = new SnapshotWriter(context, own, {
      title: 'Snapshot',
      noun: 'snapshot',
      refField: 'volumeSnapshotRef',
      classField: 'volumeSnapshotClassName',
      contentFinalizer,
      beingDeleted,
      defaultClassAnnotation,
    });
    this.informers = [this.#snapshots, this.#contents, this.#classes, this.#claims, this.#volumes];
  }

  async syncSnapshot(key: string, signal: AbortSignal): Promise<void> {
    const snapshot = this.#snapshots.get(key);
    if (snapshot === undefined) return;
    if (snapshot.metadata.deletionTimestamp !== undefined) {
      await deleteSnapshot(this.#writer, this.#claims, snapshot, signal);
      return;
    }
    const boundName = snapshot.status?.boundVolumeSnapshotContentName;
    const content = this.#contents.get(boundName ?? '');
    const finalizers = [
      sourceFinalizer,
      ...(content?.spec.deletionPolicy === 'Delete' && pointsTo(content, snapshot) ? [boundFinalizer] : []),
    ].filter((finalizer) => snapshot.metadata.finalizers?.includes(finalizer) !== true);
    const named = snapshot.spec.source.volumeSnapshotContentName;
    if (finalizers.length > 0) await this.#writer.addFinalizers(volumeSnapshots, snapshot, finalizers, signal);
    else if (isReady(snapshot))
      await this.#follow(snapshot, await this.#writer.checkBinding(snapshot, boundName, signal), signal);
    else if (named === undefined) await this.#take(snapshot, signal);
    else await this.#follow(snapshot, await this.#writer.bindToNamed(snapshot, named, signal), signal);
  }

  /**
   * Upstream's controller creates contents only for CSI volumes. While it is installed, this creates those of the default
   * storage, and leaves everything else to it, including errors.
   */
  async assist(key: string, signal: AbortSignal): Promise<void> {
    const snapshot = this.#snapshots.get(key);
    if (snapshot === undefined || snapshot.metadata.deletionTimestamp !== undefined) return;
    if (snapshot.status?.boundVolumeSnapshotContentName !== undefined) return;
    if (this.#contents.get(contentNameOf(snapshot)) !== undefined) return;
    const className = snapshot.spec.volumeSnapshotClassName;
    const desired = catchInputError(() => {
      const found =
        className === undefined ? this.#writer.defaultClass(this.#driverOf(snapshot)) : this.#classes.get(className);
      if (found?.driver !== directoryProvisioner) return undefined;
      return newContent(snapshot, found, snapshotSource(snapshot, this.#claims, this.#volumes));
    });
    if (desired === undefined || desired instanceof SnapshotInputError) return;
    if (this.#claims.get(claimOf(snapshot) ?? '')?.metadata.deletionTimestamp !== undefined) return;
    if (className === undefined) await this.#writer.setDefaultClass(snapshot, () => this.#driverOf(snapshot), signal);
    else if (await this.#protectClaim(snapshot, signal)) await this.#writer.createContent(snapshot, desired, signal);
  }

  /** Copies the status of the content, if there is one, to the snapshot. */
  async #follow(
    snapshot: VolumeSnapshot,
    content: VolumeSnapshotContent | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    if (content !== undefined)
      await this.#writer.report(snapshot, followContent(snapshot.status, content, groupOf(snapshot)?.name), signal);
  }

  /** Creates a content that requests a snapshot of a claim from the driver. */
  async #take(snapshot: VolumeSnapshot, signal: AbortSignal): Promise<void> {
    const name = contentNameOf(snapshot);
    const content = this.#contents.get(name);
    if (content !== undefined) {
      if (pointsTo(content, snapshot)) await this.#follow(snapshot, content, signal);
      else await this.#writer.failMisbound(snapshot, name, signal);
      return;
    }
    // Never retake it, because it would have later data under the same name.
    if (snapshot.status?.creationTime !== undefined) {
      await this.#writer.failMissing(snapshot, signal);
      return;
    }
    // The group controller creates the content.
    if (groupOf(snapshot) !== undefined) return;
    const className = snapshot.spec.volumeSnapshotClassName;
    if (className === undefined) {
      await this.#writer.setDefaultClass(snapshot, () => this.#driverOf(snapshot), signal);
      return;
    }
    const snapshotClass = this.#classes.get(className);
    if (snapshotClass === undefined) {
      const cause = `volumesnapshotclass.snapshot.storage.k8s.io "${className}" not found`;
      const message = `Failed to get snapshot class with error ${cause}`;
      await this.#writer.fail(snapshot, 'GetSnapshotClassFailed', message, signal);
      return;
    }
    const desired = catchInputError(() =>
      newContent(snapshot, snapshotClass, snapshotSource(snapshot, this.#claims, this.#volumes)),
    );
    if (desired instanceof SnapshotInputError) {
      const cause = `failed to get input parameters to create snapshot ${snapshot.metadata.name ?? ''}: ${JSON.stringify(desired.message)}`;
      const message = `Failed to create snapshot content with error ${cause}`;
      await this.#writer.fail(snapshot, 'SnapshotContentCreationFailed', message, signal);
    } else if (await this.#protectClaim(snapshot, signal)) await this.#writer.createContent(snapshot, desired, signal);
  }

  /** Throws SnapshotInputError if the snapshot has no usable volume. */
  #driverOf(snapshot: VolumeSnapshot): string {
    return snapshotSource(snapshot, this.#claims, this.#volumes).driver;
  }

  /** Protects the claim until its snapshot is ready. Returns false if the claim is already being deleted. */
  async #protectClaim(snapshot: VolumeSnapshot, signal: AbortSignal): Promise<boolean> {
    const claim = this.#claims.get(claimOf(snapshot) ?? '');
    if (claim === undefined) return false;
    if (claim.metadata.finalizers?.includes(sourceClaimFinalizer) === true) return true;
    if (claim.metadata.deletionTimestamp === undefined) {
      await this.#writer.addFinalizers(persistentVolumeClaims, claim, [sourceClaimFinalizer], signal);
      return true;
    }
    const cause = `snapshot controller failed to update ${claim.metadata.name} on API server: cannot add finalizer on claim because it is being deleted`;
    const message = `Failed to create snapshot content with error ${cause}`;
    await this.#writer.fail(snapshot, 'SnapshotContentCreationFailed', message, signal);
    return false;
  }

  /** Releases a claim when none of its snapshots is pending. */
  async syncClaim(key: string, signal: AbortSignal): Promise<void> {
    const claim = this.#claims.get(key);
    if (claim?.metadata.finalizers?.includes(sourceClaimFinalizer) !== true) return;
    if (this.#snapshotsOf(key).every(isReady))
      await this.#writer.dropFinalizers(persistentVolumeClaims, claim, [sourceClaimFinalizer], signal);
  }

  syncContent(name: string, signal: AbortSignal): Promise<void> {
    return this.#writer.protectContent(name, signal);
  }

  #snapshotsOf(claimKey: string): readonly VolumeSnapshot[] {
    return this.#snapshots.list(claimKey.split('/', 1)[0]).filter((snapshot) => claimOf(snapshot) === claimKey);
  }

  watch(add: (kind: 'snapshot' | 'content' | 'claim', key: string) => void, other: OtherController): void {
    other.onChange(() => {
      for (const snapshot of this.#snapshots.list()) add('snapshot', keyOf(snapshot));
      for (const content of this.#contents.list()) add('content', keyOf(content));
      for (const claim of this.#claims.list()) add('claim', keyOf(claim));
    });
    this.#snapshots.onChange(({ object }) => {
      add('snapshot', keyOf(object));
      const claim = claimOf(object);
      if (claim !== undefined) add('claim', claim);
    });
    this.#contents.onChange(({ object }) => {
      const { namespace = '', name = '' } = object.spec.volumeSnapshotRef;
      add('content', keyOf(object));
      add('snapshot', `${namespace}/${name}`);
    });
    const addSnapshotsOf = (claim: string): void => {
      for (const snapshot of this.#snapshotsOf(claim)) if (!isReady(snapshot)) add('snapshot', keyOf(snapshot));
    };
    this.#claims.onChange(({ object }) => {
      addSnapshotsOf(keyOf(object));
      // The snapshot may have become ready before the cache observed the PVC's finalizer.
      if (object.metadata.finalizers?.includes(sourceClaimFinalizer) === true) add('claim', keyOf(object));
      const restored = restoredSnapshot(object);
      if (restored !== undefined) add('snapshot', restored);
    });
    this.#volumes.onChange(({ object: { spec } }) => {
      if (spec.claimRef !== undefined) addSnapshotsOf(`${spec.claimRef.namespace ?? ''}/${spec.claimRef.name ?? ''}`);
    });
    this.#classes.onChange(() => {
      for (const snapshot of this.#snapshots.list()) if (!isReady(snapshot)) add('snapshot', keyOf(snapshot));
    });
  }
}

/** Throws SnapshotInputError if the class does not match the volume or has invalid parameters. */
function newContent(
  snapshot: VolumeSnapshot,
  { metadata, driver, deletionPolicy, parameters }: VolumeSnapshotClass,
  source: SnapshotSource,
): NewObject<VolumeSnapshotContent> {
  const { name: className = '' } = metadata;
  if (driver !== source.driver)
    throw new SnapshotInputError(
      `snapshot class ${className} is for the driver ${driver}, but the volume belongs to ${source.driver}`,
    );
  const name = contentNameOf(snapshot);
  const secret = deletionSecret(parameters, snapshot, name, snapshotSecretKeys);
  const annotations = secret && { [deletionSecretName]: secret.name, [deletionSecretNamespace]: secret.namespace };
  return {
    apiVersion: snapshot.apiVersion,
    kind: 'VolumeSnapshotContent',
    metadata: { name, ...(annotations !== undefined && { annotations }) },
    spec: {
      volumeSnapshotRef: referenceTo(snapshot),
      source: { volumeHandle: source.handle },
      volumeSnapshotClassName: className,
      deletionPolicy,
      driver,
      sourceVolumeMode: source.volume.spec.volumeMode ?? 'Filesystem',
    },
  };
}

export const volumeSnapshotController: ControllerFactory = (context): Runnable => {
  const served = new ServedInformers(context);
  const binder = new SnapshotBinder(context, served);
  const other = new OtherController(context);
  const loop = kindsLoop(context, {
    name: 'volumesnapshot-controller',
    retryMaxMs: 300_000,
    waitFor: [...binder.informers, ...other.informers],
    syncs: {
      snapshot: (key, signal) => (other.isInstalled ? binder.assist(key, signal) : binder.syncSnapshot(key, signal)),
      content: other.unlessInstalled((key, signal) => binder.syncContent(key, signal)),
      claim: other.unlessInstalled((key, signal) => binder.syncClaim(key, signal)),
    },
    watch: (add) => binder.watch(add, other),
  });
  const groups = groupSnapshotService(context, served, other);
  return { name: loop.name, run: (signal) => runServices([served, loop, groups], signal) };
};
