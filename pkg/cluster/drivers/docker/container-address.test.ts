import { once } from 'node:events';
import { createServer } from 'node:http';
import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { containerUrl } from './container-address.ts';

const directory = temporaryDirectory('engine-');
const socket = path.join(directory, 'docker.sock');
const container = (name: string, network: string, PublicPort?: number): object => ({
  Id: name,
  Names: [`/${name}`],
  Ports: [{ IP: '0.0.0.0', PrivatePort: 5000, PublicPort, Type: 'tcp' }],
  NetworkSettings: { Networks: { [network]: { IPAddress: '192.0.2.7', Aliases: [`${name}.alias`] } } },
});
const containers = [
  container('kind-registry', 'bridge', 5001),
  container('r.example', 'bridge', 5002),
  container('cache', 'kind'),
];
const engine = createServer(({ url }, response) =>
  response.end(JSON.stringify(url === '/containers/json' ? containers : containers[2])),
);
beforeAll(() => once(engine.listen(socket), 'listening'));
afterAll(() => {
  engine.close().closeAllConnections();
});

test.each([
  ['http://kind-registry:5000', 'http://127.0.0.1:5001/'],
  ['https://cache:5000', 'https://192.0.2.7:5000/'],
  ['http://cache.alias:5000', 'http://192.0.2.7:5000/'],
  ['http://r.example:5000', undefined],
  ['http://other:5000', undefined],
])('%s is reached at %s', async (target, expected) => {
  expect((await containerUrl(new URL(target), { DOCKER_HOST: `unix://${socket}` }))?.href).toBe(expected);
});

test('without an engine, no name is a container', async () => {
  expect(await containerUrl(new URL('http://cache:5000'), { DOCKER_HOST: `unix://${socket}.gone` })).toBeUndefined();
});
