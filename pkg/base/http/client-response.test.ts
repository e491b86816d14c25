import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { readTextResponse, responseTo } from './client-response.ts';

const echo = createServer((incoming, response) => incoming.pipe(response));
beforeAll(() => once(echo.listen(0, '127.0.0.1'), 'listening'));
afterAll(() => once(echo.close(), 'close'));

async function post(body: string | Readable, bytesMax: number): Promise<unknown> {
  const { port } = echo.address() as AddressInfo;
  const sent = request({ host: '127.0.0.1', port, method: 'POST', agent: false });
  return readTextResponse(await responseTo(sent, body), bytesMax);
}

test('sends a string or a stream, and reads a response up to the limit', async () => {
  expect(await post('abcd', 4)).toEqual({ status: 200, text: 'abcd' });
  expect(await post(Readable.from(['ab', 'cd']), 4)).toEqual({ status: 200, text: 'abcd' });
  await expect(post('abcde', 4)).rejects.toThrow('the body is larger than 4 bytes');
});
