import type { IncomingMessage } from 'node:http';
import { Duplex } from 'node:stream';
import { acceptWebSocket, messageBuffer } from '../../../base/http/web-socket.ts';
import type { RemoteStreams, Streams } from '../../../transport/spdy/remote-streams.ts';

/** Version 5 adds a message that closes a stream. */
export const webSocketProtocols: readonly string[] = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
const channels = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, close: 255 } as const;

/** Serves a command over one WebSocket. The first byte of every message is its stream number. */
export async function acceptWebSocketCommand(
  request: IncomingMessage,
  socket: Duplex,
  head: Buffer,
  protocol: string,
  streams: Streams,
): Promise<RemoteStreams> {
  const client = await acceptWebSocket(request, socket, head, protocol);
  const outgoing = (channel: number): Duplex =>
    new Duplex({
      read: () => undefined,
      write: (chunk: Buffer, _encoding, done) => {
        client.send(Buffer.concat([Buffer.from([channel]), chunk]), () => done());
      },
    });
  const incoming = (): Duplex =>
    new Duplex({ read: () => client.resume(), write: (_chunk, _encoding, done) => done() })
      // The client has sent input after closing the stream.
      .on('error', () => client.terminate());
  const stdin = streams.stdin ? incoming() : undefined;
  const resize = streams.tty ? incoming() : undefined;
  client.on('message', (data) => {
    const message = messageBuffer(data);
    const target = message[0] === channels.stdin ? stdin : message[0] === channels.resize ? resize : undefined;
    if (message[0] === channels.close && message[1] === channels.stdin) stdin?.push(null);
    else if (message.length > 1 && target?.push(message.subarray(1)) === false) client.pause();
  });
  client.on('error', () => undefined);
  const closed = new Promise<void>((resolve) => {
    client.on('close', () => {
      stdin?.push(null);
      resolve();
    });
  });
  client.resume();
  return {
    ...(stdin === undefined ? {} : { stdin }),
    ...(resize === undefined ? {} : { resize }),
    ...(streams.stdout ? { stdout: outgoing(channels.stdout) } : {}),
    ...(streams.stderr && !streams.tty ? { stderr: outgoing(channels.stderr) } : {}),
    error: outgoing(channels.error),
    closed,
    close: () => client.close(1000),
  };
}
