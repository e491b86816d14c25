import { build, stop, type BuildOptions, type Metafile } from 'esbuild';
import { readFileSync } from 'node:fs';
import path from 'node:path';
import { pageAlias } from './build-page.mjs';
import { bundledPackages, lockedPart, type LockFile } from './bundled-packages.mjs';

const repository = path.resolve(__dirname, '..');
afterAll(stop);

test('the packages that are installed for the programs are those that the programs and the page import', async () => {
  const inputsOf = async (entry: string, more: BuildOptions): Promise<Metafile['inputs']> => {
    const { metafile } = await build({
      absWorkingDir: repository,
      entryPoints: [entry],
      outdir: 'dist',
      bundle: true,
      metafile: true,
      write: false,
      external: ['cpu-features', 'bufferutil', 'utf-8-validate', '*.node'],
      logLevel: 'silent',
      ...more,
    });
    return metafile?.inputs ?? {};
  };
  const inputs = {
    ...(await inputsOf('cmd/coxswain/main.ts', { platform: 'node' })),
    ...(await inputsOf('pkg/page/view/main.tsx', { tsconfig: 'pkg/page/tsconfig.json', alias: pageAlias })),
  };
  const imported = Object.entries(inputs)
    .filter(([file]) => !file.includes('node_modules/'))
    .flatMap(([, { imports }]) => imports.map((row) => row.path))
    .map((file) => /node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file)?.[1])
    .filter((name) => name !== undefined);
  expect([...new Set(imported)].sort()).toEqual([...bundledPackages]);
}, 60_000);

test('a part of a lock file has the versions that its packages would find, and no others', () => {
  const packages = {
    '': { devDependencies: { a: '^1.0.0', b: '^1.0.0', c: '^1.0.0' } },
    'node_modules/a': { version: '1.0.0', dependencies: { b: '^2.0.0' }, optionalDependencies: { elsewhere: '1' } },
    'node_modules/a/node_modules/b': { version: '2.0.0', dependencies: { '@d/e': '1' } },
    'node_modules/@d/e': { version: '3.0.0' },
    'node_modules/b': { version: '1.0.0' },
    'node_modules/c': { version: '1.0.0' },
  };
  const part = lockedPart({ packages }, ['a']).packages;
  expect(part['']).toEqual({ dependencies: { a: '^1.0.0' } });
  expect(Object.keys(part).sort()).toEqual([
    '',
    'node_modules/@d/e',
    'node_modules/a',
    'node_modules/a/node_modules/b',
  ]);
  expect(part['node_modules/@d/e']?.resolved).toBe('https://registry.npmjs.org/@d/e/-/e-3.0.0.tgz');
});

test('every package has its place in the lock file', () => {
  const lock = JSON.parse(readFileSync(path.join(repository, 'package-lock.json'), 'utf8')) as LockFile;
  const { dependencies = {} } = lockedPart(lock, bundledPackages).packages[''] ?? {};
  expect(Object.values(dependencies)).toHaveLength(bundledPackages.length);
});
