import { readJson } from '../api/decode/json-text.ts';
import { attempt } from '../base/errors.ts';
import { jsonText } from '../base/json-text.ts';
import type { Status } from '../generated/types/meta-v1.ts';

/**
 * Derived from the Status reason, or else from the HTTP status. `gone`: the resourceVersion or continue token is too
 * old, so list again. `invalid`: 400 or 422. `unavailable`: no response, or a transient failure (502, 503, 504).
 */
export type ClientErrorCode =
  | 'notFound'
  | 'alreadyExists'
  | 'conflict'
  | 'gone'
  | 'forbidden'
  | 'unauthorized'
  | 'invalid'
  | 'tooManyRequests'
  | 'unavailable'
  | 'other';

/** The error of a failed request. `status` is the HTTP status, 0 if there was no response. */
export class ClientError extends Error {
  override readonly name = 'ClientError';
  readonly code: ClientErrorCode;
  readonly status: number;
  /** The reason of the Status as sent by the server: NotFound, Conflict, Expired ... */
  readonly reason: string;
  readonly details: Status['details'];
  /** The server's Retry-After in seconds, if any. */
  readonly retryAfterSeconds: number | undefined;
  constructor(
    code: ClientErrorCode,
    message: string,
    response: { status: number; reason: string; details?: Status['details']; retryAfterSeconds?: number | undefined },
    options?: ErrorOptions,
  ) {
    super(message, options);
    this.code = code;
    this.status = response.status;
    this.reason = response.reason;
    this.details = response.details;
    this.retryAfterSeconds = response.retryAfterSeconds;
  }
}

const codeOfReason: Readonly<Record<string, ClientErrorCode>> = {
  NotFound: 'notFound',
  AlreadyExists: 'alreadyExists',
  Conflict: 'conflict',
  Gone: 'gone',
  Expired: 'gone',
  Forbidden: 'forbidden',
  Unauthorized: 'unauthorized',
  Invalid: 'invalid',
  BadRequest: 'invalid',
  TooManyRequests: 'tooManyRequests',
  ServiceUnavailable: 'unavailable',
  Timeout: 'unavailable',
  ServerTimeout: 'unavailable',
};
const codeOfStatus: Readonly<Record<number, ClientErrorCode>> = {
  400: 'invalid',
  401: 'unauthorized',
  403: 'forbidden',
  404: 'notFound',
  409: 'conflict',
  410: 'gone',
  422: 'invalid',
  429: 'tooManyRequests',
  502: 'unavailable',
  503: 'unavailable',
  504: 'unavailable',
};

/** Converts an error response. `body` is a Status or any other text. */
export function errorFromResponse(status: number, body: string, retryAfter: string | undefined): ClientError {
  const response = parseStatus(body);
  const reason = response?.reason ?? '';
  const seconds = retryAfter === undefined ? response?.details?.retryAfterSeconds : Number(retryAfter);
  const message = response?.message ?? (body.trim().slice(0, 1000) || `the server responded with status ${status}`);
  return new ClientError(codeOfReason[reason] ?? codeOfStatus[status] ?? 'other', message, {
    status,
    reason,
    details: response?.details,
    retryAfterSeconds: Number.isFinite(seconds) ? seconds : undefined,
  });
}

/** Converts the Status of an ERROR event of a watch. */
export function errorFromStatus(response: Status): ClientError {
  return errorFromResponse(response.code ?? 500, jsonText(response), undefined);
}

/** The error for a request without a response: refused, reset, timed out. */
export function connectionError(message: string, cause?: unknown): ClientError {
  return new ClientError(
    'unavailable',
    message,
    { status: 0, reason: '' },
    cause === undefined ? undefined : { cause },
  );
}

export function hasCode(thrown: unknown, ...codes: readonly ClientErrorCode[]): boolean {
  return thrown instanceof ClientError && codes.includes(thrown.code);
}

/**
 * Returns whether a create request failed because its namespace is being deleted. Such a failure is expected and not
 * reported.
 */
export function isNamespaceTerminating(err: unknown): boolean {
  return (
    err instanceof ClientError &&
    err.code === 'forbidden' &&
    (err.details?.causes?.some((cause) => cause.reason === 'NamespaceTerminating') ?? false)
  );
}

/** Returns a `catch` handler that returns undefined for an error with one of these codes, and throws any other. */
export function ignoreCodes(...codes: readonly ClientErrorCode[]): (thrown: unknown) => undefined {
  return (thrown) => {
    if (hasCode(thrown, ...codes)) return undefined;
    throw thrown;
  };
}

/** Returns undefined if the object does not exist. */
export async function readOrUndefined<T>(request: Promise<T>): Promise<T | undefined> {
  return request.catch(ignoreCodes('notFound'));
}

function parseStatus(body: string): Status | undefined {
  if (!body.startsWith('{')) return undefined;
  const value = attempt(() => readJson(body) as Status);
  return value?.kind === 'Status' ? value : undefined;
}
