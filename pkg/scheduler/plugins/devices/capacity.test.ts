import type { CapacityRequestPolicy } from '../../../generated/types/resource-v1.ts';
import { capacityQuantities, consumption } from './capacity.ts';

const range: CapacityRequestPolicy = { default: '1Gi', validRange: { min: '1Gi', step: '2Gi', max: '7Gi' } };
const values: CapacityRequestPolicy = { default: '1', validValues: ['1', '4'] };

const taken = (value: string, policy: CapacityRequestPolicy | undefined, request?: string): string | undefined => {
  const capacity = { memory: { value, ...(policy === undefined ? {} : { requestPolicy: policy }) } };
  const amounts = consumption(capacity, request === undefined ? {} : { memory: request });
  return amounts === undefined ? undefined : capacityQuantities(amounts)['memory'];
};

test.each([
  ['all without a policy', '40Gi', undefined, undefined, '40Gi'],
  ['what is requested', '40Gi', undefined, '3Gi', '3Gi'],
  ['no more than there is', '40Gi', undefined, '41Gi', undefined],
  ['the default', '40Gi', range, undefined, '1Gi'],
  ['at least the smallest amount', '40Gi', range, '100Mi', '1Gi'],
  ['whole steps from the smallest amount', '40Gi', range, '3073Mi', '5Gi'],
  ['a step exactly', '40Gi', range, '3Gi', '3Gi'],
  ['no more than the largest amount', '40Gi', range, '7169Mi', undefined],
  ['the next valid value', '10', values, '1500m', '4'],
  ['no more than the largest value', '10', values, '5', undefined],
])('a share has %s', (_, value, policy, request, expected) => {
  expect(taken(value, policy, request)).toBe(expected);
});

test('a device without the requested capacity does not match', () => {
  expect(consumption({ memory: { value: '1Gi' } }, { cores: '1' })).toBeUndefined();
  expect(consumption(undefined, { cores: '1' })).toBeUndefined();
  expect(consumption(undefined, undefined)?.size).toBe(0);
});
