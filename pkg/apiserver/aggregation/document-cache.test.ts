import { VirtualClock } from '../../base/clock.ts';
import type { JsonObject } from '../../base/json.ts';
import { silentLogger } from '../../base/log.ts';
import { registrationOf } from './api-service.ts';
import { DocumentCache } from './document-cache.ts';

test('a document is fetched again after a failure and after a minute, and the last one is served meanwhile', async () => {
  const registration = registrationOf({ metadata: { name: 'v1.a' } });
  const responses: (JsonObject | undefined)[] = [undefined, { version: 1 }, undefined, { version: 2 }];
  const fetchShared = (): Promise<JsonObject> => {
    const response = responses.shift();
    return response === undefined ? Promise.reject(new Error('no answer')) : Promise.resolve(response);
  };
  const clock = new VirtualClock();
  const cache = new DocumentCache(
    { revision: 1, fetchShared, remote: () => registration },
    { clock, logger: silentLogger },
  );
  const after = async (ms: number): Promise<unknown> => {
    clock.advance(ms);
    await cache.get(registration, '/openapi/v3');
    await clock.advanceAsync(0);
    return cache.get(registration, '/openapi/v3');
  };
  expect(await after(0)).toBeUndefined();
  expect(await after(1000)).toEqual({ version: 1 });
  expect(await after(59_000)).toEqual({ version: 1 });
  expect(responses).toHaveLength(2);
  expect(await after(1000)).toEqual({ version: 1 });
  expect(await after(1000)).toEqual({ version: 2 });
});
