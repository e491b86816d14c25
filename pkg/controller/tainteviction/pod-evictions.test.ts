import { once } from 'node:events';
import { pods } from '../../client/resources.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { ControllerContext, ControllerFactory } from '../contracts.ts';
import { withRig } from '../testing/rig.ts';
import { PodEvictions } from './pod-evictions.ts';

test('a pod is evicted once, even if the informer is stale', async () => {
  let context: ControllerContext | undefined;
  const capture: ControllerFactory = (given) => {
    context = given;
    return { name: 'none', run: (signal) => once(signal, 'abort').then(() => undefined) };
  };
  await withRig([capture], async (rig) => {
    if (context === undefined) throw new Error('the controller was not made');
    const evictions = new PodEvictions(context, context.recorder('test'), {
      event: 'Eviction',
      marking: (key) => `marking ${key}`,
      cancelling: (key) => `cancelling ${key}`,
      condition: { reason: 'Taint', message: 'the node has a taint' },
    });
    const before = rig.server.seed(pods, {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'x', name: 'p' },
      spec: { containers: [], nodeName: 'n' },
      status: { phase: 'Running' },
    } as unknown as Pod);
    const { signal } = new AbortController();
    const results = [await evictions.evict(before, 0, signal), await evictions.evict(before, 0, signal)];
    expect(results).toEqual([{ evicted: true }, { evicted: false }]);
    await rig.until('the event', () => rig.events().length > 0);
    expect(rig.events()).toEqual(['Eviction: marking x/p']);
    expect(rig.server.requests.filter((each) => each.startsWith('DELETE'))).toHaveLength(1);
  });
});
