import { createServer, type Server } from 'node:http';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { nodeSpecsOf } from '../../contracts/topology.ts';
import { DockerDriver } from './docker-driver.ts';

let [directory, previous]: (string | undefined)[] = [];
let engine: Server;
let containers: readonly object[] = [];

beforeAll(async () => {
  directory = await mkdtemp(path.join(tmpdir(), 'docker-driver-'));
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
  await rm(directory ?? '', { recursive: true });
});

test('nodes keep the API port that they were created with', async () => {
  const driver = new DockerDriver({ stateDirectory: '/state', deployDirectory: '', bundle: '', hostPort: 6443 });
  const labels = { 'io.coxswain.machine': 'm-k8s', 'io.coxswain.ip': '172.18.0.10' };
  containers = [{ Id: 'a', State: 'running', Labels: { ...labels, 'io.coxswain.port': '7443' } }];
  await driver.nodes();
  expect(driver.apiServer).toBe('https://127.0.0.1:7443');
  containers = [];
  await driver.nodes();
  expect(driver.apiServer).toBe('https://127.0.0.1:6443');
});

test('a cluster keeps its number of workers until another number is requested', async () => {
  const options = { stateDirectory: '/state', deployDirectory: '', bundle: '', hostPort: 6443 };
  const names = (driver: DockerDriver): readonly string[] => driver.wanted.map(({ name }) => name);
  const driver = new DockerDriver(options);
  containers = [];
  await driver.nodes();
  expect(names(driver)).toEqual(['m-k8s', 'w1-k8s', 'w2-k8s']);
  const labels = { 'io.coxswain.machine': 'm-k8s', 'io.coxswain.ip': '172.18.0.10', 'io.coxswain.workers': '1' };
  containers = [{ Id: 'a', State: 'running', Labels: labels }];
  await driver.nodes();
  expect(names(driver)).toEqual(['m-k8s', 'w1-k8s']);
  const requested = new DockerDriver({ ...options, nodes: nodeSpecsOf(1, 3) });
  await requested.nodes();
  expect(names(requested)).toEqual(['m-k8s', 'w1-k8s', 'w2-k8s', 'w3-k8s']);
});
