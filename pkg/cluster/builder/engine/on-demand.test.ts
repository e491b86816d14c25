import { setImmediate } from 'node:timers/promises';
import { VirtualClock } from '../../../base/clock.ts';
import { OnDemand, type Stoppable } from './on-demand.ts';

const idleMs = 1000;
let clock: VirtualClock;
let events: string[];
let isUsable: boolean;
let start: jest.Mock<Promise<Stoppable>>;
let resource: OnDemand<Stoppable>;

const useOnce = (): Promise<void> => resource.use(() => Promise.resolve());

async function advance(ms: number): Promise<void> {
  clock.advance(ms);
  await setImmediate();
}

beforeEach(() => {
  clock = new VirtualClock();
  events = [];
  isUsable = true;
  start = jest.fn(async () => {
    events.push('start');
    return { isUsable: () => isUsable, stop: async () => void events.push('stop') };
  });
  resource = new OnDemand({ start, clock, idleMs, onIdle: () => events.push('idle') });
});

test('it starts once for concurrent users, stops when it is idle, and starts again', async () => {
  expect(events).toEqual([]);
  await Promise.all([useOnce(), useOnce()]);
  await advance(idleMs - 1);
  expect(events).toEqual(['start']);
  await advance(1);
  await useOnce();
  expect(events).toEqual(['start', 'stop', 'idle', 'start']);
});

test('it does not stop during a long use', async () => {
  await resource.use(async () => {
    await useOnce();
    await advance(10 * idleMs);
    expect(await resource.stopUnlessUsed()).toBe(false);
  });
  expect(events).toEqual(['start']);
});

test('a user that arrives during a stop gets a new resource', async () => {
  await useOnce();
  await Promise.all([resource.stopUnlessUsed(), useOnce()]);
  expect(events).toEqual(['start', 'stop', 'start']);
});

test('a resource that has failed is replaced', async () => {
  await useOnce();
  isUsable = false;
  await useOnce();
  expect(events).toEqual(['start', 'stop', 'start']);
});

test('a failed start is tried again for the next user', async () => {
  start.mockRejectedValueOnce(new Error('no memory'));
  await expect(useOnce()).rejects.toThrow('no memory');
  await useOnce();
  expect(events).toEqual(['start']);
});
