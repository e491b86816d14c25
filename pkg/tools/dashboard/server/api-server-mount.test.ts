import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { gzipSync } from 'node:zlib';
import { TestServer } from '../../../apiserver/testdata/api-server.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { StaticFiles } from './static-files.ts';

const server = new TestServer();
let directory = '';
beforeAll(async () => {
  directory = temporaryDirectory('dashboard-mount-');
  const bundle = path.join(directory, 'page.json');
  writeFileSync(bundle, JSON.stringify({ 'index.html': gzipSync('<!doctype html>').toString('base64') }));
  await server.start({ publicHandler: new StaticFiles(bundle) });
});
afterAll(async () => {
  await server.end();
});

const anonymous = { admin: false };

test('the API server serves the dashboard without authentication, and nothing else', async () => {
  expect(await server.send('GET', '/dashboard/', anonymous)).toMatchObject({
    status: 200,
    text: '<!doctype html>',
    headers: { 'x-frame-options': 'DENY', 'content-security-policy': expect.stringContaining("default-src 'none'") },
  });
  expect(await server.send('HEAD', '/dashboard/', anonymous)).toMatchObject({ status: 200, text: '' });
  expect((await server.send('GET', '/dashboard/page.json', anonymous)).status).toBe(404);
  for (const url of ['/api/v1/pods', '/dashboardy', '/'])
    expect([url, (await server.send('GET', url, anonymous)).status]).toEqual([url, 403]);
  for (const url of ['/dashboard/../api/v1/pods', '/dashboard%2f../api/v1/pods'])
    expect((await server.send('GET', url, anonymous)).text).not.toContain('PodList');
});

test('write methods are rejected', async () => {
  for (const method of ['POST', 'PUT', 'PATCH', 'DELETE'])
    expect((await server.send(method, '/dashboard/', { body: {} })).status).toBe(405);
});
