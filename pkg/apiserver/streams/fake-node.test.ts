import { duplexPair, type Duplex } from 'node:stream';
import { SpdyClient, type SpdyStream } from '../../transport/spdy/client.ts';
import { SpdyServer } from '../../transport/spdy/server.ts';
import { put, testDeps, user } from '../authentication/testdata/deps.ts';
import type { ConnectHandler, ConnectRequest } from '../contracts/handlers.ts';
import type { HttpResponse } from '../contracts/http.ts';
import type { OutgoingRequest, Upgraded } from '../contracts/outgoing.ts';
import { functionOutgoing, type FunctionResponse } from '../outgoing/function-outgoing.ts';
import { WatchedFiles } from '../files/watched-files.ts';
import { streamHandlers } from './stream-handlers.ts';

/** Both ends of a connection. Each closes with the other, as those of a socket do. */
function connection(): readonly [Duplex, Duplex] {
  const [one, other] = duplexPair();
  one.on('close', () => other.destroy());
  other.on('close', () => one.destroy());
  return [one, other];
}

/** A fake node with a container that prints three lines, echoes its input and responds on any port. */
function node({ path, host, port }: OutgoingRequest): FunctionResponse | Upgraded {
  if (host !== '192.0.2.1' || port !== 10_250) throw new Error(`nobody is at ${host}:${port}`);
  if (path.startsWith('/containerLogs/')) return { body: path.endsWith('follow=true') ? endless() : 'one\ntwo\n' };
  const [near, far] = connection();
  new SpdyServer(far, Buffer.alloc(0), (stream, headers) => {
    const type = headers.get('streamtype') ?? '';
    if (type === 'stdout') stream.end(`runs ${path}`);
    else if (type === 'data') stream.pipe(stream);
    else stream.resume().end();
  });
  return { kind: 'upgraded', socket: near, head: Buffer.alloc(0), rawHeaders: ['Upgrade', 'SPDY/3.1'] };
}

async function* endless(): AsyncGenerator<Buffer> {
  yield Buffer.from('one\n');
  await new Promise(() => undefined);
}

let handlers: readonly ConnectHandler[];
beforeAll(async () => {
  const deps = { ...testDeps(), outgoing: functionOutgoing(node) };
  await put(deps, '', 'nodes', {
    kind: 'Node',
    apiVersion: 'v1',
    metadata: { name: 'made-up' },
    status: { addresses: [{ type: 'InternalIP', address: '192.0.2.1' }] },
  });
  await put(deps, '', 'pods', {
    kind: 'Pod',
    apiVersion: 'v1',
    metadata: { namespace: 'ns', name: 'p' },
    spec: { nodeName: 'made-up', containers: [{ name: 'c' }] },
  });
  handlers = await streamHandlers(
    { addressTypes: ['InternalIP'] },
    { ...deps, watched: new WatchedFiles(deps.readText, deps), checkHost: () => Promise.resolve() },
  );
});

function connect(subresource: string, query: string, more: Partial<ConnectRequest>): Promise<void> {
  const handler = handlers.find((one) => one.resource === 'pods' && one.subresource === subresource);
  return handler?.connect({
    attributes: { user: user('admin'), namespace: 'ns', name: 'p', resource: 'pods', subresource },
    query: new URLSearchParams(query),
    signal: new AbortController().signal,
    method: 'POST',
    request: { headers: { connection: 'Upgrade', upgrade: 'SPDY/3.1' } },
    ...more,
  } as ConnectRequest) as Promise<void>;
}

/** Collects the body of a response. */
class Page {
  text = '';
  statusCode = 0;
  ended = false;
  #reported: () => void = () => undefined;
  readonly begun = new Promise<void>((resolve) => {
    this.#reported = resolve;
  });
  setHeader(): void {}
  flushHeaders(): void {}
  on(): void {}
  off(): void {}
  write(chunk: Buffer): boolean {
    this.text += chunk.toString();
    this.#reported();
    return true;
  }
  end(): void {
    this.ended = true;
  }
  destroy(): void {}
}

test("a simulated container's log is read, and followed until the client disconnects", async () => {
  const page = new Page();
  await connect('log', '', { response: page as unknown as HttpResponse });
  expect(page).toMatchObject({ statusCode: 200, text: 'one\ntwo\n', ended: true });
  const followed = new Page();
  const client = new AbortController();
  const done = connect('log', 'follow=true', { response: followed as unknown as HttpResponse, signal: client.signal });
  await followed.begun;
  expect(followed.text).toBe('one\n');
  client.abort(new Error('the client left'));
  await done;
});

/** Reads the 101 response from the client's end of the connection, then speaks SPDY on it. */
async function client(socket: Duplex): Promise<SpdyClient> {
  let read = '';
  while (!read.includes('\r\n\r\n')) {
    const chunk = socket.read() as Buffer | null;
    if (chunk === null) await new Promise((resolve) => socket.once('readable', resolve));
    else read += chunk.toString('latin1');
  }
  const [head = '', rest = ''] = read.split('\r\n\r\n');
  expect(head).toBe('HTTP/1.1 101 Switching Protocols\r\nUpgrade: SPDY/3.1');
  socket.removeAllListeners('readable');
  return new SpdyClient(socket, Buffer.from(rest, 'latin1'), () => undefined);
}

test.each([
  ['exec', 'command=date&stdout=true', 'stdout', 'runs /exec/ns/p/c?output=1&command=date'],
  ['attach', 'stdout=true', 'stdout', 'runs /attach/ns/p/c?output=1'],
  ['portforward', 'ports=80', 'data', 'hello'],
])('%s reaches a fake node', async (subresource, query, streamtype, expected) => {
  const [near, far] = connection();
  const done = connect(subresource, query, { upgrade: { socket: far, head: Buffer.alloc(0) } });
  const spdy = await client(near);
  const text = await new Promise<string>((resolve) => {
    let received = '';
    const stream: SpdyStream = spdy.open(
      { streamtype, port: '80', requestid: '0' },
      {
        onData: (payload) => {
          received += payload.toString();
        },
        onEnd: () => resolve(received),
      },
    );
    if (streamtype === 'data') stream.write(Buffer.from('hello'));
    stream.end();
  });
  expect(text).toBe(expected);
  spdy.close();
  await done;
});
