import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import type { OutgoingRequest, Upgraded } from '../../apiserver/contracts/outgoing.ts';
import type { FunctionResponse } from '../../apiserver/outgoing/function-outgoing.ts';
import { SystemClock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { serveInOrder } from '../../base/http/http-order.ts';
import { isWebSocket } from '../../base/http/web-socket.ts';
import type { SimulatedNodes } from '../simulator/simulated-nodes.ts';
import type { Input } from '../simulator/process.ts';
import { runningContainer, runSession, parseSessionRequest, type SessionStreams } from '../simulator/run-session.ts';
import { acceptCommand } from '../../transport/streaming/accept-command.ts';
import { acceptPorts } from '../../transport/streaming/accept-ports.ts';
import type { UpgradeRequest } from '../../transport/streaming/handshake.ts';
import { exitStatus, failureStatus, finish } from '../../transport/streaming/remote-streams.ts';
import { requestedPorts, requestedStreams } from '../../transport/streaming/stream-query.ts';
import { upgradeInProcess } from './in-process-upgrade.ts';

/** Connects an `exec`, `attach` or `port-forward` client to a simulated container, in place of a kubelet. */
export function joinStreams(request: OutgoingRequest, nodes: SimulatedNodes): Promise<Upgraded | FunctionResponse> {
  if (request.path.startsWith('/portForward/')) {
    return upgradeInProcess(request, (upgrade) => forwardPorts(upgrade, request.path, nodes));
  }
  const session = parseSessionRequest(request.path);
  if (runningContainer(session, nodes) === undefined) {
    return Promise.resolve({ status: 500, body: `container not found ("${session.container}")` });
  }
  return serveCommand(request, (streams) => runSession(session, nodes, streams));
}

/** Runs a command and resolves to its exit code. */
type Command = (streams: SessionStreams) => Promise<number>;

/** Accepts the API server's upgrade of an `exec` or `attach` request, and connects its streams to a command. */
export function serveCommand(request: OutgoingRequest, command: Command): Promise<Upgraded | FunctionResponse> {
  return upgradeInProcess(request, (upgrade) => runCommand(upgrade, request.path, command));
}

async function runCommand(upgrade: UpgradeRequest, path: string, command: Command): Promise<void> {
  const { searchParams } = new URL(path, 'https://kubelet');
  const streams = await acceptCommand(upgrade, requestedStreams(searchParams), new SystemClock());
  if (streams === undefined) return;
  streams.resize?.resume();
  const write = (stream: Duplex | undefined) => (piece: string) =>
    void (stream?.writable === true && stream.write(piece));
  const session = command({
    input: streams.stdin === undefined ? undefined : inputOf(streams.stdin),
    out: write(streams.stdout),
    err: write(streams.stderr),
  });
  const status = await session.then(exitStatus, (err: unknown) => failureStatus(errorMessage(err)));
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

async function forwardPorts(upgrade: UpgradeRequest, path: string, nodes: SimulatedNodes): Promise<void> {
  const { pathname, searchParams } = new URL(path, 'https://kubelet');
  const [, , namespace = '', name = ''] = pathname.split('/').map(decodeURIComponent);
  const ports = isWebSocket(upgrade.request) ? requestedPorts(searchParams) : [];
  await acceptPorts(upgrade, ports, async (port, data, error) => {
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
    await new Promise((resolve) => data.once('close', resolve));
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
