import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { ClientError } from '../../client/client-error.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { registerNode } from './node-registration.ts';

test('registers the node within half a second of the API server becoming available', async () => {
  const clock = new VirtualClock();
  const client = {
    create: (_: unknown, object: Node) =>
      clock.nowMs() < 60_000
        ? Promise.reject(new ClientError('unavailable', 'connection refused', { status: 0, reason: '' }))
        : Promise.resolve(object),
  } as unknown as ApiClient;
  const identity = { name: 'w1', hostname: 'w1', labels: {}, taints: [], providerId: '', register: true };
  let registered: Node | undefined;
  void registerNode(client, identity, () => ({}), {
    clock,
    logger: silentLogger,
    signal: new AbortController().signal,
  }).then((node) => {
    registered = node;
  });
  await clock.advanceAsync(59_999);
  expect(registered).toBeUndefined();
  await clock.advanceAsync(501);
  expect(registered?.metadata.name).toBe('w1');
});
