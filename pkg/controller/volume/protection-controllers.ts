import { isControlledBy } from '../../api/meta/accessors.ts';
import { findCondition, setCondition } from '../../api/meta/conditions.ts';
import { volumeClaimKeys } from '../../api/volumes.ts';
import { ignoreCodes } from '../../client/client-error.ts';
import { keyOf, type ApiObject, type Resource } from '../../client/resource.ts';
import { persistentVolumeClaims, persistentVolumes, pods, volumeAttributesClasses } from '../../client/resources.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { ControllerLoop, enqueueChanges } from '../loop.ts';
import { isTerminated } from './is-terminated.ts';
import { references, unusedCondition } from './unused-condition.ts';

const claimFinalizer = 'kubernetes.io/pvc-protection';
const volumeFinalizer = 'kubernetes.io/pv-protection';
const classFinalizer = 'kubernetes.io/vac-protection';

/** Adds the finalizer to an object, and removes it when the object is being deleted and is not in use. */
async function protect<T extends ApiObject>(
  context: ControllerContext,
  resource: Resource<T>,
  object: T,
  finalizer: string,
  inUse: () => Promise<boolean>,
  signal: AbortSignal,
): Promise<void> {
  const finalizers = object.metadata.finalizers ?? [];
  const has = finalizers.includes(finalizer);
  const deleted = object.metadata.deletionTimestamp !== undefined;
  if (deleted ? !has || (await inUse()) : has) return;
  const next = deleted ? finalizers.filter((one) => one !== finalizer) : [...finalizers, finalizer];
  await context.client
    .update(resource, { ...object, metadata: { ...object.metadata, finalizers: next } }, { signal })
    .catch(ignoreCodes('notFound'));
}

/** Reports whether the pod exists only because of its finalizers. */
function isGone({ metadata }: Pod): boolean {
  return metadata.deletionTimestamp !== undefined && metadata.deletionGracePeriodSeconds === 0;
}

/** A claim that the pod owns is released before the pod's finalizers, which may wait for the claim's deletion. */
function uses(pod: Pod, claim: PersistentVolumeClaim): boolean {
  if ((pod.spec.nodeName ?? '') === '' || !volumeClaimKeys(pod).includes(keyOf(claim))) return false;
  const isNamed = pod.spec.volumes?.some((volume) => volume.persistentVolumeClaim?.claimName === claim.metadata.name);
  return isNamed === true || (!isGone(pod) && isControlledBy(claim, pod));
}

/**
 * Prevents the deletion of a claim while a scheduled pod names it, even one that has finished. Also maintains the Unused
 * condition of bound claims.
 */
export const claimProtectionController: ControllerFactory = (context) => {
  const claims = context.informers.informer(persistentVolumeClaims);
  const podInformer = context.informers.informer(pods, { indexes: { claim: (pod) => volumeClaimKeys(pod) } });
  const reportsUnused = context.features.enabled('PersistentVolumeClaimUnusedSinceTime');
  const inCache = (claim: PersistentVolumeClaim, isUser: typeof uses): boolean =>
    podInformer.byIndex('claim', keyOf(claim)).some((pod) => isUser(pod, claim));
  const inUse = async (claim: PersistentVolumeClaim, isUser: typeof uses, signal: AbortSignal): Promise<boolean> => {
    if (inCache(claim, isUser)) return true;
    // Also query the API server, because the cache may be stale and removing the finalizer cannot be undone.
    const { items } = await context.client.list(pods, { namespace: claim.metadata.namespace }, { signal });
    return items.some((pod) => isUser(pod, claim));
  };
  /** Returns the claim with its current condition. An unbound claim has none, to avoid conflicts with the binder. */
  const reportUnused = async (claim: PersistentVolumeClaim, signal: AbortSignal): Promise<PersistentVolumeClaim> => {
    if (claim.metadata.deletionTimestamp !== undefined || claim.status?.phase !== 'Bound') return claim;
    const known = findCondition(claim.status.conditions, 'Unused')?.status;
    const isUsed = known === 'True' ? inCache(claim, references) : await inUse(claim, references, signal);
    const condition = unusedCondition(isUsed, context.clock.nowMs());
    if (condition.status === known) return claim;
    const status = { ...claim.status, conditions: setCondition(claim.status.conditions, condition) };
    return context.client.update(persistentVolumeClaims, { ...claim, status }, { subresource: 'status', signal });
  };
  const loop = new ControllerLoop(context, {
    name: 'persistentvolumeclaim-protection-controller',
    waitFor: [claims, podInformer],
    reconcile: async (key, signal) => {
      const cached = claims.get(key);
      if (cached === undefined) return;
      const claim = reportsUnused ? await reportUnused(cached, signal) : cached;
      await protect(context, persistentVolumeClaims, claim, claimFinalizer, () => inUse(claim, uses, signal), signal);
    },
  });
  enqueueChanges(claims, loop.queue, keyOf);
  podInformer.onChange(({ object, kind }) => {
    const mayChangeUnused = reportsUnused && (kind === 'added' || isTerminated(object));
    if (kind === 'deleted' || isGone(object) || mayChangeUnused)
      for (const key of volumeClaimKeys(object)) loop.queue.add(key);
  });
  return loop;
};

/** Prevents the deletion of a volume while it is bound. */
export const volumeProtectionController: ControllerFactory = (context) => {
  const volumes = context.informers.informer(persistentVolumes);
  const loop = new ControllerLoop(context, {
    name: 'persistentvolume-protection-controller',
    waitFor: [volumes],
    reconcile: async (name, signal) => {
      const volume = volumes.get(name);
      if (volume !== undefined)
        await protect(
          context,
          persistentVolumes,
          volume,
          volumeFinalizer,
          () => Promise.resolve(volume.status.phase === 'Bound'),
          signal,
        );
    },
  });
  enqueueChanges(volumes, loop.queue, (volume) => volume.metadata.name);
  return loop;
};

const nonEmpty = (names: readonly (string | undefined)[]): readonly string[] =>
  names.filter((name): name is string => name !== undefined && name !== '');

/** Returns the attributes classes that a claim requests, has, and is being changed to. */
const classesOfClaim = ({ spec, status }: PersistentVolumeClaim): readonly string[] =>
  nonEmpty([
    spec?.volumeAttributesClassName,
    status?.currentVolumeAttributesClassName,
    status?.modifyVolumeStatus?.targetVolumeAttributesClassName,
  ]);
const classesOfVolume = ({ spec }: PersistentVolume): readonly string[] => nonEmpty([spec.volumeAttributesClassName]);

/** Prevents the deletion of a VolumeAttributesClass while a volume or a claim uses it. */
export const attributesClassProtectionController: ControllerFactory = (context) => {
  const classes = context.informers.informer(volumeAttributesClasses);
  const claims = context.informers.informer(persistentVolumeClaims, { indexes: { attributesClass: classesOfClaim } });
  const volumes = context.informers.informer(persistentVolumes, { indexes: { attributesClass: classesOfVolume } });
  const inUse = (name: string): boolean =>
    volumes.byIndex('attributesClass', name).length > 0 || claims.byIndex('attributesClass', name).length > 0;
  const loop = new ControllerLoop(context, {
    name: 'volumeattributesclass-protection-controller',
    waitFor: [classes, claims, volumes],
    reconcile: async (name, signal) => {
      const found = classes.get(name);
      if (found !== undefined)
        await protect(
          context,
          volumeAttributesClasses,
          found,
          classFinalizer,
          () => Promise.resolve(inUse(name)),
          signal,
        );
    },
  });
  enqueueChanges(classes, loop.queue, ({ metadata }) => metadata.name);
  const enqueue = (names: readonly string[]): void => {
    for (const name of names) loop.queue.add(name);
  };
  claims.onChange(({ object, previous }) => enqueue([object, previous ?? object].flatMap(classesOfClaim)));
  volumes.onChange(({ object, previous }) => enqueue([object, previous ?? object].flatMap(classesOfVolume)));
  return loop;
};
