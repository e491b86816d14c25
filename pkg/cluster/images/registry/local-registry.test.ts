import { readdirSync } from 'node:fs';
import { get } from 'node:http';
import path from 'node:path';
import { freePort } from '../../../base/testing/free-ports.ts';
import { listening } from '../../../base/testing/listening.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { sampleImage, type SampleBlob, type SampleImage } from '../testing/sample-images.ts';
import { LocalRegistry } from './local-registry.ts';
import { digestOf } from '../oci/oci.ts';

const directory = temporaryDirectory('local-registry-');
const stop = new AbortController();
let [port, running] = [0, Promise.resolve()];
beforeAll(async () => {
  port = await freePort();
  running = new LocalRegistry(directory, { host: '127.0.0.1', port }).run(stop.signal);
  await listening(port);
});
afterAll(async () => {
  stop.abort();
  await running;
});

function call(method: string, url: string, body?: Buffer, headers: Record<string, string> = {}): Promise<Response> {
  return fetch(`http://127.0.0.1:${port}${url}`, { method, headers, ...(body && { body: new Uint8Array(body) }) });
}
const begin = async (): Promise<string> =>
  (await call('POST', '/v2/team/app/blobs/uploads/')).headers.get('location') ?? '';
const codeOf = async (answer: Promise<Response>): Promise<unknown> =>
  ((await (await answer).json()) as { errors: readonly { code: string }[] }).errors[0]?.code;
const putManifest = (name: string, tag: string, { bytes, mediaType = '' }: SampleBlob): Promise<Response> =>
  call('PUT', `/v2/${name}/manifests/${tag}`, bytes, { 'content-type': mediaType });

async function push(name: string, tag: string, { layer, config, manifest }: SampleImage): Promise<void> {
  for (const { digest, bytes } of [layer, config])
    await call('POST', `/v2/${name}/blobs/uploads/?digest=${digest}`, bytes);
  expect((await putManifest(name, tag, manifest)).status).toBe(201);
}

test('a blob is uploaded in chunks, mounted into another repository, and read in ranges', async () => {
  const [bytes, location] = [Buffer.from('0123456789'), await begin()];
  const first = await call('PATCH', location, bytes.subarray(0, 4), { 'content-range': '0-3' });
  expect([first.status, first.headers.get('range')]).toEqual([202, '0-3']);
  expect((await call('PATCH', location, bytes.subarray(6), { 'content-range': '6-9' })).status).toBe(416);
  expect((await call('GET', location)).headers.get('range')).toBe('0-3');
  const digest = digestOf(bytes);
  expect((await call('PUT', `${location}?digest=${encodeURIComponent(digest)}`, bytes.subarray(4))).status).toBe(201);
  expect((await call('POST', `/v2/other/blobs/uploads/?mount=${digest}&from=team/app`)).status).toBe(201);
  expect(await (await call('GET', `/v2/other/blobs/${digest}`, undefined, { range: 'bytes=7-' })).text()).toBe('789');
});

test('a tag moves, its former image stays under its digest, and similar names are different images', async () => {
  const [first, second, third] = [sampleImage('first'), sampleImage('second'), sampleImage('third')];
  await push('my/app', 'dev', first);
  await push('my/app', 'dev', second);
  await push('my_app', 'dev', third);
  const urls = ['my/app/manifests/dev', `my/app/manifests/${first.manifest.digest}`, 'my_app/manifests/dev'];
  const answers = await Promise.all(urls.map((url) => call('HEAD', `/v2/${url}`)));
  expect(answers.map(({ headers }) => headers.get('docker-content-digest'))).toEqual(
    [second, first, third].map(({ manifest }) => manifest.digest),
  );
  expect(await (await call('GET', '/v2/my/app/tags/list')).json()).toEqual({ name: 'my/app', tags: ['dev'] });
  expect(await (await call('GET', '/v2/_catalog?n=1&last=my/app')).json()).toEqual({ repositories: ['my_app'] });
  expect((await call('DELETE', `/v2/my_app/manifests/${third.manifest.digest}`)).status).toBe(202);
  expect(await codeOf(call('GET', '/v2/my_app/manifests/dev'))).toBe('MANIFEST_UNKNOWN');
});

test('invalid pushes are rejected, and leave nothing behind', async () => {
  const { manifest, layer } = sampleImage('absent');
  expect([
    await codeOf(call('PUT', `${await begin()}?digest=${layer.digest}`, Buffer.from('other'))),
    await codeOf(putManifest('app', '1', manifest)),
    await codeOf(putManifest('app', layer.digest, manifest)),
    await codeOf(putManifest('app', '1', layer)),
    await codeOf(putManifest('app', '1', { ...layer, bytes: Buffer.alloc(5 * 2 ** 20) })),
    await codeOf(putManifest('App', '1', manifest)),
    await codeOf(call('PATCH', '/v2/app/blobs/uploads/unknown')),
    await codeOf(call('GET', `/v2/app/blobs/${layer.digest}`)),
  ]).toEqual([
    ...['DIGEST_INVALID', 'MANIFEST_BLOB_UNKNOWN', 'DIGEST_INVALID', 'MANIFEST_INVALID', 'SIZE_INVALID'],
    ...['NAME_INVALID', 'BLOB_UPLOAD_UNKNOWN', 'BLOB_UNKNOWN'],
  ]);
  expect(readdirSync(path.join(directory, 'uploads'))).toEqual([]);
});

test('requests from web pages are rejected', async () => {
  const statusWith = (headers: Record<string, string>): Promise<number | undefined> =>
    new Promise((resolve) => {
      get({ host: '127.0.0.1', port, path: '/v2/', headers, agent: false }, (answer) =>
        resolve(answer.resume().statusCode),
      );
    });
  const requested = [{ host: 'localhost:5001' }, { host: 'rebound.example:5001' }, { origin: 'https://site.example' }];
  expect(await Promise.all(requested.map((headers) => statusWith(headers as Record<string, string>)))).toEqual([
    200, 403, 403,
  ]);
});
