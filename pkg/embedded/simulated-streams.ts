import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { duplexPair, type Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { OutgoingRequest, Upgraded } from '../apiserver/contracts/outgoing.ts';
import { SystemClock } from '../base/clock.ts';
import { errorMessage } from '../base/errors.ts';
import { serveInOrder } from '../base/http/http-order.ts';
import type { SimulatedNodes } from '../simulator/simulated-nodes.ts';
import type { Input } from '../simulator/process.ts';
import { runSession, parseSessionRequest, type SessionStreams } from '../simulator/run-session.ts';
import { acceptSpdyCommand } from '../transport/spdy/accept-spdy-command.ts';
import { failureText, finish, statusText } from '../transport/spdy/remote-streams.ts';
import { SpdyServer } from '../transport/spdy/server.ts';

/** Returns a connected stream pair. Closing one end closes the other, as with a socket. */
function connection(): readonly [Duplex, Duplex] {
  const [one, other] = duplexPair();
  one.on('close', () => other.destroy());
  other.on('close', () => one.destroy());
  return [one, other];
}

/** Connects an `exec`, `attach` or `port-forward` client to a simulated container, in place of a kubelet. */
export function joinStreams(request: OutgoingRequest, nodes: SimulatedNodes): Upgraded {
  if (!request.path.startsWith('/portForward/'))
    return acceptCommand(request.path, (streams) => runSession(parseSessionRequest(request.path), nodes, streams));
  const [client, kubelet] = connection();
  forwardPorts(kubelet, request.path, nodes);
  return upgraded(client, 'portforward.k8s.io');
}

/** Runs a command and resolves to its exit code. */
type Command = (streams: SessionStreams) => Promise<number>;

/** Accepts the API server's upgrade of an `exec` or `attach` request, and connects its streams to a command. */
export function acceptCommand(path: string, command: Command): Upgraded {
  const [client, kubelet] = connection();
  // This fails if the client disconnects before opening its streams.
  runCommand(kubelet, path, command).catch(() => kubelet.destroy());
  return upgraded(client, 'v4.channel.k8s.io');
}

function upgraded(socket: Duplex, protocol: string): Upgraded {
  const rawHeaders = ['Connection', 'Upgrade', 'Upgrade', 'SPDY/3.1', 'X-Stream-Protocol-Version', protocol];
  return { kind: 'upgraded', socket, head: Buffer.alloc(0), rawHeaders };
}

async function runCommand(socket: Duplex, path: string, command: Command): Promise<void> {
  const { searchParams } = new URL(path, 'https://kubelet');
  const [stdin, stdout, stderr, tty] = ['input', 'output', 'error', 'tty'].map(
    (name) => searchParams.get(name) === '1',
  );
  const wanted = { stdin: stdin === true, stdout: stdout === true, stderr: stderr === true, tty: tty === true };
  const streams = await acceptSpdyCommand(socket, Buffer.alloc(0), wanted, new SystemClock());
  streams.resize?.resume();
  const write = (stream: Duplex | undefined) => (piece: string) =>
    void (stream?.destroyed === false && stream.write(piece));
  const session = command({
    input: streams.stdin === undefined ? undefined : inputOf(streams.stdin),
    out: write(streams.stdout),
    err: write(streams.stderr),
  });
  const status = await Promise.race([session.then(statusText), streams.closed.then(() => '')]).catch((err: unknown) =>
    failureText(errorMessage(err)),
  );
  await finish(streams, status);
}

function inputOf(stream: Duplex): Input {
  const pieces = stream.setEncoding('utf8')[Symbol.asyncIterator]() as AsyncIterator<string>;
  return {
    read: () =>
      pieces.next().then(
        ({ done, value }) => (done === true ? undefined : value),
        () => undefined,
      ),
  };
}

/** Each forwarded connection has a data stream and an error stream with the same request ID. */
function forwardPorts(socket: Duplex, path: string, nodes: SimulatedNodes): void {
  const [, , namespace = '', name = ''] = new URL(path, 'https://kubelet').pathname.split('/').map(decodeURIComponent);
  const pairs = new Map<string, Partial<Record<'data' | 'error', Duplex>>>();
  new SpdyServer(socket, Buffer.alloc(0), (stream, headers) => {
    const port = Number(headers.get('port'));
    const id = headers.get('requestid') ?? String(port);
    const pair = { ...pairs.get(id), [headers.get('streamtype') ?? '']: stream };
    pairs.set(id, pair);
    const { data, error } = pair;
    if (data === undefined || error === undefined) return;
    pairs.delete(id);
    error.resume();
    if (nodes.find(namespace, name)?.containers.handler(port) === undefined) {
      error.end(`error forwarding port ${port} to pod: dial tcp4 127.0.0.1:${port}: connect: connection refused`);
      data.resume().end();
      return;
    }
    data.on('finish', () => error.end());
    const server = createServer(
      (request, response) => void serveClient(request, response, { port, namespace, name }, nodes),
    );
    serveInOrder(server);
    server.emit('connection', data);
  });
}

async function serveClient(
  request: IncomingMessage,
  response: ServerResponse,
  { port, namespace, name }: { readonly port: number; readonly namespace: string; readonly name: string },
  nodes: SimulatedNodes,
): Promise<void> {
  const serve = nodes.find(namespace, name)?.containers.handler(port);
  if (serve === undefined) {
    response.destroy();
    return;
  }
  const headers = Object.fromEntries(Object.entries(request.headers).map(([key, value]) => [key, String(value)]));
  const { method = 'GET', url = '/' } = request;
  const result = await serve({ method, path: url, from: '127.0.0.1', headers, body: await text(request) });
  response.writeHead(result.status, { 'content-type': result.type ?? 'text/html', ...result.headers });
  response.end(result.body);
}
