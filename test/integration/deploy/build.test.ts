import { isAscii } from 'node:buffer';
import { execFileSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import path from 'node:path';

const repository = path.resolve(__dirname, '../../..');
const read = (file: string): Buffer => readFileSync(path.join(repository, file));

test('every bundled package is a runtime dependency and has a notice', () => {
  const { packages } = JSON.parse(read('package-lock.json').toString()) as {
    readonly packages: Readonly<Record<string, { readonly version: string; readonly dev?: true }>>;
  };
  const { sources } = JSON.parse(read('dist/coxswain.cjs.map').toString()) as { readonly sources: readonly string[] };
  const bundled = new Set(
    sources.flatMap((file) => /node_modules\/(.*node_modules\/)?(@[^/]+\/)?[^/]+/.exec(file)?.[0] ?? []),
  );
  // A package's own source map may name directories that are not installed packages.
  for (const directory of bundled) if (!(directory in packages)) bundled.delete(directory);
  expect(bundled).toContain('node_modules/yaml');
  const notices = read('dist/THIRD-PARTY-NOTICES.txt').toString();
  const title = (directory: string): string =>
    `\n${directory.split('node_modules/').at(-1)} ${packages[directory]?.version} (`;
  expect([...bundled].filter((directory) => packages[directory]?.dev || !notices.includes(title(directory)))).toEqual(
    [],
  );
});

// A single non-ASCII character makes V8 use two bytes per character, which costs 4 MB per process. esbuild escapes such
// characters except in regular expressions, so write \uXXXX there.
test('the bundles are ASCII', () => {
  const bundles = readdirSync(path.join(repository, 'dist/coxswain')).filter((name) => name.endsWith('.cjs'));
  expect(bundles).toContain('kubelet.cjs');
  expect(bundles.filter((name) => !isAscii(read(`dist/coxswain/${name}`)))).toEqual([]);
});

test('the bundles run in strict mode, as their sources do', () => {
  const files = readdirSync(path.join(repository, 'dist'), { recursive: true, encoding: 'utf8' });
  const bundles = files.filter((file) => file.endsWith('.cjs'));
  const isStrict = (file: string): boolean =>
    /^((#!|\/\/).*\n)*"use strict";/.test(read(`dist/${file}`).toString('latin1', 0, 200));
  expect(bundles).toContain('coxswain/kubelet.cjs');
  expect(bundles.filter((file) => !isStrict(file))).toEqual([]);
});

test('with --enable-source-maps, stack traces name source files', () => {
  const traceWrites =
    'data:text/javascript,process.stdout.write=()=>{fs.writeSync(1,new Error().stack);process.exit()}';
  const preload = traceWrites.replace(',', ',import fs from "node:fs";');
  const args = ['--enable-source-maps', '--import', preload, 'dist/coxswain/start.cjs', 'etcd', '--help'];
  expect(execFileSync(process.execPath, args, { cwd: repository, encoding: 'utf8' })).toMatch(/cmd\/etcd\/\S+\.ts:\d+/);
});
