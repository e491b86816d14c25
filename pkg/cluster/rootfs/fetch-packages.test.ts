import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { fetchPackages, packageSources, type PackageSources } from './fetch-packages.ts';
import { hostArchitecture, type DebianFile } from './package-list.ts';

const files = new Map<string, string | Buffer>();
const requests: string[] = [];
const server = createServer(({ url = '' }, response) => {
  requests.push(url);
  const body = files.get(url);
  if (url.startsWith('/moved/')) response.writeHead(302, { location: url.replace('moved', 'mirror') }).end();
  else response.writeHead(body === undefined ? 404 : 200).end(body);
});
let [base, directory] = ['', ''];
beforeAll(async () => {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
beforeEach(() => {
  files.clear();
  requests.length = 0;
  directory = mkdtempSync(path.join(tmpdir(), 'packages-'));
});
afterEach(() => rmSync(directory, { recursive: true }));
afterAll(() => server.close().closeAllConnections());

const debian = (name: string): DebianFile => ({
  path: `pool/${name}.deb`,
  sha256: createHash('sha256').update(name).digest('hex'),
});
const publish = (where: string, name: string): unknown => files.set(`${where}/pool/${name}.deb`, name);
const packages = (): readonly string[] => readdirSync(directory).filter((name) => name !== '.complete');

function fetch(names: readonly string[], sources: Partial<PackageSources> = {}): Promise<boolean> {
  const all = { mirror: `${base}/mirror`, index: `${base}/mirror`, archive: `${base}/archive`, env: {}, ...sources };
  return fetchPackages(directory, { suite: 'trixie', pinned: names.map(debian) }, all, () => undefined);
}

test('downloads pinned packages once, repairs a truncated one, and removes others', async () => {
  for (const name of ['a_1', 'b_1']) publish('/mirror', name);
  writeFileSync(path.join(directory, 'a_0.deb'), 'earlier');
  expect(await fetch(['a_1', 'b_1'])).toBe(true);
  expect(await fetch(['a_1', 'b_1'])).toBe(true);
  expect([packages(), requests.length]).toEqual([['a_1.deb', 'b_1.deb'], 2]);
  truncateSync(path.join(directory, 'b_1.deb'), 1);
  await fetch(['a_1', 'b_1']);
  expect(requests.slice(2)).toEqual(['/mirror/pool/b_1.deb']);
  expect(readFileSync(path.join(directory, 'b_1.deb'), 'utf8')).toBe('b_1');
});

test('rejects a file with the wrong checksum and keeps nothing of it', async () => {
  files.set('/mirror/pool/a_1.deb', 'something else');
  await expect(fetch(['a_1'])).rejects.toThrow('wrong SHA-256 checksum');
  expect(readdirSync(directory)).toEqual([]);
});

test('takes the current version of a package that Debian has replaced', async () => {
  publish('/mirror', 'a_2');
  const index = `Package: a\nFilename: pool/a_2.deb\nSHA256: ${debian('a_2').sha256}\n`;
  files.set(`/mirror/dists/trixie/main/binary-${hostArchitecture().debian}/Packages.gz`, gzipSync(index));
  expect(await fetch(['a_1'])).toBe(true);
  expect(packages()).toEqual(['a_2.deb']);
  await expect(fetch(['gone_1'])).rejects.toThrow('gone_1.deb: the server responded with 404');
});

test('takes a dropped release from the archive, and reports one that no server has', async () => {
  expect(await fetch(['a_1'])).toBe(false);
  publish('/archive', 'a_1');
  expect(await fetch(['a_1'])).toBe(true);
});

test('follows redirects, and uses the proxy', async () => {
  publish('/mirror', 'a_1');
  expect(await fetch(['a_1'], { mirror: `${base}/moved` })).toBe(true);
  publish('http://mirror.invalid', 'b_1');
  expect(await fetch(['b_1'], { mirror: 'http://mirror.invalid', env: { http_proxy: base } })).toBe(true);
});

test('never trusts an index that came over plain HTTP', () => {
  expect(packageSources({ DEBIAN_MIRROR: 'http://example.com/debian/' }).index).toBe('https://deb.debian.org/debian');
  expect(packageSources({ DEBIAN_MIRROR: 'https://example.com/debian/' }).index).toBe('https://example.com/debian');
});
