import { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';
import { messageBuffer } from '../../../base/http/web-socket.ts';
import type { NamespaceDialer } from './namespace-dialer.ts';
import { forward } from './port-forward.ts';

/** The protocols of clients that open one WebSocket for all ports, such as the Python and JavaScript clients. */
export const webSocketPortProtocols: readonly string[] = ['v4.channel.k8s.io'];

/**
 * Forwards one connection to each port. The first byte of every message is its stream's number: port i of the list has the
 * streams 2i for its bytes and 2i + 1 for an error text. Each begins with the port, 16 bits, little-endian.
 */
export async function forwardWebSocketPorts(
  client: WebSocket,
  ports: readonly number[],
  dialer: Pick<NamespaceDialer, 'connect'>,
): Promise<void> {
  const pairs = ports.map((port, index) => {
    const head = Buffer.alloc(2);
    head.writeUInt16LE(port);
    const [data, error] = [stream(client, 2 * index), stream(client, 2 * index + 1)];
    data.write(head);
    error.write(head);
    return { port, data, error };
  });
  client.on('message', (message) => {
    const bytes = messageBuffer(message);
    const data = pairs[(bytes[0] ?? 0) / 2]?.data;
    if (bytes.length > 1 && data?.readable === true && !data.push(bytes.subarray(1))) client.pause();
  });
  client.on('error', () => undefined);
  client.on('close', () => {
    for (const { data, error } of pairs) {
      data.destroy();
      error.destroy();
    }
  });
  client.resume();
  await Promise.all(pairs.map(({ port, data, error }) => forward(dialer, port, data, error)));
  client.close(1000);
}

/** The protocol has no half-close, so both directions end together. */
function stream(client: WebSocket, number: number): Duplex {
  return new Duplex({
    read: () => client.resume(),
    write: (chunk: Buffer, _encoding, done) => {
      client.send(Buffer.concat([Buffer.from([number]), chunk]), () => done());
    },
    final(done) {
      this.push(null);
      done();
    },
    destroy: (err, done) => {
      // The client may have been paused for this stream.
      client.resume();
      done(err);
    },
  });
}
