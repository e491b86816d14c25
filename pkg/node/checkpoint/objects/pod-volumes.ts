/** Finds the directories that the volumes of pods have on their nodes. */
import { posix } from 'node:path';
import type { Persisted } from '../../../client/resource.ts';
import type { PersistentVolume, Pod, Volume } from '../../../generated/types/core-v1.ts';
import { kubeletRoot } from '../../saved/volume-paths.ts';
import { isAtOrBelow } from '../../../cluster/model/config/cluster-settings.ts';
import { collections, objectsIn, type StoreEntries } from '../../../cluster/checkpoint/stored/object-store.ts';

export function normalizedPath(file: string): string {
  return posix.resolve('/', file);
}

export function nodePath({ spec }: PersistentVolume): string | undefined {
  const file = spec.local?.path ?? spec.hostPath?.path;
  return file === undefined ? undefined : normalizedPath(file);
}

/** Returns NAMESPACE/NAME of the volume's claim. */
export function claimKey({ spec }: PersistentVolume): string {
  return `${spec.claimRef?.namespace}/${spec.claimRef?.name}`;
}

export function claimKeys({ metadata, spec }: Pod): readonly string[] {
  return (spec.volumes ?? []).flatMap(({ name, ephemeral, persistentVolumeClaim }) => {
    const claim = ephemeral === undefined ? persistentVolumeClaim?.claimName : `${metadata.name}-${name}`;
    return claim === undefined ? [] : [`${metadata.namespace}/${claim}`];
  });
}

/** Returns the paths of the nodes that pods mount, through a claim or as a hostPath volume. */
export function listMountedPaths(entries: StoreEntries): readonly { readonly uid: string; readonly path: string }[] {
  const pathsByClaim = new Map<string, readonly string[]>();
  for (const volume of objectsIn<PersistentVolume>(entries, collections.volumes)) {
    const claim = claimKey(volume);
    pathsByClaim.set(claim, (pathsByClaim.get(claim) ?? []).concat(nodePath(volume) ?? []));
  }
  return objectsIn<Persisted<Pod>>(entries, collections.pods).flatMap((pod) => {
    const hostPaths = (pod.spec.volumes ?? []).flatMap(({ hostPath }) => hostPath?.path ?? []).map(normalizedPath);
    const paths = [...claimKeys(pod).flatMap((claim) => pathsByClaim.get(claim) ?? []), ...hostPaths];
    return paths.map((path) => ({ uid: pod.metadata.uid, path }));
  });
}

/** Returns the UIDs of the pods that mount one of the directories, or a part of it. */
export function findPodsUsing(directories: readonly string[], entries: StoreEntries): readonly string[] {
  const mounts = listMountedPaths(entries);
  return mounts
    .filter(({ path }) => directories.some((directory) => isAtOrBelow(path, directory)))
    .map(({ uid }) => uid);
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
