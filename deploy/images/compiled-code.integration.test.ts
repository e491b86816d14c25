import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'compiled-code-'));
  writeFileSync(
    path.join(folder, 'compile.cjs'),
    'require("fs").writeFileSync(`${__dirname}/${process.argv[2]}.cache`, "new")',
  );
  writeFileSync(path.join(folder, 'etcd.cache'), 'old');
});
afterEach(() => rmSync(folder, { recursive: true }));

function compileAgain(): string {
  const script = path.join(__dirname, 'compiled-code.sh');
  const { stderr } = spawnSync('bash', [
    '--norc',
    '-euo',
    'pipefail',
    '-c',
    '. "$0"; compile_again "$1"',
    script,
    folder,
  ]);
  expect(stderr.toString()).toBe('');
  return readFileSync(path.join(folder, 'etcd.cache'), 'utf8');
}

test('compiles for this node what another one, or one of another system, has compiled', () => {
  const own = `${process.version} ${process.platform} ${process.arch}\n`;
  writeFileSync(path.join(folder, 'node-version'), own);
  expect(compileAgain()).toBe('old');
  writeFileSync(path.join(folder, 'node-version'), `${process.version} darwin ${process.arch}\n`);
  expect(compileAgain()).toBe('new');
  expect(readFileSync(path.join(folder, 'node-version'), 'utf8')).toBe(own);
});
