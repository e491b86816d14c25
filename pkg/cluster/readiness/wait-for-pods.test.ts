import { VirtualClock } from '../../base/clock.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { type PodWait, waitForPods, WorkloadsNotReadyError } from './wait-for-pods.ts';

type State = Pick<Pod['status'], 'conditions'> & { readonly lastState?: object };

const pod = ({ lastState, conditions = [], ...state }: State): Pod => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { namespace: 'n', name: 'p', creationTimestamp: '1970-01-01T00:00:00Z' },
  spec: { restartPolicy: 'Always', nodeName: 'w1', containers: [] },
  status: {
    phase: 'Running',
    conditions,
    containerStatuses: [{ name: 'c', image: '', imageID: '', ready: false, restartCount: 0, state, lastState }],
  },
});
const runningSince = (second: number): object => ({ running: { startedAt: `1970-01-01T00:00:0${second}Z` } });
const unreadySince = (second: number): State => ({
  ...runningSince(3),
  conditions: [{ type: 'Ready', status: 'False', lastTransitionTime: `1970-01-01T00:00:0${second}Z` }],
});
const boots = new Map([['w1', 2500]]);
const stopped = { terminated: { exitCode: 255, reason: 'Unknown' } };

test.each([
  ['until those that were stopped run again', [[stopped, stopped], [stopped, { running: {} }], [{ running: {} }]], 0.6],
  ['until each kubelet has reported its new containers', [[runningSince(1)], [runningSince(2)]], 0.3],
  [
    'until recreated containers run',
    [[{ waiting: { reason: 'ContainerCreating' }, lastState: stopped }], [{ running: {} }]],
    0.3,
  ],
  ['until those that were ready are ready again', [[unreadySince(4)], [unreadySince(4)], [runningSince(3)]], 0.6],
  [
    'until pods of a saved cluster, whose containers are new, run',
    [[{ ...unreadySince(4), phase: 'Pending', waiting: { reason: 'ContainerCreating' } }], [runningSince(4)]],
    0.3,
  ],
  ['not for pods that were not ready before either', [[unreadySince(1)]], 0],
  ['not for pods that wait for other reasons', [[{ waiting: { reason: 'CrashLoopBackOff' } }]], 0],
  ['and fails if a container does not restart', [[stopped]], 120.3],
  ['and fails sooner if a pod runs but is not ready', [[unreadySince(4)]], 30.3],
])('after a boot "up" waits for pods: %s', async (_, states, seconds) => {
  const clock = new VirtualClock();
  let requested = 0;
  const pods = (): Promise<readonly Pod[]> =>
    Promise.resolve((states[Math.min(requested++, states.length - 1)] ?? []).map((state) => pod(state)));
  let isOver = false;
  const ended = waitForPods({ listPods: pods, clock, detail: () => undefined, boots })
    .then(
      () => false,
      (err: unknown) => err instanceof WorkloadsNotReadyError,
    )
    .finally(() => (isOver = true));
  for (let i = 0; i < 1400 && !isOver; i++) {
    await new Promise(setImmediate);
    if (!isOver) clock.advance(100);
  }
  expect(await ended).toBe(seconds > 30);
  expect(Math.abs(clock.monotonicMs() / 1000 - seconds)).toBeLessThan(0.31);
});

/** Runs the wait to its end against these responses, of which the last repeats. Returns its error, if any. */
async function outcome(responses: (readonly Pod[] | undefined)[], changes: Partial<PodWait> = {}): Promise<unknown> {
  const clock = new VirtualClock();
  const listPods = async () => (responses.length > 1 ? responses.shift() : responses[0]);
  const result = waitForPods({ listPods, clock, detail: () => undefined, boots, ...changes }).catch(
    (err: unknown) => err,
  );
  for (let step = 0; step < 500; step++) await clock.advanceAsync(300);
  return result;
}

const broken = pod({ ...unreadySince(4), waiting: { reason: 'ImagePullBackOff' } } as State);

test('a failed list is not an empty one, and the error names the pods that do not recover', async () => {
  expect(await outcome([undefined, [broken]])).toMatchObject({
    message: expect.stringContaining('pod n/p (ImagePullBackOff)') as string,
    fix: expect.stringContaining('still running') as string,
  });
  expect(await outcome([undefined])).toMatchObject({ code: 'timeout', message: 'timed out listing pods' });
});

test('a pod that was crash looping before the boot is ignored, although its Ready condition changes again', async () => {
  expect(await outcome([[broken]], { initialPods: [pod(unreadySince(1))] })).toBeUndefined();
});

test('a pod that only the node controller marked as not ready must recover', async () => {
  const conditions = [...(unreadySince(1).conditions ?? []), { type: 'ContainersReady', status: 'True' }];
  expect(await outcome([[broken]], { initialPods: [pod({ conditions })] })).toBeInstanceOf(WorkloadsNotReadyError);
});

test('new pods, and pods on nodes that did not boot, do not fail the start', async () => {
  const created = { ...broken, metadata: { name: 'new', creationTimestamp: '1970-01-01T00:00:03Z' } };
  expect(await outcome([[created]])).toBeUndefined();
  expect(await outcome([[pod(stopped as State)]], { boots: new Map([['w2', 2500]]) })).toBeUndefined();
});

describe('a system pod', () => {
  const system = (state: object, priorityClassName = 'system-node-critical'): Pod => {
    const { spec, ...others } = pod(state as State);
    return {
      ...others,
      metadata: { namespace: 'kube-system', name: 'kube-proxy' },
      spec: { ...spec, priorityClassName },
    };
  };
  const crashing = { waiting: { reason: 'CrashLoopBackOff' } };
  const message = 'system pods are failing: pod kube-system/kube-proxy (CrashLoopBackOff)';

  test('that crashes fails the start, also if no node has booted or it crashed before', async () => {
    expect(await outcome([[system(crashing)]], { boots: new Map() })).toMatchObject({ message });
    expect(await outcome([[system({ ...unreadySince(1), ...crashing })]])).toMatchObject({ message });
  });

  test('has not recovered if it runs for a moment', async () => {
    const responses = [crashing, runningSince(3), runningSince(3), crashing].map((state) => [system(state)]);
    expect(await outcome(responses, { boots: new Map() })).toMatchObject({ message });
  });

  test('may recover, and other pods of its namespace may keep crashing', async () => {
    const other = { ...system(crashing, ''), metadata: { namespace: 'kube-system', name: 'other' } };
    const responses = [crashing, runningSince(3)].map((state) => [system(state), other]);
    expect(await outcome(responses, { boots: new Map() })).toBeUndefined();
  });
});
