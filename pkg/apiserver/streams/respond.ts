import { countStreamedBytes } from '../../base/memory/streamed-bytes.ts';
import { writeChunk } from '../responses/write-response.ts';
import { ApiError, badRequest, internalError } from '../contracts/api-error.ts';
import type { HttpResponse } from '../contracts/http.ts';
import type { ReceivedHeaders } from '../contracts/outgoing.ts';

const errorTextMax = 10_000;
/** Headers that apply to one connection only; HTTP/2 forbids them. */
const hopByHop = new Set([
  'connection',
  'keep-alive',
  'proxy-authenticate',
  'proxy-authorization',
  'te',
  'trailer',
  'transfer-encoding',
  'upgrade',
  'proxy-connection',
]);

export function endToEndHeaders(headers: ReceivedHeaders): Record<string, string | string[]> {
  const namedInConnection = String(headers['connection'] ?? '')
    .toLowerCase()
    .split(',')
    .map((name) => name.trim());
  const isForOneHop = (name: string): boolean => hopByHop.has(name) || namedInConnection.includes(name);
  return Object.fromEntries(
    Object.entries(headers).filter(
      ([name, value]) => !isForOneHop(name) && !name.startsWith(':') && value !== undefined,
    ),
  ) as Record<string, string | string[]>;
}

/** Reads the beginning of a body as text. */
export async function bodyText(message: AsyncIterable<Buffer>): Promise<string> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of message) {
    chunks.push(chunk);
    length += chunk.length;
    if (length >= errorTextMax) break;
  }
  return Buffer.concat(chunks).subarray(0, errorTextMax).toString();
}

/** Converts an error of the kubelet to one with the same text and a status that kubectl understands. */
export function backendError(status: number, text: string): ApiError {
  if (status === 400) return badRequest(text);
  if (status === 500) return internalError(text);
  return new ApiError(
    status,
    status === 404 ? 'NotFound' : '',
    text.trim() === ''
      ? `the server responded with the status code ${status} but did not return more information`
      : text,
  );
}

/** Copies a body as it arrives, with backpressure; ends when either side does. */
export async function copyBody(from: AsyncIterable<Buffer>, to: HttpResponse, signal: AbortSignal): Promise<void> {
  for await (const chunk of from) {
    if (signal.aborted) break;
    countStreamedBytes(chunk.length);
    await writeChunk(to, chunk);
  }
  to.end();
}
