import { once } from 'node:events';
import { mkdirSync, renameSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { SystemClock } from '../../../base/clock.ts';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { KubeconfigBackend } from './kubeconfig-backend.ts';
import { RecordingBackend } from './recording-backend.ts';

const directory = temporaryDirectory('kubeconfig-cluster-');
const file = path.join(directory, 'config');
const servers: Server[] = [];
afterAll(() => {
  for (const server of servers) server.close().closeAllConnections();
});

async function serve(listener: RequestListener) {
  const server = createServer(listener).listen(0, '127.0.0.1');
  servers.push(server);
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

function writeKubeconfig(current: string, urls: Record<string, string>, user: object) {
  const names = Object.keys(urls);
  const config = {
    'current-context': current,
    contexts: names.map((name) => ({ name, context: { cluster: name, user: 'me' } })),
    clusters: names.map((name) => ({ name, cluster: { server: urls[name] } })),
    users: [{ name: 'me', user }],
  };
  writeFileSync(`${file}.new`, JSON.stringify(config));
  renameSync(`${file}.new`, file);
}

test.each([
  ['coxswain/clusters/dev/kubeconfig', 'admin@embedded', 'coxswain-dev'],
  ['coxswain/clusters/dev/nodes/admin.conf', 'kubernetes-admin@kubernetes', 'coxswain-dev'],
  ['coxswain/clusters/dev/kubeconfig', 'added-by-the-user', 'added-by-the-user'],
  ['.coxswain/kubeconfig', 'admin@embedded', 'admin@embedded'],
])('in %s, the context %s is shown as %s', (name, context, shown) => {
  const moved = path.join(directory, name);
  writeKubeconfig(context, { [context]: 'http://127.0.0.1:1' }, {});
  mkdirSync(path.dirname(moved), { recursive: true });
  renameSync(file, moved);
  const cluster = new KubeconfigBackend(moved, undefined, new SystemClock());
  expect(cluster.context()?.name).toBe(shown);
  cluster.close();
});

test('keeps the selected cluster and reloads only its credentials', async () => {
  const apiServer = (name: string) =>
    serve(({ headers }, response) => response.end(`${name} ${headers.authorization}`));
  const [dev, prod] = [await apiServer('dev'), await apiServer('prod')];
  writeKubeconfig('dev', { dev, prod }, { token: 'first' });
  const cluster = new KubeconfigBackend(file, undefined, new SystemClock());
  const dashboard = await serve((request, response) => cluster.handle(request, response));
  const get = async () => (await fetch(dashboard)).text();
  expect(await get()).toBe('dev Bearer first');
  writeKubeconfig('prod', { dev, prod }, { token: 'second' });
  expect(await get()).toBe('dev Bearer second');
  writeKubeconfig('dev', { dev: prod }, { token: 'for-prod' });
  expect(await get()).toBe('dev Bearer second');
});

test('a missing token file is reported when the cluster is opened', () => {
  writeKubeconfig('dev', { dev: 'http://127.0.0.1:1' }, { tokenFile: 'absent' });
  expect(() => new KubeconfigBackend(file, undefined, new SystemClock()).open()).toThrow(
    expect.objectContaining({ name: 'KubeconfigError', message: expect.stringMatching(/^cannot read .*absent/) }),
  );
});

test('a read error in a recording fails only that response', async () => {
  const recorded = new RecordingBackend(directory);
  const dashboard = await serve((request, response) => recorded.handle(request, response));
  await expect(fetch(dashboard + recorded.path).then((response) => response.text())).rejects.toThrow();
  expect((await fetch(dashboard)).status).toBe(404);
});
