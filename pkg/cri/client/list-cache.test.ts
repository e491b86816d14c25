import protobuf from 'protobufjs/light.js';
import { criDescriptor } from '../../generated/grpc/cri.ts';
import { ListCache } from './list-cache.ts';

const root = protobuf.Root.fromJSON(criDescriptor as protobuf.INamespace);

/** A runtime's response, with its items and their labels in this order. */
function response(type: string, field: string, items: readonly (readonly [id: string, state: number])[]): Uint8Array {
  const found = root.lookupType(`runtime.v1.${type}`);
  return found
    .encode(
      found.fromObject({
        [field]: items.map(([id, state], index) => ({
          id,
          state,
          labels: Object.fromEntries(
            index % 2 === 0
              ? [
                  ['a', 'b'],
                  ['c', 'd'],
                ]
              : [
                  ['c', 'd'],
                  ['a', 'b'],
                ],
          ),
        })),
      }),
    )
    .finish();
}

test.each([
  ['ListContainersResponse', 'containers', 6],
  ['ListPodSandboxResponse', 'items', 3],
])('%s is decoded only when something has changed', (type, field, stateField) => {
  const list = new ListCache<number>(stateField);
  let decoded = 0;
  const read = (...items: readonly (readonly [string, number])[]): number =>
    list.read(response(type, field, items), () => ++decoded);
  expect(read(['x', 1], ['y', 1])).toBe(1);
  expect(read(['y', 1], ['x', 1])).toBe(1);
  expect(read(['y', 1], ['x', 0])).toBe(2);
  expect(read(['y', 1])).toBe(3);
  expect(read(['y', 1], ['z', 0])).toBe(4);
  expect(read()).toBe(5);
});
