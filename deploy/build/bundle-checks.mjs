// Fails the build for code that runs from its source, as in unit tests, but not from a bundle.
import { readFileSync } from 'node:fs';
import path from 'node:path';

/** The sources that are written for the layout of dist/, and may therefore use their own location. */
const locationAwareSources = new Set([
  'cmd/cli/kind/install.ts',
  'cmd/internal/services.ts',
  'cmd/coxswain/code-cache.ts',
  'cmd/coxswain/compile.ts',
  'cmd/coxswain/start.ts',
  'cmd/dashboard-server/main.ts',
  'cmd/envtest-assets/main.ts',
  'cmd/kube-apiserver/main.ts',
  'cmd/playground/main.ts',
  'pkg/cluster/network/forwarding/forward-listen.ts',
  'pkg/cluster/host/package-directory.ts',
  'pkg/libraries/embedded/compiled/entry.ts',
  'pkg/libraries/embedded/compiled/load.ts',
  'pkg/etcd/token/bcrypt-worker.ts',
]);

/** By default, esbuild passes these constructs through, with at most a warning. */
const fatalMessages = [
  'direct-eval',
  'empty-import-meta',
  'import-is-undefined',
  'require-resolve-not-external',
  'unsupported-dynamic-import',
  'unsupported-require-call',
];

function importErrors(file, { path: name, kind, external }) {
  if (!external) return [];
  // A script from V8's code cache has no loader of ES modules.
  if (kind === 'dynamic-import') {
    return [`${file}: import('${name}') cannot run in a bundle; use a static import, or process.getBuiltinModule`];
  }
  return [];
}

function locationErrors(file, root) {
  if (!file.endsWith('.ts') || file.includes('node_modules/') || locationAwareSources.has(file)) return [];
  const name = /\b(__dirname|__filename|import\.meta\.(dir|file)name|createRequire)\b/.exec(
    readFileSync(path.resolve(root, file), 'utf8'),
  )?.[0];
  if (name === undefined) return [];
  return [
    `${file}: in a bundle, ${name} finds neither sources nor packages; import what you need, or list this file in ` +
      'deploy/build/bundle-checks.mjs',
  ];
}

/** An esbuild plugin. */
export const bundleChecks = {
  name: 'bundle-checks',
  setup({ initialOptions, onEnd }) {
    const root = initialOptions.absWorkingDir ?? '.';
    initialOptions.metafile = true;
    const errors = Object.fromEntries(fatalMessages.map((id) => [id, 'error']));
    initialOptions.logOverride = { ...initialOptions.logOverride, ...errors };
    onEnd(({ metafile }) => {
      const errors = Object.entries(metafile?.inputs ?? {}).flatMap(([file, { imports }]) => [
        ...imports.flatMap((imported) => importErrors(file, imported)),
        ...locationErrors(file, root),
      ]);
      return { errors: errors.map((text) => ({ text })) };
    });
  },
};
