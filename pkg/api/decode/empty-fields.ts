/**
 * Go distinguishes an empty list or map from an absent one, until the object is stored. Decoding drops them, and notes
 * where they were, for the few steps of a write in which upstream sees the difference. Field managers also see
 * null bytes in a map, and in an atomic list a quantity's spelling or a fraction of a second, so those are noted too.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import { at } from '../behavior.ts';
import { withoutPaths } from '../without-paths.ts';

export interface EmptyField {
  readonly path: readonly (string | number)[];
  readonly value: JsonValue;
  /** JSON does not omit it. */
  readonly isShown: boolean;
  /** Field managers see it: it is shown, or part of an atomic list. */
  readonly isTracked: boolean;
}

/** Restoring a field copies its parents, so the number is limited. */
export const emptyFieldsMax = 100;

/**
 * Lists and maps for which validation distinguishes empty from absent, by type. Validation rejects the empty ones, or
 * the kind's defaults drop them, so that none is ever stored.
 */
const meaningfulWhenEmpty: ReadonlyMap<string, string> = new Map([
  ['HPAScalingRules', 'policies'],
  ['IngressSpec', 'rules'],
  ['JSONSchemaProps', 'dependencies'],
  ['PersistentVolumeSpec', 'capacity'],
  ['PodFailurePolicyOnExitCodesRequirement', 'values'],
  ['ServiceCIDRSpec', 'cidrs'],
]);

/** Specs whose selector must match their template's labels, so the labels cannot be empty. */
const selecting: ReadonlySet<string | undefined> = new Set([
  'DaemonSetSpec',
  'DeploymentSpec',
  'ReplicaSetSpec',
  'StatefulSetSpec',
]);

/** Returns the field that decoding keeps when it is empty. `around` lists the structs that contain this one. */
export function keptEmptyMember(structName: string, around: readonly string[]): string | undefined {
  // An inline volume needs no capacity.
  if (around.at(-1) === 'VolumeAttachmentSource') return undefined;
  return structName === 'ObjectMeta' && around.at(-1) === 'PodTemplateSpec' && selecting.has(around.at(-2))
    ? 'labels'
    : meaningfulWhenEmpty.get(structName);
}

/** Restores the fields that have not got a default, and whose parent still exists. */
export function withEmptyFields(object: JsonObject, fields: readonly EmptyField[] = []): JsonObject {
  return fields.reduce((result, { path, value }) => restored(result, path, value) as JsonObject, object);
}

/** A node's `allocatable` gets its default only when it is read back. An autoscaler's are kept only for validation. */
const untrackedWhenEmpty = /^Node\.status\.allocatable$|^HorizontalPodAutoscaler\.spec\.behavior\.\w+\.policies$/;

/** Restores the fields that field managers see. A LimitRange's defaults for containers are never nil upstream. */
export function withTrackedEmptyFields(object: JsonObject, fields: readonly EmptyField[] | undefined): JsonObject {
  const isDefaulted = ({ path }: EmptyField): boolean =>
    String(path.at(-1)).startsWith('default') && at(object, ...path.slice(0, -1), 'type') === 'Container';
  const untracked = (fields ?? []).filter(({ path }) => untrackedWhenEmpty.test([object['kind'], ...path].join('.')));
  return withEmptyFields(
    withoutPaths(
      object,
      untracked.map(({ path }) => path.map(String)),
    ),
    fields?.filter((field) => field.isTracked && !isDefaulted(field)),
  );
}

const inSpecs =
  /\bspec\.resources\.claims$|(^spec|volumeClaimTemplate)\.metadata\.(finalizers|ownerReferences|managedFields)$/
    .source;

/** Upstream's rules compare these with nil, or with the stored value, in which an empty field is nil. */
const checkedWhenEmpty: Readonly<Record<string, RegExp>> = {
  create: new RegExp(`^spec\\.overhead$|${inSpecs}`),
  update: new RegExp(`^(data|binaryData|parameters)$|${inSpecs}`),
  ephemeralcontainers: /^spec\.ephemeralContainers\.\d+\.(ports|resizePolicy|resources\.\w+)$/,
};

/** The root of a CRD's schema, and its metadata, allow only some keywords. */
const checkedKeyword =
  /openAPIV3Schema\.(enum|\w+Of|definitions|patternProperties|[\w-]+-map-keys|properties\.metadata\.(required|x-[\w-]+))$/;
/** Only an int-or-string has types in its `anyOf`, which is compared with an exact pattern. */
const checkedAlternative = /\.anyOf\.[01]\.(required|properties|x-[\w-]+)$/;

/** Restores the fields that validation tells from absent ones. `write` is `create`, `update` or a subresource. */
export function withCheckedEmptyFields(
  object: JsonObject,
  fields: readonly EmptyField[] | undefined,
  write: string,
): JsonObject {
  const isChecked = ({ path, value }: EmptyField): boolean => {
    // Validation takes a null for absent, and would skip its key.
    if (value === null) return false;
    if (path.at(-1) === 'supplementalGroups')
      return /^(create|update)$/.test(write) && at(object, ...path.slice(0, -2), 'os', 'name') === 'windows';
    const text = path.join('.');
    if (checkedAlternative.test(text)) return at(object, ...path.slice(0, -1), 'type') !== undefined;
    return [checkedWhenEmpty[write], checkedKeyword].some((one) => one?.test(text));
  };
  return withEmptyFields(object, fields?.filter(isChecked));
}

function restored(
  parent: JsonValue | undefined,
  [key, ...rest]: EmptyField['path'],
  value: JsonValue,
): JsonValue | undefined {
  if (key === undefined)
    return typeof value === 'string' || (value === null && parent === '') ? value : (parent ?? value);
  if (isJsonObject(parent)) return { ...parent, [key]: restored(at(parent, key), rest, value) };
  return Array.isArray(parent)
    ? (parent as readonly JsonValue[]).map((item, index) =>
        index === key ? (restored(item, rest, value) ?? item) : item,
      )
    : parent;
}
