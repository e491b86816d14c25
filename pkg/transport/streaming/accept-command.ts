import type { Duplex } from 'node:stream';
import type { Clock } from '../../base/clock.ts';
import { isWebSocket } from '../../base/http/web-socket.ts';
import { SpdyServer } from '../spdy/server.ts';
import { type UpgradeRequest, upgradeToChannels, upgradeToSpdy } from './handshake.ts';
import { commandChannels, halfCloseProtocol, type RemoteStreams, type Streams } from './remote-streams.ts';
import type { WebSocketChannels } from './web-socket-channels.ts';

const openMsMax = 30_000;

const spdyProtocols = ['v4.channel.k8s.io', 'v3.channel.k8s.io', 'v2.channel.k8s.io', 'channel.k8s.io'];
const webSocketProtocols = [
  halfCloseProtocol,
  'v4.channel.k8s.io',
  'v4.base64.channel.k8s.io',
  'channel.k8s.io',
  'base64.channel.k8s.io',
];

type StreamType = 'stdin' | 'stdout' | 'stderr' | 'resize' | 'error';
type OpenedStreams = Partial<Record<StreamType, Duplex>>;

/** Accepts an exec or attach connection in any protocol version. Returns undefined if it has refused the request. */
export async function acceptCommand(
  upgrade: UpgradeRequest,
  streams: Streams,
  clock: Clock,
): Promise<RemoteStreams | undefined> {
  if (isWebSocket(upgrade.request)) {
    const channels = await upgradeToChannels(upgrade, webSocketProtocols);
    return channels === undefined ? undefined : openChannels(channels, streams);
  }
  const protocol = upgradeToSpdy(upgrade, spdyProtocols);
  return protocol === undefined ? undefined : awaitSpdyStreams(upgrade, streams, protocolVersion(protocol), clock);
}

function protocolVersion(protocol: string): number {
  return Number(/^v(\d)\./.exec(protocol)?.[1] ?? 1);
}

function requestedTypes({ stdin, stdout, stderr, tty }: Streams): readonly StreamType[] {
  const types: StreamType[] = [];
  if (stdin) types.push('stdin');
  if (stdout) types.push('stdout');
  if (stderr && !tty) types.push('stderr');
  if (tty) types.push('resize');
  return types;
}

function openChannels(channels: WebSocketChannels, streams: Streams): RemoteStreams {
  const opened: OpenedStreams = {};
  for (const type of requestedTypes(streams)) opened[type] = channels.open(commandChannels[type]);
  const error = channels.open(commandChannels.error);
  for (const output of [opened.stdout, opened.stderr, error]) output?.resume();
  // An empty message tells the client that the streams are open.
  (opened.stdout ?? opened.stderr ?? error).write(Buffer.alloc(0));
  channels.start();
  const version = protocolVersion(channels.protocol);
  return { ...opened, error, version, closed: channels.closed, close: () => channels.close() };
}

/** Resolves when the client has opened all streams of its command. */
function awaitSpdyStreams(
  { socket, head }: UpgradeRequest,
  streams: Streams,
  version: number,
  clock: Clock,
): Promise<RemoteStreams> {
  const wanted = new Set<string>(['error', ...requestedTypes(streams)]);
  if (version < 3) wanted.delete('resize');
  return new Promise((resolve, reject) => {
    const opened: OpenedStreams = {};
    const timer = clock.after(openMsMax, () => {
      reject(new Error(`the client did not open its streams: ${[...wanted].join(', ')}`));
      server.close();
    });
    const server = new SpdyServer(socket, head, (stream, headers) => {
      const type = headers.get('streamtype') ?? '';
      if (!wanted.delete(type)) {
        stream.destroy();
        return;
      }
      opened[type as StreamType] = stream;
      if (wanted.size > 0) return;
      timer.cancel();
      const { error = stream, ...rest } = opened;
      resolve({ ...rest, error, version, closed: server.closed, close: () => server.close() });
    });
    void server.closed.then(() => {
      timer.cancel();
      reject(new Error('the client disconnected before its streams were open'));
    });
  });
}
