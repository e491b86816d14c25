import type { WebSocket } from 'ws';
import type { UpgradeResponse } from './upgrade.ts';
import type { ExecOptions } from './pod-location.ts';
import { SpdyClient, type SpdyStream } from '../../transport/spdy/client.ts';
import { messageBuffer } from '../../base/http/web-socket.ts';
import { WebSocketSender } from './web-socket-sender.ts';

/** The first byte of every WebSocket message. */
const channels = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, close: 255 } as const;

/** The WebSocket subprotocols that are translated; v5 adds the close message to v4. */
export const translatedProtocols: readonly string[] = ['v5.channel.k8s.io', 'v4.channel.k8s.io'];
export const spdyProtocol = 'v4.channel.k8s.io';

/**
 * Connects a WebSocket client with a SPDY server for one remote command: each channel is one SPDY stream. Resolves when
 * either side has closed. Closes with code 1000 once the server has ended its streams.
 */
export function translateCommand(
  client: WebSocket,
  backend: UpgradeResponse & { readonly kind: 'upgraded' },
  options: ExecOptions,
): Promise<void> {
  return new Promise((resolve) => {
    let errorSent = false;
    const spdy = new SpdyClient(backend.socket, backend.head, (cause) => {
      if (!errorSent) {
        sender.send(failureMessage(cause?.message ?? 'the connection to the node closed before the command ended'));
      }
      sender.end();
      resolve();
    });
    const sender = new WebSocketSender(client, spdy);
    const send = (channel: number, payload: Buffer): void => {
      sender.send(Buffer.concat([Buffer.from([channel]), payload]));
    };
    const waitingFor = new Set<string>();
    const receive = (type: 'stdout' | 'stderr' | 'error'): SpdyStream => {
      waitingFor.add(type);
      return spdy.open(
        { streamtype: type },
        {
          onData: (payload) => {
            if (type === 'error') errorSent = true;
            send(channels[type], payload);
          },
          onEnd: () => {
            waitingFor.delete(type);
            if (waitingFor.size > 0) return;
            if (errorSent) sender.end();
            spdy.close();
          },
        },
      );
    };
    const outgoing = (type: 'stdin' | 'resize'): SpdyStream =>
      spdy.open({ streamtype: type }, { onData: () => undefined, onEnd: () => undefined });

    receive('error');
    const stdin = options.stdin ? outgoing('stdin') : undefined;
    if (options.stdout) receive('stdout');
    if (options.stderr) receive('stderr');
    const resize = options.tty ? outgoing('resize') : undefined;
    spdy.onDrain(() => client.resume());
    // An empty message means to the client that the streams are open.
    send(options.stdout ? channels.stdout : channels.error, Buffer.alloc(0));

    client.on('message', (data) => {
      const message = messageBuffer(data);
      const payload = message.subarray(1);
      switch (message[0]) {
        case channels.stdin:
          if (stdin?.write(payload) === false) client.pause();
          return;
        case channels.resize:
          if (resize?.write(payload) === false) client.pause();
          return;
        case channels.close:
          if (payload[0] === channels.stdin) stdin?.end();
          return;
        default:
          client.close(1002, 'unknown channel');
      }
    });
    client.on('error', () => spdy.close());
    client.on('close', () => {
      stdin?.end();
      spdy.close();
    });
    client.resume();
  });
}

/** Returns a Status on the error channel, with which version 4 and later report why a command did not run. */
export function failureMessage(message: string): Buffer {
  const text = `Internal error occurred: ${message}`;
  const status = {
    metadata: {},
    status: 'Failure',
    message: text,
    reason: 'InternalError',
    details: { causes: [{ message }] },
    code: 500,
  };
  return Buffer.concat([Buffer.from([channels.error]), Buffer.from(JSON.stringify(status))]);
}
