import type { Clock } from '../../base/clock.ts';
import { errorMessage } from '../../base/errors.ts';
import { linkSignal } from '../../base/signals.ts';
import { ApiError } from '../contracts/api-error.ts';
import type { ApiResponse, Exchange } from '../responses/exchange.ts';
import type { OutgoingResponse } from '../contracts/outgoing.ts';
import { writeHead } from '../responses/write-response.ts';
import { dialText } from '../streams/kubelet-transport.ts';
import { copyBody, endToEndHeaders } from '../streams/respond.ts';
import { readUpgrade, relayUpgrade } from '../streams/upgrade.ts';
import type { Registration } from './api-service.ts';
import { remoteHeaders, type RemoteServers } from './remote-server.ts';
import type { ReadyEndpoint } from '../endpoints/ready-endpoints.ts';

/** Headers that identify the caller: the server sets them itself and drops those of the client. */
const identityHeaders = /^(authorization$|impersonate-|x-remote-|host$|content-length$)/;

function unavailable(text: string, cause?: unknown): ApiError {
  const err = new ApiError(
    503,
    'ServiceUnavailable',
    text,
    undefined,
    { 'x-content-type-options': 'nosniff' },
    { cause },
  );
  err.textOnly = true;
  return err;
}

export interface ProxyDeps {
  readonly servers: RemoteServers;
  readonly clock: Clock;
}

/** Any kubectl command may request discovery, so a hanging server would block all of them. */
const discoveryMaxMs = 5_000;

export function isDiscovery({ info: { resourceRequest, path } }: Exchange): boolean {
  return !resourceRequest && path.split('/').filter((part) => part !== '').length === 3;
}

/**
 * Forwards an authorized request to the server of its group and version, and returns its response, streams and upgrades
 * included.
 */
export async function proxyTo(
  registration: Registration,
  exchange: Exchange,
  { servers, clock }: ProxyDeps,
): Promise<ApiResponse> {
  const { service } = registration;
  if (service === undefined || !registration.available) throw unavailable('service unavailable');
  const place = await servers.locate(service).catch((err: unknown) => {
    throw unavailable('service unavailable', err);
  });
  const { request, info, upgrade } = exchange;
  const { signal } = exchange.cancellation;
  const path = request.url ?? '/';
  const describe = (err: Error): string => `error trying to reach service: ${dialText(place, err)}`;
  if (upgrade !== undefined) {
    const kept = Object.fromEntries(
      Object.entries(request.headers).filter(([name, value]) => !identityHeaders.test(name) && value !== undefined),
    ) as Record<string, string | string[]>;
    const requested = servers.upgrade(registration, place, {
      method: info.method,
      path,
      headers: { ...kept, ...headersOf(exchange, place) },
      signal,
    });
    const response = await readUpgrade(requested, describe).catch((err: unknown) => {
      throw unavailable(errorMessage(err));
    });
    await relayUpgrade(upgrade, response);
    return { kind: 'done' };
  }
  const link = linkSignal(signal);
  const timer = isDiscovery(exchange)
    ? clock.after(discoveryMaxMs, () => link.abort(new Error('context deadline exceeded')))
    : undefined;
  try {
    await pass(exchange, servers, registration, place, link.signal, (err) =>
      link.signal.aborted ? `error trying to reach service: ${errorMessage(link.signal.reason)}` : describe(err),
    );
  } finally {
    timer?.cancel();
    link.unlink();
  }
  return { kind: 'done' };
}

function headersOf({ user, request, auditId }: Exchange, place: ReadyEndpoint): Record<string, string | string[]> {
  const before = request.headers['x-forwarded-for'];
  const from = request.socket.remoteAddress ?? '';
  return {
    ...remoteHeaders(user),
    host: `${place.host}:${place.port}`,
    // The same request has the same id in the audit logs of both servers.
    'audit-id': auditId,
    'x-forwarded-for': before === undefined ? from : `${String(before)}, ${from}`,
  };
}

async function pass(
  exchange: Exchange,
  servers: RemoteServers,
  registration: Registration,
  place: ReadyEndpoint,
  signal: AbortSignal,
  describe: (err: Error) => string,
): Promise<void> {
  const { request, info, response: to } = exchange;
  if (to === undefined) return;
  const length = request.headers['content-length'];
  const kept = Object.fromEntries(
    Object.entries(endToEndHeaders(request.headers)).filter(([name]) => !identityHeaders.test(name)),
  );
  const sending = servers.send(registration, place, {
    method: info.method,
    path: request.url ?? '/',
    headers: { ...kept, ...(length === undefined ? {} : { 'content-length': length }), ...headersOf(exchange, place) },
    body: request,
    signal,
  });
  const response = await sending.catch((err: unknown) => {
    throw unavailable(describe(err as Error), err);
  });
  if (isRedirect(response)) {
    response.cancel();
    writeHead(to, 502, { 'content-type': 'text/plain; charset=utf-8', 'audit-id': exchange.auditId });
    to.end('the backend attempted to redirect this request, which is not permitted');
    return;
  }
  to.statusCode = response.status;
  for (const [name, value] of Object.entries({ ...endToEndHeaders(response.headers), 'audit-id': exchange.auditId }))
    to.setHeader(name, value);
  await copyBody(response.body, to, signal);
}

/**
 * Following a redirect would send the client, with its credentials, to any address that the registered server chooses.
 */
function isRedirect({ status, headers }: OutgoingResponse): boolean {
  return status >= 300 && status < 400 && headers.location !== undefined;
}
