import { readFileSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { cliReference, settingsReference } from './reference.ts';

test.each([
  ['cli.md', () => cliReference()],
  ['configuration.md', (text: string) => text.replace(/^\| Field \| Flag \|.*\n(\|.*\n)*/m, settingsReference)],
])('docs/reference/%s is up to date (UPDATE=1 rewrites it)', (name, generate) => {
  const file = path.join(__dirname, '../../docs/reference', name);
  const expected = generate(readFileSync(file, 'utf8'));
  if (process.env['UPDATE'] === '1') writeFileSync(file, expected);
  expect(readFileSync(file, 'utf8')).toBe(expected);
});

test('the configuration reference has the table of settings', () => {
  expect(readFileSync(path.join(__dirname, '../../docs/reference/configuration.md'), 'utf8')).toContain(
    settingsReference(),
  );
});
