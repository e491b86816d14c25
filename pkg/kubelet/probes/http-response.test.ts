import { Readable } from 'node:stream';
import { readResponse } from './http-response.ts';

/** Delivers the response three bytes at a time. */
async function readBody(response: string): Promise<string> {
  const pieces = (response.match(/.{1,3}/gs) ?? []).map((piece) => Buffer.from(piece));
  return (await readResponse(Readable.from(pieces))).body();
}

const chunked = 'HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n';

test.each([
  [`${chunked}5;note\r\nhello\r\n1\r\n!\r\n0\r\n`, 'hello!'],
  ['HTTP/1.1 100\n\nHTTP/1.1 200\nContent-Length:\n\t4\n\nhello', 'hell'],
  ['HTTP/1.0 200\nTransfer-Encoding: chunked\n\nhello', 'hello'],
  ['HTTP/1.1 101\n\nhello', ''],
  ['HTTP/1.1 204\n\nhello', ''],
  ['HTTP/1.1 304\n\nhello', ''],
])('reads the body of %j', async (response, body) => {
  expect(await readBody(response)).toBe(body);
});

test.each([
  ['', 'unexpected EOF'],
  ['x\r\n', 'invalid byte in chunk length'],
  ['1\r\nhello\r\n', 'malformed chunked encoding'],
])('rejects the chunks %j', async (chunks, message) => {
  await expect(readBody(chunked + chunks)).rejects.toThrow(message);
});
