import { ByteCollector } from '../../base/memory/byte-collector.ts';
import { ApiError } from '../contracts/api-error.ts';
import type { HttpRequest } from '../contracts/http.ts';
import type { Exchange } from '../responses/exchange.ts';

/** The limit of upstream; etcd accepts about half of it. Larger bodies get 413. */
export const bodyBytesMax = 3 * 1024 * 1024;

export function tooLarge(): ApiError {
  return new ApiError(413, 'RequestEntityTooLarge', `Request entity too large: limit is ${bodyBytesMax}`);
}

type BodySource = Pick<HttpRequest, typeof Symbol.asyncIterator | 'takeBody'>;

/** The connection of a client that sends more than this is closed before the end of the body. */
const discardedBytesMax = 64 * 1024 * 1024;

/**
 * Reads the whole body. Throws 413 when it is longer than `bodyBytesMax`, or is announced to be, but only after the
 * rest has been read and dropped: a response that is sent while the client still writes is lost with the connection.
 */
export async function readBody(request: BodySource, announcedLength: string | undefined): Promise<Buffer> {
  const announcedTooLarge = announcedLength !== undefined && Number(announcedLength) > bodyBytesMax;
  const body = request.takeBody?.() ?? (await receiveBody(request, announcedTooLarge ? 0 : bodyBytesMax));
  if (announcedTooLarge || body === undefined || body.length > bodyBytesMax) throw tooLarge();
  await new Promise<void>((resolve) => scheduleBody(resolve, body.length));
  return body;
}

/** Returns undefined for a body of more than `bytesMax`. */
async function receiveBody(request: BodySource, bytesMax: number): Promise<Buffer | undefined> {
  const body = new ByteCollector();
  let length = 0;
  try {
    for await (const chunk of request) {
      length += chunk.length;
      if (length <= bytesMax) body.push(chunk);
      else body.take();
      if (length > discardedBytesMax) break;
    }
  } catch (cause) {
    throw new ApiError(400, 'BadRequest', 'unexpected EOF', undefined, undefined, { cause });
  }
  return length > bytesMax ? undefined : body.take();
}

/**
 * Decoding, admission and validation are the longest synchronous work of a request, and bodies arrive in bursts because
 * Node reads all ready sockets in one event loop turn. To keep pauses short, no further body starts in a turn after
 * this much work; the rest wait in order. A lower limit means more messages to etcd.
 */
const workPerTurn = 6;
/** Each body costs one unit of work, plus one per this many bytes. */
const workBytes = 4096;

let taken = 0;
const waiting: { readonly begin: () => void; readonly bytes: number }[] = [];

/** Calls `begin` now, or in a later turn of the event loop when the limit of this turn is reached. */
export function scheduleBody(begin: () => void, bytes = 0): void {
  if (taken === 0) setImmediate(nextTurn);
  if (taken >= workPerTurn) {
    waiting.push({ begin, bytes });
    return;
  }
  taken += 1 + bytes / workBytes;
  begin();
}

function nextTurn(): void {
  taken = 0;
  while (taken < workPerTurn) {
    const next = waiting.shift();
    if (next === undefined) return;
    scheduleBody(next.begin, next.bytes);
  }
}

/** Reads the body of a request, and counts its size as work of the request. */
export async function readRequestBody(exchange: Exchange): Promise<Buffer> {
  const body = await readBody(exchange.request, exchange.headers['content-length']);
  exchange.steps = (exchange.steps ?? 0) + body.length;
  return body;
}
