import type { KnownDifference } from '../known-difference.ts';
import { apiDifferences } from './known-differences/api.ts';
import { autoscalerDifferences } from './known-differences/autoscaler.ts';
import { controllerDifferences } from './known-differences/controllers.ts';
import { endpointSliceDifferences } from './known-differences/endpoint-slices.ts';
import { type DifferingPart, inPart } from './known-differences/in-part.ts';
import { quantityDifferences } from './known-differences/quantities.ts';

export const knownDifferences: readonly KnownDifference<DifferingPart>[] = [
  ...apiDifferences,
  ...autoscalerDifferences,
  ...controllerDifferences,
  ...endpointSliceDifferences,
  ...quantityDifferences,
  {
    reason: 'upstream iterates over maps in random order, and stops as soon as the result is known',
    applies: inPart('cel.rule', 'cost', (upstream, ours, recording) => {
      const { rule, self } = recording.in as { readonly rule: string; readonly self: { readonly m?: object } };
      // Each side visits at least one entry, and at most all of them.
      const ratio = Math.max(Number(upstream) / Number(ours), Number(ours) / Number(upstream));
      return /\.m\.(?:all|exists)\(/.test(rule) && ratio <= Object.keys(self.m ?? {}).length;
    }),
  },
];
