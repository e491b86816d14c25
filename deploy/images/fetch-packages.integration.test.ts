import { spawn, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';

const script = path.join(__dirname, 'fetch-packages.sh');
const suites: Readonly<Record<string, readonly string[]>> = Object.fromEntries(
  [...readFileSync(script, 'utf8').matchAll(/^ {2}\[(\w+)\]="(.*)"$/gm)].map(([, suite = '', names = '']) => [
    suite,
    names.split(' '),
  ]),
);

let folder = '';
let server: Server;
/** The paths that were asked for. */
const asked: string[] = [];
beforeAll(async () => {
  folder = mkdtempSync(path.join(tmpdir(), 'packages-'));
  server = createServer(({ url = '' }, response) => {
    asked.push(url);
    response.writeHead(404).end();
  });
  await new Promise<void>((resolve) => {
    server.listen(0, '127.0.0.1', resolve);
  });
});
afterAll(async () => {
  rmSync(folder, { recursive: true });
  await new Promise((resolve) => {
    server.close(resolve);
  });
});

/** Runs the script with an empty mirror, so that it can succeed only without a download. */
function fetchPackages(
  target: string,
  more: Readonly<Record<string, string>> = {},
): Promise<{ readonly code: number | null; readonly words: string }> {
  const mirror = `http://127.0.0.1:${(server.address() as AddressInfo).port}/debian/`;
  const env = {
    ...process.env,
    DEBIAN_MIRROR: mirror,
    DEBIAN_ARCHIVE: `${mirror}archive/`,
    COXSWAIN_BUSYBOX: 'debian',
    ...more,
  };
  const child = spawn(script, [target], { env, stdio: ['ignore', 'ignore', 'pipe'] });
  let words = '';
  child.stderr.on('data', (chunk: Buffer) => {
    words += chunk.toString();
  });
  return new Promise((resolve) => {
    child.once('close', (code) => resolve({ code, words }));
  });
}

function writePackage(target: string, name: string): void {
  const source = path.join(folder, 'source');
  mkdirSync(path.join(source, 'DEBIAN'), { recursive: true });
  writeFileSync(
    path.join(source, 'DEBIAN/control'),
    `Package: ${name}\nVersion: 1\nArchitecture: all\nMaintainer: nobody\nDescription: for a test\n`,
  );
  const built = spawnSync('dpkg-deb', ['--build', '-Znone', source, path.join(target, `${name}_1_all.deb`)]);
  expect(built.stderr.toString()).toBe('');
}

test('a failed download is not marked as complete', async () => {
  const target = path.join(folder, 'empty');
  const first = await fetchPackages(target);
  expect(first.words).toContain('the packages of Debian trixie could not be downloaded from http://127.0.0.1');
  expect(first.code).toBe(1);
  expect(existsSync(path.join(target, 'trixie/.complete'))).toBe(false);
  expect((await fetchPackages(target)).code).toBe(1);
});

function writeSuite(target: string, suite: string): void {
  mkdirSync(path.join(target, suite), { recursive: true });
  for (const name of suites[suite] ?? []) writePackage(path.join(target, suite), name);
  writeFileSync(path.join(target, suite, '.complete'), '');
}

test('an old suite that neither the mirror nor the archive has is left out, once', async () => {
  const target = path.join(folder, 'old');
  writeSuite(target, 'trixie');
  writeSuite(target, 'bookworm');
  expect(await fetchPackages(target)).toEqual({ code: 0, words: '' });
  expect(existsSync(path.join(target, 'bullseye/.gone'))).toBe(true);
  expect(existsSync(path.join(target, 'bullseye/.complete'))).toBe(false);
  const requests = asked.filter((url) => url.includes('bullseye'));
  expect(requests.some((url) => url.startsWith('/debian/archive/'))).toBe(true);
  writePackage(path.join(target, 'bookworm'), 'another');
  await fetchPackages(target);
  expect(asked.filter((url) => url.includes('bullseye'))).toEqual(requests);
});

test('a complete cache needs no download; a truncated file is downloaded again, and intact files are kept', async () => {
  const target = path.join(folder, 'whole');
  for (const suite of Object.keys(suites)) writeSuite(target, suite);
  expect(await fetchPackages(target)).toEqual({ code: 0, words: '' });
  const source = await fetchPackages(target, { COXSWAIN_BUSYBOX: 'source' });
  expect(source).toMatchObject({ code: 0, words: expect.stringContaining('the source of busybox could not be') });
  expect(asked.at(-1)).toMatch(/^\/debian\/pool\/main\/b\/busybox\//);
  truncateSync(path.join(target, 'trixie/libc6_1_all.deb'), 100);
  const cut = await fetchPackages(target);
  expect(cut.code).toBe(1);
  expect(cut.words).toContain('the packages of Debian trixie could not be downloaded');
  expect(existsSync(path.join(target, 'trixie/nginx_1_all.deb'))).toBe(true);
});

test('packages.list has every package for both processors: whoever changes the packages renews it', async () => {
  const rows = readFileSync(path.join(__dirname, 'packages.list'), 'utf8').trim().split('\n');
  const found = rows.map((row) => {
    const [suite, processor, digest = '', file = ''] = row.split(' ');
    expect(digest).toMatch(/^[0-9a-f]{64}$/);
    return `${suite} ${processor} ${path.basename(file).split('_')[0]}`;
  });
  const wanted = Object.entries(suites).flatMap(([suite, names]) =>
    ['amd64', 'arm64'].flatMap((processor) => names.map((name) => `${suite} ${processor} ${name}`)),
  );
  expect(found.sort()).toEqual(wanted.sort());
  asked.length = 0;
  await fetchPackages(path.join(folder, 'listed'));
  expect(rows.some((row) => decodeURIComponent(asked[0] ?? '').endsWith(row.split(' ')[3] ?? ''))).toBe(true);
});
