import { type AddressInfo, createServer, isIP, type Server, type Socket } from 'node:net';
import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { text } from 'node:stream/consumers';
import { errorMessage } from '../../base/errors.ts';
import type { Status } from '../../generated/types/meta-v1.ts';
import { Failure } from '../failure.ts';
import type { ForwardingListener, PortPair, ExtendedTerminal } from '../terminal.ts';
import { SpdyClient } from '../../transport/spdy/client.ts';
import type { LazyTransport } from './connection.ts';

type Forward = NonNullable<ExtendedTerminal['forwardPorts']>;

/** Opens ports of this computer that lead to a pod, each connection by streams of one SPDY connection to the API server. */
export async function forwardPorts(
  transport: LazyTransport,
  ...[pod, ports, notes, signal, addresses = ['localhost']]: Parameters<Forward>
): Promise<void> {
  const hosts = addresses.flatMap(hostsOf);
  const [socket, head] = await upgrade(transport, pod);
  const servers: Server[] = [];
  try {
    await new Promise<void>((resolve, reject) => {
      const spdy = new SpdyClient(socket, head, () => reject(new Failure('error: lost connection to pod')));
      signal.addEventListener('abort', () => resolve(), { once: true });
      const waiting = new Set<Socket>();
      spdy.onDrain(() => {
        for (const connection of waiting) connection.resume();
        waiting.clear();
      });
      const accept: Accept = (port, connection) => join({ spdy, waiting, notes }, port, connection);
      openAll(ports, hosts, notes, accept, servers).catch(reject);
    });
  } finally {
    for (const server of servers) server.close();
    socket.destroy();
  }
}

/** `localhost` is both loopback addresses, of which one may be missing. */
function hostsOf(address: string): readonly string[] {
  if (address === 'localhost') return ['127.0.0.1', '::1'];
  if (isIP(address) === 0) throw new Failure(`error: ${address} is not a valid IP`);
  return [address];
}

async function upgrade(
  transport: LazyTransport,
  { namespace, name }: Parameters<Forward>[0],
): Promise<readonly [Duplex, Buffer]> {
  const request = transport.request('POST', `/api/v1/namespaces/${namespace}/pods/${name}/portforward`, {
    connection: 'Upgrade',
    upgrade: 'SPDY/3.1',
    'x-stream-protocol-version': 'portforward.k8s.io',
    'content-length': 0,
  });
  return new Promise((resolve, reject) => {
    request.on('upgrade', (_, socket: Duplex, head: Buffer) => resolve([socket, head]));
    request.on('response', (response) => void refusal(response).then(reject, reject));
    request.on('error', reject);
    request.end();
  });
}

async function refusal(response: IncomingMessage): Promise<Failure> {
  const body = await text(response);
  let message = body.trim();
  try {
    message = (JSON.parse(body) as Partial<Status>).message ?? message;
  } catch {
    // Not every server in between answers with a Status.
  }
  return new Failure(`error: error upgrading connection: ${message}`);
}

type Accept = (port: PortPair, connection: Socket) => void;

async function openAll(
  ports: readonly PortPair[],
  hosts: readonly string[],
  notes: ForwardingListener,
  accept: Accept,
  servers: Server[],
): Promise<void> {
  let opened = 0;
  for (const { local, remote } of ports) {
    let chosen = local;
    const faults: string[] = [];
    for (const host of hosts) {
      const server = createServer({ allowHalfOpen: true }, (connection) =>
        accept({ local: chosen, remote }, connection),
      );
      try {
        await listen(server, chosen, host);
      } catch (err) {
        faults.push(`unable to create listener: ${errorMessage(err)}`);
        continue;
      }
      servers.push(server);
      // A port that the system chose is the same at all addresses.
      chosen = (server.address() as AddressInfo).port;
      notes.opened({ local: chosen, remote }, host.includes(':') ? `[${host}]` : host);
    }
    if (faults.length < hosts.length) opened++;
    else
      notes.unopened({ local, remote }, `Listeners failed to create with the following errors: [${faults.join(' ')}]`);
  }
  if (opened === 0)
    throw new Failure(
      `error: unable to listen on any of the requested ports: [${ports.map(({ local, remote }) => `{${local} ${remote}}`).join(' ')}]`,
    );
}

function listen(server: Server, port: number, host: string): Promise<void> {
  return new Promise((resolve, reject) => {
    server.once('error', reject);
    server.listen(port, host, () => resolve());
  });
}

let requests = 0;

interface Link {
  readonly spdy: SpdyClient;
  /** Connections that may send on when the link has room again. */
  readonly waiting: Set<Socket>;
  readonly notes: ForwardingListener;
}

/** One connection has two streams: its bytes, and what went wrong with them. */
function join({ spdy, waiting, notes }: Link, port: PortPair, connection: Socket): void {
  notes.used(port);
  const headers = { port: String(port.remote), requestid: String(requests++) };
  let fault = '';
  const errors = spdy.open(
    { ...headers, streamtype: 'error' },
    {
      onData: (payload) => {
        fault += payload.toString();
      },
      onEnd: () => {
        if (fault === '') return;
        notes.failed(port, fault);
        connection.destroy();
      },
    },
  );
  errors.end();
  const stream = spdy.open(
    { ...headers, streamtype: 'data' },
    {
      onData: (payload) => {
        if (connection.write(payload)) return;
        spdy.pause();
        connection.once('drain', () => spdy.resume());
      },
      onEnd: () => connection.end(),
    },
  );
  connection.on('data', (chunk: Buffer) => {
    if (stream.write(chunk)) return;
    connection.pause();
    waiting.add(connection);
  });
  connection.on('end', () => stream.end());
  connection.on('error', () => undefined);
  connection.on('close', () => {
    waiting.delete(connection);
    stream.end();
    // What waited for this connection goes on.
    spdy.resume();
  });
}
