import { inPart } from './in-part.ts';

export const quantityDifferences = ['text', 'asWritten'].map((part) => ({
  reason: 'upstream loses the suffix of thousands of E: 1000E becomes 1',
  applies: inPart('quantity.parse', part, (upstream, ours) => upstream === /^(-?\d+?)(000)+E$/.exec(String(ours))?.[1]),
}));
