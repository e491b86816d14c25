import type { Duplex } from 'node:stream';
import { errorMessage } from '../../../base/errors.ts';
import { splice } from '../../../base/splice.ts';
import { SpdyServer } from '../../../transport/spdy/server.ts';
import { NamespaceDialer } from './namespace-dialer.ts';

export const portForwardProtocol = 'portforward.k8s.io';

interface Pair {
  data?: Duplex;
  error?: Duplex;
}

/**
 * Forwards connections to one pod. For each connection the client opens a data stream and an error stream with the same
 * request ID.
 */
export async function forwardPorts(socket: Duplex, head: Buffer, namespace: string): Promise<void> {
  const dialer = new NamespaceDialer(namespace);
  const pairs = new Map<string, Pair>();
  const server = new SpdyServer(socket, head, (stream, headers) => {
    const port = Number(headers.get('port'));
    const id = headers.get('requestid') ?? String(port);
    const type = headers.get('streamtype');
    if (!(port > 0 && port < 65_536) || (type !== 'data' && type !== 'error')) {
      stream.destroy();
      return;
    }
    const pair = pairs.get(id) ?? {};
    pair[type] = stream;
    pairs.set(id, pair);
    const { data, error } = pair;
    if (data === undefined || error === undefined) return;
    pairs.delete(id);
    void forward(dialer, port, data, error);
  });
  await server.closed;
  dialer.close();
}

/** Forwards one connection. Both streams close once it has ended. */
export async function forward(
  dialer: Pick<NamespaceDialer, 'connect'>,
  port: number,
  data: Duplex,
  error: Duplex,
): Promise<void> {
  // A stream that is never read never closes.
  error.resume();
  try {
    const target = await dialer.connect(port);
    target.setNoDelay(true);
    // A broken connection only resets its data stream. kubectl would exit after a message on the error stream.
    await splice(data, target);
    error.end();
  } catch (err) {
    error.end(`error forwarding port ${port} to pod: ${reasonOf(err, port)}`);
    data.resume().end();
  }
}

/** Uses the error text of other runtimes, which kubectl prints. */
function reasonOf(err: unknown, port: number): string {
  const message = errorMessage(err);
  return message.includes('ECONNREFUSED') ? `dial tcp4 127.0.0.1:${port}: connect: connection refused` : message;
}
