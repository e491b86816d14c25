/**
 * - notFound: the container, sandbox or image does not exist (for a pull: the registry has no such image)
 * - unavailable: the runtime cannot be reached; it may come back
 * - deadline: the call timed out
 * - cancelled: the caller cancelled the call
 * - unimplemented: this runtime does not support the call
 * - badAddress: the endpoint is not a valid unix socket
 * - invalidArgument, outOfRange, failedPrecondition: the request is invalid, or invalid in the current state
 * - busy: another call for the same object is in progress, or there are too many calls
 * - failed: any other error, with the runtime's message
 */
export type CriErrorCode =
  | 'notFound'
  | 'unavailable'
  | 'deadline'
  | 'cancelled'
  | 'unimplemented'
  | 'badAddress'
  | 'invalidArgument'
  | 'outOfRange'
  | 'failedPrecondition'
  | 'busy'
  | 'failed';

export class CriError extends Error {
  override readonly name = 'CriError';
  readonly code: CriErrorCode;
  /** The runtime's message without gRPC's prefix. */
  readonly details: string;
  /** `message` has the format of upstream's components: `rpc error: code = NotFound desc = ...`. */
  constructor(code: CriErrorCode, message: string, details = message, options?: ErrorOptions) {
    super(message, options);
    this.code = code;
    this.details = details;
  }
}

/** gRPC status codes, starting at 1. */
const statuses: readonly { readonly name: string; readonly code?: CriErrorCode }[] = [
  { name: 'Canceled', code: 'cancelled' },
  { name: 'Unknown' },
  { name: 'InvalidArgument', code: 'invalidArgument' },
  { name: 'DeadlineExceeded', code: 'deadline' },
  { name: 'NotFound', code: 'notFound' },
  { name: 'AlreadyExists' },
  { name: 'PermissionDenied' },
  { name: 'ResourceExhausted', code: 'busy' },
  { name: 'FailedPrecondition', code: 'failedPrecondition' },
  { name: 'Aborted', code: 'busy' },
  { name: 'OutOfRange', code: 'outOfRange' },
  { name: 'Unimplemented', code: 'unimplemented' },
  { name: 'Internal' },
  { name: 'Unavailable', code: 'unavailable' },
  { name: 'DataLoss' },
  { name: 'Unauthenticated' },
];

/** Converts a gRPC status to an error. */
export function criError(status: number, details: string): CriError {
  const { name, code = 'failed' } = statuses[status - 1] ?? { name: 'Unknown' };
  return new CriError(code, `rpc error: code = ${name} desc = ${details}`, details);
}

export function isCriError(thrown: unknown, code: CriErrorCode): boolean {
  return thrown instanceof CriError && thrown.code === code;
}

/** Returns a `catch` handler that returns undefined for an error with one of these codes, and throws any other. */
export function ignoreCriCodes(...codes: readonly CriErrorCode[]): (thrown: unknown) => undefined {
  return (thrown) => {
    if (codes.some((code) => isCriError(thrown, code))) return undefined;
    throw thrown;
  };
}
