import { execFileSync } from 'node:child_process';
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import path from 'node:path';
import { rootUser, testWith } from '../../../pkg/base/testing/host-features.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';

const scripts = ['pack-programs.mjs', 'unpack.cjs', 'command.cjs'];
const nobody = 65_534;

let folder: string;
beforeEach(() => {
  folder = temporaryDirectory('coxswain-packed-');
  chmodSync(folder, 0o755);
  for (const name of ['deploy/package', 'vagrant', 'dist/coxswain', 'dist/testing'])
    mkdirSync(path.join(folder, name), { recursive: true });
  for (const name of scripts)
    copyFileSync(path.join(__dirname, '../../../deploy/package', name), path.join(folder, 'deploy/package', name));
  const files = {
    'package.json': '{}',
    'dist/coxswain.cjs': 'console.log("all", process.argv[2])',
    'dist/coxswain/start.cjs': 'console.log("start", process.argv[2], __dirname)',
    'dist/testing/library.cjs': '',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
  // Creates the package as npm installs it, with only the compressed bundles.
  execFileSync(process.execPath, [path.join(folder, 'deploy/package/pack-programs.mjs')]);
  for (const name of ['coxswain', 'coxswain.cjs']) rmSync(path.join(folder, 'dist', name), { recursive: true });
});

const run = (script: string, more: object = {}): string =>
  execFileSync(process.execPath, [path.join(folder, 'deploy/package', script), 'etcd'], { encoding: 'utf8', ...more });

test('the first command unpacks the bundles, and later commands reuse them', () => {
  const dist = path.join(folder, 'dist');
  expect(run('command.cjs')).toBe(`start etcd ${dist}/coxswain\n`);
  rmSync(path.join(dist, 'programs.br'));
  expect(run('command.cjs')).toBe(`start etcd ${dist}/coxswain\n`);
  expect(readdirSync(dist).toSorted()).toEqual(['coxswain', 'coxswain.cjs', 'testing', 'unpacked.json']);
});

test('a package without its bundles reports the missing file', () => {
  rmSync(path.join(folder, 'dist/programs.br'));
  expect(() => run('command.cjs', { stdio: 'pipe' })).toThrow('programs.br is missing: in a clone, run');
});

const asRoot = testWith(rootUser);
asRoot('a user who may not write to the package has the programs in a cache of their own', () => {
  const cache = path.join(folder, 'cache');
  mkdirSync(cache);
  chmodSync(cache, 0o777);
  const as = { uid: nobody, gid: nobody, cwd: '/', env: { XDG_CACHE_HOME: cache } };
  const first = run('command.cjs', as);
  expect(first).toContain(`start etcd ${cache}/coxswain/`);
  expect(run('command.cjs', as)).toBe(first);
  expect(existsSync(path.join(folder, 'dist/coxswain'))).toBe(false);
  const [release = ''] = readdirSync(path.join(cache, 'coxswain'));
  expect(readdirSync(path.join(cache, 'coxswain', release)).toSorted()).toEqual([
    'deploy',
    'dist',
    'package.json',
    'vagrant',
  ]);
  // A cleaner removes files, and a power cut leaves them empty.
  for (const damage of [rmSync, truncateSync]) {
    damage(path.join(cache, 'coxswain', release, 'dist/coxswain/start.cjs'));
    expect(run('command.cjs', as)).toBe(first);
  }
});
