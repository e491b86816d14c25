import type { Clock } from '../../base/clock.ts';
import { onAbort } from '../../base/signals.ts';
import { unauthenticatedUser, type Exchange } from '../responses/exchange.ts';
import { isLongRunning, parseRequestInfo } from '../contracts/request-info.ts';
import type { Incoming } from './incoming.ts';

/** Returns the state of a request as the pipeline starts with it. */
export function newExchange(incoming: Incoming, clock: Clock): Exchange {
  const { request, response, upgrade, certificate, caller, cancellation, stopping } = incoming;
  const info = parseRequestInfo(request.method ?? 'GET', request.url ?? '/');
  if (isLongRunning(info)) {
    const unlink = onAbort(stopping, () => cancellation.abort(stopping.reason as Error));
    onAbort(cancellation.signal, unlink);
  }
  return {
    request,
    response,
    upgrade,
    certificate,
    caller,
    cancellation,
    info,
    headers: request.headers,
    receivedMs: clock.monotonicMs(),
    auditId: '',
    user: unauthenticatedUser,
    responseHeaders: {},
    warnings: [],
  };
}
