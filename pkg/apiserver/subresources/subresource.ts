import type { ApiResponse } from '../responses/exchange.ts';
import type { Target } from '../objects/target.ts';

type Verb = (target: Target) => Promise<ApiResponse>;

/** The verbs of a subresource. A missing verb gets 405. */
export interface Subresource {
  readonly get?: Verb;
  readonly list?: Verb;
  readonly create?: Verb;
  readonly update?: Verb;
  readonly patch?: Verb;
}
