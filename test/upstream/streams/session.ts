/** One client for exec, attach and port-forward in all their protocols. */
import type { Duplex } from 'node:stream';
import { SpdyClient, type SpdyStream } from '../../../pkg/transport/spdy/client.ts';
import { type RawResponse, sendRaw, type Server } from './raw-request.ts';
import { webSocketMessages } from './raw-web-socket.ts';

/** The transport, and the subprotocols that the client offers. */
export type Protocol = `${'WebSocket' | 'SPDY'}(${string})`;

export const commandProtocols: readonly Protocol[] = [
  'WebSocket(v5.channel.k8s.io)',
  'WebSocket(v4.channel.k8s.io)',
  'WebSocket(v4.base64.channel.k8s.io)',
  'WebSocket(channel.k8s.io)',
  'WebSocket(base64.channel.k8s.io)',
  'WebSocket()',
  'SPDY(v4.channel.k8s.io)',
  'SPDY(v3.channel.k8s.io)',
  'SPDY(v2.channel.k8s.io)',
  'SPDY(channel.k8s.io)',
];

export const portProtocols: readonly Protocol[] = [
  'WebSocket(v4.channel.k8s.io)',
  'WebSocket(v4.base64.channel.k8s.io)',
  'WebSocket()',
  'WebSocket(SPDY/3.1+portforward.k8s.io)',
  'SPDY(portforward.k8s.io)',
];

const commandChannels = ['stdin', 'stdout', 'stderr', 'error', 'resize'];
const portChannels = ['data', 'error', 'data 2', 'error 2'];
const messageBytesMax = 32 * 1024;

export interface Session {
  /** What each stream has received, in Latin-1. */
  readonly received: Readonly<Record<string, string>>;
  /** Resolves when the server has ended the session. */
  readonly ended: Promise<void>;
  send(stream: string, data: string): void;
  /** Ends one stream. Of the WebSocket protocols, only version 5 can. */
  end(stream: string): void;
  /** Closes the connection after the data, without waiting for the command. */
  close(): void;
  /**
   * Ends the input as a client does that is done: it closes a WebSocket, but only ends a SPDY stream. containerd kills
   * commands and drops input when a SPDY connection closes.
   */
  leave(): void;
}

export function requestUpgrade(server: Server, protocol: Protocol, path: string): Promise<RawResponse> {
  const offered = protocol.slice(protocol.indexOf('(') + 1, -1);
  const offer = (header: string): Record<string, string> => (offered === '' ? {} : { [header]: offered });
  if (protocol.startsWith('SPDY')) {
    const headers = { connection: 'Upgrade', upgrade: 'SPDY/3.1', ...offer('x-stream-protocol-version') };
    return sendRaw(server, { method: 'POST', path, headers });
  }
  const headers = {
    connection: 'Upgrade',
    upgrade: 'websocket',
    'sec-websocket-version': '13',
    'sec-websocket-key': Buffer.alloc(16).toString('base64'),
    ...offer('sec-websocket-protocol'),
  };
  return sendRaw(server, { method: 'GET', path, headers });
}

export function chosenProtocol({ response: { headers } }: RawResponse): string {
  return String(headers['sec-websocket-protocol'] ?? headers['x-stream-protocol-version'] ?? '');
}

/** Opens the streams that the request's path names. Throws if the server has refused the upgrade. */
export async function openSession(upgrade: RawResponse, path: string): Promise<Session> {
  const { response, socket } = upgrade;
  if (socket === undefined) throw new Error(`the upgrade of ${path} got ${response.statusCode}`);
  const protocol = chosenProtocol(upgrade);
  const isTunnel = protocol.startsWith('SPDY/');
  const isPortForward = path.includes('/portforward');
  if (response.headers.upgrade === 'websocket' && !isTunnel) {
    return channelSession(socket, isPortForward ? portChannels : commandChannels, protocol.includes('base64'));
  }
  const query = new URL(path, 'https://server').searchParams;
  const connection = isTunnel ? webSocketMessages(socket, 'binary') : socket;
  if (isPortForward)
    return spdySession(connection, ['error', 'data'], { port: query.get('ports') ?? '', requestid: '0' });
  return spdySession(connection, commandStreams(query, protocol), {});
}

function commandStreams(query: URLSearchParams, protocol: string): readonly string[] {
  const isOn = (name: string): boolean => !/^(0|false)$/i.test(query.get(name) ?? 'false');
  const streams = ['error', ...['stdin', 'stdout'].filter(isOn)];
  if (isOn('stderr') && !isOn('tty')) streams.push('stderr');
  if (isOn('tty') && /^v[34]/.test(protocol)) streams.push('resize');
  return streams;
}

function* pieces(data: string): Generator<Buffer> {
  for (let start = 0; start < data.length; start += messageBytesMax) {
    yield Buffer.from(data.slice(start, start + messageBytesMax), 'latin1');
  }
}

function channelSession(socket: Duplex, channels: readonly string[], isBase64: boolean): Session {
  const messages = webSocketMessages(socket, isBase64 ? 'text' : 'binary');
  const received: Record<string, string> = {};
  messages.on('data', (message: Buffer) => {
    const channel = isBase64 ? Number(message.toString('latin1', 0, 1)) : message.readUInt8(0);
    const stream = channels[channel] ?? `channel ${channel}`;
    const payload = message.toString('latin1', 1);
    received[stream] = (received[stream] ?? '') + (isBase64 ? atob(payload) : payload);
  });
  const encode = (channel: number, payload: Buffer): Buffer =>
    isBase64 ? Buffer.from(`${channel}${payload.toString('base64')}`) : Buffer.concat([Buffer.of(channel), payload]);
  return {
    received,
    ended: new Promise((resolve) => messages.once('close', resolve)),
    send: (stream, data) => {
      const channel = channels.includes(stream) ? channels.indexOf(stream) : channels.length;
      for (const piece of pieces(data)) messages.write(encode(channel, piece));
    },
    end: (stream) => messages.write(Buffer.of(255, channels.indexOf(stream))),
    close: () => messages.end(),
    leave: () => messages.end(),
  };
}

async function spdySession(
  socket: Duplex,
  types: readonly string[],
  headers: Readonly<Record<string, string>>,
): Promise<Session> {
  const spdy = new SpdyClient(socket, Buffer.alloc(0), () => undefined);
  const received: Record<string, string> = {};
  const streams = new Map<string, SpdyStream>();
  const outputEnds: Promise<unknown>[] = [];
  for (const type of types) {
    const onData = (payload: Buffer): void => {
      received[type] = (received[type] ?? '') + payload.toString('latin1');
    };
    const ended = new Promise((onEnd) =>
      streams.set(type, spdy.open({ ...headers, streamtype: type }, { onData, onEnd })),
    );
    if (type !== 'stdin' && type !== 'resize') outputEnds.push(ended);
    // As client-go does, this waits for the server's reply to each stream.
    await Promise.race([ended, new Promise((resolve) => socket.once('data', resolve))]);
  }
  return {
    received,
    ended: Promise.all(outputEnds).then(() => spdy.close()),
    send: (stream, data) => {
      for (const piece of pieces(data)) streams.get(stream)?.write(piece);
    },
    end: (stream) => streams.get(stream)?.end(),
    close: () => socket.end(),
    leave: () => (streams.get('stdin') ?? streams.get('data'))?.end(),
  };
}
