/** The fields of a custom object that /scale reads and writes, by the simple paths of its CRD. */
import { isJsonNumber, isJsonObject, type JsonObject, type JsonValue } from '../../base/json.ts';
import type { FieldError } from '../behavior.ts';
import { invalid } from '../field-errors.ts';
import { goText } from '../patch/element-order.ts';

export interface ScalePaths {
  readonly specReplicasPath: string;
  readonly statusReplicasPath: string;
  readonly labelSelectorPath?: string;
}

const replicasMax = 2_147_483_647;

export function stepsOf(path: string): readonly string[] {
  return path.replace(/^\./, '').split('.');
}

export function valueAt(object: JsonValue, path: string): JsonValue | undefined {
  let value: JsonValue | undefined = object;
  for (const step of stepsOf(path)) {
    if (!isJsonObject(value) || !Object.hasOwn(value, step)) return undefined;
    value = value[step];
  }
  return value;
}

/** Returns the object with a value set at the path. Absent maps on the path are created. */
export function withValueAt(object: JsonObject, path: string, value: JsonValue): JsonObject {
  const [step = '', ...rest] = stepsOf(path);
  const member = Object.hasOwn(object, step) ? object[step] : undefined;
  const next = rest.length === 0 ? value : withValueAt(isJsonObject(member) ? member : {}, rest.join('.'), value);
  return Object.fromEntries([...Object.entries(object).filter(([key]) => key !== step), [step, next]]);
}

/** Returns errors in the fields that /scale reads. For an update of the status, spec replicas are not checked. */
export function scaleErrors(
  object: JsonObject,
  paths: ScalePaths | undefined,
  ofStatus = false,
): readonly FieldError[] {
  if (paths === undefined) return [];
  const { specReplicasPath, statusReplicasPath, labelSelectorPath } = paths;
  return [
    ...(ofStatus ? [] : replicaErrors(object, specReplicasPath)),
    ...replicaErrors(object, statusReplicasPath),
    ...(labelSelectorPath === undefined ? [] : accessErrors(object, labelSelectorPath, 'string', '')),
  ];
}

function replicaErrors(object: JsonObject, path: string): readonly FieldError[] {
  const wrong = accessErrors(object, path, 'int64', 0);
  const value = valueAt(object, path);
  if (wrong.length > 0 || !isJsonNumber(value)) return wrong;
  if (value < 0) return [invalid(path, value, 'should be a non-negative integer')];
  return value > replicasMax ? [invalid(path, value, `should be less than or equal to ${String(replicasMax)}`)] : [];
}

/** Returns an error when the value has another type, or when a parent of it is no map. The message shows `shown`. */
function accessErrors(
  object: JsonObject,
  path: string,
  wanted: 'int64' | 'string',
  shown: JsonValue,
): readonly FieldError[] {
  const steps = stepsOf(path);
  const rejected = (count: number, value: JsonValue, expected: string): readonly FieldError[] => [
    invalid(
      path,
      shown,
      `.${steps.slice(0, count).join('.')} accessor error: ${goText(value)} is of the type ${goType(value)}, expected ${expected}`,
    ),
  ];
  let value: JsonValue = object;
  for (const [index, step] of steps.entries()) {
    if (value === null) return [];
    if (!isJsonObject(value)) return rejected(index + 1, value, 'map[string]interface{}');
    if (!Object.hasOwn(value, step) || value[step] === undefined) return [];
    value = value[step];
  }
  return goType(value) === wanted ? [] : rejected(steps.length, value, wanted);
}

function goType(value: JsonValue): string {
  if (value === null) return '<nil>';
  if (Array.isArray(value)) return '[]interface {}';
  if (typeof value === 'object') return 'map[string]interface {}';
  if (typeof value === 'number') return Number.isSafeInteger(value) ? 'int64' : 'float64';
  if (typeof value === 'bigint') return 'int64';
  return typeof value === 'boolean' ? 'bool' : 'string';
}
