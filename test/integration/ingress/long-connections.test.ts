import type { AddressInfo } from 'node:net';
import {
  credentials,
  makeGenericClientConstructor,
  Server,
  ServerCredentials,
  status,
  type ChannelCredentials,
  type Client,
  type ServiceDefinition,
} from '@grpc/grpc-js';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import { WebSocket, WebSocketServer } from 'ws';
import { describeWith, installed } from '../../../pkg/base/testing/host-features.ts';
import { createSelfSigned } from '../../../pkg/base/pki/certificates.ts';
import { ingressClasses, ingresses } from '../../../pkg/client/resources.ts';
import { ingressControllerName } from '../../../pkg/api/ingress-classes.ts';
import { EdgeRig } from '../../../pkg/addons/ingress/testing/edge-rig.ts';

/** A real process starts in each test. */
jest.setTimeout(60_000);

const asBytes = (text: string): Buffer => Buffer.from(text);
const asText = (bytes: Buffer): string => bytes.toString();
const method = (name: string, streams: boolean): ServiceDefinition[string] => ({
  path: `/greeter/${name}`,
  requestStream: streams,
  responseStream: streams,
  requestSerialize: asBytes,
  requestDeserialize: asText,
  responseSerialize: asBytes,
  responseDeserialize: asText,
});
const greeter = { hello: method('Hello', false), chat: method('Chat', true) };
const GreeterClient = makeGenericClientConstructor(greeter, 'greeter');

let rig: EdgeRig;
const closers: (() => void)[] = [];

function route(name: string, service: string, annotations: Readonly<Record<string, string>> = {}): void {
  const path = { path: '/', pathType: 'Prefix', backend: { service: { name: service, port: { number: 8080 } } } };
  rig.server.seed(ingresses, {
    metadata: { name, namespace: 'shop', annotations },
    spec: { rules: [{ host: `${name}.example.com`, http: { paths: [path] } }] },
    status: {},
  } as never);
}

/** Starts a gRPC server. Returns its port and a function that shuts it down gracefully. */
async function startGreeter(
  name: string,
  access = ServerCredentials.createInsecure(),
): Promise<{ readonly port: number; readonly end: () => Promise<void> }> {
  const server = new Server();
  server.addService(greeter, {
    hello: (call: { request: string }, reply: (err: null, response: string) => void) =>
      reply(null, `${name}: hello ${call.request}`),
    chat: (call: NodeJS.ReadWriteStream) => call.on('data', (text) => call.write(text)).on('end', () => call.end()),
  });
  const port = await new Promise<number>((resolve, reject) => {
    server.bindAsync('127.0.0.1:0', access, (err, bound) => (err === null ? resolve(bound) : reject(err)));
  });
  closers.push(() => server.forceShutdown());
  return { port, end: () => new Promise((resolve) => server.tryShutdown(() => resolve())) };
}

function dial(port: number, host: string, access: ChannelCredentials): Client {
  const client = new GreeterClient(`127.0.0.1:${port}`, access, {
    'grpc.default_authority': host,
    'grpc.ssl_target_name_override': host,
    // Each client has connections of its own.
    'grpc.use_local_subchannel_pool': 1,
  });
  closers.push(() => client.close());
  return client;
}

const hello = (client: Client, text: string): Promise<string> =>
  new Promise((resolve) => {
    const deadline = Date.now() + 30_000;
    client.makeUnaryRequest('/greeter/Hello', asBytes, asText, text, { deadline }, (err, response) =>
      resolve(err === null ? (response ?? '') : `${status[err.code]}: ${err.details}`),
    );
  });

describeWith(installed('/usr/sbin/haproxy'))('through a real proxy', () => {
  beforeEach(async () => {
    rig = new EdgeRig();
    rig.server.seed(ingressClasses, {
      metadata: { name: 'coxswain', annotations: { 'ingressclass.kubernetes.io/is-default-class': 'true' } },
      spec: { controller: ingressControllerName },
    } as never);
    await rig.start();
  });
  afterEach(async () => {
    for (const close of closers.splice(0)) close();
    await rig.stop();
  });

  test.each(['ws', 'wss'])('%s: a WebSocket outlives changes of endpoints and routes', async (scheme) => {
    const server = new WebSocketServer({ port: 0, host: '127.0.0.1' });
    closers.push(() => server.close());
    server.on('connection', (socket, { url }) => {
      socket.on('message', (text, isBinary) => socket.send(isBinary ? text : `${url ?? ''} ${String(text)}`));
    });
    await rig.serve('shop', 'echo');
    rig.setEndpoints('shop', 'echo', [(server.address() as AddressInfo).port]);
    route('echo', 'echo');
    const port = scheme === 'ws' ? rig.http : rig.https;
    const open = (): Promise<WebSocket> =>
      new Promise((resolve, reject) => {
        const socket = new WebSocket(`${scheme}://127.0.0.1:${port}/room?a=b`, {
          headers: { host: 'echo.example.com' },
          rejectUnauthorized: false,
        });
        socket.once('open', () => resolve(socket)).once('error', reject);
      });
    let socket: WebSocket | undefined;
    await rig.until('the WebSocket opens', async () => {
      socket = await open().catch(() => undefined);
      return socket !== undefined;
    });
    const printed = (what: string | Buffer): Promise<string> =>
      new Promise((resolve, reject) => {
        socket?.once('message', (text) => resolve(String(text))).once('close', () => reject(new Error('closed')));
        socket?.send(what);
      });
    expect(await printed('one')).toBe('/room?a=b one');
    expect(await printed(Buffer.alloc(200_000, 'x'))).toHaveLength(200_000);
    rig.setEndpoints('shop', 'echo', [await rig.listen('other')]);
    route('more', 'echo');
    await rig.until('both changes are in effect', async () => {
      const responses = [];
      for (const host of ['echo.example.com', 'more.example.com'])
        responses.push((await rig.send({ port: rig.http, host }).catch(() => undefined))?.backend);
      return responses.join() === 'other,other';
    });
    expect(await printed('two')).toBe('/room?a=b two');
    socket?.terminate();
  });

  test('gRPC: calls and streams, over h2c and TLS, to backends with and without TLS', async () => {
    const { cert, key } = await createSelfSigned('greeter', rig.clock.nowMs());
    const pair = { cert_chain: Buffer.from(cert), private_key: Buffer.from(key) };
    for (const [name, access, protocol] of [
      ['plain', ServerCredentials.createInsecure(), 'GRPC'],
      ['secure', ServerCredentials.createSsl(null, [pair]), 'GRPCS'],
    ] as const) {
      await rig.serve('shop', name);
      rig.setEndpoints('shop', name, [(await startGreeter(name, access)).port]);
      route(name, name, { 'nginx.ingress.kubernetes.io/backend-protocol': protocol });
    }
    const overTls = credentials.createSsl(null, null, null, { rejectUnauthorized: false });
    for (const name of ['plain', 'secure'])
      for (const [port, access] of [
        [rig.http, credentials.createInsecure()],
        [rig.https, overTls],
      ] as const) {
        const client = dial(port, `${name}.example.com`, access);
        const wanted = `${name}: hello you`;
        await rig.until(`${name} responds`, async () => (await hello(client, 'you')) === wanted);
        const chat = client.makeBidiStreamRequest('/greeter/Chat', asBytes, asText);
        for (const text of ['a', 'b']) {
          const echo = new Promise((resolve, reject) => chat.once('data', resolve).once('error', reject));
          chat.write(text);
          expect(await echo).toBe(text);
        }
        const end = new Promise<{ code: number }>((resolve) => chat.once('status', resolve));
        chat.end();
        expect((await end).code).toBe(status.OK);
      }
  });

  test('no gRPC call fails while servers are replaced', async () => {
    await rig.serve('shop', 'greeter');
    let current = await startGreeter('first');
    rig.setEndpoints('shop', 'greeter', [current.port]);
    route('greeter', 'greeter', { 'nginx.ingress.kubernetes.io/backend-protocol': 'GRPC' });
    const client = dial(rig.http, 'greeter.example.com', credentials.createInsecure());
    await rig.until('the server responds', async () => (await hello(client, 'you')) === 'first: hello you');
    const responses: string[] = [];
    let changing = true;
    const callers = Array.from({ length: 4 }, async () => {
      while (changing) responses.push(await hello(client, 'you'));
    });
    const wanted = ['first: hello you'];
    for (let round = 0; round < 12; round++) {
      const next = await startGreeter(`server ${round}`);
      const response = `server ${round}: hello you`;
      wanted.push(response);
      rig.setEndpoints('shop', 'greeter', [current.port, next.port]);
      if (round % 4 === 3) route(`more-${round}`, 'greeter');
      await rig.until(`${response} is heard`, () => responses.includes(response));
      rig.setEndpoints('shop', 'greeter', [next.port]);
      // A server stops once it gets no more requests, as with a preStop hook.
      await rig.until(`${response} is all that is heard`, () => responses.slice(-20).every((row) => row === response));
      await current.end();
      current = next;
    }
    changing = false;
    await Promise.all(callers);
    expect([...new Set(responses)]).toEqual(wanted);
  });
});
