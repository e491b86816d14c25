import { once } from 'node:events';
import { createSecureServer, createServer as createHttp2Server } from 'node:http2';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { VirtualClock } from '../../base/clock.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import type { HTTPGetAction } from '../../generated/types/core-v1.ts';
import { createCa } from '../../base/pki/certificates.ts';
import { runHook } from '../runtime/hooks.ts';
import type { ProbeResult } from './http-probe.ts';
import { runProbe } from './run-probe.ts';

const clock = new VirtualClock();
const deps = {
  clock,
  cri: { execSync: () => Promise.reject(new Error('not used')) },
  version: defaultKubernetesVersion,
};
const target = { containerId: 'c', container: { name: 'c' }, podIp: '127.0.0.1' };
let server: Server;
let requests: string[];
afterEach(() => void server.close());

async function listen(): Promise<number> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return (server.address() as AddressInfo).port;
}

/** Serves the responses in turn, and then the last one again. */
function serve(...responses: readonly (string | (() => string))[]): Promise<number> {
  requests = [];
  server = createServer((socket) => {
    socket.on('error', () => undefined);
    socket.once('data', (request) => {
      const response = responses[Math.min(requests.push(String(request)), responses.length) - 1] ?? '';
      socket.end(typeof response === 'string' ? response : response());
    });
  });
  return listen();
}

const probe = (httpGet: HTTPGetAction): Promise<ProbeResult> => runProbe(deps, { httpGet }, target);
const hook = (httpGet: HTTPGetAction): Promise<void> =>
  runHook({ ...deps, stopping: new AbortController().signal, version: defaultKubernetesVersion }, { httpGet }, target);
const ok = 'HTTP/1.1 200 OK\r\n';
const redirect = (location: string): string => `HTTP/1.1 302 Found\r\nLocation: ${location}\r\n\r\n`;

test.each([
  ['lines that end with LF', 'HTTP/1.1 200 OK\n\nok'],
  ['no reason phrase', 'HTTP/1.0 200\r\n\r\nok'],
  ['200 KB of headers', `${ok}X: ${'a'.repeat(200_000)}\r\n\r\nok`],
  ['5000 headers', `${ok}${'X: y\r\n'.repeat(5000)}\r\nok`],
  ['a folded header and a space in a name', `${ok}X: a\r\n\tb\r\nY : c\r\n\r\nok`],
  ['two lengths', `${ok}Content-Length: 9\r\nTransfer-Encoding: Chunked\r\n\r\n1;x\r\no\r\n1 \r\nk\r\n0\r\n\r\n`],
  ['a repeated length and extra bytes', `${ok}Content-Length: 2\r\nContent-Length: 2\r\n\r\nok\n`],
  ['an informational response first', `HTTP/1.1 103 Early Hints\r\nLink: x\r\n\r\n${ok}\r\nok`],
])('probes and hooks accept a response with %s', async (_, response) => {
  const port = await serve(response);
  expect(await probe({ port })).toEqual({ outcome: 'success', output: 'ok' });
  await hook({ port });
});

test.each([
  ['101', 'HTTP/1.1 101 Switching\r\nConnection: Upgrade\r\nUpgrade: websocket\r\n\r\n', 'failure', 'statuscode: 101'],
  ['nothing', '', 'failure', 'EOF'],
  ['another protocol', 'SSH-2.0\r\n', 'failure', 'malformed HTTP response "SSH-2.0"'],
  ['no end of the headers', ok, 'failure', 'unexpected EOF'],
  ['a body in the place of a header', `${ok}hello\r\n\r\n`, 'failure', 'malformed MIME header line'],
  ['lengths that differ', `${ok}Content-Length: 1\r\nContent-Length: 2\r\n\r\nok`, 'failure', 'bad Content-Length'],
  ['an unknown encoding', `${ok}Transfer-Encoding: gzip\r\n\r\n`, 'failure', 'unsupported transfer encoding'],
  ['11 MiB of headers', () => `${ok}X: ${'a'.repeat(11 << 20)}\r\n\r\n`, 'failure', 'headers exceeded'],
  ['a short body', `${ok}Content-Length: 9\r\n\r\nok`, 'unknown', 'unexpected EOF'],
  ['304', 'HTTP/1.1 304 Not Modified\r\nContent-Length: 9\r\n\r\n', 'warning', 'terminated redirects'],
  ['a redirect to another host', redirect('http://localhost:1/'), 'warning', 'terminated redirects'],
  ['endless redirects', redirect('/again'), 'failure', 'stopped after 10 redirects'],
])('a probe that gets %s', async (_, response, outcome, output) => {
  const result = await probe({ port: await serve(response) });
  expect(result).toEqual({ outcome, output: expect.stringContaining(output) as string });
});

test('sends the path as written and every header, and drops default headers set to an empty value', async () => {
  const port = await serve(redirect('/next'), `${ok}\r\n`);
  const headers = ['x-a=1', 'X-A=zwölf', 'accept=', 'user-agent=', 'host=example.test'].map((row) => row.split('='));
  await probe({
    port,
    path: '/a/../b c?d#e',
    httpHeaders: headers.map(([name = '', value = '']) => ({ name, value })),
  });
  const rest = 'HTTP/1.1\r\nHost: example.test\r\nX-A: 1\r\nX-A: zwölf\r\nConnection: close\r\n\r\n';
  expect(requests).toEqual([`GET /a/../b%20c?d ${rest}`, `GET /next ${rest}`]);
  expect((await probe({ port, httpHeaders: [{ name: 'X', value: 'a\r\nY: b' }] })).output).toContain('invalid header');
});

test.each([
  ['/a%2Fb?q=%2F', '/a%2Fb?q=%2F'],
  ['/a%2Fb c(ö)', '/a/b%20c%28%C3%B6%29'],
  ['/?q=a b', '/?q=a b'],
  ['/100%?q#r', '/100%25%3Fq%23r'],
  ['/?q=a\r\nX: b', '/%3Fq=a%0D%0AX:%20b'],
])('sends the path %j as %j', async (path, target) => {
  await probe({ port: await serve(`${ok}\r\n`), path });
  expect(requests[0]?.split('\r\n')[0]).toBe(`GET ${target} HTTP/1.1`);
});

test('the timeout covers all redirects together', async () => {
  const port = await serve(() => {
    clock.advance(600);
    return redirect('/again');
  });
  expect((await probe({ port })).output).toContain('context deadline exceeded');
  expect(requests).toHaveLength(2);
});

test('an HTTPS hook falls back to HTTP without its credentials; a probe fails', async () => {
  const port = await serve(`${ok}\r\n`);
  await hook({ port, scheme: 'HTTPS', httpHeaders: [{ name: 'Authorization', value: 'secret' }] });
  expect(requests[1]).toMatch(/^GET \/ HTTP/);
  expect(requests[1]).not.toContain('secret');
  expect((await probe({ port, scheme: 'HTTPS' })).output).toContain('server gave HTTP response to HTTPS client');
});

test.each([true, false])('probes an HTTP/2 server (HTTP/1 allowed: %s)', async (allowHTTP1) => {
  const { certPem: cert, keyPem: key } = await createCa('server', 0, 1000);
  server = createSecureServer({ cert, key, allowHTTP1 }, (request, response) => response.end(request.httpVersion));
  const result = await probe({ port: await listen(), scheme: 'HTTPS' });
  expect(result).toEqual({ outcome: 'success', output: allowHTTP1 ? '1.1' : '2.0' });
});

test('probes and hooks with the protocol HTTP2 need no TLS', async () => {
  server = createHttp2Server((request, response) => response.end(request.httpVersion));
  const httpGet = { port: await listen(), protocol: 'HTTP2' } as const;
  expect(await probe(httpGet)).toEqual({ outcome: 'success', output: '2.0' });
  await expect(hook(httpGet)).resolves.toBeUndefined();
});
