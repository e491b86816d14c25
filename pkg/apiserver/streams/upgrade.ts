import type { Duplex } from 'node:stream';
import { splice } from '../../base/splice.ts';
import { ApiError } from '../contracts/api-error.ts';
import type { OutgoingResponse, Upgraded } from '../contracts/outgoing.ts';
import { bodyText } from './respond.ts';

/** The response of the backend to an upgrade request. */
export type UpgradeResponse =
  | Upgraded
  | {
      readonly kind: 'refused';
      readonly status: number;
      readonly statusText: string;
      readonly contentType: string;
      readonly body: string;
    };

/**
 * Returns the response to an upgrade request, with the body if it is rejected. Throws ApiError if the backend cannot be
 * reached; `describe` formats the cause as Go does.
 */
export async function readUpgrade(
  requested: Promise<OutgoingResponse | Upgraded>,
  describe: (err: Error) => string,
): Promise<UpgradeResponse> {
  const response = await requested.catch((err: unknown) => {
    throw new ApiError(500, '', `error dialing backend: ${describe(err as Error)}`);
  });
  if ('kind' in response) return response as Upgraded;
  const { status, statusText, headers, body } = response as OutgoingResponse;
  return {
    kind: 'refused',
    status,
    statusText,
    contentType: headers['content-type'] ?? 'text/plain',
    body: await bodyText(body),
  };
}

/** Writes the 101 response with the headers of the backend. */
function writeSwitchingProtocols(socket: Duplex, rawHeaders: readonly string[]): void {
  const lines = ['HTTP/1.1 101 Switching Protocols'];
  for (let i = 0; i + 1 < rawHeaders.length; i += 2) lines.push(`${rawHeaders[i]}: ${rawHeaders[i + 1]}`);
  socket.write(`${lines.join('\r\n')}\r\n\r\n`);
}

/** Forwards the backend's error response unchanged: clients read its text. */
export function writeErrorResponse(
  socket: Duplex,
  { status, statusText, contentType, body }: UpgradeResponse & { readonly kind: 'refused' },
): void {
  socket.end(
    `HTTP/1.1 ${status} ${statusText}\r\ncontent-type: ${contentType}\r\ncontent-length: ${Buffer.byteLength(body)}\r\nconnection: close\r\n\r\n${body}`,
  );
}

/** Passes the backend's response to the client. After an upgrade, this copies bytes in both directions. */
export async function relayUpgrade(
  client: { readonly socket: Duplex; readonly head: Buffer },
  response: UpgradeResponse,
): Promise<void> {
  if (response.kind === 'refused') {
    if (response.status < 400) throw new ApiError(500, '', `invalid upgrade response: status code ${response.status}`);
    writeErrorResponse(client.socket, response);
    return;
  }
  writeSwitchingProtocols(client.socket, response.rawHeaders);
  if (response.head.length > 0) client.socket.write(response.head);
  if (client.head.length > 0) response.socket.write(client.head);
  await splice(client.socket, response.socket);
}
