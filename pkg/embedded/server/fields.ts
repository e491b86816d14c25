import { badRequest } from '../../../pkg/apiserver/contracts/api-error.ts';
import { isJsonObject, type JsonObject } from '../../../pkg/base/json.ts';

/** One member of a JSON body or answer: what is checked, and what the OpenAPI document says. */
export interface Field {
  readonly type: 'string' | 'integer' | 'strings';
  readonly prose: string;
  readonly required?: true;
  /** The only values; without them an integer is 0 or more. */
  readonly oneOf?: readonly (string | number)[];
}
export type BodyFields = Readonly<Record<string, Field>>;

/** What is wrong with a value; undefined when nothing is. */
function faultOf({ type, oneOf }: Field, value: unknown): string | undefined {
  if (oneOf !== undefined) return oneOf.includes(value as string) ? undefined : `is none of ${oneOf.join(', ')}`;
  if (type === 'string') return typeof value === 'string' && value !== '' ? undefined : 'is not a text';
  return Number.isSafeInteger(value) && Number(value) >= 0 ? undefined : 'is not a whole number of 0 or more';
}

/** Reads a JSON object that has these members and no others; an empty body has none. Throws 400. */
export function readFields(fields: BodyFields, body: Buffer): JsonObject {
  let value: unknown;
  try {
    value = body.length === 0 ? {} : JSON.parse(body.toString());
  } catch {
    throw badRequest('the body is not JSON');
  }
  if (!isJsonObject(value)) throw badRequest('the body is not a JSON object');
  for (const name of Object.keys(value))
    if (!Object.hasOwn(fields, name))
      throw badRequest(`${name} is unknown here; known are: ${Object.keys(fields).join(', ') || 'no members'}`);
  for (const [name, field] of Object.entries(fields)) {
    const given = value[name];
    const fault = given === undefined ? (field.required && 'is missing') || undefined : faultOf(field, given);
    if (fault !== undefined) throw badRequest(`${name} ${fault}`);
  }
  return value;
}
