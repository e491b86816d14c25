import { attempt } from './errors.ts';

/**
 * A parsed JSON document. It is never mutated once it is stored or cached; a change makes a new object. An integer is a
 * bigint only where a double cannot hold it exactly, so equal numbers are `===`.
 */
export type JsonValue = string | number | bigint | boolean | null | readonly JsonValue[] | JsonObject;
export interface JsonObject {
  readonly [key: string]: JsonValue | undefined;
}

export function isJsonNumber(value: unknown): value is number | bigint {
  return typeof value === 'number' || typeof value === 'bigint';
}

export function isJsonObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the objects in an array, or an empty array if the value is not one. */
export function jsonObjects(value: JsonValue | undefined): readonly JsonObject[] {
  return Array.isArray(value) ? (value as readonly JsonValue[]).filter(isJsonObject) : [];
}

/** Returns undefined unless the text is a JSON object. Large integers lose precision: see `readJson`. */
export function parseJsonObject(text: string): JsonObject | undefined {
  const value = attempt((): unknown => JSON.parse(text));
  return isJsonObject(value) ? value : undefined;
}

export function textOrEmpty(value: unknown): string {
  return typeof value === 'string' ? value : '';
}

export function textsOf(value: unknown): readonly string[] {
  return Array.isArray(value) ? value.filter((item): item is string => typeof item === 'string') : [];
}

export function objectOrEmpty(value: unknown): JsonObject {
  return isJsonObject(value) ? value : {};
}

/** Makes every change throw. Objects that are frozen already are not searched. */
export function deepFreeze<T extends JsonObject>(value: T): T {
  if (Object.isFrozen(value)) return value;
  Object.freeze(value);
  for (const key of Object.keys(value)) {
    const member = value[key];
    if (typeof member === 'object' && member !== null) deepFreeze(member as JsonObject);
  }
  return value;
}
