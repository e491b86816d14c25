import { ApiError } from '../../../apiserver/contracts/api-error.ts';

/** Returns the 404 error for an unknown snapshot, fork or fault. */
export function nameNotFound(what: string, name: string): ApiError {
  return new ApiError(404, 'NotFound', `${what} "${name}" not found`);
}
