import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import path from 'node:path';
import { SystemClock } from '../../../pkg/base/clock.ts';
import { SeededRandom } from '../../../pkg/base/random.ts';
import { temporaryDirectory } from '../../../pkg/base/testing/temporary-directory.ts';
import { ApiConnection } from './api-connection.ts';
import { Conversation } from './conversation.ts';
import type { Scenario, Step } from './recording.ts';
import type { ScenarioResult } from './results.ts';

/**
 * Stores objects by path, and sends a watch event for each new one. An object named "late" exists from the second
 * request on.
 */
class SmallServer {
  readonly requests: string[] = [];
  readonly #objects = new Map<string, object>();
  readonly #watches: ServerResponse[] = [];
  #version = 100;

  answer(request: IncomingMessage, body: string, response: ServerResponse): void {
    const { method = '' } = request;
    const [url = '', query] = (request.url ?? '').split('?');
    const requested = `${request.headers.authorization} ${method} ${url}`;
    const isRepeated = this.requests.includes(requested);
    this.requests.push(requested);
    const reply = (status: number, value: object): void => {
      response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(value));
    };
    if (query === 'watch=1') {
      response.writeHead(200, { 'content-type': 'application/json' }).flushHeaders();
      this.#watches.push(response);
    } else if (method === 'POST') {
      const { metadata } = JSON.parse(body) as { metadata: { name: string } };
      const object = { kind: 'ConfigMap', metadata: { ...metadata, resourceVersion: String(++this.#version) } };
      this.#objects.set(`${url}/${metadata.name}`, object);
      for (const watch of this.#watches) watch.write(`${JSON.stringify({ type: 'ADDED', object })}\n`);
      reply(201, object);
    } else {
      const isThere = url.endsWith('/serviceaccounts/default') || (url.endsWith('/late') && isRepeated);
      const object = this.#objects.get(url) ?? (isThere ? {} : undefined);
      if (method === 'DELETE') this.#objects.delete(url);
      reply(object === undefined ? 404 : 200, object ?? { kind: 'Status', code: 404 });
    }
  }

  get left(): readonly string[] {
    return [...this.#objects.keys()];
  }
}

let folder: string;
let small: SmallServer;
let server: Server;
let connection: ApiConnection;

beforeEach(async () => {
  folder = temporaryDirectory('conversation-');
  small = new SmallServer();
  server = createServer((request, response) => {
    let body = '';
    request.on('data', (part: Buffer) => (body += part.toString()));
    request.on('end', () => small.answer(request, body, response));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const users = { admin: { token: 'a' }, bob: { impersonate: { user: 'bob' } } };
  const usersFile = path.join(folder, 'users.json');
  const { port } = server.address() as AddressInfo;
  writeFileSync(usersFile, JSON.stringify({ server: `http://127.0.0.1:${port}`, users }));
  connection = new ApiConnection(usersFile, new SystemClock());
});

afterEach(async () => {
  connection.close();
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
});

const maps = '/api/v1/namespaces/${ns}/configmaps';
const created = (name: string, version: number) => ({
  kind: 'ConfigMap',
  metadata: { name, resourceVersion: `<rv:${version}>` },
});
const create = (name: string, version: number): Step => ({
  id: name,
  method: 'POST',
  path: maps,
  body: { metadata: { name } },
  expect: { status: 201, contentType: 'application/json', body: created(name, version) },
});

async function play(...steps: readonly Step[]): Promise<ScenarioResult> {
  const scenario: Scenario = { name: 'x', area: 'y', steps };
  return new Conversation(scenario, connection, new SystemClock(), new SeededRandom(1)).run();
}

test('steps use captured values, and each difference is reported', async () => {
  const get = { id: 'get', method: 'GET', path: `${maps}/\${name}` };
  const result = await play(
    { ...create('a', 1), capture: { name: '/metadata/name' } } as Step,
    { ...get, expect: { status: 200, contentType: 'application/json', body: created('a', 1) } },
    { ...get, expect: { status: 200, contentType: 'application/json', body: created('b', 2) } },
    { id: 'unknown', method: 'GET', path: '/${other}' },
  );
  expect(result.steps.map(({ id, diff }) => [id, diff])).toEqual([
    ['a', []],
    ['get', []],
    [
      'get',
      [
        ['/body/metadata/name', 'b', 'a'],
        ['/body/metadata/resourceVersion', '<rv:2>', '<rv:1>'],
      ],
    ],
    ['unknown', [['', 'a response', 'variable ${other} was never captured']]],
  ]);
});

test('a watch collects the events of its inner steps, and one too many is a difference', async () => {
  const watch = (events: number): Step => ({
    id: 'watch',
    watch: { path: `${maps}?watch=1`, count: 1, settleMs: 20 },
    steps: [create('a', 1), create('b', 2)],
    expect: {
      status: 200,
      contentType: 'application/json',
      events: [created('a', 1), created('b', 2)].slice(0, events).map((object) => ({ type: 'ADDED', object })),
    },
  });
  expect((await play(watch(2))).ok).toBe(true);
  expect((await play(watch(1))).steps.at(-1)?.diff?.map(([pointer]) => pointer)).toEqual(['/events/1']);
});

test('a request is repeated until its condition holds or it times out', async () => {
  const get = (name: string, timeoutMs: number): Step => ({
    method: 'GET',
    path: `${maps}/${name}`,
    noBody: true,
    wait: { status: 200, timeoutMs, intervalMs: 1 },
    expect: { status: 200, contentType: 'application/json' },
  });
  const { steps } = await play(get('late', 60_000), get('never', 0));
  expect(steps.map(({ diff }) => diff?.map(([pointer]) => pointer))).toEqual([[], ['/status', '/timedOut']]);
});

test('objects outside the namespace are removed, and the namespace itself', async () => {
  await play({ method: 'POST', path: '/api/v1/nodes', as: 'bob', body: { metadata: { name: 'n-${rand}' } } });
  expect(small.left).toEqual([]);
  expect(small.requests.at(-1)).toMatch(/^Bearer a DELETE \/api\/v1\/namespaces\/o-\w{6}$/);
});
