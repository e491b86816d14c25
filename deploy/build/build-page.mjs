// Bundles the page that shows a cluster into dist/page: static files that any web server may serve. Called by build-programs.mjs.
import { build } from 'esbuild';
import { copyFileSync, existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';

/** One file beside the programs goes wherever they go. `pkg/dashboard/files` reads it. */
function packPage() {
  const packed = readdirSync('dist/page').map((name) => [
    name,
    gzipSync(readFileSync(`dist/page/${name}`), { level: 9 }).toString('base64'),
  ]);
  // Other clones may have links to the old one.
  rmSync('dist/coxswain/page.json', { force: true });
  writeFileSync('dist/coxswain/page.json', JSON.stringify(Object.fromEntries(packed)));
}

/** Where this release's sources can be read, up to the path of a file. Empty where nobody has said it. */
function sourceAddress() {
  const { SOURCE_ADDRESS, GITHUB_SERVER_URL, GITHUB_REPOSITORY, GITHUB_SHA } = process.env;
  if (SOURCE_ADDRESS !== undefined) return SOURCE_ADDRESS.replace(/\/$/, '');
  return GITHUB_SHA === undefined ? '' : `${GITHUB_SERVER_URL}/${GITHUB_REPOSITORY}/blob/${GITHUB_SHA}`;
}

/** kube-proxy's renderer runs in the page, too, and browsers have no hash that answers at once. */
export const pageAlias = { 'node:crypto': './pkg/dashboard/routing/browser-crypto.ts' };

export async function buildPage() {
  rmSync('dist/page', { recursive: true, force: true });
  await build({
    entryPoints: [{ in: 'pkg/dashboard/view/main.tsx', out: 'page' }],
    outdir: 'dist/page',
    bundle: true,
    splitting: true,
    format: 'esm',
    platform: 'browser',
    target: ['chrome111', 'firefox115', 'safari16.4'],
    minify: true,
    legalComments: 'none',
    logLevel: 'warning',
    tsconfig: 'pkg/dashboard/tsconfig.json',
    alias: pageAlias,
    define: { 'process.env.NODE_ENV': '"production"', sourceAddress: JSON.stringify(sourceAddress()) },
  });
  copyFileSync('pkg/dashboard/view/index.html', 'dist/page/index.html');
  if (existsSync('dist/coxswain')) packPage();
}
