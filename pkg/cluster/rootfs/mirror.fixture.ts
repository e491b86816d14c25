import { execFileSync } from 'node:child_process';
import { createHash, createPrivateKey, generateKeyPairSync, sign, type KeyObject } from 'node:crypto';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { listen } from '../../base/http/listen.ts';
import type { Environment } from '../host/host-user.ts';
import { hostArchitecture } from '../host/architecture.ts';
import { type DebianFile } from './package-list.ts';
import { packageSources, type PackageSources } from './package-sources.ts';
import { serveInOrder } from '../../base/http/http-order.ts';

export const sha256Of = (content: string | Buffer): string => createHash('sha256').update(content).digest('hex');

/** A package whose content is its name. */
export const debian = (name: string): DebianFile => ({ path: `pool/${name}.deb`, sha256: sha256Of(name) });

const counted = (count: number, bytes: Buffer): Buffer => Buffer.concat([Buffer.of(count >> 8, count & 255), bytes]);
const integer = (bytes: Buffer): Buffer => counted(8 * bytes.length, bytes);

function armoredPacket(label: string, tag: number, ...parts: readonly Buffer[]): string {
  const body = Buffer.concat(parts);
  const packet = Buffer.concat([Buffer.of(0x81 | (tag << 2)), counted(body.length, body)]);
  return `-----BEGIN PGP ${label}-----\n\n${packet.toString('base64')}\n-----END PGP ${label}-----\n`;
}

function keyringOf(key: KeyObject): string {
  const { n = '', e = '' } = key.export({ format: 'jwk' });
  const numbers = [n, e].map((text) => integer(Buffer.from(text, 'base64url')));
  return armoredPacket('PUBLIC KEY BLOCK', 6, Buffer.of(4, 0, 0, 0, 0, 1), ...numbers);
}

function clearSign(text: string, key: KeyObject): string {
  const header = Buffer.of(4, 1, 1, 8, 0, 0);
  const signed = Buffer.concat([Buffer.from(text.replaceAll('\n', '\r\n')), header, Buffer.of(4, 255, 0, 0, 0, 6)]);
  const signature = armoredPacket('SIGNATURE', 2, header, Buffer.alloc(4), integer(sign('sha256', signed, key)));
  return `-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n${text}\n${signature}`;
}

interface IndexOptions {
  readonly where?: string;
  readonly suite?: string;
  readonly codename?: string;
  readonly date?: string;
  /** The dependencies of each package. */
  readonly depends?: string;
  /** Further lines for single packages. */
  readonly fields?: Readonly<Record<string, string>>;
  readonly compression?: 'gz' | 'xz';
}

/** Returns true if it has handled the request. `count` numbers the requests from 1. */
export type Fault = (request: IncomingMessage, response: ServerResponse, count: number) => unknown;

/**
 * A Debian mirror at /mirror and /mirror-security, and an archive at /archive, on the loopback interface. It is reset
 * before each test.
 */
export class MockMirror {
  readonly files = new Map<string, string | Buffer>();
  readonly requests: string[] = [];
  fault: Fault = () => false;
  base = '';
  /** A temporary directory that holds the user's cache and `deploy`. */
  home = '';
  /** The key is imported, for the reason that `generateKeysSync` gives. */
  readonly #key = createPrivateKey(
    generateKeyPairSync('rsa', { modulusLength: 1024 }).privateKey.export({ format: 'pem', type: 'pkcs8' }),
  );

  constructor() {
    const server = serveInOrder(createServer(this.serve));
    beforeAll(
      async () => void (this.base = `http://127.0.0.1:${await listen(server, { host: '127.0.0.1', port: 0 })}`),
    );
    beforeEach(() => {
      this.files.clear();
      this.requests.length = 0;
      this.fault = () => false;
      this.home = mkdtempSync(path.join(tmpdir(), 'mirror-'));
      mkdirSync(path.join(this.home, 'deploy/images'), { recursive: true });
      writeFileSync(this.sources().keyring, keyringOf(this.#key));
    });
    afterEach(() => rmSync(this.home, { recursive: true }));
    afterAll(() => server.close().closeAllConnections());
  }

  readonly serve = (request: IncomingMessage, response: ServerResponse): void => {
    const { url = '' } = request;
    if (this.fault(request, response, this.requests.push(url))) return;
    const body = this.files.get(url);
    response.writeHead(body === undefined ? 404 : 200).end(body);
  };

  /** Returns sources that retry without delay. */
  sources(env: Environment = {}, caFiles: readonly string[] = []): PackageSources {
    const own = { DEBIAN_MIRROR: `${this.base}/mirror`, DEBIAN_ARCHIVE: `${this.base}/archive` };
    const options = { deployDirectory: path.join(this.home, 'deploy'), caFiles };
    const sources = packageSources({ ...own, HOME: this.home, XDG_CACHE_HOME: this.home, ...env }, options);
    return { ...sources, retry: { ...sources.retry, baseMs: 0 } };
  }

  publish(names: readonly string[], where = '/mirror'): void {
    for (const name of names) this.files.set(`${where}/${debian(name).path}`, name);
  }

  /** Publishes a signed index. Like Debian's, that of the security archive exists only as xz. */
  publishIndex(names: readonly string[], options: IndexOptions = {}): void {
    const { where = '/mirror', suite = 'trixie', codename = suite, date = '2026-02-01', depends = '' } = options;
    const checksum = (name: string): string => sha256Of(this.files.get(`${where}/${debian(name).path}`) ?? name);
    const stanza = (name: string): string =>
      `Package: ${name.split('_')[0]}\nFilename: ${debian(name).path}\nSHA256: ${checksum(name)}\n` +
      (depends && `Depends: ${depends}\n`) +
      (options.fields?.[name] === undefined ? '' : `${options.fields[name]}\n`);
    const input = names.map(stanza).join('\n');
    const { compression = suite.endsWith('-security') ? 'xz' : 'gz' } = options;
    const index = compression === 'xz' ? execFileSync('xz', ['-0'], { input }) : gzipSync(input);
    const name = `main/binary-${hostArchitecture().debian}/Packages.${compression}`;
    const fields = `Codename: ${codename}\nDate: ${new Date(date).toUTCString()}\nAcquire-By-Hash: yes`;
    const release = `${fields}\nSHA256:\n ${sha256Of(index)} ${index.length} ${name}`;
    this.files.set(`${where}/dists/${suite}/${name}`, index);
    this.files.set(`${where}/dists/${suite}/InRelease`, clearSign(release, this.#key));
  }
}
