import type { IncomingMessage } from 'node:http';
import { badRequest } from '../contracts/api-error.ts';
import type { ConnectRequest } from '../contracts/handlers.ts';
import type { OutgoingResponse } from '../contracts/outgoing.ts';
import { acceptWebSocket, isWebSocket, offeredProtocols } from '../../base/http/web-socket.ts';

/** The encoding by subprotocol: binary, or base64 text for clients without binary messages. */
const protocols: Readonly<Record<string, 'binary' | 'base64'>> = {
  '': 'binary',
  'binary.k8s.io': 'binary',
  'base64.binary.k8s.io': 'base64',
};

/**
 * Returns the first offered subprotocol that is supported; '' for clients that offer none. Throws 400 for other
 * upgrades, and when none is supported.
 */
export function logProtocol(request: IncomingMessage): string {
  if (!isWebSocket(request))
    throw badRequest('logs can be read over a WebSocket, not over another upgraded connection');
  const offered = offeredProtocols(request);
  const chosen = offered.length === 0 ? '' : offered.find((name) => name !== '' && Object.hasOwn(protocols, name));
  if (chosen === undefined)
    throw badRequest(
      `requested protocol(s) are not supported: [${offered.join(' ')}]; supports [${Object.keys(protocols).join(' ')}]`,
    );
  return chosen;
}

/**
 * Sends a log as WebSocket messages, each after the previous one has been sent. An empty first message tells the client
 * that the stream is open. Messages from the client are ignored; when it disconnects, the log ends.
 */
export async function sendLog(
  log: OutgoingResponse,
  request: IncomingMessage,
  { socket, head }: NonNullable<ConnectRequest['upgrade']>,
  protocol: string,
): Promise<void> {
  const client = await acceptWebSocket(request, socket, head, protocol);
  client.on('error', () => client.terminate());
  client.on('close', () => log.cancel());
  client.resume();
  const send = (chunk: Buffer): Promise<void> =>
    new Promise((resolve, reject) => {
      client.send(protocols[protocol] === 'base64' ? chunk.toString('base64') : chunk, (err) => {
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
