import { once } from 'node:events';
import { mkdtempSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { freePort } from '../../../base/testing/free-ports.ts';
import { listening } from '../../../base/testing/listening.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { managerWithoutNodes } from '../testing/image-manager.ts';
import { sampleImage, sampleLayoutFiles, tarOf, writeSampleLayout } from '../testing/sample-images.ts';
import { layoutRegistry } from '../registry/layout-registry.ts';
import { digestOf } from '../oci/oci.ts';
import { absentTag, digestAtLoad } from './registry-digest.ts';

const directory = temporaryDirectory('registry-digest-');
const network = { offline: false, mirrors: [], caFiles: [] };
const env = { HOME: directory, DOCKER_CONFIG: directory };
let host = '';
let pushed: string | undefined;
let isFailing = false;

const registry = createServer(({ url, headers }, response) => {
  const challenge = { 'www-authenticate': `Bearer realm="http://${host}/token",scope="pull"` };
  if (isFailing) response.writeHead(503).end();
  else if (url === '/token?scope=pull') response.end('{"token":"t"}');
  else if (headers.authorization !== 'Bearer t') response.writeHead(401, challenge).end();
  else if (pushed === undefined) response.writeHead(404).end();
  else response.writeHead(200, { 'docker-content-digest': pushed }).end();
});
beforeAll(async () => {
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  host = `127.0.0.1:${(registry.address() as AddressInfo).port}`;
});
afterAll(() => {
  registry.close().closeAllConnections();
});

test('an offline cluster asks only its mirrors, and a stopped local registry has no tags', async () => {
  pushed = digestOf('old');
  const offline = { ...network, offline: true, mirrors: [{ registry: 'r.test', url: `http://${host}` }] };
  expect(await digestAtLoad(`${host}/app:1`, { network: offline, env })).toBeUndefined();
  expect(await digestAtLoad('r.test/app:1', { network: offline, env })).toBe(pushed);
  expect(await digestAtLoad(`127.0.0.1:${await freePort()}/app:1`, { network, env })).toBe(absentTag);
});

test("a mirror can be a container's name", async () => {
  pushed = digestOf('pushed');
  const offline = { ...network, offline: true, mirrors: [{ registry: 'r.test', url: 'http://kind-registry:5000' }] };
  const containerUrl = (): Promise<URL> => Promise.resolve(new URL(`http://${host}`));
  expect(await digestAtLoad('r.test/app:1', { network: offline, env, containerUrl })).toBe(pushed);
});

test.each([undefined, digestOf('old')])('the later of a load and a push wins, if the tag was %s', async (before) => {
  const layout = mkdtempSync(path.join(directory, 'layout-'));
  const archive = path.join(directory, 'app.tar');
  writeSampleLayout(layout, {});
  writeFileSync(archive, tarOf(sampleLayoutFiles({ [`${host}/app:dev`]: sampleImage('loaded') })));
  const options = { registryDigest: (name: string) => digestAtLoad(name, { network, env }) };
  const load = (): Promise<unknown> => managerWithoutNodes(layout, options).load([archive], () => undefined);
  const port = await freePort();
  const stop = new AbortController();
  const running = layoutRegistry(layout, { host: '127.0.0.1', port }, options).run(stop.signal);
  await listening(port);
  const isServed = async (): Promise<boolean> =>
    (await fetch(`http://127.0.0.1:${port}/v2/app/manifests/dev?ns=${host}`, { method: 'HEAD' })).ok;
  try {
    pushed = before;
    await load();
    expect(await isServed()).toBe(true);
    pushed = digestOf('new');
    expect(await isServed()).toBe(false);
    isFailing = true;
    expect(await isServed()).toBe(false);
    isFailing = false;
    await load();
    expect(await isServed()).toBe(true);
  } finally {
    stop.abort();
    await running;
  }
});
