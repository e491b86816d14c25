import { execFileSync } from 'node:child_process';
import { linkSync, mkdtempSync, renameSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

const folder = mkdtempSync(path.join(tmpdir(), 'coxswain-seen-'));
afterAll(() => rmSync(folder, { recursive: true }));

test('files count as written when they are, or are replaced by others of the same age, not when they get a link', () => {
  const [file, other] = [path.join(folder, 'program'), path.join(folder, '..', `${path.basename(folder)}.other`)];
  const seen = (): string =>
    execFileSync('bash', ['-c', '. "$0"; seen "$1"', path.join(__dirname, 'seen.sh'), folder]).toString();
  writeFileSync(file, 'one');
  const first = seen();
  linkSync(file, other);
  expect(seen()).toBe(first);
  rmSync(other);
  expect(seen()).toBe(first);
  const { atime, mtime } = statSync(file);
  writeFileSync(other, 'two');
  utimesSync(other, atime, mtime);
  renameSync(other, file);
  const second = seen();
  expect(second).not.toBe(first);
  writeFileSync(file, 'six');
  expect(seen()).not.toBe(second);
});
