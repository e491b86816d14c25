import { type AddressInfo, createServer, isIP, type Server, type Socket } from 'node:net';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { errorMessage } from '../../base/errors.ts';
import { listen } from '../../base/http/listen.ts';
import { parseJsonObject } from '../../base/json.ts';
import { onAbort, untilAborted } from '../../base/signals.ts';
import { abortConnection, onNormalEnd } from '../../base/splice.ts';
import { connectionError } from '../../client/client-error.ts';
import type { Status } from '../../generated/types/meta-v1.ts';
import { Failure } from '../failure.ts';
import type { ForwardingListener, PortPair, ExtendedTerminal } from '../terminal.ts';
import { SpdyClient } from '../../transport/spdy/client.ts';
import type { LazyTransport } from './connection.ts';

type Forward = NonNullable<ExtendedTerminal['forwardPorts']>;

/** Forwards local ports to a pod. Each connection uses streams of one SPDY connection to the API server. */
export async function forwardPorts(
  transport: LazyTransport,
  ...[pod, ports, listener, signal, addresses = ['localhost']]: Parameters<Forward>
): Promise<void> {
  const hosts = addresses.flatMap(hostsOf);
  const [socket, head] = await upgrade(transport, pod, signal);
  const servers: Server[] = [];
  try {
    await new Promise<void>((resolve, reject) => {
      const spdy = new SpdyClient(socket, head, () => reject(new Failure('error: lost connection to pod')));
      onAbort(signal, resolve);
      const waiting = new Set<Socket>();
      spdy.onDrain(() => {
        for (const connection of waiting) connection.resume();
        waiting.clear();
      });
      const accept: Accept = (port, connection) => join({ spdy, waiting, listener }, port, connection);
      openAll(ports, hosts, listener, accept, servers).catch(reject);
    });
  } finally {
    for (const server of servers) server.close();
    socket.destroy();
  }
}

/** `localhost` means both loopback addresses, one of which may be unavailable. */
function hostsOf(address: string): readonly string[] {
  if (address === 'localhost') return ['127.0.0.1', '::1'];
  if (isIP(address) === 0) throw new Failure(`error: ${address} is not a valid IP`);
  return [address];
}

async function upgrade(
  transport: LazyTransport,
  { namespace, name }: Parameters<Forward>[0],
  signal: AbortSignal,
): Promise<readonly [Duplex, Buffer]> {
  const request = transport.request('POST', `/api/v1/namespaces/${namespace}/pods/${name}/portforward`, {
    connection: 'Upgrade',
    upgrade: 'SPDY/3.1',
    'x-stream-protocol-version': 'portforward.k8s.io',
    'content-length': 0,
  });
  const upgraded = new Promise<readonly [Duplex, Buffer]>((resolve, reject) => {
    request.on('upgrade', (_, socket: Duplex, head: Buffer) => resolve([socket, head]));
    request.on('response', (response) => void statusError(response).then(reject, reject));
    request.on('error', (cause) => reject(connectionError(errorMessage(cause), cause)));
    request.end();
  });
  try {
    return await untilAborted(upgraded, signal);
  } catch (err) {
    request.destroy();
    throw err;
  }
}

async function statusError(response: IncomingMessage): Promise<Failure> {
  const body = await text(response);
  // A proxy may respond with something other than a Status.
  const message = (parseJsonObject(body) as Partial<Status> | undefined)?.message ?? body.trim();
  return new Failure(`error: error upgrading connection: ${message}`);
}

type Accept = (port: PortPair, connection: Socket) => void;

async function openAll(
  ports: readonly PortPair[],
  hosts: readonly string[],
  listener: ForwardingListener,
  accept: Accept,
  servers: Server[],
): Promise<void> {
  let opened = 0;
  for (const { local, remote } of ports) {
    let chosen = local;
    const problems: string[] = [];
    for (const host of hosts) {
      const server = createServer({ allowHalfOpen: true, noDelay: true }, (connection) =>
        accept({ local: chosen, remote }, connection),
      );
      try {
        await listen(server, { port: chosen, host });
      } catch (err) {
        problems.push(`unable to create listener: ${errorMessage(err)}`);
        continue;
      }
      servers.push(server);
      // Use the same ephemeral port on all addresses.
      chosen = (server.address() as AddressInfo).port;
      listener.opened({ local: chosen, remote }, host.includes(':') ? `[${host}]` : host);
    }
    if (problems.length < hosts.length) opened++;
    else
      listener.unopened(
        { local, remote },
        `Listeners failed to create with the following errors: [${problems.join(' ')}]`,
      );
  }
  if (opened === 0)
    throw new Failure(
      `error: unable to listen on any of the requested ports: [${ports.map(({ local, remote }) => `{${local} ${remote}}`).join(' ')}]`,
    );
}

let requests = 0;

interface Link {
  readonly spdy: SpdyClient;
  /** Connections that are paused until the SPDY connection drains. */
  readonly waiting: Set<Socket>;
  readonly listener: ForwardingListener;
}

/** Each connection has a data stream and an error stream. */
function join({ spdy, waiting, listener }: Link, port: PortPair, connection: Socket): void {
  listener.used(port);
  const headers = { port: String(port.remote), requestid: String(requests++) };
  let problem = '';
  let isResponseComplete = false;
  let isServerDone = false;
  const closeIfDone = (): void => {
    // The server no longer reads the stream, so more input would block the other connections.
    if (isResponseComplete && isServerDone) connection.destroySoon();
  };
  const errors = spdy.open(
    { ...headers, streamtype: 'error' },
    {
      onData: (payload) => {
        problem += payload.toString();
      },
      onEnd: () => {
        isServerDone = true;
        if (problem === '') {
          closeIfDone();
          return;
        }
        listener.failed(port, problem);
        abortConnection(connection);
      },
    },
  );
  errors.end();
  const stream = spdy.open(
    { ...headers, streamtype: 'data' },
    {
      onData: (payload) => spdy.deliver(payload, connection),
      onEnd: (isComplete) => {
        if (!isComplete) {
          abortConnection(connection);
          return;
        }
        isResponseComplete = true;
        connection.end();
        closeIfDone();
      },
    },
  );
  connection.on('data', (chunk: Buffer) => {
    if (isServerDone || stream.write(chunk)) return;
    connection.pause();
    waiting.add(connection);
  });
  onNormalEnd(connection, () => stream.end());
  connection.on('error', () => undefined);
  connection.on('close', () => {
    waiting.delete(connection);
    stream.reset();
    // After a complete response, the server may still explain why it was empty.
    if (!isResponseComplete) errors.reset();
  });
}
