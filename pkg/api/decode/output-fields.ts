/** Decides which fields of a decoded struct are present, and with which zero values, as Go's JSON encoder does. */
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { type JsonFieldPlan, type JsonPlan, type Scalar, jsonPlanOf } from './json-plan.ts';

/** `write`: absent fields that upstream writes as null are null. `omit`: they are absent. */
export type Nulls = 'omit' | 'write';

/** The fields read of a struct, by their position in the plan. */
export interface StructMembers {
  kind: JsonValue | undefined;
  apiVersion: JsonValue | undefined;
  readonly members: (JsonValue | undefined)[];
}

/** Builds the object in output order, with the fields that upstream adds and without those it leaves out. */
export function emit(
  plan: JsonPlan,
  { kind, apiVersion, members }: StructMembers,
  nulls: Nulls,
  keptEmpty?: string,
): JsonObject {
  const object: Record<string, JsonValue> = {};
  if (kind !== undefined && kind !== '') object['kind'] = kind;
  if (apiVersion !== undefined && apiVersion !== '') object['apiVersion'] = apiVersion;
  const absent = absentMembers(plan, nulls);
  for (const field of plan.fields) {
    const present = members[field.position];
    const value =
      present === undefined
        ? absent[field.position]
        : field.name === keptEmpty
          ? present
          : outputOf(field, present, nulls);
    if (value !== undefined && (value !== null || nulls === 'write')) object[field.name] = value;
  }
  return object;
}

const absentByPlan = {
  omit: new Map<JsonPlan, readonly (JsonValue | undefined)[]>(),
  write: new Map<JsonPlan, readonly (JsonValue | undefined)[]>(),
};

/** Returns the output of each absent field. Cached per plan, because most fields of most objects are absent. */
function absentMembers(plan: JsonPlan, nulls: Nulls): readonly (JsonValue | undefined)[] {
  let absent = absentByPlan[nulls].get(plan);
  if (absent === undefined)
    absentByPlan[nulls].set(plan, (absent = plan.fields.map((field) => outputOf(field, undefined, nulls))));
  return absent;
}

const noMembers: StructMembers = { kind: undefined, apiVersion: undefined, members: [] };

/** Returns the output of a field; undefined when it is left out. */
function outputOf(field: JsonFieldPlan, present: JsonValue | undefined, nulls: Nulls): JsonValue | undefined {
  const { row } = field;
  const always = row.omit === 'never';
  let value = present;
  if (row.default !== undefined && (value === undefined || (row.pointer !== true && isZeroScalar(value))))
    value = row.default;
  if (field.shape !== 'single' || field.scalar === 'bytes') {
    const empty = value === undefined || value === '' || hasNoItems(value);
    // Stored objects do not distinguish empty from absent, so upstream writes null for both. Bytes are the exception.
    if (!empty || (always && value === '')) return value;
    return always ? (nulls === 'write' ? null : (value ?? null)) : undefined;
  }
  if (row.pointer === true) return value ?? (always ? null : undefined);
  if (field.scalar !== undefined) {
    const own = value ?? zeroOf(field.scalar);
    return always || !isZeroScalar(own) ? own : undefined;
  }
  if (row.omit === 'zero' && value === undefined) return undefined;
  return value ?? zeroItem(field, nulls);
}

export function hasNoItems(value: JsonValue | undefined): boolean {
  return (
    typeof value === 'object' && value !== null && (Array.isArray(value) ? value : Object.keys(value)).length === 0
  );
}

function isZeroScalar(value: JsonValue): boolean {
  return value === '' || value === 0 || value === false;
}

function zeroOf(scalar: Scalar): JsonValue {
  return scalar === 'string' || scalar === 'bytes' ? '' : scalar === 'bool' ? false : 0;
}

/** Returns the output of an absent item: a null in a list, or an absent struct. */
export function zeroItem(field: JsonFieldPlan, nulls: Nulls): JsonValue {
  if (field.scalar !== undefined) return zeroOf(field.scalar);
  switch (field.form) {
    case undefined:
      return emit(jsonPlanOf(field.row.type), noMembers, nulls);
    case 'quantity':
      return '0';
    case 'int-or-string':
      return 0;
    case 'duration':
      return '0s';
    default:
      return null;
  }
}
