import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { freePort } from '../../../base/testing/free-ports.ts';
import { listening } from '../../../base/testing/listening.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { sampleImage, writeSampleLayout } from '../testing/sample-images.ts';
import { layoutRegistry } from './layout-registry.ts';

const directory = temporaryDirectory('registry-');
const stop = new AbortController();
let [port, hasMirror, running] = [0, false, Promise.resolve()];

/** The content of each image names its layout. */
const imageOf = (from: string, name: string): ReturnType<typeof sampleImage> => sampleImage(`${from} ${name}`);
const hub = (name: string): string => `docker.io/library/${name}`;
const here = [
  hub('nginx:1'),
  hub('busybox:1'),
  hub('coxswain:current'),
  hub('nginx:1.26'),
  hub('app:2'),
  'localhost/nginx:1',
  'r.test/my_app:1',
];
const saved = [hub('busybox:1'), hub('app:2'), hub('app:3')];

beforeAll(async () => {
  for (const [from, names] of Object.entries({ here, saved }))
    writeSampleLayout(path.join(directory, from), Object.fromEntries(names.map((name) => [name, imageOf(from, name)])));
  writeFileSync(path.join(directory, 'here/loaded'), here.slice(4).join('\n'));
  port = await freePort();
  running = layoutRegistry(
    path.join(directory, 'here'),
    { host: '127.0.0.1', port },
    {
      key: 'k1',
      saved: path.join(directory, 'saved'),
      isOffline: () => !hasMirror,
      advice: (registry) => (registry === 'docker.io' ? 'load it' : undefined),
    },
  ).run(stop.signal);
  await listening(port);
});
beforeEach(() => (hasMirror = false));
afterAll(async () => {
  stop.abort();
  await running;
});

function send(url: string, key = 'k1', method = 'GET'): Promise<Response> {
  return fetch(`http://127.0.0.1:${port}/v2/${url}`, { method, headers: { 'x-coxswain-machine': key } });
}

/** Returns the layout that serves a full image name, or the response's status. */
async function originOf(name: string, key?: string): Promise<string | number> {
  const [, registry, repository, tag] = /^([^/]+)\/(.+):(.+)$/.exec(name) ?? [];
  const { status, headers } = await send(`${repository}/manifests/${tag}?ns=${registry}`, key);
  const digest = headers.get('docker-content-digest');
  return ['here', 'saved'].find((from) => imageOf(from, name).manifest.digest === digest) ?? status;
}

test("nodes get a saved cluster's images unless others were loaded, and pods do not", async () => {
  const names = ['nginx:1', 'busybox:1', 'app:2', 'app:3'].map(hub);
  expect(await Promise.all(names.map((name) => originOf(name)))).toEqual(['here', 'saved', 'here', 'saved']);
  expect(await Promise.all(names.map((name) => originOf(name, 'guessed')))).toEqual(['here', 'here', 'here', 404]);
  const layer = `library/app/blobs/${imageOf('saved', hub('app:3')).layer.digest}?ns=docker.io`;
  expect([(await send(layer)).status, (await send(layer, 'guessed')).status]).toEqual([200, 404]);
});

test('an image is served only under its full name', async () => {
  const names = ['localhost/nginx:1', 'r.test/my_app:1', 'r.test/nginx:1', 'r.test/library/nginx:1', 'r.test/my/app:1'];
  expect(await Promise.all(names.map((name) => originOf(name)))).toEqual(['here', 'here', 404, 404, 404]);
  const { digest } = imageOf('here', 'r.test/my_app:1').manifest;
  const pinned = ['r.test', 'other.test'].map((registry) => send(`my_app/manifests/${digest}?ns=${registry}`));
  expect((await Promise.all(pinned)).map(({ status }) => status)).toEqual([200, 404]);
});

test('Docker names the registry in the path', async () => {
  const { headers } = await send('localhost/nginx/manifests/1');
  expect(headers.get('docker-content-digest')).toBe(imageOf('here', 'localhost/nginx:1').manifest.digest);
});

test('a built-in image is not served if its registry has a mirror, but loaded images and components are', async () => {
  hasMirror = true;
  const names = ['nginx:1', 'coxswain:current', 'app:2'].map(hub);
  expect(await Promise.all(names.map((name) => originOf(name)))).toEqual([404, 'here', 'here']);
});

test('the status line for an absent tag or digest lists the images and gives advice', async () => {
  const tag = await send('library/nginx/manifests/2?ns=docker.io', 'k1', 'HEAD');
  expect(tag.statusText).toBe('image nginx:2 is not in this cluster, which has nginx:1, nginx:1.26; load it');
  const pinned = await send(`library/redis/manifests/sha256:${'0'.repeat(64)}?ns=docker.io`, 'k1', 'HEAD');
  expect(pinned.statusText).toMatch(/^image redis@sha256:0+ is not in this cluster, which has app, busybox, /);
});

test('containerd is redirected to the registry of a missing or built-in image, and reports its error', async () => {
  const other = await freePort();
  const layout = path.join(directory, 'here');
  const served = layoutRegistry(layout, { host: '127.0.0.1', port: other }, { isOnline: true }).run(stop.signal);
  running = Promise.all([running, served]).then(() => undefined);
  await listening(other);
  const urls = [
    'library/redis/manifests/7?ns=docker.io',
    'app/manifests/1?ns=r.test:444',
    'app/manifests/1?ns=localhost:5003',
    'library/app/manifests/2?ns=docker.io',
    'r.test/app/manifests/1',
    'library/nginx/manifests/1?ns=docker.io',
    'library/nginx/manifests/1.26?ns=docker.io',
  ];
  const responses = urls.map((url) => fetch(`http://127.0.0.1:${other}/v2/${url}`, { redirect: 'manual' }));
  expect((await Promise.all(responses)).map(({ status, headers }) => headers.get('location') ?? status)).toEqual([
    'https://registry-1.docker.io/v2/library/redis/manifests/7',
    'https://r.test:444/v2/app/manifests/1',
    'http://localhost:5003/v2/app/manifests/1',
    200,
    404,
    'https://registry-1.docker.io/v2/library/nginx/manifests/1',
    'https://registry-1.docker.io/v2/library/nginx/manifests/1.26',
  ]);
});

test.each([
  ['localhost:5000', 'http://localhost:5000/v2/app/manifests/1'],
  ['[::1]:30500', 'http://[::1]:30500/v2/app/manifests/1'],
  ['10.96.0.9', 'https://10.96.0.9/v2/app/manifests/1'],
  ['w1-k8s:5000', 'https://w1-k8s:5000/v2/app/manifests/1'],
  ['images.default.svc', 'https://images.default.svc/v2/app/manifests/1'],
  ['localhost', null],
  ['localhost:99999', null],
  ['quay.io', null],
])('an offline cluster redirects a pull from %s to %s', async (registry, location) => {
  const response = await fetch(`http://127.0.0.1:${port}/v2/app/manifests/1?ns=${registry}`, {
    redirect: 'manual',
    headers: { 'x-coxswain-machine': 'k1' },
  });
  expect(response.headers.get('location')).toBe(location);
});

test("the tag that 2.3.0 gave to the components' image still resolves", async () => {
  const { headers } = await send('library/coxswain/manifests/1.36.0?ns=docker.io');
  expect(headers.get('docker-content-digest')).toBe(imageOf('here', hub('coxswain:current')).manifest.digest);
});
