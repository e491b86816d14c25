import type { Clock } from '../../base/clock.ts';
import { unauthenticatedUser, type Exchange } from '../responses/exchange.ts';
import { isLongRunning, parseRequestInfo } from '../contracts/request-info.ts';
import type { Incoming } from './incoming.ts';

/** Returns the state of a request as the pipeline starts with it. */
export function newExchange(incoming: Incoming, clock: Clock): Exchange {
  const { request, stopping, ...rest } = incoming;
  const { cancellation } = rest;
  const info = parseRequestInfo(request.method ?? 'GET', request.url ?? '/');
  const stop = (): void => cancellation.abort(stopping.reason as Error);
  if (isLongRunning(info)) {
    if (stopping.aborted) stop();
    stopping.addEventListener('abort', stop, { once: true });
    cancellation.signal.addEventListener('abort', () => stopping.removeEventListener('abort', stop), { once: true });
  }
  return {
    ...rest,
    request,
    info,
    headers: request.headers,
    receivedMs: clock.monotonicMs(),
    auditId: '',
    user: unauthenticatedUser,
    responseHeaders: {},
    warnings: [],
  };
}
