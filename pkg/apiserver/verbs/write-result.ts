import type { ApiResponse } from '../responses/exchange.ts';
import type { Target } from '../objects/target.ts';
import { toServed, toResponse } from '../resources/conversion.ts';
import type { Written } from '../objects/creation.ts';

/** Returns the response to a write: the stored object, or the result of a dry run. */
export function writeResult(
  { served, subresource, representation }: Target,
  status: number,
  written: Written,
): ApiResponse {
  if ('stored' in written) return { kind: 'stored', status, stored: written.stored, served, representation };
  const object = (subresource === 'status' ? toServed : toResponse)(served, written.object);
  return { kind: 'object', status, object, served, representation };
}
