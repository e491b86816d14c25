import { randomBytes } from 'node:crypto';
import { getEventListeners } from 'node:events';
import { chmodSync, mkdirSync, readdirSync, readFileSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createServer as createTlsServer } from 'node:https';
import path from 'node:path';
import { listen } from '../../base/http/listen.ts';
import { createCa, createCertificate } from '../../base/pki/certificates.ts';
import { poll } from '../host/poll.ts';
import { download } from './download.ts';
import { MockMirror, sha256Of, type Fault } from './mirror.fixture.ts';
import type { PackageSources } from './package-sources.ts';

const mirror = new MockMirror();
const content = randomBytes(1_000_000);
const file = { path: 'a.deb', sha256: sha256Of(content) };
const inHome = (name: string): string => path.join(mirror.home, name);
beforeEach(() => {
  mkdirSync(inHome('debs'));
  for (const base of ['/mirror', '/debian']) mirror.files.set(`${base}/a.deb`, content);
});

async function expectDownload(sources: PackageSources = mirror.sources()): Promise<void> {
  expect(await download(sources.mirror, file, inHome('debs'), sources)).toBe(true);
  expect(sha256Of(readFileSync(inHome('debs/a.deb')))).toBe(file.sha256);
}

test('waiting downloads add one listener to the signal that they share', async () => {
  const controller = new AbortController();
  const retry = { ...mirror.sources().retry, baseMs: 60_000, maxMs: 60_000 };
  const counts: number[] = [];
  const onRetry = (): void =>
    void setImmediate(
      () => counts.push(getEventListeners(controller.signal, 'abort').length) === 3 && controller.abort(),
    );
  mirror.fault = (_, response) => response.writeHead(503).end();
  const sources = { ...mirror.sources(), retry, onRetry, signal: controller.signal };
  await Promise.allSettled(
    ['a', 'b', 'c'].map((name) => download(sources.mirror, { ...file, path: name }, inHome('debs'), sources)),
  );
  expect(counts).toEqual([1, 1, 1]);
});

const half = content.subarray(0, 500_000);
const length = { 'content-length': content.length };

test.each<[string, Fault]>([
  ['503', (_, response) => response.writeHead(503).end()],
  ['429', (_, response) => response.writeHead(429).end()],
  ['a dropped connection', ({ socket }) => socket.destroy()],
  ['a truncated body', ({ socket }, response) => response.writeHead(200, length).write(half, () => socket.end())],
  ['a short body that looks complete', (_, response) => response.end(half)],
])('retries after %s, but not forever', async (_, fault) => {
  mirror.fault = (...args) => (fault(...args), true);
  await expect(expectDownload()).rejects.toMatchObject({ code: 'command-failed' });
  expect([mirror.requests.length, readdirSync(inHome('debs'))]).toEqual([6, []]);
  mirror.fault = (request, response, count) => count < 12 && (fault(request, response, count), true);
  await expectDownload();
  expect(mirror.requests).toHaveLength(12);
});

test.each<[string, Fault]>([
  ['before the headers', () => undefined],
  ['in the body', (_, response) => response.writeHead(200, length).write(half)],
])('retries after a stall %s', async (_, fault) => {
  mirror.fault = (request, response, count) => count === 1 && (fault(request, response, count), true);
  const sources = mirror.sources();
  await expectDownload({ ...sources, retry: { ...sources.retry, timeoutMs: 200, attempts: 50 } });
  expect(mirror.requests.length).toBeGreaterThan(1);
});

test('resumes a transfer for as long as it makes progress', async () => {
  mirror.fault = ({ headers: { range }, socket }, response) => {
    const start = Number(/\d+/.exec(range ?? '0')?.[0]);
    const end = start + 125_000;
    response.writeHead(range === undefined ? 200 : 206, { 'content-length': content.length - start });
    response.write(content.subarray(start, end));
    // Node.js discards the bytes that the client has not read when the connection ends.
    const isStored = () => (statSync(inHome('debs/a.deb.new'), { throwIfNoEntry: false })?.size ?? end) >= end;
    void poll(isStored, 60_000).then(() => socket.end());
    return true;
  };
  await expectDownload();
  expect(mirror.requests).toHaveLength(8);
});

test('does not retry a request that the server forbids', async () => {
  mirror.fault = (_, response) => response.writeHead(403).end();
  await expect(expectDownload()).rejects.toThrow('a.deb: the server responded with 403');
  expect(mirror.requests).toHaveLength(1);
});

test('follows redirects', async () => {
  mirror.fault = (_, response, count) => count === 1 && response.writeHead(302, { location: '/debian/a.deb' }).end();
  await expectDownload();
  expect(mirror.requests).toEqual(['/mirror/a.deb', '/debian/a.deb']);
});

test('gives up if redirects do not end', async () => {
  mirror.fault = (_, response) => response.writeHead(302, { location: '/mirror/a.deb' }).end();
  await expect(expectDownload()).rejects.toThrow('too many redirects');
  expect(mirror.requests).toHaveLength(6);
});

test('reads a response that ends with its connection', async () => {
  mirror.fault = ({ socket }) => socket.end(Buffer.concat([Buffer.from('HTTP/1.0 200 OK\r\n\r\n'), content]));
  await expectDownload();
  expect(mirror.requests).toHaveLength(1);
});

describe("the user's store of downloads", () => {
  const store = (): string => inHome('coxswain/downloads');
  beforeEach(() => mkdirSync(store(), { recursive: true, mode: 0o700 }));

  test('has its damaged files replaced, and its old files removed', async () => {
    for (const name of [file.sha256, 'old']) writeFileSync(path.join(store(), name), 'damaged');
    utimesSync(path.join(store(), 'old'), 0, 0);
    await expectDownload();
    expect(readdirSync(store()).map((name) => sha256Of(readFileSync(path.join(store(), name))))).toEqual([file.sha256]);
  });

  test('discards only the files that it has added', async () => {
    writeFileSync(path.join(store(), 'other'), '');
    const sources = mirror.sources();
    await expectDownload(sources);
    await sources.store.discardAdded();
    expect(readdirSync(store())).toEqual(['other']);
  });

  test('is not used if other users can write to it', async () => {
    chmodSync(inHome('coxswain'), 0o777);
    await expectDownload();
    expect(readdirSync(store())).toEqual([]);
  });

  test('is not required', async () => {
    await expectDownload(mirror.sources({ XDG_CACHE_HOME: mirror.sources().keyring }));
    expect(readdirSync(store())).toEqual([]);
  });
});

describe('behind a proxy with its own CA', () => {
  const proxy = createServer(mirror.serve);
  let [address, caPem] = ['', ''];
  beforeAll(async () => {
    const [notBeforeMs, notAfterMs] = [Date.now() - 3_600_000, Date.now() + 3_600_000];
    const ca = await createCa('proxy', notBeforeMs, notAfterMs);
    const identity = { commonName: 'mirror', dnsNames: ['mirror.invalid'], usages: ['server auth'] } as const;
    const { certPem: cert, keyPem: key } = await createCertificate(ca, { ...identity, notBeforeMs, notAfterMs });
    const intercepted = createTlsServer({ cert, key }, mirror.serve);
    proxy.on('connect', ({ url }, socket) => {
      mirror.requests.push(`CONNECT ${url}`);
      socket.write('HTTP/1.1 200 OK\r\n\r\n');
      intercepted.emit('connection', socket);
    });
    [address, caPem] = [`http://127.0.0.1:${await listen(proxy, { host: '127.0.0.1', port: 0 })}`, ca.certPem];
  });
  beforeEach(() => writeFileSync(inHome('ca.crt'), caPem));
  afterAll(() => proxy.close().closeAllConnections());
  const env = (): Record<string, string> => ({ DEBIAN_MIRROR: 'https://mirror.invalid/debian', https_proxy: address });

  test('fails at once with a fix if the CA is unknown', async () => {
    await expect(expectDownload(mirror.sources(env()))).rejects.toMatchObject({ fix: expect.stringContaining('--ca') });
    expect(mirror.requests).toEqual(['CONNECT mirror.invalid:443']);
  });

  test('trusts --ca', async () => {
    await expectDownload(mirror.sources(env(), [inHome('ca.crt')]));
    expect(mirror.requests).toEqual(['CONNECT mirror.invalid:443', '/debian/a.deb']);
  });

  test("trusts the host's CAs", async () => {
    await expectDownload(mirror.sources({ ...env(), SSL_CERT_FILE: inHome('ca.crt') }));
    expect(mirror.requests).toHaveLength(2);
  });

  test('does not follow a redirect to plain HTTP', async () => {
    mirror.fault = (_, response) => response.writeHead(302, { location: `${address}/debian/a.deb` }).end();
    await expect(expectDownload(mirror.sources(env(), [inHome('ca.crt')]))).rejects.toThrow('redirects to plain HTTP');
    expect(mirror.requests).toHaveLength(2);
  });

  test('uses http_proxy for a plain mirror', async () => {
    mirror.files.set('http://mirror.invalid/a.deb', content);
    await expectDownload(mirror.sources({ DEBIAN_MIRROR: 'http://mirror.invalid', http_proxy: address }));
    expect(mirror.requests).toEqual(['http://mirror.invalid/a.deb']);
  });
});

test.each([
  [{}, 'http'],
  [{ https_proxy: 'proxy:1' }, 'https'],
  [{ HTTPS_PROXY: 'socks5://proxy:1' }, 'https'],
  [{ https_proxy: 'proxy:1', http_proxy: 'proxy:1' }, 'http'],
  [{ https_proxy: 'proxy:1', no_proxy: 'debian.org' }, 'http'],
])("with %j, Debian's servers are used over %s", (env, scheme) => {
  expect(mirror.sources({ ...env, DEBIAN_MIRROR: '', DEBIAN_ARCHIVE: '' })).toMatchObject({
    mirror: `${scheme}://deb.debian.org/debian`,
    security: `${scheme}://deb.debian.org/debian-security`,
    isSecurityGuessed: false,
    archive: `${scheme}://archive.debian.org/debian`,
  });
});
