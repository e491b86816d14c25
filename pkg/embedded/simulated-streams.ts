import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { duplexPair, type Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { OutgoingRequest, Upgraded } from '../apiserver/contracts/outgoing.ts';
import { SystemClock } from '../base/clock.ts';
import { errorMessage } from '../base/errors.ts';
import type { SimulatedNodes } from './simulator/simulated-nodes.ts';
import type { Input } from './simulator/process.ts';
import { runSession, parseSessionRequest } from './simulator/run-session.ts';
import { acceptSpdyCommand } from '../transport/spdy/accept-spdy-command.ts';
import { failureText, finish, statusText } from '../transport/spdy/remote-streams.ts';
import { SpdyServer } from '../transport/spdy/server.ts';

/** Both ends of a connection. Each closes with the other, as those of a socket do. */
function connection(): readonly [Duplex, Duplex] {
  const [one, other] = duplexPair();
  one.on('close', () => other.destroy());
  other.on('close', () => one.destroy());
  return [one, other];
}

/** Joins a client of `exec`, `attach` or `port-forward` with a played container, as a kubelet and its runtime do. */
export function joinStreams(request: OutgoingRequest, nodes: SimulatedNodes): Upgraded {
  const [near, far] = connection();
  const isForward = request.path.startsWith('/portForward/');
  if (isForward) forwardPorts(far, request.path, nodes);
  else
    runCommand(far, request.path, nodes).catch(() => {
      // The client left before its streams were open.
      far.destroy();
    });
  const protocol = isForward ? 'portforward.k8s.io' : 'v4.channel.k8s.io';
  const rawHeaders = ['Connection', 'Upgrade', 'Upgrade', 'SPDY/3.1', 'X-Stream-Protocol-Version', protocol];
  return { kind: 'upgraded', socket: near, head: Buffer.alloc(0), rawHeaders };
}

async function runCommand(socket: Duplex, path: string, nodes: SimulatedNodes): Promise<void> {
  const { searchParams } = new URL(path, 'https://kubelet');
  const [stdin, stdout, stderr, tty] = ['input', 'output', 'error', 'tty'].map(
    (name) => searchParams.get(name) === '1',
  );
  const wanted = { stdin: stdin === true, stdout: stdout === true, stderr: stderr === true, tty: tty === true };
  const streams = await acceptSpdyCommand(socket, Buffer.alloc(0), wanted, new SystemClock());
  streams.resize?.resume();
  const write = (stream: Duplex | undefined) => (piece: string) =>
    void (stream?.destroyed === false && stream.write(piece));
  const session = runSession(parseSessionRequest(path), nodes, {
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

/** Each connection has two streams with the same request id: one for its bytes, one for an error. */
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
  const answer = await serve({ method, path: url, from: '127.0.0.1', headers, body: await text(request) });
  response.writeHead(answer.status, { 'content-type': answer.type ?? 'text/html', ...answer.headers });
  response.end(answer.body);
}
