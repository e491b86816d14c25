import { createServer, request, type IncomingHttpHeaders } from 'node:http';
import path from 'node:path';
import { readTextResponse, responseTo, type TextResponse } from '../../base/http/client-response.ts';
import { closeServer, listen } from '../../base/http/listen.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { keyHeader } from '../images/registry/layout-registry.ts';
import { RegistryGateway } from './registry-gateway.ts';

const received: IncomingHttpHeaders[] = [];
const uplink = createServer(({ headers }, response) => {
  received.push(headers);
  response.end('from the uplink');
});
let gateway: RegistryGateway;

async function get(target: string, headers: Readonly<Record<string, string>> = {}): Promise<TextResponse> {
  const url = `http://${gateway.address.host}`;
  return readTextResponse(await responseTo(request(url, { path: target, headers, agent: false })));
}

const authorization = (): string => `Basic ${btoa(`${gateway.address.username}:${gateway.address.password}`)}`;

beforeAll(async () => {
  const directory = temporaryDirectory('gateway-');
  const uplinkSocket = path.join(directory, 'uplink.sock');
  await listen(uplink, { path: uplinkSocket });
  const auths = { 'mirrored.test': { auth: btoa('user:secret') }, 'other.test': { auth: btoa('user:other') } };
  const env = { HOME: directory, DOCKER_AUTH_CONFIG: JSON.stringify({ auths }) };
  const network = { offline: true, mirrors: [{ registry: 'mirrored.test', url: 'https://mirror.test' }] };
  gateway = new RegistryGateway({ uplinkSocket, key: 'node-key', network, env });
  await gateway.start();
});
afterAll(async () => {
  gateway.close();
  await closeServer(uplink);
});

test.each(['/v2/docker.io/library/app/manifests/1', '/logins/mirror.test', 'http://mirror.test/v2/'])(
  "the host's other users cannot get %s",
  async (target) => {
    received.length = 0;
    expect((await get(target)).status).toBe(401);
    expect(received).toEqual([]);
  },
);

test("the uplink gets the nodes' key, and not the password", async () => {
  const response = await get('/v2/docker.io/library/app/blobs/sha256:0', { authorization: authorization() });
  expect(response.text).toBe('from the uplink');
  expect(received.at(-1)).toHaveProperty(keyHeader, 'node-key');
  expect(received.at(-1)).not.toHaveProperty('authorization');
});

test("a mirror gets its registry's login, and an offline cluster uses no other", async () => {
  const headers = { authorization: authorization() };
  expect((await get('/logins/mirror.test', headers)).text).toBe('{"Username":"user","Secret":"secret"}');
  expect((await get('/logins/other.test', headers)).text).toBe('{}');
});
