import type { Duplex } from 'node:stream';
import { isWebSocket } from '../../base/http/web-socket.ts';
import { SpdyServer } from '../spdy/server.ts';
import { type UpgradeRequest, upgradeToChannels, upgradeToSpdy } from './handshake.ts';
import type { WebSocketChannels } from './web-socket-channels.ts';

/** Serves one forwarded connection, and resolves when it has ended. It reports a failure on `error`. */
export type ForwardConnection = (port: number, data: Duplex, error: Duplex) => Promise<void>;

/**
 * Serves a port-forward request in any protocol version, and resolves when all its connections have ended. `ports` are
 * those of a WebSocket request. SPDY names a port with each stream instead.
 */
export async function acceptPorts(
  upgrade: UpgradeRequest,
  ports: readonly number[],
  forward: ForwardConnection,
): Promise<void> {
  if (isWebSocket(upgrade.request)) {
    const channels = await upgradeToChannels(upgrade, ['v4.channel.k8s.io', 'v4.base64.channel.k8s.io']);
    if (channels !== undefined) await forwardChannels(channels, ports, forward);
  } else if (upgradeToSpdy(upgrade, ['portforward.k8s.io']) !== undefined) {
    await forwardSpdyStreams(upgrade, forward);
  }
}

/** Each port has one connection, with a data channel and an error channel. Both begin with the port's number. */
async function forwardChannels(
  channels: WebSocketChannels,
  ports: readonly number[],
  forward: ForwardConnection,
): Promise<void> {
  const connections = ports.map((port, index) => {
    const portBytes = Buffer.alloc(2);
    portBytes.writeUInt16LE(port);
    const data = channels.open(2 * index);
    const error = channels.open(2 * index + 1);
    data.write(portBytes);
    error.write(portBytes);
    return { port, data, error };
  });
  channels.start();
  await Promise.all(connections.map(({ port, data, error }) => forward(port, data, error)));
  await Promise.all(connections.map(({ error }) => new Promise((resolve) => error.end(resolve))));
  channels.close();
}

/** For each connection, the client opens a data stream and an error stream with the same request ID. */
async function forwardSpdyStreams({ socket, head }: UpgradeRequest, forward: ForwardConnection): Promise<void> {
  const pairs = new Map<string, { data?: Duplex; error?: Duplex }>();
  const connections = new Set<Promise<void>>();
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
    if (pair.data === undefined || pair.error === undefined) return;
    pairs.delete(id);
    const connection = forward(port, pair.data, pair.error).finally(() => connections.delete(connection));
    connections.add(connection);
  });
  await server.closed;
  await Promise.all(connections);
}
