import { createHash } from 'node:crypto';
import { cpSync, readFileSync, readdirSync, writeFileSync } from 'node:fs';
import { build } from 'esbuild';
import { securityPolicy } from '../../pkg/dashboard/server/static-files.ts';
import { bundleForBrowser } from '../../pkg/embedded/browser/bundle.ts';

const hashOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 8).toUpperCase();

/** Returns the name of the file, which changes with the text. */
function writeScript(site: string, name: string, text: string): string {
  const file = `${name}-${hashOf(text)}.js`;
  writeFileSync(`${site}/${file}`, text);
  return file;
}

/** The page names the worker. A server of static files may send no headers, and the one that forbids frames is no other way. */
function changeIndex(site: string, worker: string): void {
  const policy = securityPolicy.replace(/; frame-ancestors [^;]*/, '');
  const index = readFileSync(`${site}/index.html`, 'utf8')
    .replace('<html ', `<html data-worker="${worker}" `)
    .replace('<head>', `<head>\n    <meta http-equiv="Content-Security-Policy" content="${policy}" />`);
  writeFileSync(`${site}/index.html`, index);
}

/** Writes the site into an empty folder: the page of dist/page, and the cluster behind it. */
export async function writeSite(site: string): Promise<void> {
  cpSync('dist/page', site, { recursive: true });
  const apart = {
    schemaDocs: writeScript(site, 'docs', await bundleForBrowser('pkg/embedded/browser/lazy/schema-docs.ts')),
    yaml: writeScript(site, 'yaml', await bundleForBrowser('pkg/embedded/browser/lazy/yaml.ts')),
    re2js: writeScript(site, 'patterns', await bundleForBrowser('pkg/embedded/browser/lazy/re2js.ts')),
  };
  changeIndex(site, writeScript(site, 'cluster', await bundleForBrowser('pkg/embedded/browser/worker.ts', apart)));
  const files = readdirSync(site);
  const version = hashOf(files.map((name) => readFileSync(`${site}/${name}`, 'utf8')).join(''));
  await build({
    entryPoints: ['pkg/embedded/browser/service-worker.ts'],
    outfile: `${site}/offline.js`,
    bundle: true,
    minify: true,
    define: { siteFiles: JSON.stringify(files), siteVersion: JSON.stringify(version) },
  });
}
