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
export function writeSwitchingProtocols(socket: Duplex, rawHeaders: readonly string[]): void {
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

/** Copies bytes between two upgraded connections, starting with those that arrived with the headers. */
export function spliceUpgraded(
  client: Duplex,
  clientHead: Buffer,
  backend: Duplex,
  backendHead: Buffer,
): Promise<void> {
  if (backendHead.length > 0) client.write(backendHead);
  if (clientHead.length > 0) backend.write(clientHead);
  return splice(client, backend);
}
