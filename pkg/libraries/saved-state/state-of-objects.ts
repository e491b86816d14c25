import { randomUUID } from 'node:crypto';
import { parsedValue } from '../../api/decode/json-text.ts';
import type { Features } from '../../api/features/features.ts';
import { definitionOf } from '../../api/kinds/apiextensions/definition.ts';
import { splitApiVersion } from '../../api/meta/accessors.ts';
import { formatTime } from '../../api/meta/time.ts';
import { setDefaults } from '../../apiserver/objects/write-steps.ts';
import { toStored } from '../../apiserver/resources/conversion.ts';
import type { ResourceTable, ServedResource } from '../../apiserver/resources/served-resource.ts';
import { storedAt } from '../../apiserver/contracts/stored-resources.ts';
import { isDataVersionRecord, versionOfRecord } from '../../apiserver/storage/data-version.ts';
import type { StorageResource } from '../../apiserver/storage/storage.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { builtInResources, customResource, StateBuilder, type SavedState, featuresForReading } from './saved-state.ts';

const definitionKind = 'CustomResourceDefinition';

const nameOf = ({ kind, metadata }: JsonObject): string => {
  const { namespace = '', name = '' } = isJsonObject(metadata) ? metadata : {};
  return `${String(kind ?? 'an object without a kind')} ${namespace === '' ? '' : `${String(namespace)}/`}${String(name)}`;
};

interface Target {
  readonly resource: StorageResource;
  readonly object: JsonObject;
}

/** Finds the storage resource of an object and converts the object to its storage version. */
class Placement {
  readonly #table: ResourceTable;
  readonly #features: Features;
  readonly #custom = new Map<string, { readonly resource: StorageResource; readonly converts: boolean }>();
  readonly #keepsExtensions: boolean;
  #optionalApis: ResourceTable | undefined;
  constructor(keepsExtensions: boolean, features: Features) {
    this.#table = builtInResources(features, keepsExtensions);
    this.#features = features;
    this.#keepsExtensions = keepsExtensions;
  }

  /** Also finds a served kind by its storage version, which may be a beta API that is off by default. */
  #findBuiltIn(apiVersion: string, kind: string): ServedResource | undefined {
    const findIn = (table: ResourceTable): ServedResource | undefined =>
      table.ofVersion(apiVersion)?.find((row) => row.kind === kind && row.storage !== undefined);
    const isStoredSo = (): boolean =>
      this.#table.all().some((row) => row.kind === kind && row.storage?.storageVersion === apiVersion);
    return (
      findIn(this.#table) ??
      (this.#table.hasGroup(splitApiVersion(apiVersion).group) && isStoredSo()
        ? findIn((this.#optionalApis ??= builtInResources(this.#features, true)))
        : undefined)
    );
  }

  /** Throws if this API server cannot store the object. */
  place(object: JsonObject): Target {
    const { kind, apiVersion = '' } = object;
    const served = this.#findBuiltIn(String(apiVersion), String(kind));
    if (served?.storage === undefined) return this.#placeCustom(object);
    const decoded = served.schema.decode(parsedValue(object)).object;
    const stored = setDefaults(
      served,
      toStored(served, { ...decoded, kind: served.kind, apiVersion: served.apiVersion }),
    );
    if (kind === definitionKind) this.#define(stored);
    return { resource: served.storage, object: stored };
  }

  #define(object: JsonObject): void {
    const resource = customResource(object);
    const { conversion, accepted } = definitionOf(object);
    const key = `${resource.group}/${resource.kind}`;
    // If several CRDs request the same kind, only one is accepted. Without a status, that is the first.
    if (this.#custom.has(key) && accepted.kind === '') return;
    this.#custom.set(key, {
      resource,
      converts: conversion?.['strategy'] === 'Webhook',
    });
  }

  #placeCustom(object: JsonObject): Target {
    const { kind, apiVersion = '' } = object;
    const found = this.#custom.get(`${splitApiVersion(String(apiVersion)).group}/${String(kind)}`);
    if (found === undefined) throw new Error(`no ${definitionKind} found for ${String(apiVersion)} ${String(kind)}`);
    const { resource, converts } = found;
    // Keep the version as it is. The API server converts the object on read.
    if (this.#keepsExtensions) return { resource, object };
    if (converts && apiVersion !== resource.storageVersion)
      throw new Error(`converting it to the storage version ${resource.storageVersion} requires a webhook`);
    return { resource, object: { ...object, apiVersion: resource.storageVersion } };
  }
}

/**
 * Builds a state from API objects, keeping their UIDs, timestamps and status. `nowMs` is the default creation time.
 * Webhooks and APIServices are skipped unless `keepsExtensions` says that their servers run here too; custom resources
 * are then kept in any version, and so are the objects of APIs that are off by default. `features` are those of the
 * control plane that will serve the objects.
 */
export function stateOfObjects(
  items: readonly JsonObject[],
  nowMs: number,
  keepsExtensions = false,
  features?: Features,
): SavedState {
  const version = versionOfRecord(items.find(isDataVersionRecord));
  const objects = items.filter((item) => !isDataVersionRecord(item));
  const builder = new StateBuilder(keepsExtensions);
  const placement = new Placement(keepsExtensions, featuresForReading(version, features));
  const now = formatTime(nowMs);
  const add = (given: JsonObject): void => {
    try {
      const { resource, object } = placement.place(given);
      const metadata = isJsonObject(object['metadata']) ? object['metadata'] : {};
      const { name, namespace = 'default', ...rest } = metadata;
      if (typeof name !== 'string' || name === '') throw new Error('metadata.name is missing');
      const place = resource.namespaced ? { namespace: String(namespace) } : {};
      const key = { namespace: '', ...place, name };
      const own = { name, ...place, uid: randomUUID(), creationTimestamp: now, ...rest };
      builder.add(resource, key, { ...object, metadata: own });
    } catch (err) {
      builder.leaveOut(nameOf(given), errorMessage(err));
    }
  };
  for (const object of objects) if (object['kind'] === definitionKind) add(object);
  for (const object of objects) if (object['kind'] !== definitionKind) add(object);
  // Add missing namespaces. A list of pods has none, and new objects can be created only in a namespace that exists.
  const namespaces = storedAt('', 'namespaces');
  for (const name of builder.namespaces())
    if (name !== '' && !builder.has(namespaces, { namespace: '', name }))
      add({ apiVersion: 'v1', kind: 'Namespace', metadata: { name }, status: { phase: 'Active' } });
  return builder.build(version);
}
