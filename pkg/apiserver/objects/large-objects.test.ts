import { at } from '../../api/behavior.ts';
import { objectLimits } from '../../api/object-size.ts';
import type { JsonObject } from '../../base/json.ts';
import { StorageError } from '../storage/storage.ts';
import { TestServer } from '../testdata/api-server.ts';
import { checkSize } from './check-size.ts';

test('an object that was stored beyond a limit can change, but not grow', () => {
  const of = (count: number): object => ({ items: new Array(count).fill(0) });
  const old = of(objectLimits.valuesMax + 5);
  expect(() => checkSize(old)).toThrow('fields and list items');
  expect(() => checkSize(old, old)).not.toThrow();
  expect(() => checkSize(of(objectLimits.valuesMax + 6), old)).toThrow('fields and list items');
});

test('an object that fits in storage only without its managedFields is stored without them', async () => {
  const small = (object: JsonObject): JsonObject => {
    if (at(object, 'data', 'large') !== undefined && at(object, 'metadata', 'managedFields') !== undefined)
      throw new StorageError('tooLarge', 'etcdserver: request is too large');
    return object;
  };
  const server = await new TestServer((memory) => {
    const [create, update] = [memory.create.bind(memory), memory.update.bind(memory)];
    memory.create = async (resource, key, object, options) => create(resource, key, small(object), options);
    memory.update = (resource, key, change, options) =>
      update(resource, key, async (current) => small(await change(current)), options);
    return memory;
  }).start();
  const maps = '/api/v1/namespaces/default/configmaps';
  const large = (name: string): object => ({
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name },
    data: { large: 'a' },
  });
  await server.send('POST', maps, { body: { metadata: { name: 'b' }, data: { a: 'a' } } });
  const responses = [
    await server.send('POST', maps, { body: large('a') }),
    await server.send('PUT', `${maps}/b`, { body: large('b') }),
    await server.send('PATCH', `${maps}/c?fieldManager=m`, {
      body: large('c'),
      headers: { 'content-type': 'application/apply-patch+yaml' },
    }),
  ];
  await server.end();
  expect(responses.map(({ status }) => status)).toEqual([201, 200, 413]);
});
