import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const sources = { 'package-lock.json': '{}', 'cmd/main.ts': 'a', 'pkg/base/clock.ts': 'b', 'deploy/node/join.sh': 'c' };

function releaseHash(files: Readonly<Record<string, string>>): string {
  const clone = temporaryDirectory('release-hash-');
  for (const [name, text] of Object.entries({ ...sources, ...files })) {
    mkdirSync(path.dirname(path.join(clone, name)), { recursive: true });
    writeFileSync(path.join(clone, name), text);
  }
  if (!('deploy/link' in files)) symlinkSync('node', path.join(clone, 'deploy/link'));
  return execFileSync(process.execPath, [path.join(__dirname, '../../../deploy/build/release.mjs')], {
    cwd: clone,
    encoding: 'utf8',
  });
}

test('a clone without symbolic links has the same hash', () => {
  expect(releaseHash({ 'deploy/link': 'node' })).toBe(releaseHash({}));
});

test("macOS's hidden files do not change the hash", () => {
  expect(releaseHash({ 'pkg/base/._clock.ts': 'attributes' })).toBe(releaseHash({}));
});

test('a source file changes the hash', () => {
  expect(releaseHash({ 'pkg/base/clock.ts': 'changed' })).not.toBe(releaseHash({}));
});
