import { at } from '../../behavior.ts';
import { defaultFeatures } from '../../testing/default-features.ts';
import { daemonSet } from './daemon-set.ts';

const note = 'deprecated.daemonset.template.generation';
const made = (value?: string, image = 'a') => ({
  metadata: { name: 'd', ...(value === undefined ? {} : { annotations: { [note]: value } }) },
  spec: { template: { spec: { containers: [{ name: 'c', image }] } } },
});

test.each([
  [undefined, '1'],
  ['0', '1'],
  ['7', '7'],
  ['seven', '1'],
])('the template generation annotation %p: %p', (given, expected) => {
  expect(at(daemonSet(defaultFeatures).prepareForCreate?.(made(given)), 'metadata', 'annotations', note)).toBe(
    expected,
  );
});

test.each([
  ['7', 'a', '7'],
  ['7', 'b', '8'],
  ['NaN', 'a', '1'],
  ['NaN', 'b', '2'],
])('generation %p with image %s becomes %p', (before, image, expected) => {
  const changed = daemonSet(defaultFeatures).prepareForUpdate?.(made('1', image), made(before));
  expect(at(changed, 'metadata', 'annotations', note)).toBe(expected);
});
