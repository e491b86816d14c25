/**
 * Validation of two node annotations that later became fields. They have no effect, but upstream still validates them.
 */
import { isJsonObject, type JsonObject, type JsonValue } from '../../../base/json.ts';
import type { Taint } from '../../../generated/types/core-v1.ts';
import { at, type FieldError } from '../../behavior.ts';
import { DecodeError } from '../../decode/errors.ts';
import { parseJson, plainValue } from '../../decode/json-text.ts';
import { jsonKind } from '../../decode/scalars.ts';
import { invalid, required } from '../../field-errors.ts';

const taintsKey = 'scheduler.alpha.kubernetes.io/taints';
const avoidPodsKey = 'scheduler.alpha.kubernetes.io/preferAvoidPods';
const field = 'metadata.annotations';

type Annotations = Readonly<Record<string, string>> | undefined;

/** `taintErrors` validates spec.taints and applies to the annotation as well. */
export function nodeAnnotationErrors(
  annotations: Annotations,
  taintErrors: (taints: readonly Taint[], field: string) => readonly FieldError[],
): readonly FieldError[] {
  const taints = read(annotations, taintsKey, 'array', '[]core.Taint');
  const avoided = read(annotations, avoidPodsKey, 'object', 'v1.AvoidPods');
  return [
    ...(typeof taints === 'string'
      ? [invalid(field, taintsKey, taints)]
      : taintErrors(
          (Array.isArray(taints) ? (taints as readonly JsonValue[]) : []).map(taintOf),
          `${field}.${taintsKey}`,
        )),
    ...(typeof avoided === 'string' ? [invalid(`${field}.AvoidPods`, avoidPodsKey, avoided)] : avoidedErrors(avoided)),
  ];
}

/** Returns the parsed annotation, undefined when there is none, or an error message. */
function read(
  annotations: Annotations,
  key: string,
  kind: 'array' | 'object',
  type: string,
): JsonObject | readonly JsonValue[] | string | undefined {
  const text = annotations !== undefined && Object.hasOwn(annotations, key) ? (annotations[key] ?? '') : '';
  if (text === '') return undefined;
  try {
    const value = plainValue(parseJson(text).value);
    if (value === null) return undefined;
    return jsonKind(value) === kind
      ? (value as JsonObject | readonly JsonValue[])
      : `json: cannot unmarshal ${jsonKind(value)} into Go value of type ${type}`;
  } catch (error) {
    if (error instanceof DecodeError) return error.message;
    throw error;
  }
}

/** Go matches field names regardless of case. */
function taintOf(value: JsonValue): Taint {
  const members = new Map(
    Object.entries(isJsonObject(value) ? value : {}).map(([name, member]) => [name.toLowerCase(), member]),
  );
  const text = (name: string): string => {
    const member = members.get(name);
    return typeof member === 'string' ? member : '';
  };
  return { key: text('key'), value: text('value'), effect: text('effect') as Taint['effect'] };
}

function avoidedErrors(value: JsonObject | readonly JsonValue[] | undefined): readonly FieldError[] {
  const entries = isJsonObject(value) ? value['preferAvoidPods'] : undefined;
  return (Array.isArray(entries) ? (entries as readonly JsonValue[]) : []).flatMap((entry, index) => {
    const path = `${field}.${avoidPodsKey}[${String(index)}].PodSignature`;
    const controller = at(entry, 'podSignature', 'podController');
    if (!isJsonObject(controller)) return [required(path)];
    return controller['controller'] === true
      ? []
      : [invalid(`${path}.PodController.Controller`, false, 'must point to a controller')];
  });
}
