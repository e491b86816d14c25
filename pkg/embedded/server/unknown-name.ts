import { ApiError } from '../../../pkg/apiserver/contracts/api-error.ts';

/** The error for a name that no earlier call has given. */
export function unknownName(what: string, name: string): ApiError {
  return new ApiError(404, 'NotFound', `there is no ${what} "${name}"`);
}
