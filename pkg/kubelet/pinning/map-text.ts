import { compareUtf8 } from '../../base/bytes.ts';

/** Formats a map as Go prints it for a checksum. String keys are sorted by bytes, and numeric keys by value. */
export function mapText<T>(
  map: Readonly<Record<string, T>>,
  text: (value: T) => string,
  compare: (a: string, b: string) => number = compareUtf8,
): string {
  const keys = Object.keys(map).sort(compare);
  return `map[${keys.map((key) => `${key}:${text(map[key] as T)}`).join(' ')}]`;
}
