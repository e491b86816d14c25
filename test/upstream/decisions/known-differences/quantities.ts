import { parseQuantity } from '../../../../pkg/api/quantity.ts';
import type { Recording } from '../comparison.ts';
import { inPart } from './in-part.ts';

/** The first amount that upstream has no suffix for: 1000E. */
const beyondSuffixes = 10n ** 30n;

export const quantityDifferences = ['text', 'asWritten'].map((part) => ({
  reason: 'upstream loses the suffix of thousands of E: 1000E becomes 1',
  applies: inPart(
    'quantity.parse',
    part,
    ({ in: input }: Recording) => parseQuantity((input as { text: string }).text).nano % beyondSuffixes === 0n,
  ),
}));
