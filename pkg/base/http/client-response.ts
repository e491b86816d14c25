import type { ClientRequest, IncomingMessage } from 'node:http';
import type { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { readBounded } from './read-bounded.ts';

/** Sends a request with this body, and resolves when the response's headers have arrived. */
export function responseTo(request: ClientRequest, body?: string | Buffer | Readable): Promise<IncomingMessage> {
  return new Promise((resolve, reject) => {
    request.on('response', resolve).on('error', reject);
    if (typeof body !== 'object' || Buffer.isBuffer(body)) request.end(body);
    // The server may respond before it has read the whole body. Its response is more useful than the broken pipe.
    else pipeline(body, request).catch(() => undefined);
  });
}

export interface TextResponse {
  readonly status: number;
  readonly text: string;
}

/** Reads a whole response. Rejects if it is truncated or longer than `bytesMax`. */
export async function readTextResponse(response: IncomingMessage, bytesMax = 64 * 2 ** 20): Promise<TextResponse> {
  return { status: response.statusCode ?? 0, text: (await readBounded(response, bytesMax)).toString() };
}
