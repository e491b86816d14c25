import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createSecureServer } from 'node:http2';
import type { AddressInfo, Server } from 'node:net';
import { afterAll, beforeAll, expect, test } from '@jest/globals';
import { SystemClock } from '../../pkg/base/clock.ts';
import { CredentialFiles } from '../../pkg/client/credentials.ts';
import { Http1Transport } from '../../pkg/client/http1-transport.ts';
import { TlsTransport } from '../../pkg/client/http2-transport.ts';
import type { Transport } from '../../pkg/client/transport.ts';
import { createIdentity } from '../../pkg/libraries/embedded/identity.ts';
import { runKubectl } from '../../pkg/kubectl/run.ts';
import type { ExtendedTerminal } from '../../pkg/kubectl/terminal.ts';

const clock = new SystemClock();
const all = Buffer.from(Array.from({ length: 256 }, (_, byte) => byte));
const servers: Server[] = [];
const transports: Record<string, Transport> = {};

/** Responds with every byte value in two chunks, or with an error that has non-ASCII characters. */
function reply(
  { url = '' }: Pick<IncomingMessage, 'url'>,
  response: Pick<ServerResponse, 'writeHead' | 'write' | 'end'>,
): void {
  if (url.startsWith('/refused')) response.writeHead(403).end('{"kind":"Status","message":"“no”"}');
  else {
    response.write(all.subarray(0, 200));
    response.end(all.subarray(200));
  }
}

async function listen(server: Server): Promise<string> {
  servers.push(server);
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

beforeAll(async () => {
  transports['HTTP/1.1'] = new Http1Transport(new URL(`http://${await listen(createServer(reply))}`), undefined);
  const { ca, serving } = await createIdentity();
  const secure = createSecureServer({ cert: serving.certPem, key: serving.keyPem }, (request, response) =>
    reply(request, response as unknown as ServerResponse),
  );
  const server = `https://${await listen(secure)}`;
  const config = { server, ca: { kind: 'inline', text: ca.certPem } } as const;
  transports['HTTP/2'] = new TlsTransport(config, new CredentialFiles(config, clock), clock);
});
afterAll(async () => {
  for (const transport of Object.values(transports)) transport.close();
  await Promise.all(servers.map((server) => new Promise((resolve) => server.close(resolve))));
});

async function kubectl(protocol: string, ...words: readonly string[]): Promise<readonly [Buffer, string]> {
  const pieces: Uint8Array[] = [];
  let err = '';
  const terminal: ExtendedTerminal = {
    transport: transports[protocol] as Transport,
    clock,
    namespace: 'default',
    readFile: () => Promise.resolve('{}'),
    out: (text) => void pieces.push(Buffer.from(text)),
    outBytes: (bytes) => void pieces.push(bytes),
    err: (text) => void (err += text),
  };
  await runKubectl(words, terminal, new AbortController().signal);
  return [Buffer.concat(pieces), err];
}

test.each(['HTTP/1.1', 'HTTP/2'])('a binary response over %s is printed unchanged', async (protocol) => {
  for (const words of [['get'], ['create', '-f', 'a'], ['replace', '-f', 'a'], ['delete']])
    expect(await kubectl(protocol, ...words, '--raw=/bytes')).toEqual([all, '']);
  expect(await kubectl(protocol, 'get', '--raw=/refused')).toEqual([Buffer.alloc(0), 'Error from server: “no”\n']);
});
