import type { JsonObject, JsonValue } from '../../base/json.ts';
import { OptionError } from '../../base/options.ts';

/** Returns an error for a field of the --config file, identified by its path, such as profiles[0].schedulerName. */
export function configError(path: string, why: string): OptionError {
  return new OptionError(`--config: ${path}: ${why}`);
}

export function unsupported(path: string, given: JsonValue | undefined): OptionError {
  return configError(path, `${JSON.stringify(given)} is not supported; omit the field`);
}

export function percentage(value: JsonValue | undefined): number | undefined {
  if (value === undefined || value === null) return undefined;
  if (typeof value !== 'number' || !Number.isInteger(value) || value < 0 || value > 100)
    throw configError(
      'percentageOfNodesToScore',
      `Invalid value: ${JSON.stringify(value)}: not in valid range [0-100]`,
    );
  return value;
}

/** Rejects unknown fields in a section of the file. */
export function rejectOthers(others: JsonObject, path: string): void {
  for (const [key, given] of Object.entries(others)) throw unsupported(`${path}.${key}`, given);
}

export function wholeNumberAt(value: JsonValue, path: string, max = 2 ** 31 - 1): number {
  if (typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= max) return value;
  throw configError(path, `Invalid value: ${JSON.stringify(value)}: not in valid range [0, ${max}]`);
}

export function textsAt(value: JsonValue | undefined, path: string): readonly string[] {
  const list: readonly JsonValue[] = Array.isArray(value) ? value : [];
  return list.map((item, i) => {
    if (typeof item === 'string') return item;
    throw configError(`${path}[${i}]`, `Invalid value: ${JSON.stringify(item)}: must be a string`);
  });
}
