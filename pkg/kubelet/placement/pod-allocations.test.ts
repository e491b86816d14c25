import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { Pod, PodCondition } from '../../generated/types/core-v1.ts';
import { PodAllocations } from './pod-allocations.ts';
import type { PodRuntimeState } from '../pod/runtime-state.ts';
import { PodEvents } from '../contracts/events.ts';

let directory: string;
beforeEach(() => {
  directory = temporaryDirectory('allocations-');
});

function pod(uid: string, cpu: string, generation = 1, spec: Partial<Pod['spec']> = {}): Pod {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: uid, uid, generation },
    spec: { containers: [{ name: 'c', resources: { requests: { cpu }, limits: { cpu } } }], ...spec },
    status: {},
  };
}

const running = (uid: string): PodRuntimeState => ({
  uid,
  name: uid,
  namespace: '',
  sandboxes: [],
  containers: [{ id: uid, name: 'c', state: 'CONTAINER_RUNNING' } as never],
});

interface Node {
  readonly allocations: PodAllocations;
  readonly clock: VirtualClock;
  readonly events: string[];
}

/** A node with one CPU. */
function node(): Node {
  const clock = new VirtualClock();
  const reported = new PodEvents(clock);
  const events: string[] = [];
  reported.connect({
    record: ({ name }, { reason, message }) => {
      events.push(`${name} ${reason} ${message}`);
    },
  });
  return {
    clock,
    events,
    allocations: new PodAllocations({
      podDir: (uid) => path.join(directory, uid),
      clock,
      events: reported,
      logger: silentLogger,
      allocatable: { cpu: '1', memory: '1Gi' },
    }),
  };
}

const stopped = (uid: string): PodRuntimeState => ({ ...running(uid), containers: [] });
const cpuOf = ({ spec }: Pod): string | undefined =>
  spec.containers[0]?.resources?.requests?.['cpu'] as string | undefined;
const brief = (conditions: readonly PodCondition[]): readonly string[] =>
  conditions.map(({ type, reason = '', observedGeneration }) => `${type} ${reason} ${observedGeneration}`);

test('a possible resize is allocated, applied and reported; the record survives a restart', async () => {
  const { allocations, events } = node();
  allocations.grant(pod('a', '100m'), stopped('a'));
  await allocations.holdContainer('a', 'c', { requests: { cpu: '100m' }, limits: { cpu: '100m' } });
  const wanted = pod('a', '200m', 2);
  expect(cpuOf(allocations.granted(wanted))).toBe('100m');
  expect(allocations.decideResizes([wanted])).toEqual(['a']);
  expect(cpuOf(allocations.granted(wanted))).toBe('200m');
  allocations.observe(wanted, running('a'));
  expect(brief(allocations.conditions('a'))).toEqual(['PodResizeInProgress  2']);
  await allocations.save('a');

  const later = node();
  const conditions = allocations.conditions('a');
  const requested = { ...pod('a', '900m', 3), status: { conditions } };
  later.allocations.load(requested);
  expect(cpuOf(later.allocations.granted(requested))).toBe('200m');
  expect(later.allocations.held('a').containers['c']?.requests).toEqual({ cpu: '100m' });
  await later.allocations.holdContainer('a', 'c', { requests: { cpu: '200m' }, limits: { cpu: '200m' } });
  later.allocations.observe(requested, running('a'));
  expect(later.allocations.conditions('a')).toEqual([]);
  expect([...events, ...later.events]).toEqual([
    'a ResizeStarted Pod resize started: {"containers":[{"name":"c","resources":{"limits":{"cpu":"200m"},"requests":{"cpu":"200m"}}}],"generation":2}',
    'a ResizeCompleted Pod resize completed: {"containers":[{"name":"c","resources":{"limits":{"cpu":"200m"},"requests":{"cpu":"200m"}}}],"generation":2}',
  ]);
});

test('a resize is deferred or infeasible and reported once; reverting the spec ends both', () => {
  const { allocations, events } = node();
  for (const each of [pod('a', '500m'), pod('b', '400m')]) allocations.grant(each, stopped('a'));
  const [a, b] = [pod('a', '700m', 2), pod('b', '2', 2)];
  expect(allocations.decideResizes([a, b])).toEqual(['a', 'b']);
  expect(allocations.decideResizes([a, b])).toEqual([]);
  expect(allocations.conditions('a')[0]).toMatchObject({
    reason: 'Deferred',
    message: "Node didn't have enough resource: cpu, requested: 700, used: 400, capacity: 1000",
  });
  expect(allocations.conditions('b')[0]).toMatchObject({
    reason: 'Infeasible',
    message: "Node didn't have enough capacity: cpu, requested: 2000, capacity: 1000",
  });
  expect(events.map((line) => line.split(' ').slice(0, 2).join(' ')).sort()).toEqual([
    'a ResizeDeferred',
    'b ResizeInfeasible',
  ]);
  const back = pod('b', '400m', 3);
  expect(allocations.decideResizes([a, back])).toEqual(['b']);
  expect(allocations.conditions('b')).toEqual([]);
  expect(allocations.decideResizes([a])).toEqual(['a']);
  expect(cpuOf(allocations.granted(a))).toBe('700m');
});

test('resizes are ordered: decreases first, then by priority, then by waiting time', () => {
  const { allocations, clock } = node();
  for (const uid of ['first', 'second', 'urgent', 'giver']) allocations.grant(pod(uid, '250m'), stopped(uid));
  const [first, second] = [pod('first', '300m', 2), pod('second', '300m', 2)];
  const others = [pod('urgent', '250m'), pod('giver', '250m')];
  allocations.decideResizes([first, pod('second', '250m'), ...others]);
  clock.advance(5000);
  allocations.decideResizes([second, first, ...others]);
  const urgent = pod('urgent', '300m', 2, { priority: 1000 });
  const granted = (giver: string, generation: number): readonly string[] => {
    const all = [second, first, urgent, pod('giver', giver, generation)];
    allocations.decideResizes(all);
    return all
      .filter((each) => allocations.granted(each) === each && each.metadata.uid !== 'giver')
      .map(({ metadata }) => metadata.uid ?? '');
  };
  expect(granted('200m', 2)).toEqual(['urgent']);
  expect(granted('150m', 3)).toEqual(['first', 'urgent']);
  expect(granted('100m', 4)).toEqual(['second', 'first', 'urgent']);
});

test('the condition reports an error and the generation being applied until the resize completes', async () => {
  const { allocations, events } = node();
  allocations.grant(pod('a', '300m'), running('a'));
  expect(allocations.held('a').containers['c']).toEqual({ requests: { cpu: '300m' }, limits: { cpu: '300m' } });
  const wanted = pod('a', '200m', 2);
  allocations.decideResizes([wanted]);
  allocations.failed(pod('a', '200m', 5), 'in use');
  allocations.failed(pod('a', '200m', 5), 'in use');
  allocations.observe(wanted, running('a'));
  expect(brief(allocations.conditions('a'))).toEqual(['PodResizeInProgress Error 2']);
  expect(events.filter((line) => line.includes('ResizeError'))).toHaveLength(1);
  expect(events.at(-1)).toContain('"generation":2,"error":"in use"}');
});

test('a deferred resize keeps its place in the queue when the pod is edited', async () => {
  const { allocations, clock } = node();
  const other = pod('b', '400m');
  for (const each of [pod('a', '500m'), other]) allocations.grant(each, stopped('a'));
  allocations.decideResizes([pod('a', '700m', 2), other]);
  const since = allocations.conditions('a')[0]?.lastTransitionTime;
  await clock.advanceAsync(60_000);
  allocations.decideResizes([pod('a', '800m', 3), other]);
  expect(allocations.conditions('a')).toMatchObject([{ observedGeneration: 3, lastTransitionTime: since }]);
});

test('a resize that stays pending follows the generation, and is reported once for each', () => {
  const { allocations, events, clock } = node();
  allocations.grant(pod('a', '500m'), running('a'));
  for (const observedGeneration of [2, 3]) {
    const resized = [pod('a', '2', observedGeneration)];
    expect(allocations.decideResizes(resized)).toEqual(['a']);
    expect(allocations.decideResizes(resized)).toEqual([]);
    expect(allocations.conditions('a')).toMatchObject([
      { observedGeneration, lastTransitionTime: '1970-01-01T00:00:00Z' },
    ]);
    clock.advance(5000);
  }
  expect(events).toHaveLength(2);
});
