// Builds the package's exports and their type declarations. Called by deploy/build/build.mjs.
import { execFile } from 'node:child_process';
import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { minified, nodeBundle, sourceMap } from './bundle-options.mjs';
import { release } from './release.mjs';

const node = (...args) => promisify(execFile)(process.execPath, args, { maxBuffer: 2 ** 26 });
// testcontainers is a peer dependency: a process must not have two copies of it.
const options = { ...nodeBundle, ...sourceMap, external: [...nodeBundle.external, 'testcontainers'] };
const realTimers = ['pkg/base/real-timers.ts'];

export async function buildLibrary() {
  const sourcesHash = release();
  rmSync('dist/testing', { recursive: true, force: true });
  await Promise.all([
    build({
      ...options,
      ...minified,
      inject: realTimers,
      entryPoints: {
        index: 'pkg/libraries/start-cluster/library.ts',
        testcontainers: 'pkg/libraries/testcontainers/library.ts',
      },
    }),
    build({ ...options, entryPoints: { testing: 'pkg/libraries/embedded/compiled/entry.ts' } }),
    build({
      ...nodeBundle,
      entryPoints: { 'testing/load': 'pkg/libraries/embedded/compiled/load.ts' },
      // This file runs only as a bundle, and gives the bundle's own module to the library.
      logOverride: { 'commonjs-variable-in-esm': 'silent' },
    }),
    build({
      ...options,
      ...minified,
      inject: realTimers,
      entryPoints: { 'testing/library': 'pkg/libraries/embedded/library.ts' },
    }),
    buildDeclarations(),
  ]);
  // This process writes V8's code cache, dist/testing/library.cache, when it exits.
  await node(
    '-e',
    `require('./dist/testing.cjs').startControlPlane({ nodes: 1 }).then((it) => it.reset().then(it.stop))`,
  );
  writeFileSync('dist/testing/.release', `${sourcesHash}\n`);
}

/** tsc emits a declaration for every file that the exports run. dist/types gets the few that their types refer to. */
async function buildDeclarations() {
  const tsc = 'node_modules/@typescript/native/bin/tsc';
  const emitted = path.resolve('.cache/types');
  for (const old of [emitted, 'dist/types']) rmSync(old, { recursive: true, force: true });
  await node(tsc, '-p', 'deploy/build/tsconfig.types.json');
  const entries = Object.values(JSON.parse(readFileSync('package.json', 'utf8')).exports)
    .filter(({ types }) => types !== undefined)
    .map(({ types }) => path.join(emitted, path.relative('dist/types', types)));
  const { stdout } = await node(tsc, '--ignoreConfig', '--listFilesOnly', '--module', 'preserve', ...entries);
  for (const line of stdout.trim().split('\n')) {
    const file = path.relative(emitted, line.trim());
    if (!file.startsWith('..')) cpSync(path.join(emitted, file), path.join('dist/types', file));
  }
}
