import { directoryProvisioner, provisionedBy } from '../../api/claim-directories.ts';
import { defaultClass, storageClassMarkers } from '../../api/default-class.ts';
import {
  bestVolume,
  bindCompleted,
  boundByController,
  claimNames,
  classOf,
  isVolumeReservedFor,
  leavesClassOpen,
  mismatch,
  selectedNodeAnnotation,
} from '../../api/volumes.ts';
import { readOrUndefined } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { AnyInformer, Informer } from '../../client/informer.ts';
import { keyOf } from '../../client/resource.ts';
import { persistentVolumeClaims, persistentVolumes, pods, storageClasses } from '../../client/resources.ts';
import type { ObjectReference, PersistentVolume, PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import type { StorageClass } from '../../generated/types/storage-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { kindsLoop } from '../kinds-loop.ts';
import type { ControllerLoop } from '../loop.ts';
import { VolumeRecycler } from './volume-recycler.ts';
import { VolumeWriter } from './volume-writer.ts';
import { isTerminated } from './is-terminated.ts';

const noProvisioner = 'kubernetes.io/no-provisioner';
const provisionerAnnotations = [
  'volume.beta.kubernetes.io/storage-provisioner',
  'volume.kubernetes.io/storage-provisioner',
];

/** Reports whether the volume was provisioned for its PVC, and so is unneeded if the PVC binds to another volume. */
const wasMadeForClaim = ({ metadata, spec }: PersistentVolume): boolean =>
  metadata.annotations?.[provisionedBy] !== undefined && spec.persistentVolumeReclaimPolicy === 'Delete';

/** Binds claims to volumes and maintains the phases of both. It does not create volumes: external provisioners do. */
class Binder {
  readonly #context: ControllerContext;
  readonly #volumes: Informer<PersistentVolume>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #classes: Informer<StorageClass>;
  readonly #pods: Informer<Pod>;
  readonly #recorder: EventRecorder;
  readonly #writer: VolumeWriter;
  readonly #recycler: VolumeRecycler;
  readonly informers: readonly AnyInformer[];
  constructor(context: ControllerContext) {
    this.#context = context;
    this.#volumes = context.informers.informer(persistentVolumes);
    this.#claims = context.informers.informer(persistentVolumeClaims);
    this.#classes = context.informers.informer(storageClasses);
    this.#pods = context.informers.informer(pods);
    this.#recorder = context.recorder('persistentvolume-controller');
    this.#writer = new VolumeWriter(context);
    this.#recycler = new VolumeRecycler(context, this.#recorder);
    this.informers = [this.#volumes, this.#claims, this.#classes, this.#pods];
  }

  /**
   * Syncs one claim. Returns the milliseconds until the next attempt; undefined when only a change can make progress.
   */
  async syncClaim(key: string, signal: AbortSignal): Promise<number | undefined> {
    const claim = this.#claims.get(key);
    if (claim === undefined) return undefined;
    if (claim.metadata.annotations?.[bindCompleted] !== undefined) return this.#checkBound(claim, signal);
    return (claim.spec.volumeName ?? '') === '' ? this.#findVolume(claim, signal) : this.#bindToNamed(claim, signal);
  }

  async #findVolume(claim: PersistentVolumeClaim, signal: AbortSignal): Promise<number | undefined> {
    const volume = this.#isDelayed(claim)
      ? this.#volumes.list().find((one) => isVolumeReservedFor(one, claim) && mismatch(one, claim) === undefined)
      : bestVolume(this.#volumes.list(), claim);
    if (volume !== undefined) return this.#bind(claim, volume, signal);
    if (await this.#assignDefaultClass(claim, signal)) return undefined;
    await this.#writer.setClaimStatus(claim, { ...claim.status, phase: 'Pending' }, signal);
    await this.#explainPending(claim, signal);
    return this.#context.tuning.binderPeriodMs || undefined;
  }

  /**
   * Retroactively assigns the default StorageClass. Returns whether it did, in which case the update requeues the PVC.
   */
  async #assignDefaultClass(claim: PersistentVolumeClaim, signal: AbortSignal): Promise<boolean> {
    const storageClassName = leavesClassOpen(claim)
      ? defaultClass(this.#classes.list(), storageClassMarkers)
      : undefined;
    if (storageClassName === undefined) return false;
    const changed = { ...claim, spec: { ...claim.spec, storageClassName } };
    await this.#context.client.update(persistentVolumeClaims, changed, { signal });
    return true;
  }

  /**
   * Reports whether binding waits for the scheduler, which reserves a volume or selects a node for the provisioner. Any
   * other volume might be inaccessible from the pod's node.
   */
  #isDelayed(claim: PersistentVolumeClaim): boolean {
    return this.#classes.get(classOf(claim))?.volumeBindingMode === 'WaitForFirstConsumer';
  }

  async #explainPending(claim: PersistentVolumeClaim, signal: AbortSignal): Promise<void> {
    const name = classOf(claim);
    if (name === '') {
      this.#recorder.record(claim, {
        type: 'Normal',
        reason: 'FailedBinding',
        message: 'no persistent volumes available for this claim and no storage class is set',
      });
      return;
    }
    const found = this.#classes.get(name);
    if (found === undefined) {
      this.#recorder.record(claim, {
        type: 'Warning',
        reason: 'ProvisioningFailed',
        message: `storageclass.storage.k8s.io "${name}" not found`,
      });
    } else if (this.#isDelayed(claim) && claim.metadata.annotations?.[selectedNodeAnnotation] === undefined) {
      this.#recorder.record(claim, { type: 'Normal', ...this.#waitReason(claim) });
    } else if (found.provisioner === noProvisioner) {
      this.#recorder.record(claim, {
        type: 'Warning',
        reason: 'ProvisioningFailed',
        message: `no volume plugin matched name: ${noProvisioner}`,
      });
    } else if (this.#context.tuning.provisionsVolumes) {
      await this.#requestProvisioning(claim, found.provisioner, signal);
    }
  }

  #waitReason(claim: PersistentVolumeClaim): { readonly reason: string; readonly message: string } {
    const uses = (pod: Pod): boolean =>
      (pod.spec.nodeName ?? '') === '' && !isTerminated(pod) && claimNames(pod).includes(claim.metadata.name ?? '');
    const names = this.#pods
      .list(claim.metadata.namespace)
      .filter(uses)
      .map(({ metadata }) => metadata.name);
    if (names.length === 0)
      return { reason: 'WaitForFirstConsumer', message: 'waiting for first consumer to be created before binding' };
    return {
      reason: 'WaitForPodScheduled',
      message: `waiting for pod${names.length === 1 ? '' : 's'} ${names.join(',')} to be scheduled`,
    };
  }

  async #requestProvisioning(claim: PersistentVolumeClaim, provisioner: string, signal: AbortSignal): Promise<void> {
    // The built-in provisioner records its own events.
    if (provisioner !== directoryProvisioner)
      this.#recorder.record(claim, {
        type: 'Normal',
        reason: 'ExternalProvisioning',
        message: `Waiting for a volume to be created either by the external provisioner '${provisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`,
      });
    const requested = Object.fromEntries(provisionerAnnotations.map((name) => [name, provisioner]));
    if (Object.entries(requested).every(([name, value]) => claim.metadata.annotations?.[name] === value)) return;
    await this.#context.client.update(
      persistentVolumeClaims,
      { ...claim, metadata: { ...claim.metadata, annotations: { ...claim.metadata.annotations, ...requested } } },
      { signal },
    );
  }

  async #bindToNamed(claim: PersistentVolumeClaim, signal: AbortSignal): Promise<number | undefined> {
    const volume = this.#volumes.get(claim.spec.volumeName ?? '');
    const pending = (): Promise<void> =>
      this.#writer.setClaimStatus(claim, { ...claim.status, phase: 'Pending' }, signal);
    if (volume === undefined) {
      await pending();
      return undefined;
    }
    if (volume.spec.claimRef !== undefined && !isVolumeReservedFor(volume, claim)) {
      this.#recorder.record(claim, {
        type: 'Warning',
        reason: 'FailedBinding',
        message: `volume "${claim.spec.volumeName ?? ''}" already bound to a different claim.`,
      });
      await pending();
      return undefined;
    }
    // If both refer to each other, a user has pre-bound them.
    const why =
      volume.spec.claimRef !== undefined
        ? undefined
        : volume.metadata.deletionTimestamp === undefined
          ? mismatch(volume, claim)
          : `the volume is marked for deletion "${volume.metadata.name}"`;
    if (why === undefined) return this.#bind(claim, volume, signal);
    this.#recorder.record(claim, {
      type: 'Warning',
      reason: 'VolumeMismatch',
      message: `Cannot bind to requested volume "${volume.metadata.name}": ${why}`,
    });
    await pending();
    return undefined;
  }

  async #bind(claim: PersistentVolumeClaim, volume: PersistentVolume, signal: AbortSignal): Promise<undefined> {
    const reserved = await this.#writer.reserve(volume, claim, signal);
    await this.#writer.setPhase(reserved, 'Bound', '', signal);
    await this.#writer.bindClaim(claim, volume, signal);
    return undefined;
  }

  async #checkBound(claim: PersistentVolumeClaim, signal: AbortSignal): Promise<undefined> {
    const lost = async (message: string, reason = 'ClaimLost'): Promise<undefined> => {
      if (claim.status.phase !== 'Lost') this.#recorder.record(claim, { type: 'Warning', reason, message });
      await this.#writer.setClaimStatus(claim, { phase: 'Lost' }, signal);
      return undefined;
    };
    if ((claim.spec.volumeName ?? '') === '')
      return lost('Bound claim has lost reference to PersistentVolume. Data on the volume is lost!');
    const volume = this.#volumes.get(claim.spec.volumeName ?? '');
    if (volume === undefined) return lost('Bound claim has lost its PersistentVolume. Data on the volume is lost!');
    if (volume.spec.claimRef !== undefined && volume.spec.claimRef.uid !== claim.metadata.uid)
      return lost('Two claims are bound to the same volume, this one is bound incorrectly', 'ClaimMisbound');
    return this.#bind(claim, volume, signal);
  }

  /** Returns the milliseconds until the next sync; undefined when only a change can make progress. */
  async syncVolume(
    name: string,
    enqueueClaim: (key: string) => void,
    signal: AbortSignal,
  ): Promise<number | undefined> {
    const volume = this.#volumes.get(name);
    await this.#recycler.cancel(name, volume, signal);
    if (volume === undefined) return undefined;
    const { claimRef } = volume.spec;
    if (claimRef === undefined || (claimRef.uid ?? '') === '') {
      await this.#writer.setPhase(volume, 'Available', '', signal);
      if (claimRef !== undefined) enqueueClaim(`${claimRef.namespace ?? ''}/${claimRef.name ?? ''}`);
      return undefined;
    }
    const claim = await this.#claimOf(claimRef, signal);
    if (claim === undefined && volume.spec.persistentVolumeReclaimPolicy === 'Recycle') {
      return this.#recycler.recycle(volume, signal);
    }
    if (claim === undefined) await this.#reclaim(volume, signal);
    else if (claim.spec.volumeName === volume.metadata.name) await this.#writer.setPhase(volume, 'Bound', '', signal);
    else if ((claim.spec.volumeName ?? '') === '') this.#finishLater(volume, claim, enqueueClaim);
    else if (wasMadeForClaim(volume)) await this.#reclaim(volume, signal);
    else await this.#writer.setPhase(await this.#writer.release(volume, signal), 'Available', '', signal);
    return undefined;
  }

  #finishLater(volume: PersistentVolume, claim: PersistentVolumeClaim, enqueueClaim: (key: string) => void): void {
    if ((volume.spec.volumeMode ?? 'Filesystem') === (claim.spec.volumeMode ?? 'Filesystem')) {
      enqueueClaim(keyOf(claim));
      return;
    }
    const notify = (object: PersistentVolume | PersistentVolumeClaim, what: string): void =>
      this.#recorder.record(object, {
        type: 'Warning',
        reason: 'VolumeMismatch',
        message: `Cannot bind PersistentVolume ${what} due to incompatible volumeMode.`,
      });
    notify(volume, `to requested PersistentVolumeClaim "${claim.metadata.name ?? ''}"`);
    notify(claim, `"${volume.metadata.name ?? ''}" to requested PersistentVolumeClaim`);
  }

  /**
   * Returns the exact claim that a volume is bound to. If the cache has none, or another one with this name, the API
   * server is queried, because the claim may be new and a wrong result could lose data.
   */
  async #claimOf(
    { namespace = '', name = '', uid }: ObjectReference,
    signal: AbortSignal,
  ): Promise<PersistentVolumeClaim | undefined> {
    const known = this.#claims.get(`${namespace}/${name}`);
    if (known?.metadata.uid === uid) return known;
    const live = await readOrUndefined(
      this.#context.client.get(persistentVolumeClaims, { namespace, name }, { signal }),
    );
    return live?.metadata.uid === uid ? live : undefined;
  }

  /**
   * Handles a volume whose claim was deleted or is bound elsewhere. Only an external provisioner can delete a volume,
   * and does so when the phase is Released, for volumes that it created and for other volumes of its driver.
   */
  async #reclaim(volume: PersistentVolume, signal: AbortSignal): Promise<void> {
    const policy = volume.spec.persistentVolumeReclaimPolicy ?? 'Retain';
    const isExternal = volume.spec.csi !== undefined || volume.metadata.annotations?.[provisionedBy] !== undefined;
    if (policy === 'Retain' || isExternal) {
      await this.#writer.setPhase(volume, 'Released', '', signal);
      return;
    }
    if (volume.status.phase === 'Failed') return;
    const message =
      volume.spec.hostPath !== undefined && !/\/tmp\/.+/.test(volume.spec.hostPath.path)
        ? `host_path deleter only supports /tmp/.+ but received provided ${volume.spec.hostPath.path}`
        : `error getting deleter volume plugin for volume "${volume.metadata.name ?? ''}": no deletable volume plugin matched`;
    this.#recorder.record(volume, { type: 'Warning', reason: 'VolumeFailedDelete', message });
    await this.#writer.setPhase(volume, 'Failed', message, signal);
  }

  watch(add: (kind: 'claim' | 'volume', key: string) => void): void {
    this.#recycler.watch((name) => add('volume', name));
    this.#claims.onChange(({ object, kind }) => {
      add('claim', keyOf(object));
      const volume = object.spec.volumeName ?? '';
      if (volume !== '') add('volume', volume);
      // A claim that is deleted before its volumeName was set may still be referenced by a volume.
      if (kind === 'deleted')
        for (const one of this.#volumes.list())
          if (one.spec.claimRef?.uid === object.metadata.uid) add('volume', one.metadata.name);
    });
    this.#volumes.onChange(({ object }) => {
      add('volume', object.metadata.name);
      for (const claim of this.#claims.list()) {
        if (
          claim.spec.volumeName === object.metadata.name ||
          (claim.metadata.annotations?.[boundByController] === undefined &&
            claim.status.phase !== 'Bound' &&
            classOf(claim) === classOf(object))
        )
          add('claim', keyOf(claim));
      }
    });
    this.#classes.onChange(({ object }) => {
      for (const claim of this.#claims.list())
        if (claim.status.phase === 'Pending' && (classOf(claim) === object.metadata.name || leavesClassOpen(claim)))
          add('claim', keyOf(claim));
    });
  }
}

/** Syncs volumes and claims with a single worker, so that no volume is bound twice. */
export const volumeBinderController: ControllerFactory = (context) => {
  const binder = new Binder(context);
  const loop: ControllerLoop = kindsLoop(context, {
    name: 'persistentvolume-binder-controller',
    workers: 1,
    retryMaxMs: 60_000,
    waitFor: binder.informers,
    syncs: {
      volume: async (name, signal) => ({
        requeueAfterMs: await binder.syncVolume(name, (claim) => loop.queue.add(`claim:${claim}`), signal),
      }),
      claim: async (key, signal) => ({ requeueAfterMs: await binder.syncClaim(key, signal) }),
    },
    watch: (add) => binder.watch(add),
  });
  return loop;
};
