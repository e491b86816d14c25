import { canonicalJson } from '../api/hash.ts';
import type { JsonValue } from '../base/json.ts';

/**
 * Compares two values as the API server would store them: absent, null, zero, false and empty values are equal, and the
 * order of keys is ignored.
 */
export function equalStatus(a: unknown, b: unknown): boolean {
  return text(a) === text(b);
}

function text(value: unknown): string {
  return canonicalJson((withoutEmpty(value) ?? null) as JsonValue);
}

function withoutEmpty(value: unknown): unknown {
  if (value === null || value === undefined || value === 0 || value === '' || value === false) return undefined;
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map((item) => withoutEmpty(item) ?? null);
  if (typeof value !== 'object') return value;
  const members = Object.entries(value)
    .map(([name, inner]) => [name, withoutEmpty(inner)] as const)
    .filter(([, inner]) => inner !== undefined);
  return members.length === 0 ? undefined : Object.fromEntries(members);
}

/**
 * Removes fields with empty values (zero, false, empty string, list or map), which the API server's encoder omits.
 * `keep` names fields that are always written.
 */
export function withoutEmptyFields<T extends object>(status: T, keep: readonly string[] = []): T {
  const members = Object.entries(status).filter(
    ([name, value]) => keep.includes(name) || withoutEmpty(value) !== undefined,
  );
  return Object.fromEntries(members) as T;
}
