import { VirtualClock } from '../../base/clock.ts';
import { type PodRow, reportMissing, waitForPods } from './wait-for-pods.ts';
import { Progress } from '../progress.ts';

type State = Pick<NonNullable<PodRow['status']>, 'conditions'> & { readonly lastState?: object };

const pod = ({ lastState, conditions = [], ...state }: State): PodRow => ({
  metadata: { namespace: 'n', name: 'p' },
  spec: { restartPolicy: 'Always', nodeName: 'w1' },
  status: {
    phase: 'Running',
    conditions,
    containerStatuses: [{ state, ...(lastState !== undefined && { lastState }) }],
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
  ['until each kubelet has told of its new containers', [[runningSince(1)], [runningSince(2)]], 0.3],
  [
    'until containers that are made again run',
    [[{ waiting: { reason: 'ContainerCreating' }, lastState: stopped }], [{ running: {} }]],
    0.3,
  ],
  ['until those that were ready are so again', [[unreadySince(4)], [unreadySince(4)], [runningSince(3)]], 0.6],
  [
    'until pods of a saved cluster, whose containers are new, run',
    [[{ ...unreadySince(4), phase: 'Pending', waiting: { reason: 'ContainerCreating' } }], [runningSince(4)]],
    0.3,
  ],
  ['not for pods that were not ready before either', [[unreadySince(1)]], 0],
  ['not for pods that wait for other reasons', [[{ waiting: { reason: 'CrashLoopBackOff' } }]], 0],
  ['and gives up on what does not come', [[stopped]], 120.3],
  ['sooner on what is only not ready', [[unreadySince(4)]], 30.3],
])('after a boot "up" waits for pods: %s', async (_, states, seconds) => {
  const clock = new VirtualClock();
  let asked = 0;
  const pods = (): Promise<readonly PodRow[]> =>
    Promise.resolve((states[Math.min(asked++, states.length - 1)] ?? []).map((state) => pod(state)));
  let isOver = false;
  const ended = waitForPods(pods, clock, () => undefined, boots).then(() => {
    isOver = true;
  });
  for (let i = 0; i < 1400 && !isOver; i++) {
    await new Promise(setImmediate);
    if (!isOver) clock.advance(100);
  }
  await ended;
  expect(Math.abs(clock.monotonicMs() / 1000 - seconds)).toBeLessThan(0.31);
});

test('a list that fails is not an empty one, and pods that do not come back are named', async () => {
  const clock = new VirtualClock();
  const lines: string[] = [];
  const broken = pod({ ...unreadySince(4), waiting: { reason: 'ImagePullBackOff' } } as State);
  const answers = [undefined, [broken]];
  const pods = async (): Promise<readonly PodRow[] | undefined> => (answers.length > 1 ? answers.shift() : answers[0]);
  const progress = new Progress(
    (line) => lines.push(line),
    () => 0,
    false,
  );
  const reported = reportMissing(progress, 'pods run again', (detail) => waitForPods(pods, clock, detail, boots));
  const silent = waitForPods(
    async () => undefined,
    clock,
    () => undefined,
    boots,
  ).catch((err: unknown) => err);
  for (let second = 0; second < 500; second++) await clock.advanceAsync(300);
  await reported;
  expect(lines.join('')).toMatch(/!! pods run again.*\n.*not ready again: pod n\/p \(ImagePullBackOff\)/);
  expect(await silent).toMatchObject({ code: 'timeout' });
});
