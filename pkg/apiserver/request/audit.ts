import type { JsonObject } from '../../base/json.ts';
import type { AuditRecord } from '../audit/record.ts';
import { ApiError } from '../contracts/api-error.ts';
import { statusOf } from '../contracts/status.ts';
import { listKindOf, listMetadata } from '../responses/list-bytes.ts';
import { toServed } from '../resources/conversion.ts';
import type { ServerContext } from './server-context.ts';
import { StorageError } from '../storage/storage.ts';
import { onResponseStart } from '../responses/response-start.ts';
import { attributesOf } from '../contracts/request-attributes.ts';
import type { ApiResponse, Exchange } from '../responses/exchange.ts';
import { isLongRunning } from '../contracts/request-info.ts';

const auditIdLengthMax = 64;

/** Sets the id that the response, the audit log and the server's log carry. A client may send its own in Audit-Id. */
export function auditId(exchange: Exchange, server: ServerContext): void {
  const given = exchange.headers['audit-id'];
  const own =
    typeof given === 'string' && given !== '' && given.length <= auditIdLengthMax && /^[\x21-\x7e]+$/.test(given);
  exchange.auditId = own ? given : server.random.uuid();
  exchange.responseHeaders['audit-id'] = exchange.auditId;
}

/**
 * Starts the audit record of an authenticated request. Rejects only if the log is blocking-strict and cannot be
 * written.
 */
export async function audit(exchange: Exchange, server: ServerContext): Promise<void> {
  const record = begin(exchange, server);
  if (record === undefined) return;
  exchange.audit = record;
  if (isLongRunning(exchange.info))
    onResponseStart(exchange, (status) => {
      void record.started(status);
    });
  await record.received();
}

/** Records a request whose credential was rejected: it has no user, and one event. */
export async function auditRejectedCredential(exchange: Exchange, server: ServerContext, err: ApiError): Promise<void> {
  const record = begin(exchange, server);
  record?.status(statusOf(err));
  await record?.started(err.status);
}

function begin(exchange: Exchange, server: ServerContext): AuditRecord | undefined {
  if (server.auditor === undefined) return undefined;
  return server.auditor.begin({
    auditId: exchange.auditId,
    attributes: attributesOf(exchange.info, exchange.user),
    uri: exchange.request.url ?? '',
    headers: exchange.headers,
    remoteAddress: exchange.request.socket.remoteAddress,
    receivedAtMs: server.clock.nowMs() - (server.clock.monotonicMs() - exchange.receivedMs),
  });
}

/** Adds the response body to the record if the policy requires it. */
export function auditResponse(exchange: Exchange, response: ApiResponse): void {
  const record = exchange.audit;
  if (record === undefined) return;
  if (response.kind === 'object' && response.object['kind'] === 'Status') record.status(response.object);
  else if (record.wantsResponse) {
    const object = responseObject(response);
    if (object !== undefined) record.response(object);
  }
}

function responseObject(response: ApiResponse): JsonObject | undefined {
  switch (response.kind) {
    case 'object':
      return response.object;
    case 'stored':
      return toServed(response.served, response.stored.object);
    case 'list': {
      const { list, served } = response;
      return {
        kind: listKindOf(served),
        apiVersion: served.apiVersion,
        metadata: listMetadata(list, served),
        items: list.items.map(({ object }) => toServed(served, object)),
      };
    }
    case 'bytes':
    case 'done':
      return undefined;
  }
}

export function auditRejection(exchange: Exchange, err: ApiError): void {
  exchange.audit?.status(statusOf(err));
}

/** Records the end of a request, and the error that ended it. Never rejects: the response has been sent. */
export async function auditEnd(exchange: Exchange, thrown: unknown): Promise<void> {
  const record = exchange.audit;
  if (record === undefined) return;
  if (
    thrown !== undefined &&
    !(thrown instanceof ApiError) &&
    !(thrown instanceof StorageError) &&
    !exchange.cancellation.aborted
  )
    await record.panicked(thrown instanceof Error ? thrown.message : String(thrown));
  else if (exchange.cancellation.aborted && exchange.response?.headersSent === false)
    await record.closedEarly(isLongRunning(exchange.info));
  else await record.completed(exchange.response?.statusCode ?? (thrown instanceof ApiError ? thrown.status : 101));
}
