import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer, type AddressInfo, type Server } from 'node:net';
import { ContractServer } from '../../contract/server.ts';
import { clients } from './clients.ts';
import { fillLargeNamespace, largeCharacters, largeItems } from './large-list.ts';
import { ShellNode } from './shell-node.ts';

let server: ContractServer;
let node: ShellNode;
let target: Server;
const environment: Record<string, string> = {};

beforeAll(async () => {
  server = await ContractServer.start({
    flags: [
      '--disable-admission-plugins=ServiceAccount',
      String.raw`--cors-allowed-origins=^http://127\.0\.0\.1(:\d+)?$`,
    ],
  });
  const client = server.client('json');
  const { credentials } = server;
  node = await ShellNode.start(client, credentials);
  await fillLargeNamespace(client);
  target = createServer((socket) => {
    socket.on('error', () => undefined).on('data', () => socket.end('pong\n'));
  }).listen(0, '127.0.0.1');
  await once(target, 'listening');
  const { server: address, users } = JSON.parse(readFileSync(credentials.usersFile, 'utf8')) as {
    readonly server: string;
    readonly users: { readonly admin: { readonly token: string } };
  };
  Object.assign(environment, {
    SERVER: address,
    CA: credentials.caFile,
    SERVING_CERTIFICATE: credentials.servingCertFile,
    TOKEN: users.admin.token,
    KUBECONFIG: credentials.adminKubeconfig,
    FORWARD_PORT: String((target.address() as AddressInfo).port),
  });
});

afterAll(async () => {
  target.close();
  await node.stop();
  await server.stop();
});

/** The expected output of a client that supports every step. */
const everything: Readonly<Record<string, string>> = {
  list: `${largeItems} ${largeCharacters}`,
  pages: '100 100 100 5',
  watch: 'ADDED MODIFIED MODIFIED MODIFIED MODIFIED DELETED',
  patched: 'apply json merge strategic text',
  conflict: '409 Conflict',
  absent: '404 NotFound',
};

for (const [index, { name, missing, walk, expected }] of clients.entries()) {
  if (missing.length > 0) {
    process.stderr.write(
      `${name} is not tested, because this is missing: ${missing.join(', ')}. "make deps" installs it\n`,
    );
    test.skip(`${name} (missing: ${missing.join(', ')})`, () => undefined);
    continue;
  }
  test(`${name}: lists, pages, a watch, patches, errors, commands`, async () => {
    const namespace = `walk-${index}`;
    await server.client('json').create('/api/v1/namespaces', {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: namespace },
    });
    const { code, stdout, stderr } = await walk({ ...environment, WALK: namespace });
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    const said = stdout
      .trim()
      .split('\n')
      .map((line) => [line.split(' ', 1)[0] ?? '', line.slice(line.indexOf(' ') + 1)]);
    expect(Object.fromEntries(said)).toEqual({ ...everything, ...expected });
  });
}
