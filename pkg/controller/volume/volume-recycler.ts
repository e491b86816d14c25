import { isPodTerminal } from '../../api/pod.ts';
import { claimNames } from '../../api/volumes.ts';
import { errorMessage } from '../../base/errors.ts';
import { type LinkedSignal, linkSignal } from '../../base/signals.ts';
import { ignoreCodes, readOrUndefined } from '../../client/client-error.ts';
import type { EventRecorder } from '../../client/event-recorder.ts';
import type { Informer } from '../../client/informer.ts';
import { keyOf, type NewObject, type Persisted } from '../../client/resource.ts';
import { events, persistentVolumeClaims, persistentVolumes, pods } from '../../client/resources.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import type { ControllerContext } from '../contracts.ts';
import { defaultTuning } from '../tuning.ts';
import { isTerminated } from './is-terminated.ts';
import { recycledClaimAnnotation, recyclerPod, recyclerPrefix } from './recycler-pod.ts';
import { VolumeWriter } from './volume-writer.ts';

type StoredVolume = Persisted<PersistentVolume>;

/** Identifies a pod and what it does. Its images are included, because a user can replace them. */
function attemptKey(volume: StoredVolume, { metadata, spec }: Persisted<Pod>): string {
  const images = [...(spec.initContainers ?? []), ...spec.containers].map(({ image }) => image);
  return JSON.stringify([volume.metadata.uid, volume.spec.claimRef?.uid, metadata.uid, images]);
}

/**
 * Empties released volumes that have the reclaim policy Recycle with a pod, and makes them available again. No sync
 * waits for that pod.
 *
 * Any user of the pod's namespace can create a pod with its name and annotation. So only a pod that this process has
 * created shows that a volume is empty. Any other is replaced, as upstream does, even that of an earlier leader.
 */
export class VolumeRecycler {
  readonly #context: ControllerContext;
  readonly #pods: Informer<Pod>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #recorder: EventRecorder;
  readonly #writer: VolumeWriter;
  readonly #retryMs: number;
  /** When volumes that have failed get their next pod, by name. */
  readonly #retryAtMs = new Map<string, number>();
  /** The `attemptKey` of the last pod that was created for each volume, by volume name. */
  readonly #attempts = new Map<string, string>();
  /** The watches of the pods' events, by volume name. */
  readonly #eventWatches = new Map<string, LinkedSignal>();
  constructor(context: ControllerContext, recorder: EventRecorder) {
    this.#context = context;
    this.#pods = context.informers.informer(pods);
    this.#claims = context.informers.informer(persistentVolumeClaims);
    this.#recorder = recorder;
    this.#writer = new VolumeWriter(context);
    this.#retryMs = context.tuning.binderPeriodMs || defaultTuning.binderPeriodMs;
  }

  watch(addVolume: (name: string) => void): void {
    this.#pods.onChange(({ object: { metadata } }) => {
      if (metadata.name.startsWith(recyclerPrefix)) addVolume(metadata.name.slice(recyclerPrefix.length));
    });
  }

  /** Takes the next step for a volume whose claim is gone. Returns the milliseconds until the next sync, if any. */
  async recycle(volume: StoredVolume, signal: AbortSignal): Promise<number | undefined> {
    const { client, tuning } = this.#context;
    const wantedPod = recyclerPod(volume, tuning);
    if (wantedPod === undefined) {
      await this.#markFailed(volume, 'No recycler plugin found for the volume!', signal);
      return undefined;
    }
    if (volume.status.phase !== 'Released' && volume.status.phase !== 'Failed') {
      await this.#writer.setPhase(volume, 'Released', '', signal);
      return undefined;
    }
    // The caches are not enough: the volume may already have been recycled, and hold the data of its next claim.
    const { name, resourceVersion } = volume.metadata;
    const liveVolume = await client.get(persistentVolumes, { name }, { signal });
    if (liveVolume.metadata.resourceVersion !== resourceVersion) return this.#retryMs;
    const podKey = { namespace: wantedPod.metadata.namespace, name: `${recyclerPrefix}${name}` };
    const pod = await readOrUndefined(client.get(pods, podKey, { signal }));
    return pod === undefined ? this.#start(volume, wantedPod, signal) : this.#follow(volume, pod, signal);
  }

  async #start(volume: StoredVolume, wantedPod: NewObject<Pod>, signal: AbortSignal): Promise<number> {
    const { client, clock } = this.#context;
    const remainingMs = (this.#retryAtMs.get(volume.metadata.name) ?? -Infinity) - clock.monotonicMs();
    if (remainingMs > 0) return remainingMs;
    const users = this.#users(volume);
    if (users.length > 0) {
      const message = `Volume is used by pods: ${users.map(keyOf).sort().join(',')}`;
      this.#recorder.record(volume, { type: 'Normal', reason: 'VolumeFailedRecycle', message });
      return this.#retryMs;
    }
    try {
      const pod = await client.create(pods, wantedPod, { signal });
      this.#attempts.set(volume.metadata.name, attemptKey(volume, pod));
      void this.#copyEvents(volume, pod, signal);
    } catch (err) {
      signal.throwIfAborted();
      await this.#failAttempt(volume, `unexpected error creating recycler pod:  ${errorMessage(err)}`, signal);
    }
    return this.#retryMs;
  }

  /** If a new claim has the name of the deleted one, the pods are taken to wait for that claim. */
  #users(volume: StoredVolume): readonly Pod[] {
    const { namespace = '', name = '' } = volume.spec.claimRef ?? {};
    if (this.#claims.get(`${namespace}/${name}`) !== undefined) return [];
    return this.#pods.list(namespace).filter((pod) => !isTerminated(pod) && claimNames(pod).includes(name));
  }

  async #follow(volume: StoredVolume, pod: Persisted<Pod>, signal: AbortSignal): Promise<number> {
    const isCurrent = this.#attempts.get(volume.metadata.name) === attemptKey(volume, pod);
    if (isCurrent && !isPodTerminal(pod)) return this.#retryMs;
    if (!isCurrent) {
      await this.#deletePod(pod, signal);
    } else if (pod.status.phase === 'Succeeded') {
      // The pod stays until the volume is unbound. Otherwise each failed update would start another pod.
      const unbound = await this.#writer.release(volume, signal);
      this.#recorder.record(volume, { type: 'Normal', reason: 'VolumeRecycled', message: 'Volume recycled' });
      await this.#deletePod(pod, signal);
      await this.#writer.setPhase(unbound, 'Available', '', signal);
    } else {
      await this.#deletePod(pod, signal);
      const cause = pod.status.message ?? 'pod failed, pod.Status.Message unknown';
      await this.#failAttempt(volume, `failed to recycle volume: ${cause}`, signal);
    }
    return this.#retryMs;
  }

  /**
   * Deletes the pod of a volume that is no longer to be recycled, because its policy or its claim has changed. The pod
   * of a deleted volume finishes first.
   */
  async cancel(name: string, volume: StoredVolume | undefined, signal: AbortSignal): Promise<void> {
    const { hostPathRecyclerTemplate, nfsRecyclerTemplate } = this.#context.tuning;
    const claimUid = volume?.spec.persistentVolumeReclaimPolicy === 'Recycle' ? volume.spec.claimRef?.uid : undefined;
    if (claimUid === undefined) {
      this.#retryAtMs.delete(name);
      this.#attempts.delete(name);
      this.#stopCopyingEvents(name);
    }
    const templates = [hostPathRecyclerTemplate, nfsRecyclerTemplate];
    for (const namespace of new Set(templates.map((template) => template?.metadata?.namespace ?? 'default'))) {
      const pod = this.#pods.get(`${namespace}/${recyclerPrefix}${name}`);
      const recycledUid = pod?.metadata.annotations?.[recycledClaimAnnotation];
      if (pod === undefined || recycledUid === undefined || recycledUid === claimUid) continue;
      if (volume !== undefined || isPodTerminal(pod)) await this.#deletePod(pod, signal);
    }
  }

  async #deletePod({ metadata }: Persisted<Pod>, signal: AbortSignal): Promise<void> {
    const { namespace, name, uid, deletionTimestamp } = metadata;
    if (deletionTimestamp !== undefined) return;
    await this.#context.client
      .delete(pods, { namespace, name }, { preconditions: { uid } }, { signal })
      .catch(ignoreCodes('notFound', 'conflict'));
  }

  async #failAttempt(volume: StoredVolume, cause: string, signal: AbortSignal): Promise<void> {
    this.#retryAtMs.set(volume.metadata.name, this.#context.clock.monotonicMs() + this.#retryMs);
    await this.#markFailed(volume, `Recycle failed: ${cause}`, signal);
  }

  async #markFailed(volume: StoredVolume, message: string, signal: AbortSignal): Promise<void> {
    if (volume.status.phase === 'Failed') return;
    await this.#writer.setPhase(volume, 'Failed', message, signal);
    this.#recorder.record(volume, { type: 'Warning', reason: 'VolumeFailedRecycle', message });
  }

  /** Repeats the pod's events on the volume, where they explain a failure after the pod has been deleted. */
  async #copyEvents(volume: StoredVolume, { metadata }: Persisted<Pod>, signal: AbortSignal): Promise<void> {
    const { client, logger } = this.#context;
    const link = linkSignal(signal);
    this.#stopCopyingEvents(volume.metadata.name);
    this.#eventWatches.set(volume.metadata.name, link);
    const query = { namespace: metadata.namespace, fieldSelector: `involvedObject.uid=${metadata.uid}` };
    try {
      for await (const change of client.watch(events, query, { signal: link.signal })) {
        if (change.type !== 'ADDED') continue;
        const type = change.object.type === 'Warning' ? 'Warning' : 'Normal';
        this.#recorder.record(volume, {
          type,
          reason: 'RecyclerPod',
          message: `Recycler pod: ${change.object.message}`,
        });
      }
    } catch (err) {
      logger.debug({ pod: metadata.name, cause: errorMessage(err) }, 'stopped watching the events of a recycler pod');
    } finally {
      link.unlink();
    }
  }

  #stopCopyingEvents(volumeName: string): void {
    this.#eventWatches.get(volumeName)?.abort();
    this.#eventWatches.delete(volumeName);
  }
}
