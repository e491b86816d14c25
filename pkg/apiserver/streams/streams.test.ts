import { createServer, request as requestPlain, type IncomingHttpHeaders, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { Duplex } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { WebSocket } from 'ws';
import type { JsonObject } from '../../base/json.ts';
import { SeededRandom } from '../../base/random.ts';
import type { Service } from '../../generated/types/core-v1.ts';
import { put, testDeps, user } from '../authentication/testdata/deps.ts';
import { type ConnectHandler } from '../contracts/handlers.ts';
import { ApiError } from '../contracts/api-error.ts';
import { serviceTarget, splitProxyName } from './proxy-target.ts';
import {
  SpdyFrameReader,
  encodeData,
  encodePing,
  encodeRstStream,
  HeaderBlockWriter,
} from '../../transport/spdy/frames.ts';
import { WatchedFiles } from '../files/watched-files.ts';
import { streamHandlers } from './stream-handlers.ts';
import { startFakeKubelet, type FakeKubelet } from './testdata/fake-kubelet.ts';

let kubelet: FakeKubelet;
let front: Server;
let port: number;
const sockets = new Set<Duplex>();

/** Replaces the pipeline: /RESOURCE/NAME/SUBRESOURCE[/PATH], errors as plain text. */
beforeAll(async () => {
  kubelet = await startFakeKubelet();
  const deps = testDeps();
  await put(deps, '', 'nodes', {
    kind: 'Node',
    apiVersion: 'v1',
    metadata: { name: 'w1' },
    status: {
      addresses: [{ type: 'InternalIP', address: '127.0.0.1' }],
      daemonEndpoints: { kubeletEndpoint: { Port: kubelet.port } },
    },
  });
  const pod = (name: string, nodeName: string | undefined, ...containers: readonly string[]) =>
    put(deps, '', 'pods', {
      kind: 'Pod',
      apiVersion: 'v1',
      metadata: { namespace: 'ns', name },
      spec: {
        ...(nodeName === undefined ? {} : { nodeName }),
        initContainers: containers.length > 1 ? [{ name: 'i' }] : [],
        containers: containers.map((container) => ({ name: container })),
      },
    });
  await pod('p', 'w1', 'c');
  await pod('waiting', 'w1', 'c');
  await pod('two', 'w1', 'a', 'b');
  await pod('unscheduled', undefined, 'c');
  const handlers = await streamHandlers(
    { addressTypes: ['InternalIP'] },
    // The kubelet of these tests is on loopback.
    { ...deps, watched: new WatchedFiles(deps.readText, deps), checkHost: () => Promise.resolve() },
  );
  const run = async (
    url: URL,
    parts: Pick<Parameters<ConnectHandler['connect']>[0], 'method' | 'request' | 'response' | 'upgrade'>,
    fail: (err: ApiError) => void,
  ) => {
    const [, resource = '', name = '', subresource = '', ...rest] = url.pathname.split('/');
    const handler = handlers.find(
      (candidate) => candidate.resource === resource && candidate.subresource === subresource,
    );
    await handler
      ?.connect({
        attributes: {
          user: user('admin'),
          verb: 'get',
          resourceRequest: true,
          path: url.pathname,
          group: '',
          version: 'v1',
          resource,
          subresource,
          namespace: 'ns',
          name,
        },
        query: url.searchParams,
        dryRun: false,
        warn: () => undefined,
        signal: new AbortController().signal,
        proxyPath: rest.length === 0 ? '' : `/${rest.join('/')}`,
        ...parts,
      })
      .catch((err: unknown) => {
        if (err instanceof ApiError) fail(err);
        else throw err;
      });
  };
  front = createServer((request, response) => {
    void run(new URL(request.url ?? '', 'http://x'), { method: request.method ?? '', request, response }, (err) => {
      response.statusCode = err.status;
      response.end(err.message);
    });
  });
  front.on('upgrade', (request, socket: Duplex, head: Buffer) => {
    void run(
      new URL(request.url ?? '', 'http://x'),
      { method: request.method ?? '', request, upgrade: { socket, head } },
      (err) => {
        socket.end(
          `HTTP/1.1 ${err.status} X\r\ncontent-length: ${Buffer.byteLength(err.message)}\r\nconnection: close\r\n\r\n${err.message}`,
        );
      },
    );
  });
  for (const server of [front, kubelet.server])
    server.on('connection', (socket: Duplex) => {
      sockets.add(socket);
    });
  await new Promise<void>((resolve) => {
    front.listen(0, '127.0.0.1', resolve);
  });
  port = (front.address() as AddressInfo).port;
});

afterAll(async () => {
  for (const socket of sockets) socket.destroy();
  await Promise.all(
    [front, kubelet.server].map(
      (server) =>
        new Promise((resolve) => {
          server.close(resolve);
        }),
    ),
  );
});

async function get(path: string): Promise<{ readonly status: number; readonly text: string }> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`);
  return { status: response.status, text: await response.text() };
}

describe('logs', () => {
  test("come from the kubelet of the pod's node, with its options", async () => {
    expect(await get('/pods/p/log?follow=true&tailLines=2&timestamps=false')).toEqual({
      status: 200,
      text: 'one\ntwo\n',
    });
    expect(kubelet.seen.at(-1)).toBe('GET /containerLogs/ns/p/c?follow=true&tailLines=2');
  });

  test.each([
    ['/pods/absent/log', 404, 'pods "absent" not found'],
    ['/pods/p/log?container=zz', 400, 'container zz is not valid for pod p'],
    ['/pods/two/log', 400, 'a container name must be specified for pod two, choose one of: [i a b]'],
    ['/pods/unscheduled/log', 204, ''],
    ['/pods/waiting/log', 400, 'container "c" in pod "waiting" is waiting to start: ContainerCreating'],
    [
      '/pods/p/log?tailLines=-1',
      422,
      'PodLogOptions "p" is invalid: tailLines: Invalid value: -1: must be greater than or equal to 0',
    ],
    [
      '/pods/p/log?sinceSeconds=0',
      422,
      'PodLogOptions "p" is invalid: sinceSeconds: Invalid value: 0: must be greater than 0',
    ],
    [
      '/pods/p/log?sinceSeconds=1&sinceTime=2020-01-01T00:00:00Z',
      422,
      'PodLogOptions "p" is invalid: []: Forbidden: at most one of `sinceTime` or `sinceSeconds` may be specified',
    ],
    [
      '/pods/p/log?sinceTime=today',
      400,
      'parsing time "today" as "2006-01-02T15:04:05Z07:00": cannot parse "today" as "2006"',
    ],
    ['/pods/p/log?stream=Stdout', 422, 'PodLogOptions "p" is invalid: stream: Forbidden: may not be specified'],
    ['/pods/unscheduled/exec?command=a', 400, 'pod unscheduled does not have a host assigned'],
    ['/pods/two/exec?command=a', 400, 'a container name must be specified for pod two, choose one of: [i a b]'],
    ['/pods/p/exec?command=a', 400, 'Upgrade request required'],
    ['/pods/p/proxy', 400, 'address not allowed'],
    ['/services/s/proxy', 404, 'services "s" not found'],
    ['/nodes/absent/proxy', 404, 'nodes "absent" not found'],
    ['/nodes/w1/proxy/healthz?x=1', 200, 'proxied /healthz?x=1'],
  ])('%s returns %i', async (path, status, text) => {
    expect(await get(path)).toEqual({ status, text });
  });
});

describe('logs over a WebSocket', () => {
  const read = (path: string, ...protocols: readonly string[]) =>
    new Promise<{ readonly protocol: string; readonly code: number; readonly messages: readonly (Buffer | string)[] }>(
      (resolve, reject) => {
        const socket = new WebSocket(`ws://127.0.0.1:${port}${path}`, [...protocols]);
        const messages: (Buffer | string)[] = [];
        socket.on('message', (message: Buffer, isBinary) => {
          messages.push(isBinary ? message : message.toString());
        });
        socket.on('close', (code) => resolve({ protocol: socket.protocol, code, messages }));
        socket.on('error', reject);
      },
    );

  test.each([[], ['binary.k8s.io'], ['unknown', 'binary.k8s.io']])(
    'are sent as bytes, after an empty message: %j',
    async (...protocols) => {
      const { protocol, code, messages } = await read('/pods/p/log?follow=true', ...protocols);
      expect([protocol, code]).toEqual([protocols.at(-1) ?? '', 1000]);
      expect(messages[0]).toEqual(Buffer.alloc(0));
      expect(Buffer.concat(messages as Buffer[]).toString()).toBe('one\ntwo\n');
      expect(kubelet.seen.at(-1)).toBe('GET /containerLogs/ns/p/c?follow=true');
    },
  );

  test('are sent as base64 text on request', async () => {
    const { messages } = await read('/pods/p/log', 'base64.binary.k8s.io');
    expect(messages.map((message) => Buffer.from(message as string, 'base64').toString()).join('')).toBe('one\ntwo\n');
  });

  test.each([
    ['/pods/waiting/log', 'binary.k8s.io', '400'],
    ['/pods/absent/log', 'binary.k8s.io', '404'],
    ['/pods/p/log', 'v4.channel.k8s.io', '403'],
  ])('an error of %s by %s precedes the handshake', async (path, protocol, status) => {
    await expect(read(path, protocol)).rejects.toThrow(status);
  });
});

/** Collects every message until the close, by channel. */
function collect(socket: WebSocket): Promise<{ readonly code: number; readonly channels: Record<number, string> }> {
  return new Promise((resolve, reject) => {
    const channels: Record<number, string> = {};
    socket.on('message', (message: Buffer) => {
      channels[message[0] as number] = (channels[message[0] as number] ?? '') + message.subarray(1).toString();
    });
    socket.on('close', (code) => resolve({ code, channels }));
    socket.on('error', reject);
  });
}

describe('remote commands over WebSocket', () => {
  const open = (path: string, protocol: string) => new WebSocket(`ws://127.0.0.1:${port}${path}`, [protocol]);

  test('use SPDY to the kubelet: output, status and the end', async () => {
    const socket = open('/pods/p/exec?command=ls&command=-l&stdout=true&stderr=true', 'v5.channel.k8s.io');
    const { code, channels } = await collect(socket);
    expect(socket.protocol).toBe('v5.channel.k8s.io');
    expect(kubelet.seen.at(-1)).toBe('POST /exec/ns/p/c?output=1&error=1&command=ls&command=-l');
    expect(JSON.parse(channels[3] ?? '')).toEqual({ metadata: {}, status: 'Success' });
    expect(code).toBe(1000);
  });

  test('stdin arrives completely and can be closed separately', async () => {
    const socket = open('/pods/p/exec?command=cat&stdin=true&stdout=true', 'v5.channel.k8s.io');
    const done = collect(socket);
    const big = 'x'.repeat(300_000);
    socket.on('open', () => {
      socket.send(Buffer.concat([Buffer.from([0]), Buffer.from('hello ')]));
      socket.send(Buffer.concat([Buffer.from([0]), Buffer.from(big)]));
      socket.send(Buffer.from([255, 0]));
    });
    const { channels } = await done;
    expect(channels[1]?.length).toBe('hello '.length + big.length);
    expect(channels[3]).toContain('Success');
  });

  test('an error of the kubelet is sent on the error channel', async () => {
    const { channels } = await collect(open('/pods/p/attach?stdout=true', 'v5.channel.k8s.io'));
    expect(JSON.parse(channels[3] ?? '')).toMatchObject({
      status: 'Failure',
      code: 500,
      message: 'Internal error occurred: unable to upgrade connection: container not found (c)',
    });
  });

  test('before version 5, an error of the kubelet fails the handshake', async () => {
    await expect(collect(open('/pods/p/attach?stdout=true', 'v4.channel.k8s.io'))).rejects.toThrow('404');
  });

  test('a pod without node fails the handshake, so that clients try SPDY and read the error', async () => {
    await expect(collect(open('/pods/unscheduled/exec?command=a', 'v5.channel.k8s.io'))).rejects.toThrow('400');
  });

  test('port forwarding is unwrapped from its WebSocket, with a protocol name that is not a valid token', async () => {
    const spdyFrame = encodeData(1, Buffer.from('ping'), false);
    const request = requestPlain({
      host: '127.0.0.1',
      port,
      path: '/pods/p/portforward?ports=80',
      headers: {
        connection: 'Upgrade',
        upgrade: 'websocket',
        'sec-websocket-version': '13',
        'sec-websocket-key': 'dGhlIHNhbXBsZSBub25jZQ==',
        'sec-websocket-protocol': 'SPDY/3.1+portforward.k8s.io',
      },
    });
    const reply = await new Promise<{ readonly protocol: unknown; readonly frame: Buffer }>((resolve, reject) => {
      request.on('error', reject);
      request.on('upgrade', (response, socket) => {
        // One masked binary message, the mask all zero.
        socket.write(Buffer.concat([Buffer.from([0x82, 0x80 + spdyFrame.length, 0, 0, 0, 0]), spdyFrame]));
        socket.once('data', (frame: Buffer) => {
          socket.destroy();
          resolve({ protocol: response.headers['sec-websocket-protocol'], frame });
        });
      });
      request.end();
    });
    expect(reply).toEqual({
      protocol: 'SPDY/3.1+portforward.k8s.io',
      frame: Buffer.concat([Buffer.from([0x82, spdyFrame.length]), spdyFrame]),
    });
    expect(kubelet.seen.at(-1)).toBe('POST /portForward/ns/p?port=80');
  });
});

describe('remote commands over SPDY', () => {
  const upgrade = (path: string) =>
    new Promise<{ readonly status: number; readonly text: string }>((resolve, reject) => {
      const request = requestPlain({
        host: '127.0.0.1',
        port,
        method: 'POST',
        path,
        headers: { connection: 'Upgrade', upgrade: 'SPDY/3.1', 'x-stream-protocol-version': 'portforward.k8s.io' },
      });
      request.on('upgrade', (response, socket, head) => {
        let text = head.toString();
        socket.on('data', (chunk: Buffer) => {
          text += chunk.toString();
          socket.end();
          if (text.length >= 4) resolve({ status: response.statusCode ?? 0, text });
        });
        socket.write('ping');
      });
      request.on('response', (response) => {
        let text = '';
        response.on('data', (chunk: Buffer) => {
          text += chunk.toString();
        });
        response.on('end', () => resolve({ status: response.statusCode ?? 0, text }));
      });
      request.on('error', reject);
      request.end();
    });

  test('are forwarded byte for byte', async () => {
    expect(await upgrade('/pods/p/portforward')).toEqual({ status: 101, text: 'ping' });
  });

  test('an error of the kubelet is forwarded unchanged', async () => {
    expect(await upgrade('/pods/p/attach?stdout=1')).toEqual({ status: 404, text: 'container not found (c)' });
  });
});

describe('SPDY frames', () => {
  test('can be read from any split of the byte stream', () => {
    const bytes = Buffer.concat([
      encodeData(1, Buffer.from('abc'), false),
      encodePing(2),
      encodeRstStream(3, 5),
      encodeData(5, Buffer.alloc(0), true),
    ]);
    for (let size = 1; size <= bytes.length; size++) {
      const reader = new SpdyFrameReader();
      const frames = [];
      for (let i = 0; i < bytes.length; i += size) frames.push(...reader.read(bytes.subarray(i, i + size)));
      expect(frames).toEqual([
        { type: 'data', stream: 1, fin: false, payload: Buffer.from('abc') },
        { type: 'ping', id: 2 },
        { type: 'rst-stream', stream: 3, status: 5 },
        { type: 'data', stream: 5, fin: true, payload: Buffer.alloc(0) },
      ]);
    }
  });

  test('header blocks begin one zlib stream and continue it', () => {
    const writer = new HeaderBlockWriter();
    expect(writer.write({ A: 'b' }).subarray(0, 2)).toEqual(Buffer.from([0x78, 0x01]));
    expect(writer.write({ A: 'b' })[0]).toBe(0);
  });
});

test('proxy names', () => {
  expect(splitProxyName('s', 'service')).toEqual({ scheme: '', name: 's', port: '' });
  expect(splitProxyName('s:http', 'service')).toEqual({ scheme: '', name: 's', port: 'http' });
  expect(splitProxyName('https:s:443', 'service')).toEqual({ scheme: 'https', name: 's', port: '443' });
  expect(() => splitProxyName('ftp:s:21', 'pod')).toThrow('invalid pod request "ftp:s:21"');
  expect(() => splitProxyName(':80', 'node')).toThrow('invalid node request ":80"');
});

describe('the endpoint of a service', () => {
  const random = new SeededRandom(1);
  const service = {
    spec: { ipFamilies: ['IPv6'], ports: [{ name: 'web', port: 80 }, { port: 81 }] },
  } as unknown as Service;
  const slice = (addressType: string, host: string, ready = true) => ({
    addressType,
    ports: [
      { name: 'web', port: 8080 },
      { name: '', port: 8081 },
    ],
    endpoints: [{ addresses: [host], conditions: { ready } }],
  });
  const find = (id: string, ...slices: readonly JsonObject[]) => serviceTarget(service, slices, id, random);

  test('serves the port with the given name or number, or without a name, in the first family of the service', () => {
    const slices = [slice('IPv4', '10.0.0.1'), slice('IPv6', 'fd00::1')];
    expect(find('s:web', ...slices)).toEqual({ scheme: 'http', host: 'fd00::1', port: 8080 });
    expect(find('https:s:80', ...slices)).toEqual({ scheme: 'https', host: 'fd00::1', port: 8080 });
    expect(find('s', ...slices)).toEqual({ scheme: 'http', host: 'fd00::1', port: 8081 });
    expect(find('s', slice('IPv4', '10.0.0.1'), slice('IPv6', 'fd00::1', false))).toEqual({
      scheme: 'http',
      host: '10.0.0.1',
      port: 8081,
    });
  });

  test.each([
    ['s:82', 'no service port 82 found for service "s"'],
    ['s:other', 'no endpoints available for service "s:other"'],
    ['s', 'no endpoints available for service "s"'],
  ])('is missing for %s', (id, message) => expect(() => find(id, slice('IPv4', '10.0.0.1', false))).toThrow(message));

  test('of a service without endpoint slices is not found', () => {
    expect(() => find('s')).toThrow('services "s" not found');
  });
});

describe('proxied pages', () => {
  const send = (path: string, options: { readonly method?: string; readonly headers?: Record<string, string> } = {}) =>
    new Promise<{ readonly status: number | undefined; readonly headers: IncomingHttpHeaders; readonly body: Buffer }>(
      (resolve, reject) => {
        const request = requestPlain({ host: '127.0.0.1', port, path, ...options }, (response) => {
          const chunks: Buffer[] = [];
          response.on('data', (chunk: Buffer) => chunks.push(chunk));
          response.on('end', () =>
            resolve({ status: response.statusCode, headers: response.headers, body: Buffer.concat(chunks) }),
          );
        });
        request.on('error', reject);
        request.end();
      },
    );
  const changed = '<a href="/nodes/w1/proxy/x">\u00e9</a>';

  test('have links through the proxy, compressed or not', async () => {
    const plain = await send('/nodes/w1/proxy/page');
    expect(plain.body.toString()).toBe(changed);
    expect(plain.headers['access-control-allow-origin']).toBeUndefined();
    const zipped = await send('/nodes/w1/proxy/page', { headers: { 'accept-encoding': 'gzip' } });
    expect(zipped.headers['content-encoding']).toBe('gzip');
    expect(gunzipSync(zipped.body).toString()).toBe(changed);
    expect((await send('/nodes/w1/proxy/page', { method: 'HEAD' })).status).toBe(200);
  });

  test('have redirects through the proxy', async () => {
    expect((await send('/nodes/w1/proxy/moved')).headers.location).toBe('/nodes/w1/proxy/login?next=/');
  });

  test.each(['GET', 'HEAD'])('%s without a trailing slash is redirected', async (method) => {
    const { status, headers } = await send('/nodes/w1/proxy?a=b&c', { method });
    expect([status, headers.location]).toEqual([301, '/nodes/w1/proxy/?a=b&c']);
  });

  test('other methods are forwarded unchanged, query included, with the addresses of client and proxy', async () => {
    const { body } = await send('/nodes/w1/proxy?a=b&c', {
      method: 'DELETE',
      headers: { authorization: 'Bearer x', 'impersonate-user': 'x', cookie: 'session=1', host: 'api.example' },
    });
    expect(kubelet.seen.at(-1)).toBe('DELETE /?a=b&c');
    expect(body.toString()).toBe('proxied /?a=b&c');
    expect(kubelet.headers()).toMatchObject({
      host: 'api.example',
      cookie: 'session=1',
      'x-forwarded-for': '127.0.0.1',
      'x-forwarded-uri': '/nodes/w1/proxy/',
    });
    expect(Object.keys(kubelet.headers())).not.toEqual(expect.arrayContaining(['authorization']));
    expect(Object.keys(kubelet.headers())).not.toEqual(expect.arrayContaining(['impersonate-user']));
  });
});
