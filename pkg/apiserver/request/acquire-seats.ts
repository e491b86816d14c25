import { mastersGroup } from '../contracts/user.ts';
import { ApiError } from '../contracts/api-error.ts';
import type { ServerContext } from './server-context.ts';
import { isLongRunning } from '../contracts/request-info.ts';
import { onResponseStart } from '../responses/response-start.ts';
import type { Exchange } from '../responses/exchange.ts';

const nothing = (): void => undefined;

/**
 * Waits until the request may run: with priority and fairness for a seat of its priority level, without it by two
 * limits for the whole server. A watch holds its seats until its response starts; streams hold none. Resolves to the
 * function that releases them. Throws 429.
 */
export async function acquireSeats(exchange: Exchange, server: ServerContext): Promise<() => void> {
  const { info, user } = exchange;
  const watch = info.verb === 'watch';
  if (isLongRunning(info) && !watch) return nothing;
  const { flows, inFlight, clock } = server;
  if (flows === undefined) {
    if (watch) return nothing;
    // Members of system:masters are never rejected, so that an administrator can always get in.
    return inFlight.enter(info.verb, user.groups.includes(mastersGroup), clock.monotonicMs()) ?? reject();
  }
  const { schemaUid, levelUid, level, release, refusal } = await flows.admit(user, info, exchange.cancellation);
  exchange.responseHeaders['x-kubernetes-pf-flowschema-uid'] = schemaUid;
  exchange.responseHeaders['x-kubernetes-pf-prioritylevel-uid'] = levelUid;
  if (release === undefined) {
    server.countRejected?.(level, schemaUid, refusal ?? 'cancelled');
    return reject();
  }
  if (watch) {
    onResponseStart(exchange, release);
    return release;
  }
  const leave = inFlight.count(info.verb, clock.monotonicMs());
  return () => {
    leave();
    release();
  };
}

function reject(): never {
  const err = new ApiError(429, 'TooManyRequests', 'Too many requests, please try again later.', undefined, {
    'retry-after': '1',
    'x-content-type-options': 'nosniff',
  });
  err.textOnly = true;
  throw err;
}
