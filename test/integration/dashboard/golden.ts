import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';

/** Compares a text with a file of the repository; `UPDATE=1` writes the file, to be read as a diff. */
export function matchesGolden(file: string, text: string): void {
  const full = path.resolve(__dirname, '../../..', file);
  if (process.env['UPDATE'] === '1') writeFileSync(full, text);
  expect(text).toBe(existsSync(full) ? readFileSync(full, 'utf8') : '');
}
