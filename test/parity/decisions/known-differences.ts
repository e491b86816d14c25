import type { Recording } from './comparison.ts';
import { apiDifferences } from './known-differences/api.ts';
import { controllerDifferences } from './known-differences/controllers.ts';
import { endpointSliceDifferences } from './known-differences/endpoint-slices.ts';
import { quantityDifferences } from './known-differences/quantities.ts';

/** An intentional difference from upstream. */
export interface KnownDifference {
  readonly fn: string;
  readonly part: string;
  readonly reason: string;
  /** Selects the affected recordings. The default is all of them. */
  readonly when?: (recording: Recording) => boolean;
}

export const knownDifferences: readonly KnownDifference[] = [
  ...apiDifferences,
  ...controllerDifferences,
  ...endpointSliceDifferences,
  ...quantityDifferences,
  {
    fn: 'cel.rule',
    part: 'cost',
    reason: 'upstream iterates over maps in random order, and stops as soon as the result is known',
    when: ({ in: input }) => /\.m\.(?:all|exists)\(/.test((input as { readonly rule: string }).rule),
  },
];
