import { type FieldError, at } from '../../api/behavior.ts';
import { parsedValue } from '../../api/decode/json-text.ts';
import type { DataLoss } from '../../api/downgrade-error.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { sameJson } from '../../base/same-json.ts';
import { setDefaults, validationForm } from '../objects/write-steps.ts';
import type { ResourceTable, ServedResource } from '../resources/served-resource.ts';
import { heavyLoad, inSlices, pause } from '../responses/slices.ts';
import { keyText } from '../storage/keys.ts';
import { type StorageResource, type Stored, type ObjectKey } from '../storage/storage.ts';

export type ObjectLister = (resource: StorageResource) => Promise<Iterable<Pick<Stored, 'key' | 'object'>>>;

const namedObjectsMax = 20;
const objectsPerSlice = 50;

/** The controller manager publishes this bundle from its CA file, and publishes it again after an upgrade. */
function isRegenerated(object: JsonObject): boolean {
  const signer = at(object, 'spec', 'signerName');
  return object['kind'] === 'ClusterTrustBundle' && signer === 'kubernetes.io/kube-apiserver-serving';
}

/** Returns the object as a server would store it if it were new: with its defaults, and without disabled fields. */
function asCreated(served: ServedResource, object: JsonObject): JsonObject {
  const defaulted = setDefaults(served, object);
  return served.behavior.prepareForCreate?.(defaulted) ?? defaulted;
}

/** Returns the paths of the values that `after` lacks or has changed. */
function changedPaths(before: JsonValue | undefined, after: JsonValue | undefined, path: string): readonly string[] {
  if (before === undefined || before === null || sameJson(before, after)) return [];
  if (isJsonObject(before) && isJsonObject(after))
    return Object.keys(before).flatMap((name) => changedPaths(before[name], after[name], `${path}.${name}`));
  if (Array.isArray(before) && Array.isArray(after))
    return (before as readonly JsonValue[]).flatMap((item, index) =>
      changedPaths(item, (after as readonly JsonValue[])[index], `${path}[${index}]`),
    );
  return [path];
}

async function errorsOf(served: ServedResource, stored: JsonObject): Promise<readonly FieldError[]> {
  const { validate, validateInSteps } = served.behavior;
  const object = validationForm(served, stored);
  if (validateInSteps === undefined) return validate?.(object) ?? [];
  return inSlices(heavyLoad(), validateInSteps(object, undefined, 'object'));
}

/**
 * A field is lost if it does not survive a round trip through the older version. Defaults of the newer version do
 * survive it. Components rewrite the status, so it is not compared. `known` is the object without the fields that
 * the older version does not know.
 */
async function reasonOfLoss(
  object: JsonObject,
  known: JsonObject,
  newer: ServedResource,
  older: ServedResource,
): Promise<string | undefined> {
  if (known === object && newer.behavior === older.behavior) return undefined;
  const [before, downgraded] = [asCreated(newer, object), asCreated(older, known)];
  const after = asCreated(newer, downgraded);
  const fields = Object.keys(before).filter((name) => name !== 'metadata' && name !== 'status');
  const dropped = fields.flatMap((name) => changedPaths(before[name], after[name], name));
  if (dropped.length > 0) return `${dropped.slice(0, 3).join(', ')} would be dropped`;
  const errors = await errorsOf(older, downgraded);
  const existing = new Set(errors.length === 0 ? [] : (await errorsOf(newer, before)).map(({ field }) => field));
  const added = errors.find(({ field }) => !existing.has(field));
  return added === undefined ? undefined : `${added.field} would be invalid: ${added.message.split('\n')[0]}`;
}

function builtInByPrefix(table: ResourceTable): ReadonlyMap<string, ServedResource> {
  const resources = table.all().filter(({ custom, convertible }) => custom === undefined && !convertible);
  return new Map(
    resources.flatMap((served) => (served.storage === undefined ? [] : [[served.storage.prefix, served]])),
  );
}

/** Returns the object without the fields that a version does not know. */
export function withoutUnknownFields({ storedSchema }: ServedResource, object: JsonObject): JsonObject {
  return storedSchema.decode(parsedValue(object)).strict.length === 0 ? object : storedSchema.canonical(object);
}

/** A stored object that a downgrade must change, although no data is lost. */
export interface Cleanup {
  readonly resource: StorageResource;
  readonly key: ObjectKey;
  /** The resource in the older version, to remove unknown fields with. Absent if the object is to be deleted. */
  readonly older?: ServedResource;
}

export interface DowngradePlan {
  readonly loss: DataLoss;
  readonly cleanups: readonly Cleanup[];
}

/**
 * Finds the objects that a server with the `older` table would not serve, would strip of fields, or would reject. It
 * compares the rules of the two versions, so a new Kubernetes version needs no list of its fields here.
 */
export async function planDowngrade(
  newer: ResourceTable,
  older: ResourceTable,
  list: ObjectLister,
): Promise<DowngradePlan> {
  const [olderResources, load] = [builtInByPrefix(older), heavyLoad()];
  const [objects, cleanups]: [string[], Cleanup[]] = [[], []];
  let [count, checked] = [0, 0];
  for (const [prefix, served] of builtInByPrefix(newer)) {
    const [resource, target] = [served.storage, olderResources.get(prefix)];
    if (resource === undefined || served.kind === 'Event') continue;
    for (const { key, object } of await list(resource)) {
      if (++checked % objectsPerSlice === 0) await pause(load);
      if (target === undefined && isRegenerated(object)) {
        cleanups.push({ resource, key });
        continue;
      }
      const known = target === undefined ? object : withoutUnknownFields(target, object);
      if (target !== undefined && known !== object) cleanups.push({ resource, key, older: target });
      const reason =
        target === undefined
          ? `${older.features.version} does not serve this kind`
          : await reasonOfLoss(object, known, served, target);
      if (reason !== undefined && ++count <= namedObjectsMax) objects.push(`${served.kind} ${keyText(key)}: ${reason}`);
    }
  }
  return { loss: { count, objects }, cleanups };
}
