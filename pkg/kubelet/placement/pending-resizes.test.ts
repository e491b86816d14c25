import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { PodEvents } from '../contracts/events.ts';
import { PodAllocations } from './pod-allocations.ts';

function podWith(cpu: string, generation: number): Pod {
  const containers = [{ name: 'c', resources: { requests: { cpu }, limits: { cpu } } }];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'a', uid: 'a', generation },
    spec: { containers },
    status: {},
  };
}

test('a pending resize follows the generation, keeps its time, and ends when it is withdrawn', async () => {
  const clock = new VirtualClock();
  const events = new PodEvents(clock);
  const reported = jest.spyOn(events, 'pod');
  const directory = temporaryDirectory('resizes-');
  const allocatable = { cpu: '1', memory: '1Gi' };
  const allocations = new PodAllocations({ podDir: () => directory, clock, events, logger: silentLogger, allocatable });
  allocations.grant(podWith('100m', 1), { uid: 'a', name: 'a', namespace: '', sandboxes: [], containers: [] });
  expect(allocations.decideResizes([podWith('2', 2)])).toEqual(['a']);
  expect(allocations.decideResizes([podWith('2', 2)])).toEqual([]);
  const lastTransitionTime = allocations.conditions('a')[0]?.lastTransitionTime;

  await clock.advanceAsync(60_000);
  expect(allocations.decideResizes([podWith('2', 3)])).toEqual(['a']);
  expect(allocations.conditions('a')).toMatchObject([
    { type: 'PodResizePending', observedGeneration: 3, lastTransitionTime },
  ]);
  expect(reported).toHaveBeenCalledTimes(2);

  expect(allocations.decideResizes([podWith('100m', 4)])).toEqual(['a']);
  expect(allocations.conditions('a')).toEqual([]);
});
