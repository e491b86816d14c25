import { createServer, type Server } from 'node:http';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { LocalCluster } from '../../cluster.ts';
import type { ClusterSpec } from '../../model/settings/cluster-spec.ts';
import { completeSpec } from '../../model/settings/resolve.ts';
import { quietHost } from '../../testing/fake-backend.ts';
import { openBackend } from '../drivers.ts';

let directory = '';
let previous: string | undefined;
let engine: Server;
let containers: readonly object[] = [];

beforeAll(async () => {
  directory = temporaryDirectory('docker-driver-');
  const socket = path.join(directory, 'docker.sock');
  engine = createServer(({ url = '' }, response) => {
    response.setHeader('content-type', 'application/json');
    response.end(url.includes('/containers/json') ? JSON.stringify(containers) : '"OK"');
  });
  await new Promise<void>((resolve) => {
    engine.listen(socket, resolve);
  });
  previous = process.env['DOCKER_HOST'];
  process.env['DOCKER_HOST'] = `unix://${socket}`;
});

afterAll(async () => {
  if (previous === undefined) delete process.env['DOCKER_HOST'];
  else process.env['DOCKER_HOST'] = previous;
  engine.closeAllConnections();
  await new Promise((resolve) => engine.close(resolve));
});

const cluster = () => new LocalCluster(path.join(directory, 'state'), quietHost(openBackend), { driver: 'docker' });
const open = (spec: ClusterSpec = {}) => cluster().open(completeSpec({ ...spec, driver: 'docker' }));
const legacyLabels = { 'io.coxswain.machine': 'm-k8s', 'io.coxswain.ip': '172.18.0.10', 'io.coxswain.port': '7443' };

test('a cluster of release 2.0.0 reports its containers as nodes', async () => {
  containers = [{ Id: 'a', State: 'running', Labels: legacyLabels }];
  const nodes = [{ name: 'm-k8s', ip: '172.18.0.10', isUp: true }];
  expect(await cluster().statusOfAnyRelease()).toMatchObject({ state: 'running', nodes });
});

test('a cluster whose container has exited counts as stopped', async () => {
  containers = [{ Id: 'a', State: 'exited', Labels: { 'io.coxswain.port': '7443' } }];
  expect(await (await open()).status()).toEqual({ state: 'stopped', nodes: [], holdsApiPort: false });
});

test("a cluster of release 2.0.0 counts as stopped while it is converted, although the cluster's container runs", async () => {
  containers = [
    { Id: 'a', State: 'exited', Labels: legacyLabels },
    { Id: 'b', State: 'running', Labels: { 'io.coxswain.port': '7443' } },
  ];
  expect(await cluster().statusOfAnyRelease()).toMatchObject({ state: 'stopped', holdsApiPort: true });
});

test("a damaged record of the engine is an error only if the cluster's container is not found", async () => {
  const file = path.join(directory, 'state/coxswain-engine.json');
  await mkdir(path.dirname(file), { recursive: true });
  await writeFile(file, '');
  containers = [{ Id: 'a', State: 'exited', Labels: {} }];
  expect((await cluster().status()).state).toBe('stopped');
  containers = [];
  await expect(cluster().status()).rejects.toThrow(`${file} is damaged`);
  await rm(file);
});
