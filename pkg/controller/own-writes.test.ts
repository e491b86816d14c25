import { VirtualClock } from '../base/clock.ts';
import type { ApiObject } from '../client/resource.ts';
import { OwnWrites } from './own-writes.ts';

const at = (resourceVersion: string): ApiObject => ({ metadata: { resourceVersion } }) as ApiObject;

test.each([
  ['the version before', '99', false],
  ['the same version', '100', true],
  ['a later one', '1000', true],
  ['none', '', false],
])('an informer at %s', (_, resourceVersion, seen) => {
  const writes = new OwnWrites(new VirtualClock());
  const informer = { resourceVersion };
  writes.note('a', informer, at('100'));
  writes.note('a', informer, at('42'));
  expect([writes.areSeen('a'), writes.areSeen('b')]).toEqual([seen, true]);
});

test('unobserved writes expire, and non-numeric versions never block', () => {
  const clock = new VirtualClock();
  const writes = new OwnWrites(clock);
  writes.note('a', { resourceVersion: '1' }, at('2'));
  writes.note('b', { resourceVersion: 'x' }, at('y'));
  expect([writes.areSeen('a'), writes.areSeen('b')]).toEqual([false, true]);
  clock.advance(300_001);
  expect(writes.areSeen('a')).toBe(true);
});
