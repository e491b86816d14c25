import { formatGoDuration } from '../../base/duration.ts';
import { type JsonObject, type JsonValue, isJsonNumber, isJsonObject } from '../../base/json.ts';
import { jsonText } from '../../base/json-text.ts';
import { canonicalQuantity } from '../quantity.ts';
import { CodecError } from './codec-error.ts';
import { sortedKeys } from '../text.ts';
import { wrongType, setKey, zeroForm } from './special-forms.ts';
import { formatWireTime, parseGoDuration, parseWireTime } from './time.ts';
import { type WireFieldPlan, type WirePlan, wirePlanOf } from './wire-plan.ts';

const zeroMessages = new Map<string, JsonObject>();
const emptyObject: JsonObject = Object.freeze({});

/**
 * Returns the JSON of a type's zero value, frozen and shared: usually {}, or {"name":""} where JSON always has a field.
 */
export function zeroMessage(typeName: string): JsonObject {
  let zero = zeroMessages.get(typeName);
  if (!zero) zeroMessages.set(typeName, (zero = Object.freeze(orderMessage(wirePlanOf(typeName), emptyObject))));
  return zero;
}

/** The value of a field that is absent although its type has no null. */
export function zeroValue(field: WireFieldPlan): JsonValue {
  switch (field.kind) {
    case 'string':
      return '';
    case 'bool':
      return false;
    case 'int':
    case 'double':
      return 0;
    case 'message':
      return zeroMessage(field.typeName);
    case 'form':
      return zeroForm(field.form as NonNullable<WireFieldPlan['form']>);
    case 'bytes':
    case 'any':
      return null;
  }
}

export function isEmpty(object: JsonObject): boolean {
  for (const _ in object) return false;
  return true;
}

/** Returns the JSON of an absent field; undefined when the field is left out. */
function absentValue(field: WireFieldPlan): JsonValue | undefined {
  if (field.repeated || field.map || field.pointer) return field.omit === 'never' ? null : undefined;
  if (field.kind === 'form' || field.kind === 'message') return field.omit === 'zero' ? undefined : zeroValue(field);
  return field.omit === 'never' ? zeroValue(field) : undefined;
}

/** Applies the omit rules to a value that is already ordered inside; undefined leaves the field out. */
export function finishField(field: WireFieldPlan, value: JsonValue | undefined): JsonValue | undefined {
  if (value === undefined || value === null) return absentValue(field);
  if (field.pointer || field.omit === 'never') return value;
  if (field.repeated) return (value as readonly JsonValue[]).length === 0 ? undefined : value;
  if (field.map) return isEmpty(value as JsonObject) ? undefined : value;
  if (field.kind === 'form') return value;
  if (field.kind === 'message') return field.omit === 'zero' && isEmpty(value as JsonObject) ? undefined : value;
  return value === '' || value === 0 || value === false ? undefined : value;
}

/**
 * Returns the object as the API prints it: fields in table order, kind and apiVersion first, zero values left out or
 * written as the tables say, times in UTC at their precision, quantities in canonical form, map keys sorted. Fields
 * that the type does not have are dropped. The argument is not changed; unchanged parts may be shared with it. Throws
 * CodecError `unknown-type`, or `invalid-value` where a value does not fit its field.
 */
export function orderFields(typeName: string, object: JsonObject): JsonObject {
  return orderMessage(wirePlanOf(typeName), object);
}

function orderMessage(plan: WirePlan, object: JsonObject): JsonObject {
  const result: Record<string, JsonValue | undefined> = {};
  if (plan.typeMeta) writeTypeMeta(result, object);
  for (const field of plan.fields) {
    if (field.inline) {
      Object.assign(result, orderMessage(wirePlanOf(field.typeName), object));
      continue;
    }
    const value = object[field.name];
    const finished = finishField(field, value === undefined || value === null ? value : orderValue(plan, field, value));
    if (finished !== undefined) result[field.name] = finished;
  }
  return result as JsonObject;
}

function writeTypeMeta(result: Record<string, JsonValue | undefined>, object: JsonObject): void {
  if (typeof object['kind'] === 'string' && object['kind'] !== '') result['kind'] = object['kind'];
  if (typeof object['apiVersion'] === 'string' && object['apiVersion'] !== '')
    result['apiVersion'] = object['apiVersion'];
}

function orderValue(plan: WirePlan, field: WireFieldPlan, value: JsonValue): JsonValue {
  if (field.repeated) {
    if (!Array.isArray(value)) throw wrongType(`${plan.name}.${field.name}`, 'array', value);
    if (field.kind !== 'message' && field.kind !== 'form') return value as JsonValue;
    return (value as readonly JsonValue[]).map((item) => orderOne(plan, field, item));
  }
  if (field.map) {
    if (!isJsonObject(value)) throw wrongType(`${plan.name}.${field.name}`, 'object', value);
    const result: Record<string, JsonValue | undefined> = {};
    for (const key of sortedKeys(value)) {
      const entry = value[key];
      if (entry !== undefined) setKey(result, key, orderOne(plan, field, entry));
    }
    return result as JsonObject;
  }
  return orderOne(plan, field, value);
}

function orderOne(plan: WirePlan, field: WireFieldPlan, value: JsonValue): JsonValue {
  if (field.kind === 'form')
    return value === null ? zeroForm(field.form as NonNullable<WireFieldPlan['form']>) : orderForm(plan, field, value);
  if (field.kind !== 'message') return value ?? zeroValue(field);
  if (value === null) return zeroMessage(field.typeName);
  if (!isJsonObject(value)) throw wrongType(`${plan.name}.${field.name}`, 'object', value);
  return orderMessage(wirePlanOf(field.typeName), value);
}

function orderForm(plan: WirePlan, field: WireFieldPlan, value: JsonValue): JsonValue {
  switch (field.form) {
    case 'date-time':
    case 'date-time-micro':
      if (typeof value !== 'string') throw wrongType(`${plan.name}.${field.name}`, 'string', value);
      return formatWireTime(parseWireTime(value), field.form === 'date-time-micro');
    case 'duration':
      if (typeof value !== 'string') throw wrongType(`${plan.name}.${field.name}`, 'string', value);
      return formatGoDuration(parseGoDuration(value));
    case 'schema-or-array':
    case 'schema-or-bool':
    case 'schema-or-string-array': {
      const schema = wirePlanOf(
        wirePlanOf(field.typeName).fields.find((inner) => inner.kind === 'message')?.typeName ?? '',
      );
      if (isJsonObject(value)) return orderMessage(schema, value);
      return Array.isArray(value)
        ? (value as readonly JsonValue[]).map((item) => (isJsonObject(item) ? orderMessage(schema, item) : item))
        : value;
    }
    case 'quantity':
      if (typeof value !== 'string' && !isJsonNumber(value))
        throw wrongType(`${plan.name}.${field.name}`, 'quantity', value);
      return orderQuantity(String(value));
    case 'any':
    case 'object':
    case 'array':
    case 'int-or-string':
    case undefined:
      return value;
  }
}

/** Returns the canonical text: 500m for 0.5, 1Gi for 1024Mi. */
function orderQuantity(value: string): string {
  try {
    return canonicalQuantity(value);
  } catch (error) {
    throw new CodecError('invalid-value', `${jsonText(value)} is not a quantity`, { cause: error });
  }
}
