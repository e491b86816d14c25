import { oldestKubernetesVersion, type KubernetesVersion } from '../../base/kubernetes-version.ts';
import { rowsIn } from '../../generated/versioned-schema.ts';
import { kinds } from '../../generated/schema.ts';
import type { KindRow } from '../../generated/schema-types.ts';
import type { StorageResource } from '../storage/storage.ts';
import { must } from '../../base/assert.ts';

/** Returns the name of a resource in messages: pods, deployments.apps. */
export function qualifiedResource(group: string, resource: string): string {
  return group === '' ? resource : `${resource}.${group}`;
}

/** Returns the apiVersion: v1, apps/v1. */
export function groupVersion(group: string, version: string): string {
  return group === '' ? version : `${group}/${version}`;
}

const storageResources = new Map<string, StorageResource>();

/**
 * Returns the apiVersion in which objects are stored. CustomResourceDefinitions are stored as v1; upstream still writes
 * v1beta1, which can be read but has another shape (see storage/definition-v1.ts).
 */
function storedVersion(row: KindRow): string {
  if (row.plural === 'customresourcedefinitions') return groupVersion(row.group, 'v1');
  const [group, version] = row.storageGroupVersion ?? [row.group, row.storageVersion ?? row.version];
  return groupVersion(group ?? row.group, version ?? row.version);
}

/**
 * Returns the storage location of a resource, which all its versions share. Undefined for resources that are not stored
 * (the *reviews). Only `storageVersion` depends on the Kubernetes version, and only writers need it.
 */
export function storageResource(
  group: string,
  resource: string,
  version: KubernetesVersion,
): StorageResource | undefined {
  const key = `${version} ${group}/${resource}`;
  const known = storageResources.get(key);
  if (known !== undefined) return known;
  const rows = kinds.filter((row) => row.group === group && row.plural === resource && row.etcdPrefix !== undefined);
  const row = rowsIn(rows, version)[0] ?? rows[0];
  if (row?.etcdPrefix === undefined) return undefined;
  const made: StorageResource = {
    name: qualifiedResource(group, resource),
    prefix: row.etcdPrefix,
    group,
    kind: row.kind,
    namespaced: row.namespaced === true,
    storageVersion: storedVersion(row),
  };
  storageResources.set(key, made);
  return made;
}

/** Like `storageResource`, for readers, and for resources whose storage version is the same in every version. */
export function storageLocation(group: string, plural: string): StorageResource | undefined {
  return storageResource(group, plural, oldestKubernetesVersion);
}

/** Like `storageLocation`, for a resource that is known to be stored. */
export function storedAt(group: string, plural: string): StorageResource {
  return must(storageLocation(group, plural), `${qualifiedResource(group, plural)} is not a stored resource`);
}
