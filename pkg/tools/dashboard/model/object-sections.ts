import { yamlText } from '../../../api/yaml/yaml-text.ts';
import { isJsonObject, type JsonObject, type JsonValue } from '../../../base/json.ts';
import type { ApiObject } from '../../../client/resource.ts';
import { conditionsOf } from '../../diagnosis/model/conditions.ts';
import type { ObjectId } from '../../history/change.ts';
import type { ClusterState } from '../../history/cluster-state.ts';

/** A top-level field of an object. */
export interface Section {
  readonly name: string;
  readonly yaml: string;
  /** The number of lines that `yaml` leaves out. */
  readonly omitted: number;
}

const linesMax = 40;
const lineLengthMax = 300;

/** These are shown elsewhere. Of the data fields, which may be confidential, only the keys are shown. */
const otherFields = /^(?:apiVersion|kind|metadata|data|stringData|binaryData)$/;

const isEmpty = (value: JsonValue | undefined): boolean =>
  value === undefined || value === null || (typeof value === 'object' && Object.keys(value).length === 0);

/** Removes the fields at the given paths, and the maps that this empties. */
function without(value: JsonValue | undefined, path: string, paths: ReadonlySet<string>): JsonValue | undefined {
  if (paths.has(path)) return undefined;
  if (![...paths].some((one) => one.startsWith(path))) return value;
  if (Array.isArray(value))
    return (value as readonly JsonValue[]).map((item, index) => without(item, `${path}[${index}]`, paths) ?? {});
  if (!isJsonObject(value) || isEmpty(value)) return value;
  const entries = Object.entries(value)
    .map(([key, item]) => [key, without(item, `${path}.${key}`, paths)] as const)
    .filter(([, item]) => item !== undefined);
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Returns an object's maps and lists as YAML, starting with the status. Conditions are left out. */
export function sectionsOf(object: ApiObject): readonly Section[] {
  const conditionPaths = new Set(conditionsOf(object).map(({ path }) => path));
  return Object.entries({ ...object } as JsonObject)
    .filter(([name, value]) => !otherFields.test(name) && typeof value === 'object')
    .sort(([a], [b]) => Number(b === 'status') - Number(a === 'status'))
    .flatMap(([name, value]) => {
      const shown = without(value, name, conditionPaths);
      if (isEmpty(shown)) return [];
      const lines = yamlText(shown ?? null)
        .trimEnd()
        .split('\n');
      const yaml = lines
        .slice(0, linesMax)
        .map((line) => (line.length > lineLengthMax ? `${line.slice(0, lineLengthMax)}…` : line))
        .join('\n');
      return { name, yaml, omitted: Math.max(0, lines.length - linesMax) };
    });
}

/** Returns the top-level fields that hold a single value, such as a Secret's type. */
export const scalarsOf = (object: ApiObject): readonly (readonly [name: string, value: string])[] =>
  Object.entries({ ...object } as JsonObject).flatMap(([name, value]) =>
    otherFields.test(name) || typeof value === 'object' ? [] : [[name, String(value)] as const],
  );

/** Returns the objects that name this one as an owner. */
export const dependentsOf = (
  { metadata: { uid } }: ApiObject,
  cluster: ClusterState,
): readonly (readonly [ObjectId, ApiObject])[] =>
  [...cluster].filter(([, { metadata }]) => metadata.ownerReferences?.some((owner) => owner.uid === uid));
