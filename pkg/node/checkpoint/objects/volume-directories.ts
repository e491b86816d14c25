/** Lists the directories of the nodes that hold the user's data. */
import { provisionedBy } from '../../../api/claim-directories.ts';
import { isMirrorPod, isPodActive } from '../../../api/pod.ts';
import { homeAnnotation } from '../../../api/shared-directories.ts';
import type { Persisted } from '../../../client/resource.ts';
import { isAtOrBelow } from '../../../cluster/model/config/cluster-settings.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod, Volume } from '../../../generated/types/core-v1.ts';
import { remoteStorageUrl } from '../../../kubelet/contracts/remote-storage.ts';
import { keepRunningLabel } from '../../../kubelet/contracts/rollback-calls.ts';
import { writableVolumes } from '../../../kubelet/contracts/writable-volumes.ts';
import {
  cannotSaveVolume,
  type VolumeDirectory,
  type VolumeOwner,
  type VolumeUse,
} from '../../../cluster/checkpoint/contracts.ts';
import {
  collections,
  objectsIn,
  type StoreEntries,
  typedObject,
} from '../../../cluster/checkpoint/stored/object-store.ts';
import { keepsRunning } from './pod-roles.ts';
import { claimKey, claimKeys, listMountedPaths, nodePath, normalizedPath } from './pod-volumes.ts';

const nodeNameKeys = ['kubernetes.io/hostname', 'metadata.name'];

/**
 * A provisioner names a directory after the UID of its claim. A volume that was exported from another cluster has such
 * a name too, but is never bound to a claim with that UID.
 */
function provisioningTimeMs({ metadata, spec, status }: PersistentVolume, path: string): number | undefined {
  const isProvisioned =
    metadata.annotations?.[provisionedBy] !== undefined && path.includes(`/pvc-${spec.claimRef?.uid}`);
  return isProvisioned && status?.phase === 'Bound' ? Date.parse(String(metadata.creationTimestamp)) : undefined;
}

/** Returns undefined unless the volume has a home, or its affinity lists its nodes by name. */
function nodeNames({ metadata, spec }: PersistentVolume): readonly string[] | undefined {
  const home = metadata.annotations?.[homeAnnotation];
  if (home !== undefined) return [home];
  const names = spec.nodeAffinity?.required?.nodeSelectorTerms.map(({ matchExpressions = [], matchFields = [] }) => {
    const requirements = [...matchExpressions, ...matchFields];
    return requirements.find(({ key, operator }) => operator === 'In' && nodeNameKeys.includes(key))?.values;
  });
  return names?.every((values) => values !== undefined) === true ? names.flat() : undefined;
}

function hasLabel(volume: PersistentVolume, entries: StoreEntries): boolean {
  const claim = typedObject<PersistentVolumeClaim>(entries.get(collections.claims + claimKey(volume)));
  return [volume, claim].some((object) => object?.metadata.labels?.[keepRunningLabel] === 'true');
}

/** The state of a pod that keeps running carries over anyway, so a volume that only such pods use may do so too. */
function mustBeSaved(volume: PersistentVolume, entries: StoreEntries, restartPods: boolean): boolean {
  if (hasLabel(volume, entries)) return false;
  const pods = objectsIn<Pod>(entries, collections.pods).filter((pod) => claimKeys(pod).includes(claimKey(volume)));
  return pods.length === 0 || !pods.every((pod) => keepsRunning(pod, entries, restartPods));
}

function podOwner({ metadata: { namespace = '', name = '' } }: Pod): VolumeOwner {
  return { kind: 'Pod', namespace, name };
}

function remoteReason({ csi }: Pick<Volume, 'csi'> | PersistentVolume['spec']): string {
  return csi === undefined ? 'its data is not on a node' : `the CSI driver ${csi.driver} has its data`;
}

/** The `readOnly` of an NFS PersistentVolume has no effect, so the pods' mounts decide. */
function isReadOnly(volume: PersistentVolume, entries: StoreEntries): boolean {
  if (volume.spec.nfs?.readOnly !== true) return volume.spec.csi?.readOnly === true;
  return !objectsIn<Pod>(entries, collections.pods).some((pod) => {
    const volumes = writableVolumes(pod).filter(
      ({ persistentVolumeClaim }) => persistentVolumeClaim?.readOnly !== true,
    );
    return claimKeys({ ...pod, spec: { ...pod.spec, volumes } }).includes(claimKey(volume));
  });
}

export function requireVolumesOnNodes(entries: StoreEntries, restartPods: boolean): void {
  for (const volume of objectsIn<Persisted<PersistentVolume>>(entries, collections.volumes)) {
    if (nodePath(volume) !== undefined || isReadOnly(volume, entries)) continue;
    if (!mustBeSaved(volume, entries, restartPods)) continue;
    throw cannotSaveVolume({ kind: 'PersistentVolume', name: volume.metadata.name }, remoteReason(volume.spec));
  }
  for (const pod of objectsIn<Pod>(entries, collections.pods).filter(isPodActive)) {
    const remote = writableVolumes(pod).find(
      ({ csi, nfs }) => (csi ?? nfs) !== undefined && (csi ?? nfs)?.readOnly !== true,
    );
    if (remote === undefined || isKept(pod, entries, restartPods)) continue;
    throw cannotSaveVolume(podOwner(pod), `it can write to the volume ${remote.name}, and ${remoteReason(remote)}`);
  }
}

function isKept(pod: Pod, entries: StoreEntries, restartPods: boolean): boolean {
  return isMirrorPod(pod) || keepsRunning(pod, entries, restartPods);
}

function writableHostPaths(pod: Pod): readonly string[] {
  return writableVolumes(pod).flatMap(({ hostPath }) =>
    hostPath === undefined ? [] : [normalizedPath(hostPath.path)],
  );
}

function findPodsBelow(entries: StoreEntries): (path: string) => readonly string[] {
  const mounts = listMountedPaths(entries);
  return (path) => mounts.filter((mount) => isAtOrBelow(mount.path, path)).map(({ uid }) => uid);
}

function listPersistentDirectories(entries: StoreEntries, restartPods: boolean): readonly VolumeDirectory[] {
  const podsUsing = findPodsBelow(entries);
  return objectsIn<PersistentVolume>(entries, collections.volumes).flatMap((volume): VolumeDirectory[] => {
    const path = nodePath(volume);
    if (path === undefined) return [];
    return [
      {
        nodes: nodeNames(volume),
        path,
        provisionedAtMs: provisioningTimeMs(volume, path),
        pods: podsUsing(path),
        isExcluded: hasLabel(volume, entries),
        requiredBy: mustBeSaved(volume, entries, restartPods)
          ? { kind: 'PersistentVolume', name: String(volume.metadata.name) }
          : undefined,
      },
    ];
  });
}

function listHostPaths(entries: StoreEntries, restartPods: boolean): readonly VolumeDirectory[] {
  const podsUsing = findPodsBelow(entries);
  const persistentPaths = objectsIn<PersistentVolume>(entries, collections.volumes).flatMap(
    (each) => nodePath(each) ?? [],
  );
  const writers = new Map<string, Pod>();
  const keptPaths = new Set<string>();
  for (const pod of objectsIn<Pod>(entries, collections.pods)) {
    for (const path of writableHostPaths(pod)) {
      // The rule of a PersistentVolume applies to all that is in it.
      if (persistentPaths.some((directory) => isAtOrBelow(path, directory))) continue;
      if (isKept(pod, entries, restartPods)) keptPaths.add(path);
      else if (isPodActive(pod) || !writers.has(path)) writers.set(path, pod);
    }
  }
  return [
    ...[...writers].map(([path, pod]) => ({
      path,
      pods: podsUsing(path),
      requiredBy: isPodActive(pod) ? podOwner(pod) : undefined,
    })),
    ...[...keptPaths].filter((path) => !writers.has(path)).map((path) => ({ path, pods: [], isExcluded: true })),
  ];
}

export function listVolumeDirectories(entries: StoreEntries, restartPods: boolean): readonly VolumeDirectory[] {
  return [...listPersistentDirectories(entries, restartPods), ...listHostPaths(entries, restartPods)];
}

/** Returns the volumes that were bound after the checkpoint, to a claim that had the label. */
export function listLateExemptVolumes(saved: StoreEntries, live: StoreEntries): readonly PersistentVolume[] {
  return objectsIn<PersistentVolume>(live, collections.volumes).filter((volume) => {
    const claim = typedObject<PersistentVolumeClaim>(saved.get(collections.claims + claimKey(volume)));
    return claim !== undefined && isPendingAndExempt(claim) && claim.metadata.uid === volume.spec.claimRef?.uid;
  });
}

export function isPendingAndExempt({ metadata, status }: PersistentVolumeClaim): boolean {
  return metadata.labels?.[keepRunningLabel] === 'true' && status?.phase !== 'Bound';
}

/** Only the labels of the checkpoint count. `live` needs only the pods and the PersistentVolumes. */
export function describeVolumeUse(saved: StoreEntries, live: StoreEntries, restartPods: boolean): VolumeUse {
  const exemptPaths = listLateExemptVolumes(saved, live).flatMap((volume) => nodePath(volume) ?? []);
  const volumes = [
    ...listPersistentDirectories(live, restartPods).map((volume) => ({ ...volume, isExcluded: false })),
    ...listHostPaths(live, restartPods).filter(({ isExcluded }) => isExcluded !== true),
    ...listVolumeDirectories(saved, restartPods),
    ...exemptPaths.map((path) => ({ path, pods: [], isExcluded: true })),
  ];
  const keptPods = objectsIn<Pod>(saved, collections.pods).filter((pod) => keepsRunning(pod, saved, restartPods));
  const keptUids = new Set(keptPods.map(({ metadata }) => metadata.uid));
  // A claim of the checkpoint may have got its volume only later.
  const mounts = [saved, live].flatMap(listMountedPaths).filter(({ uid }) => keptUids.has(uid));
  const keptMounts = [...new Set(mounts.map(({ path }) => path))];
  const remoteSources = [
    ...objectsIn<PersistentVolume>(saved, collections.volumes)
      .filter((volume) => !mustBeSaved(volume, saved, restartPods))
      .map(({ spec }) => spec),
    ...keptPods.flatMap(writableVolumes).flatMap(({ nfs }) => (nfs === undefined ? [] : [{ nfs }])),
  ];
  return { volumes, keptMounts, exemptStorage: remoteSources.flatMap((source) => remoteStorageUrl(source) ?? []) };
}
