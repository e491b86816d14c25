/** Finds the directories that the volumes of pods have on their nodes. */
import { provisionedBy } from '../../../api/claim-directories.ts';
import type { Persisted } from '../../../client/resource.ts';
import type { PersistentVolume, Pod, Volume } from '../../../generated/types/core-v1.ts';
import { kubeletRoot } from '../../../snapshot/node/volume-paths.ts';
import { isAtOrBelow } from '../../../cluster-model/config/cluster-settings.ts';
import type { VolumeDirectory } from '../contracts.ts';
import { isVolumeDirectory } from '../node/volume-roots.ts';
import { collections, objectsIn, type StoreEntries } from './object-store.ts';

function nodePath({ spec }: PersistentVolume): string | undefined {
  return spec.local?.path ?? spec.hostPath?.path;
}

/** Returns the paths of the nodes that pods mount, through a claim or as a hostPath volume. */
function listMountedPaths(entries: StoreEntries): readonly { readonly uid: string; readonly path: string }[] {
  const pathsByClaim = new Map<string, readonly string[]>();
  for (const volume of objectsIn<PersistentVolume>(entries, collections.volumes)) {
    const claim = `${volume.spec.claimRef?.namespace}/${volume.spec.claimRef?.name}`;
    pathsByClaim.set(claim, (pathsByClaim.get(claim) ?? []).concat(nodePath(volume) ?? []));
  }
  return objectsIn<Persisted<Pod>>(entries, collections.pods).flatMap(({ metadata, spec }) => {
    const paths = (spec.volumes ?? []).flatMap(({ name, ephemeral, persistentVolumeClaim, hostPath }) => {
      const claim = ephemeral === undefined ? persistentVolumeClaim?.claimName : `${metadata.name}-${name}`;
      return (claim === undefined ? hostPath?.path : pathsByClaim.get(`${metadata.namespace}/${claim}`)) ?? [];
    });
    return paths.map((path) => ({ uid: metadata.uid, path }));
  });
}

/** Returns the UIDs of the pods that mount one of the directories, or a part of it. */
export function findPodsUsing(directories: readonly string[], entries: StoreEntries): readonly string[] {
  const mounts = listMountedPaths(entries);
  return mounts
    .filter(({ path }) => directories.some((directory) => isAtOrBelow(path, directory)))
    .map(({ uid }) => uid);
}

/**
 * A provisioner names a directory after the UID of its claim. A volume that was exported from another cluster has such
 * a name too, but is never bound to a claim with that UID.
 */
function provisioningTimeMs({ metadata, spec, status }: PersistentVolume, path: string): number | undefined {
  const isProvisioned =
    metadata.annotations?.[provisionedBy] !== undefined && path.includes(`/pvc-${spec.claimRef?.uid}`);
  return isProvisioned && status?.phase === 'Bound' ? Date.parse(String(metadata.creationTimestamp)) : undefined;
}

export function listVolumeDirectories(entries: StoreEntries): readonly VolumeDirectory[] {
  const mounts = listMountedPaths(entries);
  return objectsIn<PersistentVolume>(entries, collections.volumes).flatMap((volume) => {
    const { spec } = volume;
    const path = nodePath(volume);
    const term = spec.nodeAffinity?.required?.nodeSelectorTerms[0];
    const node = (term?.matchExpressions ?? term?.matchFields)?.[0]?.values?.[0];
    if (path === undefined || node === undefined || !isVolumeDirectory(path)) return [];
    const pods = mounts.filter((mount) => isAtOrBelow(mount.path, path)).map(({ uid }) => uid);
    return [{ node, path, provisionedAtMs: provisioningTimeMs(volume, path), pods }];
  });
}

/** Returns the keys of the ConfigMaps and Secrets that a volume shows. */
function sourceKeys({ configMap, secret, projected }: Volume, namespace: string | undefined): readonly string[] {
  const sources = projected?.sources ?? [{ configMap, secret: secret && { name: secret.secretName } }];
  return sources.flatMap((source) => {
    if (source.configMap !== undefined) return [`${collections.configMaps}${namespace}/${source.configMap.name}`];
    return source.secret === undefined ? [] : [`${collections.secrets}${namespace}/${source.secret.name}`];
  });
}

function pluginName({ configMap, secret }: Volume): string {
  if (configMap !== undefined) return 'configmap';
  return secret === undefined ? 'projected' : 'secret';
}

/** Returns the kubelet's directories of a pod's volumes that show one of these ConfigMaps or Secrets. */
export function directoriesShowing({ metadata, spec }: Pod, keys: ReadonlySet<string>): readonly string[] {
  return (spec.volumes ?? [])
    .filter((volume) => sourceKeys(volume, metadata.namespace).some((key) => keys.has(key)))
    .map((volume) => `${kubeletRoot}/pods/${metadata.uid}/volumes/kubernetes.io~${pluginName(volume)}/${volume.name}`);
}
