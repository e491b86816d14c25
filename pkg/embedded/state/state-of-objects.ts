import { randomUUID } from 'node:crypto';
import { parsedValue } from '../../api/decode/json-text.ts';
import { definitionOf } from '../../api/kinds/apiextensions/definition.ts';
import { splitApiVersion } from '../../api/meta/accessors.ts';
import { formatTime } from '../../api/meta/time.ts';
import { setDefaults } from '../../apiserver/objects/write-steps.ts';
import { toStored } from '../../apiserver/resources/conversion.ts';
import type { ResourceTable } from '../../apiserver/resources/served-resource.ts';
import { storedAt } from '../../apiserver/contracts/stored-resources.ts';
import type { StorageResource } from '../../apiserver/storage/storage.ts';
import { errorMessage } from '../../base/errors.ts';
import { isJsonObject, type JsonObject } from '../../base/json.ts';
import { builtInResources, customResource, StateBuilder, type SavedState } from './saved-state.ts';

const definitionKind = 'CustomResourceDefinition';

const nameOf = ({ kind, metadata }: JsonObject): string => {
  const { namespace = '', name = '' } = isJsonObject(metadata) ? metadata : {};
  return `${String(kind ?? 'an object without a kind')} ${namespace === '' ? '' : `${String(namespace)}/`}${String(name)}`;
};

interface Target {
  readonly resource: StorageResource;
  readonly object: JsonObject;
}

/** Finds where objects belong, and brings them into the stored form. */
class Placement {
  readonly #table: ResourceTable = builtInResources();
  readonly #custom = new Map<string, { readonly resource: StorageResource; readonly converts: boolean }>();
  readonly #hasOthers: boolean;
  constructor(hasOthers: boolean) {
    this.#hasOthers = hasOthers;
  }

  /** Throws with the reason when this server cannot have the object. */
  place(object: JsonObject): Target {
    const { kind, apiVersion = '' } = object;
    const served = this.#table
      .ofVersion(String(apiVersion))
      ?.find((row) => row.kind === kind && row.storage !== undefined);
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
    // Of several definitions that request one kind, only one is accepted. Without a status, it will be the first.
    if (this.#custom.has(key) && accepted.kind === '') return;
    this.#custom.set(key, {
      resource,
      converts: conversion?.['strategy'] === 'Webhook',
    });
  }

  #placeCustom(object: JsonObject): Target {
    const { kind, apiVersion = '' } = object;
    const found = this.#custom.get(`${splitApiVersion(String(apiVersion)).group}/${String(kind)}`);
    if (found === undefined)
      throw new Error(`there is no ${definitionKind} of ${String(apiVersion)} ${String(kind)} here`);
    const { resource, converts } = found;
    // As the store has it: the API server converts it when somebody reads it.
    if (this.#hasOthers) return { resource, object };
    if (converts && apiVersion !== resource.storageVersion)
      throw new Error(`it is stored as ${resource.storageVersion}, and only a webhook converts it`);
    return { resource, object: { ...object, apiVersion: resource.storageVersion } };
  }
}

/**
 * Brings objects as a server gives them into the form in which they are stored. They keep their uids, times and statuses.
 * `nowMs` is for objects that have no time of their own. Webhooks and APIServices are left out unless `hasOthers`: their
 * servers run here, too, and convert custom objects of any version.
 */
export function stateOfObjects(objects: readonly JsonObject[], nowMs: number, hasOthers = false): SavedState {
  const builder = new StateBuilder(hasOthers);
  const placement = new Placement(hasOthers);
  const now = formatTime(nowMs);
  const add = (given: JsonObject): void => {
    try {
      const { resource, object } = placement.place(given);
      const metadata = isJsonObject(object['metadata']) ? object['metadata'] : {};
      const { name, namespace = 'default', ...rest } = metadata;
      if (typeof name !== 'string' || name === '') throw new Error('it has no name');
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
  // A file with some pods has no namespaces, and nothing can be created where there is none.
  const namespaces = storedAt('', 'namespaces');
  for (const name of builder.namespaces())
    if (name !== '' && !builder.has(namespaces, { namespace: '', name }))
      add({ apiVersion: 'v1', kind: 'Namespace', metadata: { name }, status: { phase: 'Active' } });
  return builder.build();
}
