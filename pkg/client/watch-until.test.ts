import { VirtualDependencies } from '../base/testing/service-rig.ts';
import { configMaps } from './resources.ts';
import { FakeApiServer } from './testing/fake-api-server.ts';
import { MemoryTransport } from './testing/memory-transport.ts';
import { settled } from './testing/virtual-time.ts';
import { watchUntil } from './watch-until.ts';

const type = { apiVersion: 'v1', kind: 'ConfigMap' } as const;
const key = { namespace: 'default', name: 'settings' };

function startWatch(signal = new AbortController().signal) {
  const deps = new VirtualDependencies();
  const client = new MemoryTransport(new FakeApiServer(deps)).client(deps);
  const onMet = jest.fn();
  const done = watchUntil(client, configMaps, key, ({ data }) => data?.['state'] === 'ready', { ...deps, signal });
  return { client, onMet, done: done.then(onMet) };
}

test('resolves when the named object meets the condition, without any time passing', async () => {
  const { client, onMet, done } = startWatch();
  await client.create(configMaps, { ...type, metadata: { ...key, name: 'other' }, data: { state: 'ready' } });
  await client.create(configMaps, { ...type, metadata: key, data: { state: 'starting' } });
  await settled();
  expect(onMet).not.toHaveBeenCalled();
  await client.patch(configMaps, key, { type: 'merge', body: { data: { state: 'ready' } } });
  await done;
  expect(onMet).toHaveBeenCalledTimes(1);
});

test('rejects with the reason of the signal', async () => {
  const stopping = new AbortController();
  const { done } = startWatch(stopping.signal);
  stopping.abort(new Error('stopping'));
  await expect(done).rejects.toThrow('stopping');
});
