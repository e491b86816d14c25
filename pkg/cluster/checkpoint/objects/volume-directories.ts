/** Lists the directories of the nodes that hold the user's data. */
import { provisionedBy } from '../../../api/claim-directories.ts';
import { isMirrorPod } from '../../../api/pod.ts';
import type { Persisted } from '../../../client/resource.ts';
import { isAtOrBelow } from '../../../cluster-model/config/cluster-settings.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod } from '../../../generated/types/core-v1.ts';
import { cannotSaveVolume, keepRunningLabel, type VolumeDirectory } from '../contracts.ts';
import { collections, objectsIn, type StoreEntries, typedObject } from './object-store.ts';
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

/** Returns undefined unless the volume's affinity lists its nodes by name. */
function nodeNames({ spec }: PersistentVolume): readonly string[] | undefined {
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

export function requireVolumesOnNodes(entries: StoreEntries, restartPods: boolean): void {
  for (const volume of objectsIn<Persisted<PersistentVolume>>(entries, collections.volumes)) {
    const { csi, nfs } = volume.spec;
    if (nodePath(volume) !== undefined || (csi ?? nfs)?.readOnly === true) continue;
    if (!mustBeSaved(volume, entries, restartPods)) continue;
    const reason = csi === undefined ? 'its data is not on a node' : `the CSI driver ${csi.driver} has its data`;
    throw cannotSaveVolume(volume.metadata.name, reason);
  }
}

function writableHostPaths({ spec }: Pod): readonly string[] {
  const mounts = [...(spec.initContainers ?? []), ...spec.containers].flatMap(({ volumeMounts = [] }) => volumeMounts);
  return (spec.volumes ?? []).flatMap(({ name, hostPath }) => {
    const isWritable = mounts.some((mount) => mount.name === name && mount.readOnly !== true);
    return hostPath !== undefined && isWritable ? [normalizedPath(hostPath.path)] : [];
  });
}

export function listVolumeDirectories(entries: StoreEntries, restartPods: boolean): readonly VolumeDirectory[] {
  const mounts = listMountedPaths(entries);
  const podsUsing = (path: string): readonly string[] =>
    mounts.filter((mount) => isAtOrBelow(mount.path, path)).map(({ uid }) => uid);
  const persistent = objectsIn<PersistentVolume>(entries, collections.volumes).flatMap((volume): VolumeDirectory[] => {
    const path = nodePath(volume);
    if (path === undefined) return [];
    return [
      {
        nodes: nodeNames(volume),
        path,
        provisionedAtMs: provisioningTimeMs(volume, path),
        pods: podsUsing(path),
        isExcluded: hasLabel(volume, entries),
        requiredBy: mustBeSaved(volume, entries, restartPods) ? volume.metadata.name : undefined,
      },
    ];
  });
  const hostPaths = objectsIn<Pod>(entries, collections.pods)
    .filter((pod) => !isMirrorPod(pod) && !keepsRunning(pod, entries, restartPods))
    .flatMap(writableHostPaths);
  return [...persistent, ...[...new Set(hostPaths)].map((path) => ({ path, pods: podsUsing(path) }))];
}
