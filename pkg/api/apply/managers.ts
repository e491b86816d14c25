/**
 * metadata.managedFields as a map from manager to fields. A manager is one name, operation, subresource and, for
 * updates, version, so a client that both applies and updates is two managers.
 */
import { BoundedCache } from '../../base/collections/bounded-cache.ts';
import { isJsonObject, type JsonObject, type JsonValue, textOrEmpty } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { parseTime } from '../meta/time.ts';
import { hasNoFields, union, type FieldSet } from './field-set.ts';
import { formatFields, parseFields, type FieldsFormat } from './fields-v1.ts';
import { spend } from '../../base/work.ts';

export type ManagerOperation = 'Apply' | 'Update';

export interface ManagerName {
  readonly manager: string;
  readonly operation: ManagerOperation;
  /** The version in which an update was made; '' for Apply. */
  readonly apiVersion: string;
  readonly subresource: string;
}

export interface Ownership {
  readonly name: ManagerName;
  /** The API version that the paths belong to. */
  readonly apiVersion: string;
  readonly fields: FieldSet;
  /** The time of the last write that changed something; absent when an apply changed nothing. */
  readonly time: string | undefined;
  /** The JSON that `fields` were read from. It is written again while `fields` is still the same set. */
  readonly stored?: { readonly fields: FieldSet; readonly fieldsV1: JsonObject };
}

/** Keyed by managerId. */
export type Managers = ReadonlyMap<string, Ownership>;

/** When more managers than this have updated the object, the oldest are merged into one entry. */
export const updateManagersMax = 10;
const pooledManager = 'ancient-changes';

/** A cluster has few distinct managers, and each write needs several IDs. */
const ids = new BoundedCache<string, string>(1000);

/** Returns the key of a manager. Sorting by it gives upstream's order in conflict messages. */
export function managerId({ manager, operation, apiVersion, subresource }: ManagerName): string {
  const name = `${apiVersion.length} ${subresource.length} ${operation}${apiVersion}${subresource}${manager}`;
  let id = ids.get(name);
  if (id === undefined)
    ids.set(
      name,
      (id = jsonText({
        ...(manager === '' ? {} : { manager }),
        operation,
        ...(apiVersion === '' ? {} : { apiVersion }),
        ...(subresource === '' ? {} : { subresource }),
      })),
    );
  return id;
}

/** Returns undefined when the entries are not valid managed fields. */
export function decodeManagers(entries: JsonValue | undefined): Managers | undefined {
  const managers = new Map<string, Ownership>();
  if (!Array.isArray(entries)) return managers;
  for (const entry of entries as readonly JsonValue[]) {
    if (!isJsonObject(entry)) return undefined;
    spend(100);
    const { operation, apiVersion, fieldsType, fieldsV1 } = entry;
    if (
      (operation !== 'Apply' && operation !== 'Update') ||
      typeof apiVersion !== 'string' ||
      apiVersion === '' ||
      fieldsType !== 'FieldsV1'
    )
      return undefined;
    const name = {
      manager: textOrEmpty(entry['manager']),
      operation,
      apiVersion: operation === 'Apply' ? '' : apiVersion,
      subresource: textOrEmpty(entry['subresource']),
    } as const;
    const time = textOrEmpty(entry['time']);
    const owned = fieldsV1 ?? {};
    if (!isJsonObject(owned)) return undefined;
    const fields = parseFields(owned);
    if (fields === undefined) return undefined;
    managers.set(managerId(name), {
      name,
      apiVersion,
      fields,
      time: time === '' ? undefined : time,
      stored: { fields, fieldsV1: owned },
    });
  }
  return managers;
}

/** Returns undefined when there are no managers, so that the field is left out. */
export function encodeManagers(managers: Managers, format?: FieldsFormat): readonly JsonObject[] | undefined {
  if (managers.size === 0) return undefined;
  return [...managers.values()].sort(compareOwnerships).map(({ name, apiVersion, fields, time, stored }) => ({
    ...(name.manager === '' ? {} : { manager: name.manager }),
    operation: name.operation,
    apiVersion,
    ...(time === undefined ? {} : { time }),
    fieldsType: 'FieldsV1',
    fieldsV1: stored?.fields === fields ? stored.fieldsV1 : formatFields(fields, format),
    ...(name.subresource === '' ? {} : { subresource: name.subresource }),
  }));
}

function seconds(time: string | undefined): number {
  return Math.floor((parseTime(time) ?? 0) / 1000);
}

function compareTexts(a: string, b: string): number {
  return a < b ? -1 : a > b ? 1 : 0;
}

/** Sorts applies before updates, then the oldest first. */
function compareOwnerships(a: Ownership, b: Ownership): number {
  return (
    compareTexts(a.name.operation, b.name.operation) ||
    seconds(a.time) - seconds(b.time) ||
    compareTexts(a.name.manager, b.name.manager) ||
    compareTexts(a.apiVersion, b.apiVersion) ||
    compareTexts(a.name.subresource, b.name.subresource)
  );
}

/** Removes managers that own no fields. */
export function withoutEmptyManagers(managers: Managers): Managers {
  const empty = [...managers].filter(([, { fields }]) => hasNoFields(fields));
  return empty.length === 0 ? managers : new Map([...managers].filter(([, { fields }]) => !hasNoFields(fields)));
}

/** Merges the oldest updaters of each version into one entry, until updateManagersMax are left. */
export function poolUpdaters(managers: Managers): Managers {
  const updaters = [...managers].filter(([, { name }]) => name.operation === 'Update');
  let count = updaters.length;
  if (count <= updateManagersMax) return managers;
  updaters.sort(([idA, a], [idB, b]) => seconds(a.time) - seconds(b.time) || compareTexts(idA, idB));
  const pooled = new Map(managers);
  const firstOfVersion = new Map<string, string>();
  for (const [id, owner] of updaters) {
    if (count <= updateManagersMax) break;
    const first = firstOfVersion.get(owner.apiVersion);
    if (first === undefined) {
      firstOfVersion.set(owner.apiVersion, id);
      continue;
    }
    const name: ManagerName = {
      manager: pooledManager,
      operation: 'Update',
      apiVersion: owner.apiVersion,
      subresource: '',
    };
    const poolId = managerId(name);
    const pool = pooled.get(poolId) ?? pooled.get(first);
    if (!pooled.has(poolId)) pooled.delete(first);
    pooled.delete(id);
    pooled.set(poolId, {
      name,
      apiVersion: owner.apiVersion,
      fields: union(owner.fields, pool?.fields ?? owner.fields),
      time: owner.time,
    });
    count--;
  }
  return pooled;
}
