import { createHash } from 'node:crypto';
import { cpSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { build } from 'esbuild';
import { securityPolicy } from '../../pkg/tools/dashboard/server/static-files.ts';
import { bundleWorker } from '../../pkg/tools/playground/browser/bundle-worker.ts';

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 8).toUpperCase();

/** Writes a script under a content-hashed file name, and returns that name. */
function writeScript(site: string, name: string, text: string): string {
  const file = `${name}-${hashOf(text)}.js`;
  writeFileSync(`${site}/${file}`, text);
  return file;
}

/**
 * Adds the worker's file name and the Content-Security-Policy to index.html, because a static host may not send
 * headers. `frame-ancestors` is left out: it is not valid in a meta tag.
 */
function changeIndex(site: string, worker: string): void {
  const policy = securityPolicy.replace(/; frame-ancestors [^;]*/, '');
  const index = readFileSync(`${site}/index.html`, 'utf8')
    .replace('<html ', `<html data-worker="${worker}" `)
    .replace('<head>', `<head>\n    <meta http-equiv="Content-Security-Policy" content="${policy}" />`);
  writeFileSync(`${site}/index.html`, index);
}

/** Writes the playground into an empty directory: the dashboard from dist/dashboard and the control plane's worker. */
export async function writeSite(site: string): Promise<void> {
  cpSync('dist/dashboard', site, { recursive: true });
  changeIndex(site, await bundleWorker((name, text) => writeScript(site, name, text)));
  const files = readdirSync(site);
  const version = hashOf(files.map((name) => readFileSync(`${site}/${name}`, 'utf8')).join(''));
  await build({
    entryPoints: ['pkg/tools/playground/browser/service-worker.ts'],
    outfile: `${site}/offline.js`,
    bundle: true,
    minify: true,
    define: { siteFiles: JSON.stringify(files), siteVersion: JSON.stringify(version) },
  });
}

/** Returns the files that a browser needs before it renders anything: the HTML, the styles and the static imports. */
export function firstPaintFiles(directory: string): ReadonlySet<string> {
  const scripts = new Set(['page.js']);
  for (const name of scripts)
    for (const [, part = ''] of readFileSync(`${directory}/${name}`, 'utf8').matchAll(
      /(?:from|import)\s*"\.\/([^"]+)"/g,
    ))
      scripts.add(part);
  return new Set(['index.html', 'page.css', ...scripts]);
}
