import type { Device } from '../../generated/types/resource-v1.ts';
import { selectsDevice } from './device-selection.ts';

const device: Device = {
  name: 'gpu-0',
  attributes: {
    model: { string: 'A100' },
    index: { int: 3 },
    'driver.other.com/version': { version: '1.10.0' },
    shared: { bool: false },
    lanes: { ints: [1, 2] },
  },
  capacity: { memory: { value: '40Gi' } },
};

const selects = (expression: string): boolean => selectsDevice([{ cel: { expression } }], device, 'gpu.com');

test.each([
  ['device.driver == "gpu.com"', true],
  ['device.attributes["gpu.com"].lanes.includes(2)', true],
  ['device.attributes["gpu.com"].lanes.includes(3)', false],
  ['cidr("192.0.2.0/24").isMask()', true],
  ['cidr("192.0.2.1/24").isMask()', false],
  ['device.attributes["gpu.com"].model == "A100"', true],
  ['device.attributes["gpu.com"].index > 3', false],
  ['device.attributes["driver.other.com"].version.isGreaterThan(semver("1.9.0"))', true],
  ['device.capacity["gpu.com"].memory.compareTo(quantity("32Gi")) >= 0', true],
  ['device.attributes["gpu.com"].shared || device.allowMultipleAllocations', false],
  ['"cuda" in device.attributes["nobody.com"]', false],
  ['"nobody.com" in device.attributes', false],
  ['device.attributes["nobody.com"].?cuda.orValue("none") == "none"', true],
])('%s: %s', (expression, expected) => {
  expect(selects(expression)).toBe(expected);
});

test('an absent attribute is an error, unless the expression tests for it first', () => {
  expect(() => selects('device.attributes["gpu.com"].cuda == "12"')).toThrow('no such key: cuda');
  expect(selects('has(device.attributes["gpu.com"].cuda) && device.attributes["gpu.com"].cuda == "12"')).toBe(false);
});

test('no selectors match every device, and several selectors must all match', () => {
  expect(selectsDevice(undefined, device, 'gpu.com')).toBe(true);
  const both = ['true', 'device.driver == "x"'].map((expression) => ({ cel: { expression } }));
  expect(selectsDevice(both, device, 'gpu.com')).toBe(false);
});
