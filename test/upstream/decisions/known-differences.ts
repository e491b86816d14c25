import type { KnownDifference } from '../known-difference.ts';
import { apiDifferences } from './known-differences/api.ts';
import { controllerDifferences } from './known-differences/controllers.ts';
import { endpointSliceDifferences } from './known-differences/endpoint-slices.ts';
import { type DifferingPart, inPart } from './known-differences/in-part.ts';
import { quantityDifferences } from './known-differences/quantities.ts';

export const knownDifferences: readonly KnownDifference<DifferingPart>[] = [
  ...apiDifferences,
  ...controllerDifferences,
  ...endpointSliceDifferences,
  ...quantityDifferences,
  {
    reason: 'upstream iterates over maps in random order, and stops as soon as the result is known',
    applies: inPart('cel.rule', 'cost', ({ in: input }) =>
      /\.m\.(?:all|exists)\(/.test((input as { readonly rule: string }).rule),
    ),
  },
];
