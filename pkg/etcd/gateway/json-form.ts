import type protobuf from 'protobufjs/light.js';
import { messageType } from '../wire/codec.ts';

/** Thrown when a request is not the JSON form of its message. The error message names the field. */
export class JsonFormError extends Error {
  override readonly name = 'JsonFormError';
  readonly code = 'badRequest';
}

const toJson: protobuf.IConversionOptions = {
  longs: String,
  enums: String,
  bytes: String,
  defaults: false,
  oneofs: false,
};

/**
 * Converts a message, in the codecs' form, to proto3 JSON with the original field names: 64-bit numbers and bytes are
 * strings, zero values are omitted.
 */
export function encodeJson(typeName: string, value: unknown): unknown {
  const type = messageType(typeName);
  return type.toObject(type.fromObject(value as Record<string, unknown>), toJson);
}

/** Converts JSON to a message in the codecs' form. Throws JsonFormError. */
export function decodeJson<T>(typeName: string, json: unknown): T {
  const type = messageType(typeName);
  const message = messageFrom(type, readMessage(type, json, ''));
  return type.toObject(message, {
    longs: String,
    enums: String,
    defaults: false,
    arrays: true,
    objects: true,
    oneofs: false,
  }) as T;
}

/**
 * Parses JSON text. Integers of 16 digits or more become strings, which are equivalent in proto3 JSON and lose no
 * digits. Throws JsonFormError.
 */
export function parseGatewayJson(text: string): unknown {
  try {
    return JSON.parse(
      text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|-?\d{16}\d*(?![\d.eE])/g, (token) =>
        token.startsWith('"') ? token : `"${token}"`,
      ),
    ) as unknown;
  } catch (cause) {
    throw new JsonFormError(`the body is not JSON: ${(cause as Error).message}`, { cause });
  }
}

function messageFrom(type: protobuf.Type, fields: Record<string, unknown>): protobuf.Message {
  try {
    return type.fromObject(fields);
  } catch (cause) {
    throw new JsonFormError(`the body is not a valid ${type.name}: ${(cause as Error).message}`, { cause });
  }
}

function readMessage(type: protobuf.Type, json: unknown, path: string): Record<string, unknown> {
  if (json === null || json === undefined) return {};
  if (typeof json !== 'object' || Array.isArray(json))
    throw new JsonFormError(`${path === '' ? 'the body' : path} must be an object (${type.name})`);
  const message: Record<string, unknown> = {};
  const oneofs = new Set<protobuf.OneOf>();
  for (const [name, value] of Object.entries(json)) {
    const field = fieldOf(type, name);
    const at = path === '' ? name : `${path}.${name}`;
    // Unknown fields and enum names are ignored, as upstream does.
    if (field === undefined || value === null || isUnknownName(field, value)) continue;
    if (field.partOf !== null) {
      if (oneofs.has(field.partOf)) throw new JsonFormError(`${at}: another field of ${field.partOf.name} is set`);
      oneofs.add(field.partOf);
    }
    if (!field.repeated) message[field.name] = readValue(field, value, at);
    else if (Array.isArray(value)) message[field.name] = value.map((one, i) => readElement(field, one, `${at}[${i}]`));
    else throw new JsonFormError(`${at} must be an array`);
  }
  return message;
}

function readElement(field: protobuf.Field, value: unknown, at: string): unknown {
  if (value === null) throw new JsonFormError(`${at} must not be null`);
  return readValue(field, value, at);
}

function isUnknownName(field: protobuf.Field, value: unknown): boolean {
  const type = field.resolve().resolvedType;
  return (
    !field.repeated &&
    type !== null &&
    'values' in type &&
    typeof value === 'string' &&
    type.values[value] === undefined
  );
}

/** Finds a field by its original name or by its camelCase form. */
function fieldOf(type: protobuf.Type, name: string): protobuf.Field | undefined {
  return type.fieldsArray.find(
    (field) =>
      field.name === name || field.name.replace(/_([a-z])/g, (_, letter: string) => letter.toUpperCase()) === name,
  );
}

function readValue(field: protobuf.Field, value: unknown, at: string): unknown {
  field.resolve();
  const { resolvedType } = field;
  if (resolvedType !== null)
    return 'fields' in resolvedType ? readMessage(resolvedType, value, at) : readEnum(resolvedType, value, at);
  switch (field.type) {
    case 'string':
      if (typeof value === 'string' && isWellFormed(value)) return value;
      break;
    case 'bool':
      if (typeof value === 'boolean') return value;
      break;
    case 'bytes':
      if (typeof value === 'string' && /^[A-Za-z0-9+/_-]*={0,2}$/.test(value)) return Buffer.from(value, 'base64');
      break;
    default: {
      // Numbers may be JSON numbers or strings.
      const number = integerOf(value);
      if (number !== undefined && fits(number, field.type)) return number.toString();
    }
  }
  throw new JsonFormError(
    `${at}: ${JSON.stringify(value)} is not ${field.type === 'bytes' ? 'base64' : `a valid ${field.type}`}`,
  );
}

/** JSON can escape a lone surrogate, but it is not valid UTF-8, so no member could read it from the log. */
function isWellFormed(text: string): boolean {
  return !/\p{Surrogate}/u.test(text);
}

function integerOf(value: unknown): bigint | undefined {
  const isInteger = typeof value === 'number' ? Number.isInteger(value) : /^-?\d{1,20}$/.test(String(value));
  return isInteger ? BigInt(value as number | string) : undefined;
}

/** `type` is int32, uint32, int64 or uint64. */
function fits(number: bigint, type: string): boolean {
  const bits = type.endsWith('32') ? 32 : 64;
  return number === (type.startsWith('u') ? BigInt.asUintN(bits, number) : BigInt.asIntN(bits, number));
}

function readEnum(type: protobuf.Enum, value: unknown, at: string): unknown {
  if (typeof value === 'number' && Number.isInteger(value) && fits(BigInt(value), 'int32')) return value;
  if (typeof value === 'string' && type.values[value] !== undefined) return value;
  throw new JsonFormError(`${at}: ${JSON.stringify(value)} is not one of ${Object.keys(type.values).join(', ')}`);
}
