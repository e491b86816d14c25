import { badRequest } from '../../../apiserver/contracts/api-error.ts';
import { isJsonObject, type JsonObject } from '../../../base/json.ts';

/** A field of a JSON request or response, used for validation and for the OpenAPI document. */
export interface Field {
  readonly type: 'string' | 'integer' | 'boolean' | 'strings' | 'objects';
  readonly description: string;
  readonly required?: true;
  /** The allowed values. Without this list, an integer must not be negative. */
  readonly oneOf?: readonly (string | number)[];
}
export type BodyFields = Readonly<Record<string, Field>>;

/** Returns the validation error, or undefined for a valid value. */
function validate({ type, oneOf }: Field, value: unknown): string | undefined {
  if (oneOf !== undefined) return oneOf.includes(value as string) ? undefined : `must be one of ${oneOf.join(', ')}`;
  if (type === 'boolean') return typeof value === 'boolean' ? undefined : 'must be true or false';
  if (type === 'string') return typeof value === 'string' && value !== '' ? undefined : 'must be a non-empty string';
  return Number.isSafeInteger(value) && Number(value) >= 0 ? undefined : 'must be a non-negative integer';
}

/** Parses a JSON object and rejects unknown fields. An empty body counts as an empty object. Throws 400. */
export function readFields(fields: BodyFields, body: Buffer): JsonObject {
  let value: unknown;
  try {
    value = body.length === 0 ? {} : JSON.parse(body.toString());
  } catch {
    throw badRequest('the request body is not valid JSON');
  }
  if (!isJsonObject(value)) throw badRequest('the request body must be a JSON object');
  for (const name of Object.keys(value))
    if (!Object.hasOwn(fields, name))
      throw badRequest(`unknown field "${name}"; valid fields: ${Object.keys(fields).join(', ') || 'none'}`);
  for (const [name, field] of Object.entries(fields)) {
    const given = value[name];
    const fault = given === undefined ? (field.required && 'is required') || undefined : validate(field, given);
    if (fault !== undefined) throw badRequest(`${name} ${fault}`);
  }
  return value;
}
