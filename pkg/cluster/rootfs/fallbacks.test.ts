import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { buildFallbacks } from './fallbacks.ts';

const deployDirectory = path.resolve(__dirname, '../../../deploy');

function scriptHash(name: string): string {
  const script = readFileSync(path.join(deployDirectory, 'images', name));
  return createHash('sha256').update(script).digest('hex').slice(0, 12);
}

const gccBusybox = `busybox-${scriptHash('build-busybox.sh')}`;
const tccBusybox = `busybox-tcc-${scriptHash('build-busybox-tcc.sh')}`;
const codeCache = 'commands-1/coxswain/etcd.cache';
const completeBuild = [
  ...[tccBusybox, `${tccBusybox}-1.28`, codeCache, 'debs/bullseye/.complete'],
  ...['commands-1/coxswain/etcd.cjs', 'commands-1/coxswain/start.cjs'],
];

interface Change {
  readonly added?: readonly string[];
  readonly removed?: readonly string[];
  readonly choice?: string;
}

function fallbacksAfter({ added = [], removed = [], choice = '' }: Change): readonly string[] {
  const cache = temporaryDirectory('fallbacks-');
  for (const name of [...completeBuild, ...added]) {
    mkdirSync(path.dirname(path.join(cache, name)), { recursive: true });
    writeFileSync(path.join(cache, name), '');
  }
  for (const name of removed) rmSync(path.join(cache, name));
  const environment = jest.replaceProperty(process, 'env', { ...process.env, COXSWAIN_BUSYBOX: choice });
  try {
    return buildFallbacks(cache, deployDirectory);
  } finally {
    environment.restore();
  }
}

test.each<[string, Change]>([
  ['a complete build', {}],
  ["gcc's BusyBox", { choice: 'source', added: [gccBusybox, `${gccBusybox}-1.28`, `${tccBusybox}.failed`] }],
  ["Debian's BusyBox on request", { choice: 'debian', added: [`${tccBusybox}.failed`], removed: [tccBusybox] }],
])('%s has no warning', (_, change) => {
  expect(fallbacksAfter(change)).toEqual([]);
});

test.each<[string, Change]>([
  ["Debian's busybox", { added: [`${tccBusybox}.failed`], removed: [tccBusybox] }],
  ['busybox is not optimized', { choice: 'source' }],
  ['busybox:1.28 has a newer nslookup', { added: [gccBusybox] }],
  ['code cache could not be written: etcd', { removed: [codeCache] }],
  ['lack the nginx of Debian bullseye', { added: ['debs/bullseye/.gone'], removed: ['debs/bullseye/.complete'] }],
])('a warning says "%s"', (text, change) => {
  expect(fallbacksAfter(change)).toEqual([expect.stringContaining(text)]);
});
