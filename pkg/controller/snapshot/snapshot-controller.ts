import { directoryProvisioner } from '../../api/claim-directories.ts';
import { type Runnable, runServices } from '../../base/lifecycle.ts';
import { ignoreCodes } from '../../client/client-error.ts';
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
import { contentNameOf, restoredSnapshot, SnapshotDeletion } from './snapshot-deletion.ts';
import { type SnapshotSource, snapshotSource } from './snapshot-source.ts';
import { SnapshotWriter } from './snapshot-writer.ts';
import {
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
  readonly #context: ControllerContext;
  readonly #snapshots: Informer<VolumeSnapshot>;
  readonly #contents: Informer<VolumeSnapshotContent>;
  readonly #classes: Informer<VolumeSnapshotClass>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #writer: SnapshotWriter;
  readonly #deletion: SnapshotDeletion;
  readonly informers: readonly AnyInformer[];
  constructor(context: ControllerContext, { informers }: ServedInformers) {
    this.#context = context;
    this.#snapshots = informers.informer(volumeSnapshots);
    this.#contents = informers.informer(volumeSnapshotContents);
    this.#classes = informers.informer(volumeSnapshotClasses);
    this.#claims = context.informers.informer(persistentVolumeClaims);
    this.#volumes = context.informers.informer(persistentVolumes);
    this.#writer = new SnapshotWriter(context);
    this.#deletion = new SnapshotDeletion({
      context,
      contents: this.#contents,
      claims: this.#claims,
      writer: this.#writer,
    });
    this.informers = [this.#snapshots, this.#contents, this.#classes, this.#claims, this.#volumes];
  }

  async syncSnapshot(key: string, signal: AbortSignal): Promise<void> {
    const snapshot = this.#snapshots.get(key);
    if (snapshot === undefined) return;
    if (snapshot.metadata.deletionTimestamp !== undefined) {
      await this.#deletion.sync(snapshot, signal);
      return;
    }
    const content = this.#contents.get(snapshot.status?.boundVolumeSnapshotContentName ?? '');
    const finalizers = [
      sourceFinalizer,
      ...(content?.spec.deletionPolicy === 'Delete' && pointsTo(content, snapshot) ? [boundFinalizer] : []),
    ].filter((finalizer) => snapshot.metadata.finalizers?.includes(finalizer) !== true);
    if (finalizers.length > 0) await this.#writer.addFinalizers(volumeSnapshots, snapshot, finalizers, signal);
    else if (isReady(snapshot)) await this.#checkBinding(snapshot, content, signal);
    else if (snapshot.spec.source.volumeSnapshotContentName === undefined) await this.#take(snapshot, signal);
    else await this.#bindToNamed(snapshot, snapshot.spec.source.volumeSnapshotContentName, signal);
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
      const found = className === undefined ? this.#defaultClass(snapshot) : this.#classes.get(className);
      if (found?.driver !== directoryProvisioner) return undefined;
      return newContent(snapshot, found, snapshotSource(snapshot, this.#claims, this.#volumes));
    });
    if (desired === undefined || desired instanceof SnapshotInputError) return;
    if (this.#claims.get(claimOf(snapshot) ?? '')?.metadata.deletionTimestamp !== undefined) return;
    if (className === undefined) await this.#setDefaultClass(snapshot, signal);
    else if (await this.#protectClaim(snapshot, signal)) await this.#create(snapshot, desired, signal);
  }

  async #checkBinding(
    snapshot: VolumeSnapshot,
    content: VolumeSnapshotContent | undefined,
    signal: AbortSignal,
  ): Promise<void> {
    if (content === undefined)
      await this.#writer.fail(snapshot, 'SnapshotContentMissing', 'VolumeSnapshotContent is missing', signal);
    else if (!pointsTo(content, snapshot))
      await this.#writer.fail(
        snapshot,
        'SnapshotMisbound',
        'VolumeSnapshotContent is not bound to the VolumeSnapshot correctly',
        signal,
      );
    else await this.#writer.follow(snapshot, content, signal);
  }

  /** Binds a pre-provisioned content. */
  async #bindToNamed(snapshot: VolumeSnapshot, name: string, signal: AbortSignal): Promise<void> {
    const content = this.#contents.get(name);
    const { uid } = snapshot.metadata;
    const { volumeSnapshotClassName } = snapshot.spec;
    const ref = content?.spec.volumeSnapshotRef;
    // A copied manifest may have an empty uid.
    const bound = ref?.uid === '' ? undefined : ref?.uid;
    if (content === undefined)
      await this.#writer.fail(snapshot, 'SnapshotContentMissing', 'VolumeSnapshotContent is missing', signal);
    else if (content.spec.source.snapshotHandle === undefined)
      await this.#writer.fail(
        snapshot,
        'SnapshotContentMismatch',
        'VolumeSnapshotContent is dynamically provisioned while expecting a pre-provisioned one',
        signal,
      );
    else if (`${ref?.namespace ?? ''}/${ref?.name ?? ''}` !== keyOf(snapshot) || (bound ?? uid) !== uid)
      await this.#misbound(snapshot, name, signal);
    else if (
      bound === undefined ||
      (volumeSnapshotClassName !== undefined && content.spec.volumeSnapshotClassName === undefined)
    ) {
      const spec = {
        volumeSnapshotRef: { uid },
        ...(volumeSnapshotClassName !== undefined && { volumeSnapshotClassName }),
      };
      await this.#context.client.patch(volumeSnapshotContents, { name }, { type: 'merge', body: { spec } }, { signal });
    } else await this.#writer.follow(snapshot, content, signal);
  }

  async #misbound(snapshot: VolumeSnapshot, content: string, signal: AbortSignal): Promise<void> {
    const message = `VolumeSnapshotContent [${content}] is bound to a different snapshot`;
    await this.#writer.fail(snapshot, 'SnapshotContentMisbound', message, signal);
  }

  /** Creates a content that requests a snapshot of a claim from the driver. */
  async #take(snapshot: VolumeSnapshot, signal: AbortSignal): Promise<void> {
    const name = contentNameOf(snapshot);
    const content = this.#contents.get(name);
    if (content !== undefined) {
      if (pointsTo(content, snapshot)) await this.#writer.follow(snapshot, content, signal);
      else await this.#misbound(snapshot, name, signal);
      return;
    }
    // Never retake it, because it would have later data under the same name.
    if (snapshot.status?.creationTime !== undefined) {
      await this.#checkBinding(snapshot, undefined, signal);
      return;
    }
    // The group controller creates the content.
    if (groupOf(snapshot) !== undefined) return;
    const className = snapshot.spec.volumeSnapshotClassName;
    if (className === undefined) {
      await this.#setDefaultClass(snapshot, signal);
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
    } else if (await this.#protectClaim(snapshot, signal)) await this.#create(snapshot, desired, signal);
  }

  async #create(
    snapshot: VolumeSnapshot,
    content: NewObject<VolumeSnapshotContent>,
    signal: AbortSignal,
  ): Promise<void> {
    // The cache does not have it yet.
    await this.#context.client.create(volumeSnapshotContents, content, { signal }).catch(ignoreCodes('alreadyExists'));
    const message = `Waiting for a snapshot ${keyOf(snapshot)} to be created by the CSI driver.`;
    this.#writer.record(snapshot, { type: 'Normal', reason: 'CreatingSnapshot', message });
  }

  /** Throws SnapshotInputError unless the driver of the snapshot's volume has exactly one default class. */
  #defaultClass(snapshot: VolumeSnapshot): VolumeSnapshotClass {
    const source = snapshotSource(snapshot, this.#claims, this.#volumes);
    const defaults = this.#classes
      .list()
      .filter(
        ({ metadata, driver }) => metadata.annotations?.[defaultClassAnnotation] === 'true' && driver === source.driver,
      );
    const [found] = defaults;
    if (found === undefined) throw new SnapshotInputError('cannot find default snapshot class');
    if (defaults.length > 1) throw new SnapshotInputError(`${defaults.length} default snapshot classes were found`);
    return found;
  }

  async #setDefaultClass(snapshot: VolumeSnapshot, signal: AbortSignal): Promise<void> {
    const found = catchInputError(() => this.#defaultClass(snapshot));
    if (found instanceof SnapshotInputError) {
      const message = `Failed to set default snapshot class with error ${found.message}`;
      await this.#writer.fail(snapshot, 'SetDefaultSnapshotClassFailed', message, signal);
      return;
    }
    const { namespace, name = '', resourceVersion } = snapshot.metadata;
    const body = { metadata: { resourceVersion }, spec: { volumeSnapshotClassName: found.metadata.name } };
    await this.#context.client.patch(volumeSnapshots, { namespace, name }, { type: 'merge', body }, { signal });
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

  async syncContent(name: string, signal: AbortSignal): Promise<void> {
    const content = this.#contents.get(name);
    if (content === undefined || content.metadata.deletionTimestamp !== undefined) return;
    if ((content.spec.volumeSnapshotRef.uid ?? '') === '') return;
    if (content.metadata.finalizers?.includes(contentFinalizer) === true) return;
    await this.#writer.addFinalizers(volumeSnapshotContents, content, [contentFinalizer], signal);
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
