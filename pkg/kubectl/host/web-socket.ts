import { on } from 'node:events';
import type { Agent, IncomingMessage, OutgoingHttpHeaders } from 'node:http';
import { text } from 'node:stream/consumers';
import { WebSocket } from 'ws';
import { attempt, errorMessage } from '../../base/errors.ts';
import { countStreamedBytes } from '../../base/memory/streamed-bytes.ts';
import { untilAborted } from '../../base/signals.ts';
import { connectionError } from '../../client/client-error.ts';
import { verifyingAgent } from '../../base/pki/verify-peer.ts';
import type { CredentialFiles } from '../../client/credentials.ts';
import type { ClientConfig } from '../../client/kubeconfig.ts';
import type { Status } from '../../generated/types/meta-v1.ts';
import { ConnectionLost, StatusError } from '../failure.ts';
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
/** Probes detect a server that has vanished without closing the connection. */
const keepAliveMs = 15_000;
const normalClosure = 1000;
const abnormalClosure = 1006;

async function statusErrorOf(response: IncomingMessage): Promise<StatusError> {
  const body = await text(response);
  return (
    attempt(() => new StatusError(JSON.parse(body) as Partial<Status>)) ??
    new StatusError({ code: response.statusCode ?? 0, message: body.trim() })
  );
}

/** Yields the received messages. Throws unless the server has closed the WebSocket normally. */
async function* messagesOf(
  events: AsyncIterable<unknown>,
  closeCode: Promise<number>,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  try {
    for await (const event of events) {
      const [message] = event as readonly [Buffer];
      countStreamedBytes(message.length);
      yield message;
    }
  } catch (cause) {
    signal.throwIfAborted();
    throw new ConnectionLost(`next reader: ${errorMessage(cause)}`, { cause });
  }
  const code = await closeCode;
  if (code === normalClosure) return;
  const meaning = code === abnormalClosure ? ' (abnormal closure): unexpected EOF' : '';
  throw new ConnectionLost(`next reader: websocket: close ${code}${meaning}`);
}

/** Opens a WebSocket to the API server. Rejects with StatusError if the server denies the upgrade. */
export async function openWebSocket(
  { config, credentials, agent, path, protocol, headers }: SocketRequest,
  signal: AbortSignal,
): Promise<MessageSocket> {
  signal.throwIfAborted();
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
  const closeCode = new Promise<number>((resolve) => {
    socket.once('close', resolve);
  });
  const opened = new Promise<void>((resolve, reject) => {
    socket.once('open', resolve);
    socket.on('error', (cause) => reject(connectionError(errorMessage(cause), cause)));
    socket.once('upgrade', (response) => response.socket.setKeepAlive(true, keepAliveMs));
    socket.once('unexpected-response', (_, response) => {
      statusErrorOf(response).then(reject, reject);
    });
  });
  try {
    await untilAborted(opened, signal);
  } catch (err) {
    socket.terminate();
    throw err;
  }
  return {
    messages: messagesOf(events, closeCode, signal),
    send: (message) =>
      new Promise((resolve) => {
        countStreamedBytes(message.length);
        socket.send(message, () => resolve());
      }),
    close: () => socket.terminate(),
  };
}
