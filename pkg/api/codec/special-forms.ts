import type { JsonValue } from '../../base/json.ts';
import type { JsonForm } from '../../generated/schema-types.ts';
import { CodecError } from './codec-error.ts';

/** Returns the JSON of the zero value of a type with a special JSON form. */
export function zeroForm(form: JsonForm): JsonValue {
  switch (form) {
    case 'quantity':
      return '0';
    case 'duration':
      return '0s';
    case 'int-or-string':
      return 0;
    case 'schema-or-bool':
      return false;
    case 'date-time':
    case 'date-time-micro':
    case 'any':
    case 'object':
    case 'array':
    case 'schema-or-array':
    case 'schema-or-string-array':
      return null;
  }
}

export function wrongType(field: string, expected: string, value: unknown): CodecError {
  const got = value === null ? 'null' : Array.isArray(value) ? 'array' : typeof value;
  return new CodecError('invalid-value', `${field}: expected ${expected}, got ${got}`);
}

/** Sets an own field, also one called `__proto__`, which is a valid label key. */
export function setKey(target: Record<string, JsonValue | undefined>, key: string, value: JsonValue): void {
  if (key === '__proto__')
    Object.defineProperty(target, key, { value, enumerable: true, configurable: true, writable: true });
  else target[key] = value;
}
