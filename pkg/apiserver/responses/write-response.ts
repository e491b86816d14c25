import { promisify } from 'node:util';
import { gzip } from 'node:zlib';
import { drained } from '../../base/drained.ts';
import { httpDate } from '../../base/http/http-date.ts';
import type { HttpResponse } from '../contracts/http.ts';
import { acceptsGzip } from './accept-encoding.ts';
import { GzipStream } from './gzip-stream.ts';

const gzipAsync = promisify(gzip);
/** Smaller responses are not compressed, because that would cost more CPU time than it saves. */
const gzipBytesMin = 128 * 1024;
const gzipHeaders = { 'content-encoding': 'gzip', vary: 'Accept-Encoding' };

/** Sets status and headers. HTTP/2 has no status texts and no connection headers. */
export function writeHead(
  response: HttpResponse,
  status: number,
  headers: Readonly<Record<string, string | readonly string[]>>,
): void {
  response.statusCode = status;
  response.setHeader('date', httpDate());
  for (const name in headers) response.setHeader(name, headers[name] as string | readonly string[]);
}

/** Returns a promise if the client must receive more, or disconnect, before the next chunk. */
export function writeChunk(response: HttpResponse, chunk: Buffer): Promise<void> | undefined {
  if (response.destroyed || response.writableEnded) return undefined;
  response.bodyBytes = (response.bodyBytes ?? 0) + chunk.length;
  return response.write(chunk) ? undefined : drained(response);
}

export interface BodyResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  readonly body: Buffer | string;
  readonly acceptEncoding?: string | undefined;
  /** A HEAD request: only the headers are sent. */
  readonly headOnly?: boolean;
}

export async function writeBody(response: HttpResponse, reply: BodyResponse): Promise<void> {
  const bytes = typeof reply.body === 'string' ? Buffer.from(reply.body) : reply.body;
  const zip = bytes.length >= gzipBytesMin && acceptsGzip(reply.acceptEncoding);
  const body = zip ? await gzipAsync(bytes, { level: 1 }) : bytes;
  writeHead(response, reply.status, zip ? { ...reply.headers, ...gzipHeaders } : reply.headers);
  response.setHeader('content-length', String(body.length));
  if (reply.headOnly === true) {
    response.end();
    return;
  }
  response.bodyBytes = body.length;
  if (response.endInChunks !== undefined) response.endInChunks(body);
  else response.end(body);
}

/**
 * Writes slice after slice, each after the client has received the previous one. A response of one slice gets a
 * content-length and may be compressed.
 */
export async function writeSlices(
  response: HttpResponse,
  reply: Omit<BodyResponse, 'body'>,
  slices: Iterable<Buffer>,
): Promise<void> {
  const iterator = slices[Symbol.iterator]();
  const first = iterator.next();
  let second = first.done === true ? first : iterator.next();
  if (first.done === true || second.done === true) {
    await writeBody(response, { ...reply, body: first.done === true ? '' : first.value });
    return;
  }
  const zip = acceptsGzip(reply.acceptEncoding);
  writeHead(response, reply.status, zip ? { ...reply.headers, ...gzipHeaders } : reply.headers);
  if (reply.headOnly === true) {
    response.end();
    return;
  }
  if (!zip) {
    await writeChunk(response, first.value);
    for (; second.done !== true; second = iterator.next()) {
      if (second.value.length > 0) await writeChunk(response, second.value);
      await new Promise<void>((resolve) => {
        setImmediate(resolve);
      });
      if (response.destroyed) return;
    }
    response.end();
    return;
  }
  const stream = new GzipStream();
  try {
    await writeChunk(response, await stream.add(first.value));
    for (; second.done !== true; second = iterator.next()) {
      if (second.value.length === 0) await new Promise(setImmediate);
      else await writeChunk(response, await stream.add(second.value));
      if (response.destroyed) return;
    }
    const end = await stream.end();
    response.bodyBytes = (response.bodyBytes ?? 0) + end.length;
    response.end(end);
  } finally {
    stream.close();
  }
}
