import { nodeChanges } from './node-changes.ts';

test("other components' conditions cause no events, whatever their type", () => {
  const conditions = ['constructor', 'KernelDeadlock', 'DiskPressure'].map((type) => ({ type, status: 'True' }));
  expect(nodeChanges(undefined, { conditions })).toEqual(['NodeHasDiskPressure']);
});
