/** Matching of claims and volumes, for the controller that binds them and for the scheduler. */
import { compareQuantities } from './quantity.ts';
import { selectorMatches } from './selectors/label-selector.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../generated/types/core-v1.ts';

const betaClass = 'volume.beta.kubernetes.io/storage-class';
/** On a claim: the node for which its volume is to be provisioned. */
export const selectedNodeAnnotation = 'volume.kubernetes.io/selected-node';
/** On a volume or a claim: the binding was made by the controller, not by a user. */
export const boundByController = 'pv.kubernetes.io/bound-by-controller';
/** On a claim: claim and volume refer to each other. */
export const bindCompleted = 'pv.kubernetes.io/bind-completed';

type ClaimTemplate = NonNullable<
  NonNullable<NonNullable<Pod['spec']['volumes']>[number]['ephemeral']>['volumeClaimTemplate']
>;

/** Returns the claims of ephemeral volumes, which exist as long as the pod, by name. */
export function ephemeralClaims(pod: Pod): ReadonlyMap<string, ClaimTemplate> {
  return new Map(
    (pod.spec.volumes ?? []).flatMap(({ name, ephemeral }) => {
      const template = ephemeral?.volumeClaimTemplate;
      return template === undefined ? [] : [[`${pod.metadata.name ?? ''}-${name}`, template] as const];
    }),
  );
}

/** Returns the names of all claims that a pod uses. */
export function claimNames(pod: Pod): readonly string[] {
  return [
    ...(pod.spec.volumes ?? []).flatMap(({ persistentVolumeClaim }) =>
      persistentVolumeClaim === undefined ? [] : [persistentVolumeClaim.claimName],
    ),
    ...ephemeralClaims(pod).keys(),
  ];
}

/** Returns the keys, NAMESPACE/NAME, of all claims that a pod uses. */
export function volumeClaimKeys(pod: Pod): readonly string[] {
  return claimNames(pod).map((name) => `${pod.metadata.namespace ?? ''}/${name}`);
}

/** Returns the storage class of a claim or a volume. A claim with '' wants a volume without a class. */
export function classOf(object: PersistentVolume | PersistentVolumeClaim): string {
  return object.metadata.annotations?.[betaClass] ?? object.spec.storageClassName ?? '';
}

/** Reports whether a claim leaves its class to the cluster. The class '' means none. */
export function leavesClassOpen({ metadata, spec }: PersistentVolumeClaim): boolean {
  return spec.storageClassName === undefined && metadata.annotations?.[betaClass] === undefined;
}

/** Reports whether the volume is reserved for this claim: by name, and by uid once that is set. */
export function isVolumeReservedFor(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  const { claimRef } = volume.spec;
  if (
    claimRef === undefined ||
    claimRef.name !== claim.metadata.name ||
    claimRef.namespace !== claim.metadata.namespace
  )
    return false;
  return (claimRef.uid ?? '') === '' || claimRef.uid === claim.metadata.uid;
}

/**
 * Returns why the volume cannot satisfy the claim, ignoring reservations for other claims; undefined if it can. A
 * volume that is reserved for the claim may have another class, because a claim without one gets the default.
 */
export function mismatch(volume: PersistentVolume, claim: PersistentVolumeClaim): string | undefined {
  const request = claim.spec.resources?.requests?.['storage'];
  const capacity = volume.spec.capacity?.['storage'];
  if (request !== undefined && (capacity === undefined || compareQuantities(String(capacity), String(request)) < 0))
    return 'requested PV is too small';
  if (classOf(volume) !== classOf(claim) && !isVolumeReservedFor(volume, claim))
    return 'storageClassName does not match';
  if ((volume.spec.volumeAttributesClassName ?? '') !== (claim.spec.volumeAttributesClassName ?? ''))
    return 'volumeAttributesClassName does not match';
  if ((volume.spec.volumeMode ?? 'Filesystem') !== (claim.spec.volumeMode ?? 'Filesystem'))
    return 'incompatible volumeMode';
  const offered = volume.spec.accessModes ?? [];
  if (!(claim.spec.accessModes ?? []).every((mode) => offered.includes(mode))) return 'incompatible accessMode';
  return undefined;
}

/**
 * Returns the volume reserved for the claim if it fits, else the smallest free one that does; ties are broken by name.
 * `isUsable` may exclude more.
 */
export function bestVolume(
  volumes: readonly PersistentVolume[],
  claim: PersistentVolumeClaim,
  isUsable: (volume: PersistentVolume) => boolean = () => true,
): PersistentVolume | undefined {
  const fitting = volumes.filter(
    (volume) => mismatch(volume, claim) === undefined && volume.metadata.deletionTimestamp === undefined,
  );
  const reserved = fitting.find((volume) => isVolumeReservedFor(volume, claim));
  if (reserved !== undefined) return isUsable(reserved) ? reserved : undefined;
  const { selector } = claim.spec;
  const free = fitting.filter(
    (volume) =>
      volume.spec.claimRef === undefined &&
      volume.status.phase === 'Available' &&
      (selector === undefined || selectorMatches(selector, volume.metadata.labels)) &&
      isUsable(volume),
  );
  return [...free].sort(
    (a, b) => compareQuantities(capacityOf(a), capacityOf(b)) || (nameOf(a) < nameOf(b) ? -1 : 1),
  )[0];
}

/**
 * Returns the volume with its claimRef set; the same object when it is set already. Only a binding made here gets the
 * annotation of the controller; a reservation made by a user does not.
 */
export function reservedFor(volume: PersistentVolume, claim: PersistentVolumeClaim): PersistentVolume {
  const before = volume.spec.claimRef;
  if (before?.uid === claim.metadata.uid && (before?.uid ?? '') !== '') return volume;
  const { name, namespace, uid, resourceVersion } = claim.metadata;
  const annotations =
    before === undefined ? { ...volume.metadata.annotations, [boundByController]: 'yes' } : volume.metadata.annotations;
  return {
    ...volume,
    metadata: { ...volume.metadata, ...(annotations === undefined ? {} : { annotations }) },
    spec: {
      ...volume.spec,
      claimRef: { kind: 'PersistentVolumeClaim', apiVersion: 'v1', name, namespace, uid, resourceVersion },
    },
  };
}

function capacityOf(volume: PersistentVolume): string {
  return String(volume.spec.capacity?.['storage'] ?? '0');
}

function nameOf(volume: PersistentVolume): string {
  return volume.metadata.name ?? '';
}
