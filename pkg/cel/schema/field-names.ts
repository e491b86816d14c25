import { reservedWords } from '../syntax/reserved-words.ts';

const sequences: Readonly<Record<string, string>> = {
  __: '__underscores__',
  '.': '__dot__',
  '-': '__dash__',
  '/': '__slash__',
};

/**
 * Returns the name of a property in expressions; undefined when it has none.
 *
 *     a-b -> a__dash__b     a.b -> a__dot__b     a__b -> a__underscores__b     if -> __if__     a! -> undefined
 */
export function escapeFieldName(property: string): string | undefined {
  if (property === '' || /^[0-9]/.test(property) || !/^[A-Za-z0-9_.\-/]+$/.test(property)) return undefined;
  if (reservedWords.has(property)) return `__${property}__`;
  return property.replace(/__|[.\-/]/g, (sequence) => sequences[sequence] ?? sequence);
}
