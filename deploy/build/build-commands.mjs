// Bundles all commands into dist/coxswain.cjs, and each one into dist/coxswain/NAME.cjs. Called by
// deploy/build/build.mjs.
import { chmodSync, existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { totalmem } from 'node:os';
import { build } from 'esbuild';
import { buildDashboard } from './build-dashboard.mjs';
import { minified, nodeBundle, sourceMap } from './bundle-options.mjs';
import { thirdPartyNotices } from './notices.mjs';
import { release } from './release.mjs';

// V8 parses a whole file before it runs any of it, and keeps the text. From a file of its own, a command starts in half
// the time and with 15 MB less memory.
const programs = readdirSync('cmd').filter((name) => name !== 'coxswain' && existsSync(`cmd/${name}/main.ts`));

/** Generates the entry point of a single command's bundle. Like coxswain.cjs, it takes the command's name first. */
const entries = {
  name: 'entries',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^program:/ }, ({ path }) => ({ path: path.replace('program:', ''), namespace: 'program' }));
    onLoad({ filter: /./, namespace: 'program' }, ({ path }) => ({
      resolveDir: 'cmd/coxswain',
      // tsconfig.json does not apply to a generated file. Without the directive, no part of the bundle would be strict.
      contents: `'use strict';
import { main } from '../${path}/main.ts';
import { runProgram } from './run-program.ts';
const [name, ...argv] = process.argv.slice(2);
runProgram('${path === 'cli' ? 'coxswain' : path}', async () => {
  if (name !== '${path}') throw new Error('this file holds ${path} only, not ' + name);
  await main(argv);
});`,
    }));
  },
};

/**
 * grpc-js loads the proto loader only for its channelz and ORCA services. Coxswain uses neither, and a bundle lacks the
 * .proto files that they read. Leaving the loader out saves 0.2 MB of source in each component that uses gRPC.
 */
const withoutProtoLoader = {
  name: 'without-proto-loader',
  setup({ onResolve }) {
    onResolve({ filter: /^@grpc\/proto-loader$/ }, ({ path, importer }) =>
      /grpc-js.build.src.(channelz|orca)\.js$/.test(importer) ? { path, external: true } : undefined,
    );
  },
};

/** Replaces the optional native module of `ws`, which a bundle cannot contain. */
const webSocketMask = {
  name: 'web-socket-mask',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^bufferutil$/ }, ({ path }) => ({ path, namespace: 'mask' }));
    onLoad({ filter: /./, namespace: 'mask' }, () => ({
      resolveDir: 'pkg/base/http',
      contents: "export { copyMasked as mask, applyMask as unmask } from './web-socket-mask.ts';",
    }));
  },
};

/**
 * esbuild is written in Go, and needs about 2 GB for these bundles. Collecting garbage only near that size saves a
 * quarter of its time. This must be called before esbuild starts.
 */
function deferGarbageCollection() {
  const memoryBytes = Math.min(totalmem(), process.constrainedMemory() || Infinity);
  if (memoryBytes > 6 * 2 ** 30 && process.env.GOGC === undefined)
    Object.assign(process.env, { GOGC: 'off', GOMEMLIMIT: '2304MiB' });
}

export async function buildCommands() {
  deferGarbageCollection();
  const coxswainRelease = release();
  // Running nodes may have hard links to these files.
  for (const old of ['.release', 'coxswain', 'coxswain.cjs', 'code-cache', 'programs.br'])
    rmSync(`dist/${old}`, { recursive: true, force: true });
  mkdirSync('dist/coxswain', { recursive: true });
  const options = {
    ...nodeBundle,
    ...minified,
    plugins: [...nodeBundle.plugins, withoutProtoLoader, webSocketMask, entries],
    define: {
      ...nodeBundle.define,
      coxswainRelease: JSON.stringify(coxswainRelease),
      'process.env.WS_NO_UTF_8_VALIDATE': '"1"',
    },
    // The image build reads the release from the second line.
    banner: { js: `#!/usr/bin/env node\n//release=${coxswainRelease}` },
  };
  await Promise.all([
    // With source maps enabled, start.cjs runs this bundle, so the others need no maps.
    build({ ...options, ...sourceMap, entryPoints: { coxswain: 'cmd/coxswain/main.ts' } }),
    build({
      ...options,
      entryPoints: {
        ...Object.fromEntries(programs.map((name) => [`coxswain/${name}`, `program:${name}`])),
        'coxswain/start': 'cmd/coxswain/start.ts',
        'coxswain/compile': 'cmd/coxswain/compile.ts',
        'coxswain/listen': 'cmd/internal/listen.ts',
        'coxswain/cluster-services': 'cmd/internal/services-main.ts',
        'coxswain/quick-worker': 'cmd/single-node/worker-main.ts',
      },
    }),
    buildDashboard(),
  ]);
  for (const file of ['coxswain.cjs', ...readdirSync('dist/coxswain').map((name) => `coxswain/${name}`)])
    if (file.endsWith('.cjs')) chmodSync(`dist/${file}`, 0o755);
  writeFileSync('dist/package.json', '{"type":"commonjs"}\n');
  writeFileSync('dist/THIRD-PARTY-NOTICES.txt', thirdPartyNotices());
  // This file marks the build as complete.
  writeFileSync('dist/.release', `${coxswainRelease}\n`);
}
