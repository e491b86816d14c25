import { ApiError } from '../../../apiserver/contracts/api-error.ts';
import type { FaultStatus } from './fault-types.ts';

const statuses = {
  409: ['Conflict', 'the object has been modified; please apply your changes to the latest version and try again'],
  429: ['TooManyRequests', 'too many requests, please try again later'],
  500: ['InternalError', 'an internal error occurred'],
  503: ['ServiceUnavailable', 'the server is currently unable to handle the request'],
  504: ['Timeout', 'Timeout: request did not complete within the allotted timeout'],
} as const;

export function injectedError(status: FaultStatus): ApiError {
  const [reason, message] = statuses[status];
  return new ApiError(status, reason, message);
}
