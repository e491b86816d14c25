/** Builds the playground into dist/site: the dashboard plus a control plane that runs in a web worker. */
import { readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { gzipSync } from 'node:zlib';
import { firstPaintFiles, writeSite } from './write-site.ts';

const site = 'dist/site';

const read = (name: string): string => readFileSync(`${site}/${name}`, 'utf8');

const compressed = (names: Iterable<string>): string => {
  const bytes = [...names].reduce((sum, name) => sum + gzipSync(read(name), { level: 9 }).length, 0);
  return `${Math.round(bytes / 1000)} KB`;
};

async function buildSite(): Promise<void> {
  const { buildDashboard } = await import('./build-dashboard.mjs');
  await buildDashboard();
  rmSync(site, { recursive: true, force: true });
  await writeSite(site);
  const names = readdirSync(site);
  const { thirdPartyNotices } = await import('./notices.mjs');
  writeFileSync(`${site}/THIRD-PARTY-NOTICES.txt`, thirdPartyNotices());
  const page = [...firstPaintFiles(site)];
  const cluster = names.filter((name) => name.startsWith('cluster-'));
  const later = names.filter((name) => !page.includes(name) && !cluster.includes(name));
  process.stdout.write(
    `${site} (gzipped): dashboard ${compressed(page)}, cluster ${compressed(cluster)}, loaded on demand ${compressed(later)}\n`,
  );
}

void buildSite();
