import { once } from 'node:events';
import { createServer, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { nodeOutgoing } from './node-outgoing.ts';

/** Sends two requests, over one connection if possible. The second response arrives byte by byte. */
async function exchange(response: string): Promise<readonly object[]> {
  let requests = 0;
  const server = createServer({ noDelay: true }, (socket) => {
    const respond = async (): Promise<void> => {
      for (const part of ++requests === 1 ? [response] : response) {
        socket.write(part);
        await new Promise(setImmediate);
      }
      if (response.startsWith('HTTP/1.0')) socket.end();
    };
    socket.on('error', () => undefined).on('data', () => void respond());
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { port } = server.address() as AddressInfo;
  const connections = nodeOutgoing().keepAlive();
  const send = async (): Promise<object> => {
    const reply = await connections.send({
      tls: 'none',
      host: '127.0.0.1',
      port,
      method: 'GET',
      path: '/',
      headers: {},
    });
    return { headers: reply.headers, body: await text(reply.body) };
  };
  try {
    return [await send(), await send()];
  } finally {
    connections.close();
    server.close();
  }
}

const ok = 'HTTP/1.1 200 OK\r\n';
const sized = 'Content-Length: 5\r\n\r\nhello';
const chunks = `${ok}Transfer-Encoding: chunked\r\n\r\n`;
const length = { 'content-length': '5' };
const chunked = { 'transfer-encoding': 'chunked' };

test.each([
  ['bare newlines', 'HTTP/1.1 200 OK\nContent-Length: 5\n\nhello', length],
  ['an unusual status line', `HTTP/1.2  200\r\n${sized}`, length],
  ['an interim response', `HTTP/1.1 103 Hints\nLink: a\n\n${ok}${sized}`, length],
  ['a folded header', `${ok}A: b\r\n\t c\r\n${sized}`, { a: 'b c', ...length }],
  ['a space in a name', `${ok}Transfer-Encoding : chunked\r\n${sized}`, length],
  ['a repeated length', `${ok}Content-Length: 5\r\n${sized}`, length],
  ['a length and chunks', `${ok}Content-Length: 1\nTransfer-Encoding: chunked\n\n5\r\nhello\r\n0\r\n\r\n`, chunked],
  ['a space after a chunk size', `${ok}Transfer-Encoding: chunked\r\n\r\n5 \r\nhello\r\n0\r\n\r\n`, chunked],
  ['any text as a chunk extension', `${chunks}5; a = "b\r\nhello\r\n0;\r\n\r\n`, chunked],
  ['a folded trailer', `${chunks}2\r\nhe\r\n03\r\nllo\r\n0\r\nA: b\r\n c\r\n\r\n`, chunked],
  ['an encoding in HTTP/1.0', 'HTTP/1.0 200 OK\nTransfer-Encoding: chunked\n\nhello', {}],
])('a response with %s is accepted', async (_, response, headers) => {
  const expected = { headers, body: 'hello' };
  expect(await exchange(response)).toEqual([expected, expected]);
});

test.each([
  ['malformed HTTP response', 'SSH-2.0\r\n'],
  ['bad Content-Length', `${ok}Content-Length: 6\r\n${sized}`],
  ['bad Content-Length', `${ok}Content-Length: 9223372036854775808\r\n\r\n`],
  ['unsupported transfer encoding', `${ok}Transfer-Encoding: gzip\r\n${sized}`],
  ['malformed MIME header line', `${ok}A: b\rC: d\r\n${sized}`],
  ['headers exceeded', `${ok}A: ${'b'.repeat(2 ** 20)}`],
  ['socket hang up', 'HTTP/1.0 200 OK\n'],
])('a response is rejected: %s', async (message, response) => {
  await expect(exchange(response)).rejects.toThrow(message);
});

test.each([
  ['no line ending after a chunk', '5\r\nhello0\r\n\r\n'],
  ['a bare newline after a chunk', '5\r\nhello\n0\r\n\r\n'],
  ['a bare newline after a size', '5\nhello\r\n0\r\n\r\n'],
  ['a space before an extension', '5 ;a\r\nhello\r\n0\r\n\r\n'],
  ['a size of 17 digits', '00000000000000005\r\nhello\r\n0\r\n\r\n'],
  ['an endless extension', `5;${'a'.repeat(5000)}`],
  ['a malformed trailer', '5\r\nhello\r\n0\r\nno colon\r\n\r\n'],
])('a body with %s is aborted', async (_, body) => {
  await expect(exchange(chunks + body)).rejects.toThrow('aborted');
});
