import { defaultFeatures } from '../../api/testing/default-features.ts';
import { storedAt } from '../contracts/stored-resources.ts';
import { testDeps } from '../authentication/testdata/deps.ts';
import { ObjectMirror } from '../storage/object-mirror.ts';
import { StorageError, type Storage } from '../storage/storage.ts';
import { buildBootstrap } from './bootstrap.ts';

/** Wraps storage so that every call fails until `isThere` returns true. */
function late(storage: Storage, isThere: () => boolean): Storage {
  return new Proxy(storage, {
    get: (target, name) => {
      const method = Reflect.get(target, name, target) as unknown;
      if (typeof method !== 'function') return method;
      return (...args: unknown[]): unknown => {
        if (isThere()) return Reflect.apply(method, target, args) as unknown;
        throw new StorageError('unavailable', 'connection refused');
      };
    },
  });
}

test('storage that becomes available after a minute is used within a second', async () => {
  const { clock, storage, ...deps } = testDeps();
  const startMs = clock.nowMs();
  const lateDeps = { ...deps, clock, storage: late(storage, () => clock.nowMs() - startMs >= 60_000) };
  const stop = new AbortController();
  const requestHeader = {
    ca: '',
    allowedNames: [],
    usernameHeaders: [],
    groupHeaders: [],
    uidHeaders: [],
    extraHeaderPrefixes: [],
  };
  const place = { advertiseAddress: '192.0.2.10', port: 6443, serviceRanges: ['10.96.0.0/16'], hostname: 'm' };
  const enabledVersions = new Set<string>();
  const features = defaultFeatures;
  const bootstrap = buildBootstrap({ ...place, features, enabledVersions, clientCa: '', requestHeader }, lateDeps);
  const mirror = new ObjectMirror(lateDeps.storage, storedAt('', 'namespaces'), () => undefined, lateDeps);
  let done = false;
  void bootstrap.waitUntilDone().then(() => {
    done = true;
  });
  const running = [mirror, ...bootstrap.services.slice(0, 1)].map((service) => service.run(stop.signal));
  await clock.advanceAsync(59_999);
  expect([done, mirror.synced]).toEqual([false, false]);
  await clock.advanceAsync(1001);
  expect([done, mirror.synced]).toEqual([true, true]);
  stop.abort(new Error('test over'));
  await clock.advanceAsync(1000);
  await Promise.all(running);
});
