import { on } from 'node:events';
import type { Agent, IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { text } from 'node:stream/consumers';
import { WebSocket } from 'ws';
import { attempt } from '../../base/errors.ts';
import { verifyingAgent } from '../../pki/verify-peer.ts';
import type { CredentialFiles } from '../../client/credentials.ts';
import type { ClientConfig } from '../../client/kubeconfig.ts';
import type { Status } from '../../generated/types/meta-v1.ts';
import { StatusError } from '../failure.ts';
import type { MessageSocket } from '../terminal.ts';

export interface SocketRequest {
  readonly config: ClientConfig;
  readonly credentials: CredentialFiles;
  /** Set if a proxy is used. */
  readonly agent?: Agent | undefined;
  readonly path: string;
  readonly protocol: string;
  readonly headers?: OutgoingHttpHeaders;
}

/** The number of unread messages at which backpressure starts. */
const waitingMax = 64;

async function statusErrorOf(response: IncomingMessage): Promise<StatusError> {
  const body = await text(response);
  return (
    attempt(() => new StatusError(JSON.parse(body) as Partial<Status>)) ??
    new StatusError({ code: response.statusCode ?? 0, message: body.trim() })
  );
}

async function* messagesOf(events: AsyncIterable<unknown>): AsyncGenerator<Uint8Array> {
  for await (const event of events) yield (event as readonly [Buffer])[0];
}

/** Opens a WebSocket to the API server. Rejects with StatusError if the server denies the upgrade. */
export async function openWebSocket(
  { config, credentials, agent, path, protocol, headers }: SocketRequest,
  signal: AbortSignal,
): Promise<MessageSocket> {
  const token = credentials.token();
  const socket = new WebSocket(config.server.replace(/^http/, 'ws').replace(/\/$/, '') + path, protocol, {
    ...(config.server.startsWith('https:') && { agent: verifyingAgent() }),
    ...(agent !== undefined && { agent }),
    ...credentials.tls(),
    rejectUnauthorized: config.insecureSkipVerify !== true,
    ...(config.serverName !== undefined && { servername: config.serverName }),
    headers: { ...headers, ...(token !== undefined && { authorization: `Bearer ${token}` }) },
  });
  // The first messages may arrive together with the handshake response.
  const events = on(socket, 'message', { close: ['close'], highWaterMark: waitingMax, signal });
  await new Promise<void>((resolve, reject) => {
    socket.once('open', resolve);
    socket.once('error', reject);
    socket.once('unexpected-response', (_, response) => {
      statusErrorOf(response).then(reject, reject);
    });
  });
  return {
    messages: messagesOf(events),
    send: (message) => {
      if (socket.readyState === WebSocket.OPEN) socket.send(message);
    },
    close: () => socket.close(),
  };
}
