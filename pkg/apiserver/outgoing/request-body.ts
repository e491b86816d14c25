/** The rules of Go's client for request bodies. */
import { untilAborted } from '../../base/signals.ts';
import type { OutgoingRequest } from '../contracts/outgoing.ts';

const safeMethods = ['GET', 'HEAD', 'OPTIONS', 'TRACE'];
const methodsWithBody = ['POST', 'PUT', 'PATCH'];

/** Whether a request may be sent again although the server may have seen it. A streamed body can be read only once. */
export function isRepeatable({ method, headers, body }: OutgoingRequest): boolean {
  if (typeof body === 'object') return false;
  return safeMethods.includes(method) || 'idempotency-key' in headers || 'x-idempotency-key' in headers;
}

/**
 * Removes a streamed body that is empty. A forwarded GET or DELETE may also have a body of unknown length, which
 * Node.js would send without any framing, so this declares it as chunked.
 */
export async function withKnownBody(request: OutgoingRequest): Promise<OutgoingRequest> {
  if (typeof request.body !== 'object') return request;
  const { body, ...withoutBody } = request;
  const length = request.headers['content-length'];
  if (length === '0') return withoutBody;
  if (length !== undefined || methodsWithBody.includes(request.method)) return request;
  const chunks = body[Symbol.asyncIterator]();
  const first = await untilAborted(chunks.next(), request.signal);
  if (first.done === true) return withoutBody;
  const headers = { ...request.headers, 'transfer-encoding': 'chunked' };
  return { ...request, headers, body: prepended(first.value, chunks) };
}

async function* prepended(first: Uint8Array, rest: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield first;
  yield* { [Symbol.asyncIterator]: () => rest };
}
