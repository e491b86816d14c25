// Bundles the dashboard into dist/dashboard as static files. Called by build-commands.mjs.
import { build } from 'esbuild';
import { copyFileSync, existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';

/**
 * Packs the dashboard into one file next to the bundles, so that it is copied with them. The dashboard server reads it.
 */
function packDashboard() {
  const packed = readdirSync('dist/dashboard').map((name) => [
    name,
    gzipSync(readFileSync(`dist/dashboard/${name}`), { level: 9 }).toString('base64'),
  ]);
  // Other clones may have hard links to the old file.
  rmSync('dist/coxswain/page.json', { force: true });
  writeFileSync('dist/coxswain/page.json', JSON.stringify(Object.fromEntries(packed)));
}

/** Returns the base URL for links to this release's source files, or '' if none is configured. */
function sourceAddress() {
  const { SOURCE_ADDRESS, GITHUB_SERVER_URL, GITHUB_REPOSITORY, GITHUB_SHA } = process.env;
  if (SOURCE_ADDRESS !== undefined) return SOURCE_ADDRESS.replace(/\/$/, '');
  return GITHUB_SHA === undefined ? '' : `${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}/blob/${GITHUB_SHA}`;
}

/** Replacements for the Node.js modules that kube-proxy's rule renderer and the terminal's shell import. */
export const dashboardAlias = {
  'node:crypto': './pkg/tools/dashboard/routing/browser-crypto.ts',
  'node:events': './pkg/tools/playground/browser/shims/events.ts',
};

export async function buildDashboard() {
  rmSync('dist/dashboard', { recursive: true, force: true });
  await build({
    entryPoints: [{ in: 'pkg/tools/dashboard/view/main.tsx', out: 'page' }],
    outdir: 'dist/dashboard',
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'browser',
    target: ['chrome145', 'firefox144', 'safari26.2'],
    minify: true,
    // Korean texts are smaller without escapes.
    charset: 'utf8',
    legalComments: 'none',
    logLevel: 'warning',
    tsconfig: 'pkg/tools/dashboard/tsconfig.json',
    alias: dashboardAlias,
    define: { 'process.env.NODE_ENV': '"production"', sourceAddress: JSON.stringify(sourceAddress()) },
  });
  copyFileSync('pkg/tools/dashboard/view/index.html', 'dist/dashboard/index.html');
  if (existsSync('dist/coxswain')) packDashboard();
}
