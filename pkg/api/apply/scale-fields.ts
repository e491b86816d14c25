/**
 * Translates managed fields between a workload and its Scale. A Scale has one field to own, .spec.replicas, which every
 * built-in workload has at the same path; the manager of the Scale's field owns the workload's.
 */
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { difference, fieldSetOf, hasPath, hasNoFields } from './field-set.ts';
import type { FieldsFormat } from './fields-v1.ts';
import { decodeManagers, encodeManagers, managerId, type ManagerName, type Ownership } from './managers.ts';
import type { ManagedFields } from './field-manager.ts';

const scaleVersion = 'autoscaling/v1';
const usualPath = ['f:spec', 'f:replicas'];
const replicas = fieldSetOf(usualPath);

/** Changes the version of an updater, which is the workload's in one object and the Scale's in the other. */
function inVersion(name: ManagerName, apiVersion: string): ManagerName {
  return name.operation === 'Update' ? { ...name, apiVersion } : name;
}

/**
 * Returns the managed fields of the Scale. `replicasPath` is the path of the workload's replicas; custom kinds may have
 * another one.
 */
export function scaleFieldsOf(
  parent: JsonValue | undefined,
  replicasPath: readonly string[] = usualPath,
): ManagedFields {
  const shown = new Map<string, Ownership>();
  for (const owner of (decodeManagers(parent) ?? new Map<string, Ownership>()).values()) {
    if (!hasPath(owner.fields, replicasPath)) continue;
    const name = inVersion(owner.name, scaleVersion);
    shown.set(managerId(name), { name, apiVersion: scaleVersion, fields: replicas, time: owner.time });
  }
  return encodeManagers(shown);
}

/**
 * Returns the workload's managed fields after a write of its Scale, whose managed fields are `scale` now. Managers are
 * matched by id. The id of an updater includes its version, so an updater of the workload that still owns the replicas
 * gets a separate entry for them, without a time.
 */
export function parentFieldsOf(
  parent: JsonValue | undefined,
  scale: readonly JsonObject[] | undefined,
  apiVersion: string,
  replicasPath: readonly string[] = usualPath,
  format?: FieldsFormat,
): ManagedFields {
  const own = fieldSetOf(replicasPath);
  const before = decodeManagers(parent) ?? new Map<string, Ownership>();
  const owners = new Map(decodeManagers(scale));
  const next = new Map<string, Ownership>();
  for (const [id, owner] of before) {
    if (!hasPath(owner.fields, replicasPath) || owners.delete(id)) {
      next.set(id, owner);
      continue;
    }
    const fields = difference(owner.fields, own);
    if (!hasNoFields(fields)) next.set(id, { ...owner, fields });
  }
  for (const [id, { name, fields }] of owners) {
    if (hasPath(fields, usualPath)) next.set(id, { name, apiVersion, fields: own, time: before.get(id)?.time });
  }
  return encodeManagers(next, format);
}
