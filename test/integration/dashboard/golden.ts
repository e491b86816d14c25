import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Compares a text with a golden file. `UPDATE=1` rewrites the file. */
export function matchesGolden(file: string, text: string): void {
  const full = path.resolve(import.meta.dirname, '../../..', file);
  if (process.env['UPDATE'] === '1') writeFileSync(full, text);
  expect(text).toBe(existsSync(full) ? readFileSync(full, 'utf8') : '');
}
