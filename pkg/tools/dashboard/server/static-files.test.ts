import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { findDashboardBundle, StaticFiles, type StaticResponse } from './static-files.ts';

let directory = '';
beforeAll(() => {
  directory = temporaryDirectory('page-files-');
  const zip = (text: string): string => gzipSync(text).toString('base64');
  const files = { 'index.html': zip('<p>'), 'page.js': zip('run()'), 'why-ABCD1234.js': zip('more()') };
  writeFileSync(path.join(directory, 'page.json'), JSON.stringify(files));
});

async function get(url: string, headers = {}, method = 'GET'): Promise<StaticResponse | undefined> {
  return new StaticFiles(findDashboardBundle(directory) ?? '').serve({ method, path: url, headers });
}

test('serves index.html at the mount path, compressed if the client accepts gzip', async () => {
  const response = await get('/dashboard/', { 'accept-encoding': 'br, gzip' });
  expect(response?.headers).toMatchObject({ 'content-type': 'text/html; charset=utf-8', 'content-encoding': 'gzip' });
  expect(gunzipSync(response?.body ?? '').toString()).toBe('<p>');
  for (const encoding of ['', 'br', 'gzip;q=0']) {
    const plain = await get('/dashboard/', { 'accept-encoding': encoding });
    expect(plain?.headers['content-encoding']).toBeUndefined();
    expect(plain?.body.toString()).toBe('<p>');
  }
});

test('revalidates files with fixed names and caches files with hashed names', async () => {
  const first = await get('/dashboard/page.js');
  expect(first?.headers['cache-control']).toBe('no-cache');
  const again = await get('/dashboard/page.js', { 'if-none-match': `"other", W/${first?.headers['etag'] ?? ''}` });
  expect([again?.status, again?.body.length]).toEqual([304, 0]);
  expect((await get('/dashboard/page.js', { 'if-none-match': '"other"' }))?.status).toBe(200);
  expect((await get('/dashboard/why-ABCD1234.js'))?.headers['cache-control']).toContain('immutable');
});

test('serves only its own files, and only for reading', async () => {
  const statuses = async (...paths: readonly string[]): Promise<readonly unknown[]> =>
    Promise.all(paths.map(async (each) => (await get(each))?.status));
  expect(
    await statuses('/dashboard/page.json', '/dashboard/../page.json', '/dashboard/constructor', '/dashboard//'),
  ).toEqual([404, 404, 404, 404]);
  expect(await statuses('/', '/api', '/dashboardy', '/version')).toEqual(Array.from({ length: 4 }, () => undefined));
  expect((await get('/dashboard'))?.headers['location']).toBe('/dashboard/');
  expect(await statuses('/dashboard/', '/dashboard/page.js', '/dashboards')).toEqual([200, 200, undefined]);
  expect((await get('/dashboard'))?.headers['location']).toBe('/dashboard/');
  expect((await get('/dashboard/', {}, 'POST'))?.status).toBe(405);
});

test('the content security policy forbids other origins, framing and HTML injection', async () => {
  for (const url of ['/dashboard/', '/dashboard/none', '/dashboard']) {
    const headers = (await get(url))?.headers;
    expect(headers?.['x-content-type-options']).toBe('nosniff');
    const policy = headers?.['content-security-policy'] ?? '';
    for (const rule of ["default-src 'none'", "frame-ancestors 'none'", 'require-trusted-types-for'])
      expect(policy).toContain(rule);
    expect(policy).not.toMatch(/unsafe|https?:|\*/);
  }
});
