import type { Features } from '../../api/features/features.ts';
import type { JsonObject } from '../../base/json.ts';
import { ApiError, shortMessage } from './api-error.ts';
import { StorageError } from '../storage/storage.ts';
import { errorMessage } from '../../base/errors.ts';
import { WorkLimitError } from '../../base/work.ts';
import { TooLargeError } from '../../api/decode/errors.ts';

export function statusOf(err: ApiError): JsonObject {
  const metadata = err.statusMetadata ?? {};
  return {
    kind: 'Status',
    apiVersion: 'v1',
    metadata,
    status: 'Failure',
    message: shortMessage(err.message),
    ...(err.reason === '' ? {} : { reason: err.reason }),
    ...(err.details === undefined ? {} : { details: err.details }),
    code: err.status,
  };
}

/** Converts any thrown value to an ApiError. Other errors are internal or come from storage. */
export function apiErrorOf(thrown: unknown): ApiError {
  if (thrown instanceof ApiError) return thrown;
  if (thrown instanceof TooLargeError || thrown instanceof WorkLimitError)
    return new ApiError(413, 'RequestEntityTooLarge', `Request entity too large: ${thrown.message}`);
  if (thrown instanceof StorageError) return storageApiError(thrown);
  return new ApiError(
    500,
    'InternalError',
    `Internal error occurred: ${errorMessage(thrown)}`,
    { causes: [{ message: errorMessage(thrown) }] },
    {},
    { cause: thrown },
  );
}

function storageApiError(err: StorageError): ApiError {
  switch (err.code) {
    case 'compacted':
      return new ApiError(410, 'Expired', err.message, undefined, {}, { cause: err });
    case 'tooNew':
      return new ApiError(
        504,
        'Timeout',
        `Timeout: ${err.message}`,
        {
          causes: [{ reason: 'ResourceVersionTooLarge', message: 'Too large resource version' }],
          retryAfterSeconds: 1,
        },
        { 'retry-after': '1' },
        { cause: err },
      );
    case 'tooLarge':
      return new ApiError(413, 'RequestEntityTooLarge', err.message, undefined, {}, { cause: err });
    case 'unavailable':
      return new ApiError(500, '', err.message, undefined, {}, { cause: err });
    case 'exists':
    case 'notFound':
    case 'conflict':
    case 'corrupt':
      return new ApiError(
        500,
        'InternalError',
        `Internal error occurred: ${err.message}`,
        { causes: [{ message: err.message }] },
        {},
        { cause: err },
      );
  }
}

/** Returns the Status for a success without an object to return. */
export function successStatus(details: JsonObject): JsonObject {
  return { kind: 'Status', apiVersion: 'v1', metadata: {}, status: 'Success', details };
}

/** From 1.38 on, the Status of a deletion, a binding or an eviction has the resource version of the write. */
export function statusMetadata(resourceVersion: string, features: Features): JsonObject {
  return resourceVersion !== '' && features.atLeast('1.38') ? { resourceVersion } : {};
}
