import { backoffMs } from '../../../base/backoff.ts';
import { FaultyRun } from '../../../base/testing/faulty-run.ts';
import type { Trial } from './component-idempotence.ts';
import type { Traffic } from './component-transport.ts';
import { runTrial, scenesOf } from './conflicts.ts';
import { type Component, MemoryCluster } from './memory-cluster.ts';
import type { Step } from './steps.ts';

const hourSeconds = 3600;
const objectsPerTrialMax = 4;
/** The component's first lists, and the work before an object gets stuck. */
const startRequestsMax = 40;
/** Changes of the object's neighbours cause a few attempts besides those of the back-off. */
const extraAttemptsMax = 8;
/** An attempt can run discovery, and read and write other objects, before it reaches the request that fails. */
const requestsPerAttemptMax = 10;

/** Returns how often upstream tries in an hour, if its delay doubles from `baseMs` up to `maxMs`. */
export function attemptsWithBackoff(baseMs: number, maxMs: number): number {
  let attempts = 1;
  for (let elapsedMs = baseMs; elapsedMs <= hourSeconds * 1000;) {
    attempts++;
    elapsedMs += backoffMs({ baseMs, factor: 2, maxMs, jitter: 0 }, attempts);
  }
  return attempts;
}

export function attemptsEvery(periodSeconds: number): number {
  return Math.ceil(hourSeconds / periodSeconds);
}

/** An error state that only a user or another component can end. */
export interface StuckState {
  readonly start: Step;
  /** Matches the JSON of the objects and events after the hour. It proves that the state was reached and held. */
  readonly shows: RegExp;
  /** The requests that upstream sends in an hour, without watches and events. */
  readonly requestsMax: number;
  readonly others?: Step;
}

type Requests = Traffic['requests'];

interface Cost {
  /** Without watches and events. */
  readonly requests: Requests;
  readonly eventWrites: number;
}

async function costOf(cluster: MemoryCluster, component: Component, trial: Trial, refusedCall?: string): Promise<Cost> {
  const { seconds = 0, others = () => undefined } = trial;
  // A long trial waits for a time of day, and its hour starts then.
  const totalSeconds = seconds < hourSeconds ? hourSeconds : seconds + hourSeconds;
  await cluster.run({ component, seconds: totalSeconds, others, refusedCall }, new FaultyRun('no files'));
  const all = cluster.traffic.requests.filter(({ call }) => !call.startsWith('watch '));
  const requests = all.filter(({ call }) => !/^(create|patch) events$/.test(call));
  return { requests, eventWrites: all.length - requests.length };
}

/** Tests that an hour in this state causes no more requests than upstream sends, and few events. */
export function testStuckState(
  name: string,
  component: Component,
  state: StuckState,
  trial: Partial<Trial> = {},
): void {
  test(`${name} is cheap for an hour`, async () => {
    const cluster = new MemoryCluster(trial.customKinds);
    state.start(cluster);
    const { requests, eventWrites } = await costOf(cluster, component, state);
    const objects = cluster.server.store.collections.flatMap((collection) => [...collection.objects.values()]);
    expect(JSON.stringify(objects)).toMatch(state.shows);
    expect(requests.length).toBeLessThanOrEqual(startRequestsMax + state.requestsMax);
    // Upstream writes a burst of 25 events about an object, and then one in five minutes.
    expect(eventWrites).toBeLessThanOrEqual(25 + attemptsEvery(300) + extraAttemptsMax);
  });
}

/**
 * Makes each kind of request in a trial fail for an hour, with a new message each time. The component may repeat it
 * only as often as upstream does, so its own report of the failure must not restart the work.
 */
export function testRefusals(name: string, component: Component, trial: Trial, attemptsPerHour: number): void {
  test(`${name} backs off while a request keeps failing`, async () => {
    const tested = new Set<string>();
    const excesses: string[] = [];
    for (const prepared of (await scenesOf(component, trial)).values()) {
      const calls = (await callsOf(prepared.copy(), component, trial)).filter((call) => !tested.has(call));
      if (calls.length === 0) continue;
      const usual = await costOf(prepared.copy(), component, trial);
      for (const call of calls) {
        tested.add(call);
        const cost = await costOf(prepared.copy(), component, trial, call);
        excesses.push(...excessesOf(call, cost, usual, attemptsPerHour + extraAttemptsMax));
      }
    }
    expect(excesses).toEqual([]);
  });
}

/** Returns the kinds of requests in a trial. Those of informers and event recorders have their own tests. */
async function callsOf(cluster: MemoryCluster, component: Component, trial: Trial): Promise<readonly string[]> {
  await runTrial(cluster, component, trial);
  const { requests, watched } = cluster.traffic;
  const calls = new Set(requests.map(({ call }) => call));
  for (const plural of watched) {
    calls.delete(`list ${plural}`);
    calls.delete(`watch ${plural}`);
  }
  return [...calls].filter((call) => !call.endsWith(' events'));
}

function excessesOf(refusedCall: string, cost: Cost, usual: Cost, attemptsMax: number): readonly string[] {
  const refused = cost.requests.filter(({ call }) => call === refusedCall);
  const excesses: string[] = [];
  const check = (what: string, count: number, limit: number): void => {
    if (count > limit) excesses.push(`${refusedCall}: ${count} ${what}, but the limit is ${limit}`);
  };
  for (const [pathname, attempts] of Map.groupBy(refused, (request) => request.pathname)) {
    const usualCount = usual.requests.filter((each) => each.call === refusedCall && each.pathname === pathname).length;
    // A few objects can each need the same request. A request that is usually frequent is periodic.
    const isShared = /^(create|get) /.test(refusedCall) && usualCount <= objectsPerTrialMax;
    const objects = isShared ? Math.max(1, usualCount) : 1;
    check(`requests to ${pathname}`, attempts.length, Math.max(usualCount, objects * attemptsMax));
  }
  check('requests', cost.requests.length, usual.requests.length + refused.length * requestsPerAttemptMax);
  check('event writes', cost.eventWrites, usual.eventWrites + 2 * refused.length);
  return excesses;
}
