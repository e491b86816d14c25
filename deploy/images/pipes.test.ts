import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

test('no image build script pipes a command into grep -q', () => {
  // With pipefail, that fails whenever grep exits before the command has written all of its output.
  const scripts = readdirSync(__dirname).filter((name) => name.endsWith('.sh'));
  expect(scripts).toContain('build-busybox.sh');
  expect(scripts.filter((name) => /\|\s*grep -q/.test(readFileSync(path.join(__dirname, name), 'utf8')))).toEqual([]);
});
