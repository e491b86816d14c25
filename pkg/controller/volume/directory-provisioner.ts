import {
  directoryFinalizer,
  directoryProvisioner,
  directoryVolumeName,
  isDirectoryVolume,
  isDirectoryVolumeName,
} from '../../api/claim-directories.ts';
import { compareQuantities } from '../../api/quantity.ts';
import { findHome, sharedAccessMode, sharingRole, unsharedReason } from '../../api/shared-directories.ts';
import { errorMessage } from '../../base/errors.ts';
import { bindCompleted, classOf, selectedNodeAnnotation } from '../../api/volumes.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import { ignoreCodes, readOrUndefined } from '../../client/client-error.ts';
import type { AnyInformer, Informer } from '../../client/informer.ts';
import { keyOf, type Persisted } from '../../client/resource.ts';
import { nodes, persistentVolumeClaims, persistentVolumes, storageClasses } from '../../client/resources.ts';
import type { Node, PersistentVolume, PersistentVolumeClaim } from '../../generated/types/core-v1.ts';
import type { StorageClass } from '../../generated/types/storage-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { kindsLoop } from '../kinds-loop.ts';
import { DirectoryRequests, workOn } from './directory-requests.ts';
import { cloneOf, dataSourceOf, type DirectorySource, DirectorySources } from './directory-sources.ts';
import { unsupportedClaimReason, directoryVolume, volumeHostname } from '../../api/directory-volume.ts';

/**
 * Creates, expands and deletes volumes for the provisioner `coxswain.local/folder`. It asks the kubelet to remove a
 * volume's directory through an annotation on its Node, which the kubelet watches anyway:
 *
 *   remove.coxswain.local/VOLUME: requested ──kubelet──> done ──> the volume is deleted, then the annotation
 *
 * A claim restored from a snapshot or another claim gets its volume on the node of that data once the copy is complete.
 * The scheduler follows the volume. api/shared-directories.ts describes the volumes that several nodes can mount.
 */
class DirectoryProvisioner {
  readonly #context: ControllerContext;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #classes: Informer<StorageClass>;
  readonly #nodes: Informer<Node>;
  readonly #events: EventRecorder;
  readonly #requests: DirectoryRequests;
  readonly #sources: DirectorySources;
  readonly informers: readonly AnyInformer[];
  constructor(context: ControllerContext, sources: readonly DirectorySource[]) {
    this.#context = context;
    this.#volumes = context.informers.informer(persistentVolumes);
    this.#claims = context.informers.informer(persistentVolumeClaims);
    this.#classes = context.informers.informer(storageClasses);
    this.#nodes = context.informers.informer(nodes);
    this.#events = context.recorder(directoryProvisioner);
    this.#requests = new DirectoryRequests(context.client, this.#nodes);
    this.#sources = new DirectorySources(context, this.#claims, this.#volumes, sources);
    this.informers = [this.#volumes, this.#claims, this.#classes, this.#nodes];
  }

  async syncClaim(key: string, signal: AbortSignal): Promise<void> {
    const claim = this.#claims.get(key);
    const storageClass = claim === undefined ? undefined : this.#classes.get(classOf(claim));
    if (claim !== undefined) await this.#sources.release(claim, signal);
    if (claim === undefined || claim.metadata.deletionTimestamp !== undefined) return;
    if (claim.metadata.annotations?.[bindCompleted] !== undefined) await this.#expand(claim, signal);
    else if ((claim.spec.volumeName ?? '') === '' && storageClass?.provisioner === directoryProvisioner) {
      if (this.#context.tuning.provisionsVolumes) await this.#provision(claim, storageClass, signal);
    }
  }

  async #provision(claim: PersistentVolumeClaim, storageClass: StorageClass, signal: AbortSignal): Promise<void> {
    const selected = claim.metadata.annotations?.[selectedNodeAnnotation];
    const isDelayed = storageClass.volumeBindingMode === 'WaitForFirstConsumer';
    const hasSource = dataSourceOf(claim) !== undefined;
    if (selected === undefined && isDelayed && !hasSource) return;
    if (this.#volumes.get(directoryVolumeName(claim)) !== undefined) return;
    const rejection = isDelayed
      ? unsupportedClaimReason(claim, storageClass)
      : 'the class requires volumeBindingMode: WaitForFirstConsumer, because the volume is a directory on the node of its first pod';
    if (rejection !== undefined) this.#reject(claim, rejection);
    else if (hasSource) await this.#restore(claim, storageClass, signal);
    else {
      const node = this.#nodes.get(selected ?? '');
      if (node !== undefined) await this.#create(claim, storageClass, node, signal);
      else {
        this.#reject(claim, `node "${selected ?? ''}" not found`);
        await this.#requestNode(claim, signal);
      }
    }
  }

  #reject(claim: PersistentVolumeClaim, why: string): void {
    this.#events.record(claim, {
      type: 'Warning',
      reason: 'ProvisioningFailed',
      message: `failed to provision volume with StorageClass "${classOf(claim)}": ${why}`,
    });
  }

  /** Requests the copy, then creates the volume. Throws while the source is not ready, so that the claim is retried. */
  async #restore(claim: PersistentVolumeClaim, storageClass: StorageClass, signal: AbortSignal): Promise<void> {
    const name = directoryVolumeName(claim);
    const [requested] = this.#requests.nodesWith(name);
    if (requested === undefined) {
      await this.#requestCopy(claim, name, signal);
      return;
    }
    const { copy } = workOn(requested, name);
    if (copy?.state.kind === 'failed') this.#reject(claim, copy.state.message);
    else if (copy?.state.kind === 'done') await this.#create(claim, storageClass, requested, signal);
  }

  async #requestCopy(claim: PersistentVolumeClaim, name: string, signal: AbortSignal): Promise<void> {
    const { hostname, directory } = await this.#sources.find(claim, signal).catch((err: unknown) => {
      this.#reject(claim, errorMessage(err));
      throw err;
    });
    const node = this.#requests.nodeOf(hostname);
    if (node === undefined) {
      this.#reject(claim, `node "${hostname}", which has the data, not found`);
      return;
    }
    const place = this.#place(claim, node);
    if (place === undefined) return;
    await this.#sources.protect(claim, signal);
    await this.#requests.copy(node, directory, name, signal, place.isShared || undefined);
  }

  /** Returns where the volume goes, given the node of its first pod or its source. Otherwise it rejects the claim. */
  #place(claim: PersistentVolumeClaim, node: Node): { readonly node: Node; readonly isShared: boolean } | undefined {
    const mode = sharedAccessMode(claim);
    if (mode === undefined) {
      // The copy of a shared volume is on the control plane, where the claim's pod may not run.
      const isTainted = node.spec.taints?.some(({ effect }) => effect === 'NoSchedule') === true;
      return { node, isShared: dataSourceOf(claim) !== undefined && sharingRole(node) === 'home' && isTainted };
    }
    const allNodes = this.#nodes.list();
    const home = findHome(node, allNodes);
    if (home !== undefined) return { node: home, isShared: true };
    if (allNodes.length === 1) return { node, isShared: false };
    this.#reject(claim, unsharedReason(mode));
    return undefined;
  }

  async #create(
    claim: PersistentVolumeClaim,
    storageClass: StorageClass,
    node: Node,
    signal: AbortSignal,
  ): Promise<void> {
    const place = this.#place(claim, node);
    if (place === undefined) return;
    await this.#context.client
      .create(persistentVolumes, directoryVolume(claim, storageClass, place.node, place), { signal })
      .catch(ignoreCodes('alreadyExists'));
    this.#events.record(claim, {
      type: 'Normal',
      reason: 'ProvisioningSucceeded',
      message: `Successfully provisioned volume ${directoryVolumeName(claim)}`,
    });
  }

  /** Without the annotation the scheduler chooses a node again. */
  async #requestNode(claim: PersistentVolumeClaim, signal: AbortSignal): Promise<void> {
    const { [selectedNodeAnnotation]: _, ...annotations } = claim.metadata.annotations ?? {};
    const metadata = { ...claim.metadata, annotations };
    await this.#context.client.update(persistentVolumeClaims, { ...claim, metadata }, { signal });
  }

  /** A directory has no size limit, so expansion changes only the API objects. */
  async #expand(claim: PersistentVolumeClaim, signal: AbortSignal): Promise<void> {
    const volume = this.#volumes.get(claim.spec.volumeName ?? '');
    const storage = claim.spec.resources?.requests?.['storage'];
    if (volume === undefined || storage === undefined || !isDirectoryVolume(volume)) return;
    // Any claim can name any volume and set the bind-completed annotation, so verify the binding.
    if (claim.status.phase !== 'Bound' || volume.spec.claimRef?.uid !== claim.metadata.uid) return;
    const { client } = this.#context;
    if (compareQuantities(String(storage), String(volume.spec.capacity?.['storage'] ?? '0')) > 0) {
      await client.update(
        persistentVolumes,
        { ...volume, spec: { ...volume.spec, capacity: { ...volume.spec.capacity, storage } } },
        { signal },
      );
    }
    if (compareQuantities(String(storage), String(claim.status.capacity?.['storage'] ?? storage)) <= 0) return;
    const status = { ...claim.status, capacity: { ...claim.status.capacity, storage } };
    await client.update(persistentVolumeClaims, { ...claim, status }, { subresource: 'status', signal });
    this.#events.record(claim, {
      type: 'Normal',
      reason: 'VolumeResizeSuccessful',
      message: 'Resize volume succeeded',
    });
  }

  /** Requests the removal of a released volume's directory, then deletes the volume. */
  async syncVolume(name: string, signal: AbortSignal): Promise<void> {
    const volume = this.#volumes.get(name);
    if (volume === undefined) {
      await this.#cleanUp(name, signal);
      return;
    }
    if (!isDirectoryVolume(volume)) return;
    // The copy requested for a restored claim has become its volume.
    for (const node of this.#requests.nodesWith(name))
      if (workOn(node, name).copy !== undefined) await this.#requests.clear(node, name, signal);
    const isUnused = volume.status.phase === 'Released' || volume.status.phase === 'Failed';
    const isDeleted = volume.metadata.deletionTimestamp !== undefined;
    if (volume.spec.persistentVolumeReclaimPolicy !== 'Delete') {
      if (isDeleted) await this.#letGo(volume, signal);
      return;
    }
    // A volume that is deleted before its claim is held by the pv-protection finalizer until the claim is gone.
    if (!isUnused && !(isDeleted && volume.status.phase !== 'Bound')) return;
    const node = this.#requests.nodeOf(volumeHostname(volume));
    const removal = node === undefined ? undefined : workOn(node, name).removal;
    // If the node was deleted, so was the directory.
    if (node === undefined || removal?.kind === 'done') await this.#delete(volume, signal);
    else if (removal === undefined) await this.#requests.remove(node, name, signal);
    else if (removal.kind === 'failed')
      this.#events.record(volume, {
        type: 'Warning',
        reason: 'VolumeFailedDelete',
        message: `${removal.message} (on node ${node.metadata.name ?? ''}; retrying)`,
      });
  }

  /** Cancels node requests for a volume that does not exist. Its claim may have been deleted during the copy. */
  async #cleanUp(name: string, signal: AbortSignal): Promise<void> {
    const isClaimed = this.#claims.list().some((claim) => directoryVolumeName(claim) === name);
    for (const node of this.#requests.nodesWith(name)) {
      const { removal } = workOn(node, name);
      if (removal?.kind === 'done') await this.#requests.clear(node, name, signal);
      else if (removal === undefined && !isClaimed && !(await this.#exists(name, signal)))
        await this.#requests.remove(node, name, signal);
    }
  }

  /** Queries the API server, because a new volume may be missing from the cache while its directory holds data. */
  async #exists(name: string, signal: AbortSignal): Promise<boolean> {
    return (await readOrUndefined(this.#context.client.get(persistentVolumes, { name }, { signal }))) !== undefined;
  }

  async #delete(volume: Persisted<PersistentVolume>, signal: AbortSignal): Promise<void> {
    const key = { name: volume.metadata.name };
    if (volume.metadata.deletionTimestamp === undefined)
      await this.#context.client.delete(persistentVolumes, key, { preconditions: { uid: volume.metadata.uid } });
    else await this.#letGo(volume, signal);
  }

  async #letGo(volume: Persisted<PersistentVolume>, signal: AbortSignal): Promise<void> {
    const before = volume.metadata.finalizers ?? [];
    const finalizers = before.filter((finalizer) => finalizer !== directoryFinalizer);
    if (finalizers.length < before.length)
      await this.#context.client.update(
        persistentVolumes,
        { ...volume, metadata: { ...volume.metadata, finalizers } },
        { signal },
      );
  }

  watch(add: (kind: 'claim' | 'volume', key: string) => void): void {
    this.#claims.onChange(({ object, kind }) => {
      if (kind === 'deleted') add('volume', directoryVolumeName(object));
      else add('claim', keyOf(object));
      const cloned = cloneOf(object);
      if (cloned !== undefined) add('claim', cloned);
    });
    this.#volumes.onChange(({ object }) => {
      if (isDirectoryVolume(object)) add('volume', object.metadata.name);
    });
    this.#requests.watch((directory) => {
      if (!isDirectoryVolumeName(directory)) return;
      add('volume', directory);
      for (const claim of this.#claims.list()) if (directoryVolumeName(claim) === directory) add('claim', keyOf(claim));
    });
    this.#nodes.onChange(({ kind, object, previous }) => {
      if (sharingRole(object) !== (previous && sharingRole(previous))) {
        for (const claim of this.#claims.list().filter(sharedAccessMode)) add('claim', keyOf(claim));
      }
      // Requeue volumes that wait for the removal of a directory on the deleted node.
      if (kind === 'deleted')
        for (const volume of this.#volumes.list()) if (isDirectoryVolume(volume)) add('volume', volume.metadata.name);
    });
  }
}

/** `sources` are the supported data sources other than claims. */
export const directoryProvisionerController =
  (sources: readonly DirectorySource[]): ControllerFactory =>
  (context) => {
    const provisioner = new DirectoryProvisioner(context, sources);
    return kindsLoop(context, {
      name: 'folder-provisioner-controller',
      retryMaxMs: 300_000,
      waitFor: provisioner.informers,
      syncs: {
        claim: (key, signal) => provisioner.syncClaim(key, signal),
        volume: (name, signal) => provisioner.syncVolume(name, signal),
      },
      watch: (add) => provisioner.watch(add),
    });
  };
