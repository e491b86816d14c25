import { expect, test } from '@jest/globals';
import { conditionsOf } from './conditions.ts';

test('keeps conditions of other controllers and removes its own stale ones', () => {
  const condition = (type: string): Parameters<typeof conditionsOf>[1] => [
    { type, status: 'True', reason: 'Former', message: '', observedGeneration: 1, lastTransitionTime: 'then' },
  ];
  const previous = ['example.com/Billed', 'PartiallyInvalid', 'Accepted'].flatMap((type) => condition(type) ?? []);
  expect(conditionsOf([{ type: 'Accepted', status: true, reason: 'Accepted' }], previous, 2, 'now')).toEqual([
    { ...previous[2], reason: 'Accepted', observedGeneration: 2 },
    previous[0],
  ]);
});
