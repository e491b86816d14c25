import { sleep } from '../../base/clock.ts';
import { VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { preStopAnnotation, stopSignalAnnotation } from '../contracts/labels.ts';
import type { RuntimeContainer } from '../pod/runtime-state.ts';
import { ContainerKiller } from './container-killer.ts';
import { ignoresStopSignal } from './ignores-stop-signal.ts';

const container = (annotations = {}): RuntimeContainer => stub({ id: 'c', state: 'CONTAINER_RUNNING', annotations });

test.each([
  ['SIGTERM', {}, 15],
  ['quit', {}, 3],
  ['2', {}, 2],
  ['RTMIN+3', {}, 37],
  ['SIGQUIT', { [stopSignalAnnotation]: 'SIGUSR1' }, 10],
  ['SIGUNKNOWN', {}, undefined],
  [undefined, {}, undefined],
])("the image's %s and the annotations %j select the signal %s", async (imageSignal, annotations, expected) => {
  // The digest in the container's status names no image any more, because its tag has moved.
  const cri = {
    containerPid: async () => 77,
    listContainers: async () => [{ ...container(annotations), imageRef: 'sha256:id' }],
    imageStopSignal: async (image: string) => (image === 'sha256:id' ? imageSignal : undefined),
  };
  const ignoresSignal = jest.fn(async (_pid: number, _signal: number) => true);
  expect(await ignoresStopSignal({ cri, ignoresSignal }, container(annotations))).toBe(expected !== undefined);
  expect(ignoresSignal.mock.calls[0]?.[1]).toBe(expected);
});

test.each([
  ['ignores the signal', [true, true], {}, [30, 0]],
  ['removes its handler while it shuts down', [false, true], {}, [30]],
  ['installs its handler late', [true, false], {}, [30]],
  ['cannot be inspected', [], {}, [30]],
  ['has a preStop hook', [true, true], { [preStopAnnotation]: '{"sleep":{"seconds":0}}' }, [30]],
])('the timeouts for stopping a container that %s', async (_, answers, annotations, expected) => {
  const deps = new VirtualDependencies();
  const stopContainer = jest.fn((_id: string, seconds: number) => sleep(deps.clock, seconds * 1000));
  const killer = new ContainerKiller(
    stub({
      ...deps,
      cri: { stopContainer },
      stopping: new AbortController().signal,
      ignoresStopSignal: async () => answers.shift() ?? Promise.reject(new Error('no such process')),
    }),
  );
  const killed = killer.kill('u', container(annotations), { pod: undefined }, '');
  await deps.clock.advanceAsync(999);
  expect(stopContainer).toHaveBeenCalledTimes(1);
  await deps.clock.advanceAsync(30_000);
  await killed;
  expect(stopContainer.mock.calls.map(([, seconds]) => seconds)).toEqual(expected);
});

test.each([
  ['is deleted', false, {}, [30]],
  ['is shut down for a checkpoint', true, {}, [30, 0]],
  [
    'has a preStop hook, and is shut down for a checkpoint',
    true,
    { [preStopAnnotation]: '{"sleep":{"seconds":0}}' },
    [30, 0],
  ],
])(
  'the timeouts without fast timers for a deaf container that %s',
  async (_, isForCheckpoint, annotations, expected) => {
    const deps = new VirtualDependencies();
    const stopContainer = jest.fn((_id: string, seconds: number) => sleep(deps.clock, seconds * 1000));
    const stopping = new AbortController().signal;
    const killer = new ContainerKiller(
      stub({ ...deps, cri: { stopContainer }, stopping, ignoresStopSignal: async () => true, keepsGracePeriods: true }),
    );
    const killed = killer.kill('u', container(annotations), { pod: undefined, isForCheckpoint }, '');
    await deps.clock.advanceAsync(31_000);
    await killed;
    expect(stopContainer.mock.calls.map(([, seconds]) => seconds)).toEqual(expected);
  },
);
