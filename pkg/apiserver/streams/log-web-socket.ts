import type { IncomingMessage } from 'node:http';
import type { ConnectRequest } from '../contracts/handlers.ts';
import type { OutgoingResponse } from '../contracts/outgoing.ts';
import { acceptWebSocket, preferredProtocol } from '../../base/http/web-socket.ts';

/** For clients without binary messages. */
const base64Protocol = 'base64.binary.k8s.io';

/**
 * Sends a log as WebSocket messages, each after the previous one has been sent. An empty first message tells the client
 * that the stream is open. Messages from the client are ignored; when it disconnects, the log ends.
 */
export async function sendLog(
  log: OutgoingResponse,
  request: IncomingMessage,
  { socket, head }: NonNullable<ConnectRequest['upgrade']>,
): Promise<void> {
  const protocol = preferredProtocol(request, ['binary.k8s.io', base64Protocol]);
  if (protocol === undefined) {
    log.cancel();
    socket.end('HTTP/1.1 403 Forbidden\r\nconnection: close\r\n\r\n');
    return;
  }
  const client = await acceptWebSocket(request, socket, head, protocol);
  client.on('error', () => client.terminate());
  client.on('close', () => log.cancel());
  client.resume();
  const send = (chunk: Buffer): Promise<void> =>
    new Promise((resolve, reject) => {
      client.send(protocol === base64Protocol ? chunk.toString('base64') : chunk, (err) => {
        if (err == null) resolve();
        else reject(err);
      });
    });
  try {
    await send(Buffer.alloc(0));
    for await (const chunk of log.body) await send(chunk);
    client.close(1000);
  } catch {
    // The kubelet or the client disconnected. Destroy the connection so that the client does not treat the log as
    // complete.
    client.terminate();
  }
}
