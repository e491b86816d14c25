import { text } from 'node:stream/consumers';
import { connect } from 'node:tls';
import { TestServer } from '../testdata/api-server.ts';

const server = new TestServer();
beforeAll(() => server.start());
afterAll(() => server.end());

const maps = '/api/v1/namespaces/default/configmaps';

function request(method: string, path: string, body?: object, headers: readonly string[] = []): string {
  const sent = body === undefined ? '' : JSON.stringify(body);
  const lines = ['host: a', 'content-type: application/json', `content-length: ${sent.length}`, ...headers];
  return `${method} ${path} HTTP/1.1\r\n${lines.join('\r\n')}\r\n\r\n${sent}`;
}

/** Sends the requests in one write, and reads until the server closes the connection. */
function pipeline(requests: readonly string[]): Promise<string> {
  const { port, ca, admin } = server;
  const socket = connect({ host: '127.0.0.1', port, ca: ca.certPem, cert: admin.certPem, key: admin.keyPem });
  socket.write(requests.join(''));
  return text(socket);
}
const statuses = (responses: string): string[] => responses.match(/(?<=^HTTP\/1\.1 )\d+/gm) ?? [];

test('each pipelined request sees the effect of the large write before it', async () => {
  const requests = ['a', 'b', 'c', 'd'].flatMap((name) => [
    request('POST', maps, { metadata: { name }, data: { a: 'x'.repeat(200_000) } }),
    request('GET', `${maps}/${name}`),
    request('DELETE', `${maps}/${name}`),
    request('GET', `${maps}/${name}`),
  ]);
  const responses = await pipeline([...requests, request('GET', '/api', undefined, ['connection: close'])]);
  expect(statuses(responses).join(' ')).toBe(`${'201 200 200 404 '.repeat(4)}200`);
});

test('the requests before malformed data are served', async () => {
  const responses = await pipeline([request('GET', maps), request('GET', `${maps}/absent`), 'GET /\0\r\n\r\n']);
  expect(statuses(responses).slice(0, 2)).toEqual(['200', '404']);
});

test('no header is dropped from a request with many', async () => {
  const groups = Array.from({ length: 2500 }, (_, i) => `impersonate-group: group-${i}`);
  const headers = ['connection: close', 'impersonate-user: a', ...groups];
  const review = request('POST', '/apis/authentication.k8s.io/v1/selfsubjectreviews', {}, headers);
  expect((await pipeline([review])).match(/"group-\d+"/g)).toHaveLength(2500);
});
