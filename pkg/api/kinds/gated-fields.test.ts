/** Fields of features that are off by default: dropped from new objects, kept in objects that already use them. */
import type { JsonObject } from '../../base/json.ts';
import { featuresOfVersion } from '../features/features-of-version.ts';
import { behaviorOf } from './behaviors.ts';
import { gatedFieldDropper } from './gated-fields.ts';

const withoutDisabled = (kind: string, object: JsonObject, old?: JsonObject): JsonObject =>
  gatedFieldDropper(kind, featuresOfVersion('1.36'))(object, old);
const slice = (device: JsonObject): JsonObject => ({ spec: { devices: [{ name: 'a' }, { name: 'b', ...device }] } });

test.each([
  [
    'Lease',
    { spec: { strategy: 'OldestEmulationVersion', preferredHolder: 'x', holderIdentity: 'x' } },
    { spec: { holderIdentity: 'x' } },
  ],
  [
    'ResourceSlice',
    slice({ attributes: { x: { ints: [1] }, y: { int: 1 } }, nodeAllocatableResourceMappings: { cpu: {} } }),
    slice({ attributes: { x: {}, y: { int: 1 } } }),
  ],
] as const)('%s', (kind, given, kept) => {
  expect(withoutDisabled(kind, given)).toEqual(kept);
  expect(withoutDisabled(kind, kept)).toBe(kept);
  expect(withoutDisabled(kind, given, kept)).toEqual(kept);
  expect(withoutDisabled(kind, given, given)).toEqual(given);
});

test('each feature is kept on its own', () => {
  const given = slice({ attributes: { x: { ints: [1] } }, nodeAllocatableResourceMappings: { cpu: {} } });
  expect(withoutDisabled('ResourceSlice', given, slice({ attributes: { z: { bools: [true] } } }))).toEqual(
    slice({ attributes: { x: { ints: [1] } } }),
  );
});

test('an attribute is empty without its disabled list of values', () => {
  const rules = behaviorOf('resource.k8s.io', 'v1', 'ResourceSlice', featuresOfVersion('1.36'));
  const spec = {
    driver: 'd.example.com',
    nodeName: 'n',
    pool: { name: 'p', generation: 1, resourceSliceCount: 1 },
    devices: [{ name: 'a', attributes: { x: { strings: ['s'] } } }],
  };
  expect(rules?.validate?.(rules.prepareForCreate?.({ metadata: { name: 's' }, spec }) ?? {})).toEqual([
    {
      reason: 'FieldValueInvalid',
      field: 'spec.devices[0].attributes[x]',
      message: 'Invalid value: "": exactly one value must be specified',
    },
  ]);
});
