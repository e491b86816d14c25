import { formatGoDuration } from '../../base/duration.ts';
import type { JsonObject, JsonValue } from '../../base/json.ts';
import { keepText } from '../../base/json-text.ts';
import { readJson } from '../decode/json-text.ts';
import { finishField, zeroMessage, zeroValue } from './canonical.ts';
import { CodecError } from './codec-error.ts';
import { messageDepthMax } from './encode.ts';
import { sharedDocument } from './shared-values.ts';
import { setKey } from './special-forms.ts';
import { formatWireTime, type WireTime } from './time.ts';
import { type WireFieldPlan, type WirePlan, wirePlanOf } from './wire-plan.ts';
import type { WireReader, WireType } from './wire-reader.ts';
import { spend } from '../../base/work.ts';
import { TooLargeError } from '../decode/errors.ts';

type MutableObject = Record<string, JsonValue | undefined>;

/** Decodes a message to canonical JSON without kind and apiVersion. Unknown fields are skipped. Throws CodecError. */
export function readMessage(reader: WireReader, plan: WirePlan, depth: number, into: MutableObject = {}): JsonObject {
  if (depth > messageDepthMax) throw new CodecError('too-deep', `${plan.name}: nested deeper than ${messageDepthMax}`);
  if (!plan.protobuf) throw new CodecError('no-protobuf', `${plan.name} has no protobuf form`);
  spend(4 + plan.fields.length / 4);
  const slots = new Array<JsonValue | undefined>(plan.fields.length);
  while (!reader.done) {
    const { number, wireType } = reader.tag();
    const field = plan.byNumber.get(number);
    spend(field?.map === true ? 14 : 4);
    if (!field) reader.skip(wireType);
    else if (field.map) slots[field.position] = readEntry(reader, plan, field, wireType, slots[field.position], depth);
    else if (field.repeated)
      slots[field.position] = readItems(reader, plan, field, wireType, slots[field.position], depth);
    else slots[field.position] = readOne(reader, plan, field, wireType, depth);
  }
  for (const field of plan.fields) {
    const slot = slots[field.position];
    if (field.inline) {
      Object.assign(into, slot ?? zeroMessage(field.typeName));
      continue;
    }
    const value = finishField(field, slot);
    // After `push`, an array has a capacity of at least 17 elements. A copy has only the capacity that it needs.
    if (value !== undefined) into[field.name] = field.repeated && Array.isArray(value) ? value.slice() : value;
  }
  return into as JsonObject;
}

function expectWireType(plan: WirePlan, field: WireFieldPlan, wanted: WireType, got: WireType): void {
  if (wanted !== got) throw new CodecError('malformed', `${plan.name}.${field.name}: wrong wireType = ${got}`);
}

function readOne(
  reader: WireReader,
  plan: WirePlan,
  field: WireFieldPlan,
  wireType: WireType,
  depth: number,
): JsonValue {
  switch (field.kind) {
    case 'string':
      expectWireType(plan, field, 2, wireType);
      return reader.text();
    case 'bytes':
      expectWireType(plan, field, 2, wireType);
      return reader.bytes().toString('base64');
    case 'bool':
      expectWireType(plan, field, 0, wireType);
      return reader.varint() !== 0;
    case 'int':
      expectWireType(plan, field, 0, wireType);
      return reader.integer();
    case 'double':
      expectWireType(plan, field, 1, wireType);
      return reader.double();
    case 'form':
      expectWireType(plan, field, 2, wireType);
      return readForm(reader.nested(), field, depth + 1);
    case 'message': {
      expectWireType(plan, field, 2, wireType);
      const nested = reader.nested();
      return nested.sharedOr(field, () =>
        readMessage(nested, wirePlanOf(field.typeName), depth + 1, claimTemplate(plan, field)),
      );
    }
    case 'any':
      throw new CodecError('no-protobuf', `${plan.name}.${field.name} has no protobuf form`);
  }
}

/** The claim templates of a StatefulSet have no kind in protobuf. Decoding adds it, as the server's defaults do. */
function claimTemplate(plan: WirePlan, field: WireFieldPlan): MutableObject {
  const isTemplate = field.name === 'volumeClaimTemplates' && plan.name === 'io.k8s.api.apps.v1.StatefulSetSpec';
  return isTemplate ? { kind: 'PersistentVolumeClaim', apiVersion: 'v1' } : {};
}

/** Reads one element, or a packed run of numbers. */
function readItems(
  reader: WireReader,
  plan: WirePlan,
  field: WireFieldPlan,
  wireType: WireType,
  slot: JsonValue | undefined,
  depth: number,
): JsonValue {
  const items = (slot ?? []) as JsonValue[];
  const packed = wireType === 2 && (field.kind === 'int' || field.kind === 'bool' || field.kind === 'double');
  if (packed) {
    const run = reader.nested();
    const single: WireType = field.kind === 'double' ? 1 : 0;
    while (!run.done) {
      spend(2);
      items.push(readOne(run, plan, field, single, depth));
    }
  } else items.push(readOne(reader, plan, field, wireType, depth));
  return items;
}

function readEntry(
  reader: WireReader,
  plan: WirePlan,
  field: WireFieldPlan,
  wireType: WireType,
  slot: JsonValue | undefined,
  depth: number,
): JsonValue {
  expectWireType(plan, field, 2, wireType);
  const map = (slot ?? {}) as MutableObject;
  const entry = reader.nested();
  let key = '';
  let value: JsonValue | undefined;
  while (!entry.done) {
    spend(1);
    const tag = entry.tag();
    if (tag.number === 1 && tag.wireType === 2) key = entry.text();
    else if (tag.number === 2) value = readOne(entry, plan, field, tag.wireType, depth);
    else entry.skip(tag.wireType);
  }
  setKey(map, key, value ?? zeroValue(field));
  return map as JsonObject;
}

/** Reads the scalars of a small message by field number. */
function readScalars(reader: WireReader): ReadonlyMap<number, number | Buffer> {
  const found = new Map<number, number | Buffer>();
  while (!reader.done) {
    const { number, wireType } = reader.tag();
    spend(2);
    if (wireType === 0) found.set(number, reader.varint());
    else if (wireType === 2) found.set(number, reader.bytes());
    else reader.skip(wireType);
  }
  return found;
}

function readTimestamp(reader: WireReader): WireTime {
  const time = { seconds: 0, nanos: 0 };
  while (!reader.done) {
    const { number, wireType } = reader.tag();
    spend(2);
    let value = 0;
    if (wireType === 0) value = reader.varint();
    else reader.skip(wireType);
    if (wireType !== 0 && wireType !== 2) continue;
    if (number === 1) time.seconds = value;
    else if (number === 2) time.nanos = value;
  }
  return time;
}

function readForm(reader: WireReader, field: WireFieldPlan, depth: number): JsonValue {
  switch (field.form) {
    case 'date-time':
    case 'date-time-micro': {
      if (reader.done) return null;
      return formatWireTime(readTimestamp(reader), field.form === 'date-time-micro');
    }
    case 'quantity': {
      const raw = readScalars(reader).get(1);
      const text = raw === undefined ? '0' : textOf(raw);
      // Only JSON may have spaces around a quantity.
      if (text !== text.trim()) throw new CodecError('malformed', `${field.name}: a quantity cannot contain spaces`);
      return text;
    }
    case 'int-or-string': {
      const scalars = readScalars(reader);
      return numberOf(scalars.get(1)) === 0 ? numberOf(scalars.get(2)) | 0 : textOf(scalars.get(3));
    }
    case 'duration':
      return formatGoDuration(numberOf(readScalars(reader).get(1)));
    case 'any':
    case 'object': {
      const raw = readScalars(reader).get(1);
      return raw === undefined || typeof raw === 'number' || raw.length === 0 ? null : parseRaw(raw, field);
    }
    case 'array':
      return readMessage(reader, wirePlanOf(field.typeName), depth)['items'] ?? [];
    case 'schema-or-array': {
      const { schema, jSONSchemas } = readMessage(reader, wirePlanOf(field.typeName), depth);
      return Array.isArray(jSONSchemas) && jSONSchemas.length > 0 ? (jSONSchemas as JsonValue) : (schema ?? null);
    }
    case 'schema-or-bool': {
      const { schema, allows } = readMessage(reader, wirePlanOf(field.typeName), depth);
      return schema ?? allows ?? false;
    }
    case 'schema-or-string-array': {
      const { schema, property } = readMessage(reader, wirePlanOf(field.typeName), depth);
      return Array.isArray(property) && property.length > 0 ? (property as JsonValue) : (schema ?? null);
    }
    case undefined:
      throw new CodecError('unknown-type', `${field.typeName} is not a supported special type`);
  }
}

function numberOf(value: number | Buffer | undefined): number {
  return typeof value === 'number' ? value : 0;
}

function textOf(value: number | Buffer | undefined): string {
  return value === undefined || typeof value === 'number' ? '' : value.toString('utf8');
}

function parseRaw(raw: Buffer, field: WireFieldPlan): JsonValue {
  try {
    return sharedDocument(raw, (text) => readAny(text, field));
  } catch (error) {
    if (error instanceof TooLargeError) throw error;
    throw new CodecError('malformed', `${field.name}: the embedded document is not JSON`, { cause: error });
  }
}

/** Raw extensions keep the client's exact text; other documents are formatted by the server. */
function readAny(text: string, field: WireFieldPlan): JsonValue {
  const value = readJson(text);
  return field.form === 'any' && typeof value === 'object' && value !== null ? keepText(value, text) : value;
}
