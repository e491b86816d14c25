import { CodedError, errorMessage } from '../../base/errors.ts';

/** gRPC's status codes, by the reason for which a call failed. */
export const statusCodes = {
  cancelled: 1,
  failed: 2,
  invalid: 3,
  deadline: 4,
  notFound: 5,
  exists: 6,
  precondition: 9,
  unimplemented: 12,
  unavailable: 14,
} as const;
export type RuntimeErrorCode = keyof typeof statusCodes;

/** An error that is returned to the CRI client. */
export class RuntimeError extends CodedError<RuntimeErrorCode> {
  override readonly name = 'RuntimeError';
}

interface EngineFailure extends Error {
  readonly statusCode?: number;
  readonly code?: string;
  readonly json?: { readonly message?: string } | null;
}

const byHttpStatus: Readonly<Record<number, RuntimeErrorCode>> = {
  400: 'invalid',
  404: 'notFound',
  409: 'precondition',
  501: 'unimplemented',
};
const connectionCodes = new Set(['ECONNREFUSED', 'ENOENT', 'ECONNRESET', 'EPIPE', 'EAGAIN']);

/** Converts an error from the Docker client. */
export function runtimeError(thrown: unknown): RuntimeError {
  if (thrown instanceof RuntimeError) return thrown;
  const failure = thrown as EngineFailure;
  if (failure.statusCode !== undefined)
    return new RuntimeError(
      byHttpStatus[failure.statusCode] ?? 'failed',
      failure.json?.message ?? errorMessage(failure),
      { cause: failure },
    );
  if (failure.name === 'AbortError') return new RuntimeError('cancelled', 'the call was cancelled', { cause: failure });
  if (failure.code !== undefined && connectionCodes.has(failure.code))
    return new RuntimeError('unavailable', `cannot connect to Docker Engine: ${errorMessage(failure)}`, {
      cause: failure,
    });
  return new RuntimeError('failed', errorMessage(failure), { cause: failure });
}

export function isRuntimeError(thrown: unknown, code: RuntimeErrorCode): boolean {
  return runtimeError(thrown).code === code;
}

/** Resolves with undefined if the container, sandbox or image does not exist. */
export async function ifFound<T>(call: Promise<T>): Promise<T | undefined> {
  try {
    return await call;
  } catch (err) {
    if (isRuntimeError(err, 'notFound')) return undefined;
    throw runtimeError(err);
  }
}
