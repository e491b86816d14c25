import { Metadata, status, type ServiceError } from '@grpc/grpc-js';

/**
 * unavailable: no member responded, or it cannot serve now; timeout: the deadline passed; cancelled: the caller's
 * signal aborted; noSpace: the quota is exceeded; tooLarge: the request exceeds the size limit.
 */
export type EtcdErrorCode =
  | 'unavailable'
  | 'timeout'
  | 'cancelled'
  | 'compacted'
  | 'futureRevision'
  | 'tooLarge'
  | 'noSpace'
  | 'leaseNotFound'
  | 'denied'
  | 'invalid'
  | 'other';

export class EtcdError extends Error {
  override readonly name = 'EtcdError';
  readonly code: EtcdErrorCode;
  /**
   * The request may have been executed despite the error. Irrelevant for reads, and never set when the server rejected
   * the request.
   */
  readonly ambiguous: boolean;
  constructor(code: EtcdErrorCode, message: string, ambiguous: boolean, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.ambiguous = ambiguous;
  }
  /** True when a retry may succeed, with another member or later. */
  get transient(): boolean {
    return this.code === 'unavailable' || this.code === 'timeout';
  }
}

/**
 * Most errors of etcd can only be distinguished by their text, which is part of its API (clients in all languages
 * compare it). Only this table depends on it.
 */
const byText: readonly (readonly [text: string, code: EtcdErrorCode])[] = [
  ['required revision has been compacted', 'compacted'],
  ['required revision is a future revision', 'futureRevision'],
  ['request is too large', 'tooLarge'],
  ['database space exceeded', 'noSpace'],
  ['requested lease not found', 'leaseNotFound'],
  ['too many requests', 'unavailable'],
];
/** Errors for requests that were rejected before they were proposed, or were never sent. */
const notCarriedOut = [
  'too many requests',
  'No connection established',
  'etcdserver: no leader',
  'etcdserver: not leader',
  'server stopped',
];

export function etcdErrorOfCall(err: ServiceError): EtcdError {
  return fromStatus(err.code, err.details === '' || err.details === undefined ? err.message : err.details, err);
}

/** Returns the error for a gRPC status other than 0. */
export function fromStatus(status: status, text: string, cause?: Error): EtcdError {
  const known = byText.find(([part]) => text.includes(part))?.[1];
  const code = known ?? codeOf(status);
  const ambiguous =
    (code === 'unavailable' || code === 'timeout' || code === 'cancelled' || code === 'other') &&
    !notCarriedOut.some((part) => text.includes(part));
  return new EtcdError(code, text, ambiguous, cause === undefined ? {} : { cause });
}

function codeOf(code: status): EtcdErrorCode {
  switch (code) {
    case status.UNAVAILABLE:
    case status.INTERNAL:
    case status.UNKNOWN:
    case status.ABORTED:
      return 'unavailable';
    case status.DEADLINE_EXCEEDED:
      return 'timeout';
    case status.CANCELLED:
      return 'cancelled';
    case status.UNAUTHENTICATED:
    case status.PERMISSION_DENIED:
      return 'denied';
    case status.INVALID_ARGUMENT:
    case status.FAILED_PRECONDITION:
    case status.UNIMPLEMENTED:
      return 'invalid';
    case status.RESOURCE_EXHAUSTED:
      return 'tooLarge';
    default:
      return 'other';
  }
}

/**
 * Returns metadata that makes a member without a leader reject the call or end the stream, so that the client fails
 * over.
 */
export function leaderRequired(): Metadata {
  const metadata = new Metadata();
  metadata.set('hasleader', 'true');
  return metadata;
}
