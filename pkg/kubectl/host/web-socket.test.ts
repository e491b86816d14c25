import type { AddressInfo } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { WebSocketServer } from 'ws';
import { SystemClock } from '../../base/clock.ts';
import { CredentialFiles } from '../../client/credentials.ts';
import { runKubectl } from '../run.ts';
import type { ExtendedTerminal } from '../terminal.ts';
import { openWebSocket } from './web-socket.ts';

/** A fake API server with a pod that echoes its input. */
let server: WebSocketServer;
let url: string;
const clock = new SystemClock();
const pod = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'p', namespace: 'default' },
  spec: { containers: [{ name: 'c' }] },
  status: { phase: 'Running' },
};
const discovery = {
  items: [
    {
      metadata: { name: '' },
      versions: [
        {
          version: 'v1',
          resources: [
            {
              resource: 'pods',
              singularResource: 'pod',
              scope: 'Namespaced',
              responseKind: { kind: 'Pod' },
              verbs: ['get'],
            },
          ],
        },
      ],
    },
  ],
};

beforeAll(async () => {
  server = new WebSocketServer({ host: '127.0.0.1', port: 0, handleProtocols: (names) => [...names][0] ?? false });
  server.on('connection', (socket, { url: path = '' }) => {
    const words = new URL(path, 'http://server').searchParams.getAll('command');
    const printLine = (channel: number, said: string | Buffer): void =>
      socket.send(Buffer.concat([Buffer.of(channel), Buffer.from(said as string)]));
    printLine(1, `${words.join(' ')}: `);
    socket.on('message', (data: Buffer) => {
      if (data[0] === 0) printLine(1, data.subarray(1));
      else {
        printLine(2, 'bye\n');
        printLine(
          3,
          JSON.stringify({ status: 'Failure', details: { causes: [{ reason: 'ExitCode', message: '7' }] } }),
        );
        socket.close();
      }
    });
  });
  await new Promise<void>((resolve) => server.once('listening', resolve));
  url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterAll(() => new Promise<void>((resolve) => server.close(() => resolve())));

async function* input(): AsyncGenerator<Uint8Array> {
  yield Buffer.from('hello ');
  yield Buffer.from('there\n');
  // Binary output, such as an image or an archive.
  yield Buffer.of(0xff, 0x80);
}

test('exec -i passes input, output, errors and the exit code', async () => {
  let [out, err] = ['', ''];
  const reply = (path: string): string =>
    JSON.stringify(path.includes('/pods/') ? pod : path === '/api' ? discovery : { items: [] });
  const config = { server: url };
  const terminal: ExtendedTerminal = {
    transport: {
      send: ({ path }) =>
        Promise.resolve({
          status: 200,
          header: () => undefined,
          headers: () => [],
          body: (async function* () {
            yield reply(path);
          })(),
        }),
      close: () => undefined,
    },
    clock,
    namespace: 'default',
    readFile: () => Promise.reject(new Error('no file')),
    out: (text) => void (out += text),
    outBytes: (bytes) => void (out += Buffer.from(bytes).toString('latin1')),
    err: (text) => void (err += text),
    input: input(),
    openSocket: (path, protocol, signal) =>
      openWebSocket({ config, credentials: new CredentialFiles(config, clock), path, protocol }, signal),
  };
  const code = await runKubectl(['exec', '-i', 'p', '--', 'cat', '-'], terminal, new AbortController().signal);
  expect({ code, out, err }).toEqual({
    code: 7,
    out: 'cat -: hello there\n\xff\x80',
    err: 'bye\ncommand terminated with exit code 7\n',
  });
});
