import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import path from 'node:path';
import { promisify } from 'node:util';
import { gunzip } from 'node:zlib';

export interface StaticRequest {
  readonly method: string;
  /** The path without the query string. */
  readonly path: string;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
}

export interface StaticResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: Buffer;
}

interface StaticFile {
  readonly type: string;
  readonly gzip: Buffer;
  readonly tag: string;
}

/** The path at which servers mount the dashboard. */
const mountPattern = /^(\/dashboard)(?:\/(.*))?$/s;

const types: Readonly<Record<string, string>> = {
  '.html': 'text/html; charset=utf-8',
  '.js': 'text/javascript; charset=utf-8',
  '.css': 'text/css; charset=utf-8',
};

/**
 * Allows requests only to the dashboard's own origin, forbids framing, and requires Trusted Types. Text that cluster
 * users put into objects therefore cannot become HTML, even through a bug.
 */
export const securityPolicy = [
  "default-src 'none'",
  "script-src 'self'",
  "style-src 'self'",
  "img-src 'self' data:",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
  "require-trusted-types-for 'script'",
].join('; ');

const securityHeaders = {
  'content-security-policy': securityPolicy,
  'x-content-type-options': 'nosniff',
  'x-frame-options': 'DENY',
  'referrer-policy': 'no-referrer',
  'cross-origin-opener-policy': 'same-origin',
  'cross-origin-resource-policy': 'same-origin',
};

const gunzipAsync = promisify(gunzip);
const plain = (status: number, text: string, more: Readonly<Record<string, string>> = {}): StaticResponse => ({
  status,
  headers: { ...securityHeaders, 'content-type': 'text/plain; charset=utf-8', ...more },
  body: Buffer.from(`${text}\n`),
});

/**
 * Finds the bundle that the build puts next to the binaries. It maps file names to gzipped content: `{"page.js":
 * "H4sI..."}`.
 */
export function findDashboardBundle(directory: string): string | undefined {
  return ['page.json', 'coxswain/page.json', '../coxswain/page.json']
    .map((name) => path.join(directory, name))
    .find((file) => existsSync(file));
}

/** Serves the dashboard's static files. They contain no cluster data, so they need no authentication. */
export class StaticFiles {
  readonly #source: string;
  #files: ReadonlyMap<string, StaticFile> | undefined;

  /** The bundle is read on the first request. */
  constructor(source: string) {
    this.#source = source;
  }

  /** Resolves to undefined for paths outside the dashboard. */
  async serve({ method, path: requested, headers }: StaticRequest): Promise<StaticResponse | undefined> {
    const [, mount, rest] = mountPattern.exec(requested) ?? [];
    if (mount === undefined) return undefined;
    if (rest === undefined) return plain(308, `moved to ${mount}/`, { location: `${mount}/` });
    if (method !== 'GET' && method !== 'HEAD') return plain(405, 'method not allowed', { allow: 'GET, HEAD' });
    this.#files ??= readFiles(this.#source);
    const name = rest || 'index.html';
    const file = this.#files.get(name);
    if (file === undefined) return plain(404, 'file not found');
    const common = {
      ...securityHeaders,
      etag: file.tag,
      vary: 'Accept-Encoding',
      // File names contain a content hash, except for those that index.html refers to.
      'cache-control': /-[A-Z0-9]{8}\.js$/.test(name) ? 'public, max-age=31536000, immutable' : 'no-cache',
    };
    const known = String(headers['if-none-match'] ?? '').split(/\s*,\s*/);
    if (known.some((tag) => tag.replace(/^W\//, '') === file.tag))
      return { status: 304, headers: common, body: Buffer.alloc(0) };
    const zipped = /\bgzip\b(?!\s*;\s*q=0(\.0*)?\s*(,|$))/.test(String(headers['accept-encoding'] ?? ''));
    return {
      status: 200,
      headers: { ...common, 'content-type': file.type, ...(zipped && { 'content-encoding': 'gzip' }) },
      body: zipped ? file.gzip : await gunzipAsync(file.gzip),
    };
  }
}

/** Returns the dashboard that is installed next to the binaries in `directory`, if the build has one. */
export function loadDashboardFiles(directory: string): StaticFiles | undefined {
  const bundle = findDashboardBundle(directory);
  return bundle === undefined ? undefined : new StaticFiles(bundle);
}

function readFiles(source: string): ReadonlyMap<string, StaticFile> {
  const packed = JSON.parse(readFileSync(source, 'utf8')) as Readonly<Record<string, string>>;
  return new Map(
    Object.entries(packed).map(([name, text]) => {
      const gzip = Buffer.from(text, 'base64');
      const tag = `"${createHash('sha256').update(gzip).digest('hex').slice(0, 20)}"`;
      return [name, { type: types[path.extname(name)] ?? 'application/octet-stream', gzip, tag }];
    }),
  );
}
