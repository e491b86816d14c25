/**
 * Records the Kubernetes version of the stored objects under a key that the API does not serve. Data of 1.36 has no
 * record, so it stays identical to upstream's.
 */
import type { JsonObject } from '../../base/json.ts';
import { findKubernetesVersion, unrecordedVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { OptionError } from '../../base/option-error.ts';
import { storeKey } from './keys.ts';
import type { MemorySnapshot } from './memory-storage.ts';
import type { ObjectKey, StorageResource } from './storage.ts';

export const dataVersionResource: StorageResource = {
  name: 'dataversions.coxswain.io',
  prefix: '/registry/coxswain.io/dataversions',
  group: 'coxswain.io',
  kind: 'DataVersion',
  namespaced: false,
  storageVersion: 'coxswain.io/v1',
};

export const dataVersionKey: ObjectKey = { namespace: '', name: 'kubernetes' };

/** Returns undefined for the version that has no record. */
export function dataVersionRecord(version: KubernetesVersion): JsonObject | undefined {
  if (version === unrecordedVersion) return undefined;
  const { storageVersion: apiVersion, kind } = dataVersionResource;
  return { kind, apiVersion, metadata: { name: dataVersionKey.name }, version };
}

export function isDataVersionRecord({ apiVersion, kind }: JsonObject): boolean {
  return kind === dataVersionResource.kind && apiVersion === dataVersionResource.storageVersion;
}

/** Throws OptionError for a version that this release does not support. */
export function versionOfRecord(record: JsonObject | undefined): KubernetesVersion {
  if (record === undefined) return unrecordedVersion;
  const text = String(record['version']);
  const version = findKubernetesVersion(text);
  if (version !== undefined) return version;
  throw new OptionError(`the data is from Kubernetes ${text}, which this release does not support; update Coxswain`);
}

const recordKey = storeKey(dataVersionResource, dataVersionKey);

export function versionOfSnapshot(snapshot: MemorySnapshot): KubernetesVersion {
  return versionOfRecord(snapshot.get(dataVersionResource.prefix)?.items.get(recordKey)?.object);
}

/** Returns a copy of the snapshot that records this version. The objects are not checked or converted. */
export function withDataVersion(snapshot: MemorySnapshot, version: KubernetesVersion): MemorySnapshot {
  const [copy, object] = [new Map(snapshot), dataVersionRecord(version)];
  const resource = dataVersionResource;
  if (object === undefined) copy.delete(resource.prefix);
  else copy.set(resource.prefix, { resource, items: new Map([[recordKey, { key: dataVersionKey, object }]]) });
  return copy;
}
