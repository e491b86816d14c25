import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { sleep, VirtualClock } from '../../base/clock.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import { silentLogger } from '../../base/log.ts';
import type { ContainerRuntime } from '../contracts/container-runtime.ts';
import type { ContainerState } from '../../cri/client/messages.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { portsAnnotation, preStopAnnotation, stopSignalAnnotation } from '../contracts/labels.ts';
import type { PodRuntimeState, RuntimeContainer } from '../pod/runtime-state.ts';
import { ContainerKiller } from './container-killer.ts';
import { PodEvents } from '../contracts/events.ts';

const container = (over: Partial<RuntimeContainer> = {}): RuntimeContainer =>
  ({
    id: 'c0',
    name: 'c',
    state: 'CONTAINER_RUNNING',
    annotations: { [stopSignalAnnotation]: 'SIGUSR1' },
    stopSignal: '',
    ...over,
  }) as RuntimeContainer;

function setUp(
  pid: number | undefined,
  state: ContainerState = 'CONTAINER_EXITED',
): { readonly calls: string[]; readonly killer: ContainerKiller; readonly clock: VirtualClock } {
  const calls: string[] = [];
  const clock = new VirtualClock();
  const cri = {
    containerPid: async () => Promise.resolve(pid),
    containerStatus: async () => Promise.resolve({ state }),
    stopContainer: async (_id: string, seconds: number) => {
      calls.push(`stop ${seconds}`);
      return Promise.resolve();
    },
  } as unknown as ContainerRuntime;
  const killer = new ContainerKiller({
    cri,
    clock,
    events: new PodEvents(clock),
    logger: silentLogger,
    stopping: new AbortController().signal,
    sendSignal: (to, signal) => {
      calls.push(`signal ${signal} to ${to}`);
    },
    version: defaultKubernetesVersion,
  });
  return { calls, killer, clock };
}

const request = { pod: undefined, graceSeconds: 5 };

test("a custom stop signal is sent to the container's process before the runtime stops it", async () => {
  const { calls, killer } = setUp(77);
  await killer.kill('u', container(), request, '');
  expect(calls).toEqual(['signal 10 to 77', 'stop 0']);
});

test('a runtime that supports the signal sends it itself', async () => {
  const { calls, killer } = setUp(77);
  const realTime = { annotations: { [stopSignalAnnotation]: 'SIGRTMIN+3' }, stopSignal: 'SIGRTMINPLUS3' };
  await killer.kill('u', container(realTime), request, '');
  expect(calls).toEqual(['stop 5']);
});

test("the runtime's default signal is used if the process is unknown", async () => {
  const { calls, killer } = setUp(undefined);
  await killer.kill('u', container(), request, '');
  expect(calls).toEqual(['stop 5']);
});

test.each([0, 1])(
  'a grace period of %i s leaves two seconds between the stop signal and SIGKILL',
  async (graceSeconds) => {
    const { calls, killer } = setUp(undefined);
    await killer.kill('u', container({ annotations: {} }), { pod: undefined, graceSeconds }, '');
    expect(calls).toEqual(['stop 2']);
  },
);

/**
 * Terminates a pod with a main container and two sidecars, whose hooks and shutdown take the given number of seconds.
 */
async function endPod(
  seconds: { readonly hook: number; readonly exit: number },
  { shortenAt }: { readonly shortenAt?: number } = {},
): Promise<readonly string[]> {
  const clock = new VirtualClock();
  const calls: string[] = [];
  const notify = (what: string): number => calls.push(`${clock.nowMs() / 1000} ${what}`);
  const cri = {
    execSync: async (id: string) => {
      notify(`hook of ${id}`);
      await sleep(clock, seconds.hook * 1000);
      return { exitCode: 0, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
    },
    stopContainer: async (id: string, grace: number) => {
      notify(`stop ${id} within ${grace}`);
      await sleep(clock, Math.min(grace, seconds.exit) * 1000);
    },
  } as unknown as ContainerRuntime;
  const killer = new ContainerKiller({
    cri,
    clock,
    events: new PodEvents(clock),
    logger: silentLogger,
    stopping: new AbortController().signal,
    sendSignal: () => undefined,
    version: defaultKubernetesVersion,
  });
  const names = ['main', 'first', 'second'];
  const preStop = { [preStopAnnotation]: JSON.stringify({ exec: { command: ['wait'] } }) };
  const state = {
    sandboxes: [],
    containers: names.map((name) => container({ id: name, name, annotations: preStop })),
  } as unknown as PodRuntimeState;
  const sidecar = { restartPolicy: 'Always' };
  const spec = {
    containers: [{ name: 'main' }],
    initContainers: [
      { ...sidecar, name: 'first' },
      { ...sidecar, name: 'second' },
    ],
  };
  const ended = killer.killAll('u', state, { pod: { metadata: {}, spec } as unknown as Pod, graceSeconds: 30 });
  if (shortenAt !== undefined) {
    await advanceSeconds(clock, shortenAt);
    killer.shortenGracePeriod('u', 1);
  }
  await advanceSeconds(clock, 60);
  await ended;
  expect(clock.pendingTimers).toBe(0);
  return calls;
}

const hooks = ['0 hook of main', '0 hook of second', '0 hook of first'];

test('all preStop hooks run at once, then sidecars stop one after another', async () => {
  expect(await endPod({ hook: 1, exit: 5 })).toEqual([
    ...hooks,
    '1 stop main within 29',
    '6 stop second within 24',
    '11 stop first within 19',
  ]);
});

test('after the grace period, all containers share two more seconds', async () => {
  const stops = ['main', 'first', 'second'].map((name) => `30 stop ${name} within 2`);
  expect((await endPod({ hook: 33, exit: 5 })).toSorted()).toEqual([...hooks, ...stops].toSorted());
});

test('a shorter grace period also applies to running hooks and waiting sidecars', async () => {
  const stops = ['main', 'first', 'second'].map((name) => `5 stop ${name} within 2`);
  expect((await endPod({ hook: 20, exit: 5 }, { shortenAt: 4 })).toSorted()).toEqual([...hooks, ...stops].toSorted());
});

test('the preStop hook of a pod that is gone from the API finds its named port', async () => {
  const requests: unknown[] = [];
  const server = createServer(({ url }, response) => void response.end(String(requests.push(url))));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const annotations = {
    [preStopAnnotation]: JSON.stringify({ httpGet: { port: 'http', path: '/drain' } }),
    [portsAnnotation]: JSON.stringify([{ name: 'http', containerPort: (server.address() as AddressInfo).port }]),
  };
  await setUp(undefined).killer.kill('u', container({ annotations }), request, '127.0.0.1');
  server.close();
  expect(requests).toEqual(['/drain']);
});
