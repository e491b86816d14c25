import type { IncomingMessage } from 'node:http';
import { connect, type Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { splice } from '../../base/splice.ts';
import { UpgradeJoiner } from '../../transport/spdy/header-joiner.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';

const connectMsMax = 10_000;
/** Headers that are specific to the incoming connection, and credentials that the runtime must not see. */
const dropped = new Set(['host', 'authorization', 'content-length', 'transfer-encoding']);
const emptyChunkedBody = Buffer.from('0\r\n\r\n');

/**
 * Forwards an upgraded connection (SPDY or WebSocket) to the runtime's streaming server, unchanged in both directions,
 * including the response to the upgrade. Resolves when the runtime is connected. Rejects if that fails; nothing was
 * written to the client then.
 */
export async function passThrough(request: IncomingMessage, client: Duplex, head: Buffer, target: URL): Promise<void> {
  const first = /chunked/i.test(request.headers['transfer-encoding'] ?? '') ? await afterEmptyBody(client, head) : head;
  const upstream = await dial(target);
  const lines = [`${request.method ?? 'GET'} ${target.pathname}${target.search} HTTP/1.1`, `Host: ${target.host}`];
  for (let i = 0; i < request.rawHeaders.length; i += 2) {
    const name = request.rawHeaders[i] as string;
    if (!dropped.has(name.toLowerCase())) lines.push(`${name}: ${request.rawHeaders[i + 1] as string}`);
  }
  upstream.write(`${lines.join('\r\n')}\r\n\r\n`);
  if (first.length > 0) upstream.write(first);
  void splice(client, upstream, new UpgradeJoiner());
}

/** Some clients declare a chunked body for a request without one. Its terminator precedes the stream's first byte. */
async function afterEmptyBody(client: Duplex, head: Buffer): Promise<Buffer> {
  let bytes = head;
  while (bytes.length < emptyChunkedBody.length) {
    const more = await new Promise<Buffer | undefined>((resolve) => {
      client.once('data', resolve);
      client.once('close', () => resolve(undefined));
      client.resume();
    });
    client.pause();
    if (more === undefined) throw new KubeletError('timeout', 'the client disconnected before completing its request');
    bytes = Buffer.concat([bytes, more]);
  }
  if (!bytes.subarray(0, emptyChunkedBody.length).equals(emptyChunkedBody))
    throw new KubeletError('unsupported', 'a request that upgrades its connection must not have a body');
  return bytes.subarray(emptyChunkedBody.length);
}

function dial(target: URL): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect({
      host: target.hostname,
      port: Number(target.port === '' ? 80 : target.port),
      noDelay: true,
    });
    socket.setTimeout(connectMsMax, () =>
      socket.destroy(new KubeletError('timeout', `cannot connect to the runtime's streaming server at ${target.host}`)),
    );
    socket.once('connect', () => {
      socket.setTimeout(0);
      socket.removeListener('error', reject);
      resolve(socket);
    });
    socket.once('error', reject);
  });
}
