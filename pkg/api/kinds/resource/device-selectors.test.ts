import { defaultFeatures } from '../../testing/default-features.ts';
import { selectorErrors } from './device-selectors.ts';

const errors = (expression: string): readonly string[] =>
  selectorErrors([{ cel: { expression } }], 'spec.selectors', defaultFeatures).map(
    ({ field, message }) => `${field.replace('spec.selectors[0].cel.', '')}: ${message}`,
  );

test('a device expression must return a bool, or a dynamic value', () => {
  for (const good of [
    'device.driver == "gpu.example"',
    'device.attributes["gpu.example"].model',
    'device.capacity["gpu.example"].memory.compareTo(quantity("1Gi")) >= 0',
    'cel.bind(d, device.driver, d == "x" && d != "y")',
  ])
    expect(errors(good)).toEqual([]);
  expect(errors('1 + 1')).toEqual([
    'expression: Invalid value: "1 + 1": must evaluate to bool or the unknown type, not int',
  ]);
  expect(errors('device.nope')[0]).toContain("compilation failed: ERROR: <input>:1:7: undefined field 'nope'");
  expect(errors('device.attributes[true].on')[0]).toContain(
    "found no matching overload for '_[_]' applied to '(map(string, map(string, any)), bool)'",
  );
});

test('expressions that are too long, too many or too costly are rejected', () => {
  expect(errors('x'.repeat(10 * 1024 + 1))).toEqual(['expression: Too long: may not be more than 10240 bytes']);
  const list = '[1, 2, 3, 4, 5, 6, 7, 8, 9, 10]';
  expect(errors([...'abcdefgh'].reduce((inner, name) => `${list}.all(${name}, ${inner})`, 'true'))).toEqual([
    'expression: Forbidden: too complex, exceeds cost limit',
  ]);
  expect(
    selectorErrors(
      Array.from({ length: 33 }, () => ({ cel: { expression: 'true' } })),
      's',
      defaultFeatures,
    )[0]?.message,
  ).toBe('Too many: 33: must have at most 32 items');
});
