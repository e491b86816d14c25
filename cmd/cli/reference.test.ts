import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { cliReference } from './reference.ts';

test('docs/reference/cli.md is up to date (UPDATE=1 rewrites it)', () => {
  const file = path.join(__dirname, '../../docs/reference/cli.md');
  if (process.env['UPDATE'] === '1') writeFileSync(file, cliReference());
  expect(readFileSync(file, 'utf8')).toBe(cliReference());
});
