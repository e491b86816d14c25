/** The timeouts and retries of a rule. */
import { parseDurationMs } from '../../../base/duration.ts';
import type { Backend, Retries } from '../model.ts';
import type { RouteRule } from './types.ts';

/** HAProxy retries no other status. */
const retriableStatuses = [401, 403, 404, 408, 425, 500, 501, 502, 503, 504];
const releaseDelayMs = 1_000;
const usualConnectTimeoutMs = 2_000;

/** Returns why the proxy cannot retry as the rule says. */
export function retryError({ retry = {} }: RouteRule): string | undefined {
  const status = retry.codes?.find((code) => !retriableStatuses.includes(code));
  if (status === undefined) return undefined;
  return `retry.codes has ${status}, but only ${retriableStatuses.join(', ')} are supported`;
}

/** The proxy retries without a delay. The specification then demands that the whole route is not accepted. */
export const hasBackoff = ({ retry }: RouteRule): boolean => Boolean(durationMs(retry?.backoff));

const durationMs = (text: string | undefined): number | undefined =>
  text === undefined ? undefined : parseDurationMs(text);

/**
 * Adds a rule's timeouts and retries to a backend. `timeouts.request` covers all attempts together, so it belongs to a
 * second backend, in front of the one that retries. A timeout of zero means no limit.
 */
export function withAttempts(backend: Backend, { timeouts, retry }: RouteRule): Backend {
  const requestMs = durationMs(timeouts?.request);
  const attemptMs = durationMs(timeouts?.backendRequest);
  const attempts: Backend = {
    ...backend,
    ...((requestMs ?? attemptMs) !== undefined && { serverTimeoutMs: 0 }),
    ...(attemptMs && { deadlineMs: attemptMs, connectTimeoutMs: Math.min(attemptMs, usualConnectTimeoutMs) }),
    ...(retry !== undefined && { retries: retriesOf(retry, Boolean(attemptMs)) }),
  };
  if (!requestMs) return attempts;
  const { actions = [], ...next } = attempts;
  return {
    actions,
    protocol: next.protocol === 'h2c' || next.protocol === 'h2' ? 'h2c' : 'http',
    deadlineMs: requestMs,
    retries: { count: 0, failures: [], statuses: [] },
    // HAProxy 2 does not notice that the first backend has given up, so a slightly longer timeout frees the server.
    next: { ...next, endsWithClient: true, serverTimeoutMs: requestMs + releaseDelayMs },
  };
}

function retriesOf({ attempts = 1, codes = [] }: NonNullable<RouteRule['retry']>, hasTimeout: boolean): Retries {
  return {
    count: attempts,
    failures: [hasTimeout ? 'timeout' : 'connect'],
    statuses: codes,
    repeatsAllMethods: hasTimeout || codes.length > 0,
  };
}
