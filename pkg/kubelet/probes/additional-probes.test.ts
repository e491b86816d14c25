import { sleep } from '../../base/clock.ts';
import { VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import type { Container } from '../../generated/types/core-v1.ts';
import { webPod } from '../testing/web-pod.ts';
import { Prober } from './prober.ts';

/** Starts containers whose probes pass while `program.isHealthy` is set. The first one has the ID `0`. */
function start(probes: Partial<Container>, { count = 1, probeMs = 0, fastTimers = false } = {}) {
  const deps = new VirtualDependencies();
  const { clock } = deps;
  const program = { isHealthy: false, openPorts: [80] };
  const attempts: { id: string; atMs: number }[] = [];
  const startMs = clock.nowMs();
  const runProbe = async (_: unknown, { containerId }: { containerId: string }) => {
    attempts.push({ id: containerId, atMs: clock.nowMs() - startMs });
    if (probeMs > 0) await sleep(clock, probeMs);
    return { outcome: program.isHealthy ? 'success' : 'failure', output: '' };
  };
  const listensOn = async (ports: number[]) => ports.every((port) => program.openPorts.includes(port));
  const events = { container: jest.fn() };
  const prober = new Prober(
    stub({ ...deps, fastTimers, runProbe, listensOn, events, hostIp: () => '192.0.2.1', onChange: jest.fn() }),
  );
  const names = Array.from({ length: count }, (_, index) => String(index));
  const pod = webPod({ containers: names.map((name) => ({ name, ports: [{ containerPort: 80 }], ...probes })) });
  const containers = names.map((name) => ({ id: name, name, state: 'CONTAINER_RUNNING', startedAtNs: startMs * 1e6 }));
  const follow = (isEnding: boolean) => prober.follow(pod, stub({ containers, sandboxes: [] }), () => ({}), isEnding);
  follow(false);
  return { clock, program, attempts, events, prober, follow };
}

test.each([300, 3000, 25_000])('a program that needs %i ms is ready a tenth of that time later', async (neededMs) => {
  const { clock, program, prober } = start({ readinessProbe: {} });
  await clock.advanceAsync(neededMs);
  expect(prober.ready('0')).toBe(false);
  program.isHealthy = true;
  await clock.advanceAsync(Math.max(50, neededMs / 10));
  expect(prober.ready('0')).toBe(true);
});

test('only regular attempts cause events and count as failures, and in the end only they run', async () => {
  const { clock, attempts, events, prober } = start({ readinessProbe: {} });
  await clock.advanceAsync(200_000);
  expect(events.container).toHaveBeenCalledTimes(20);
  expect(prober.counts()).toMatchObject([{ result: 'failed', count: 20 }]);
  expect(attempts.filter(({ atMs }) => atMs > 120_000)).toHaveLength(8);
});

test('no probe runs during the initial delay', async () => {
  const { clock, attempts } = start({ readinessProbe: { initialDelaySeconds: 5 } });
  await clock.advanceAsync(5100);
  expect(attempts.map(({ atMs }) => atMs)).toEqual([5000, 5050, 5100]);
});

test.each([
  [{ readinessProbe: { successThreshold: 2 } }, [0, 1000, 11_000]],
  [{ livenessProbe: {} }, [0, 10_000]],
  [{ startupProbe: {}, readinessProbe: {} }, [0, 10_000]],
])('%j has no additional attempts', async (probes, expected) => {
  const { clock, attempts } = start(probes);
  await clock.advanceAsync(15_000);
  expect(attempts.map(({ atMs }) => atMs)).toEqual(expected);
});

test('a container that has been ready keeps its period when it fails again', async () => {
  const { clock, program, attempts, prober } = start({ readinessProbe: { failureThreshold: 1 } });
  await clock.advanceAsync(2000);
  program.isHealthy = true;
  await clock.advanceAsync(1000);
  program.isHealthy = false;
  attempts.length = 0;
  await clock.advanceAsync(20_000);
  expect(prober.ready('0')).toBe(false);
  expect(attempts.map(({ atMs }) => atMs)).toEqual([11_000, 21_000]);
});

test('a terminating pod has only regular attempts', async () => {
  const { clock, attempts, follow } = start({ readinessProbe: {} });
  await clock.advanceAsync(2000);
  follow(true);
  attempts.length = 0;
  await clock.advanceAsync(20_000);
  expect(attempts).toHaveLength(2);
});

test('the attempts of a slow probe never overlap', async () => {
  const { clock, attempts } = start({ readinessProbe: { periodSeconds: 2 } }, { probeMs: 700 });
  await clock.advanceAsync(20_000);
  const gaps = attempts.slice(1).map(({ atMs }, index) => atMs - (attempts[index]?.atMs ?? 0));
  expect(Math.min(...gaps)).toBe(700);
});

test.each([
  [{ exec: {} }, 10],
  [{ tcpSocket: { port: 80 } }, 50],
])('forty containers with the probe %j share %i attempts per second', async (readinessProbe, perSecond) => {
  const { clock, attempts, prober } = start({ readinessProbe }, { count: 40 });
  await clock.advanceAsync(2000);
  attempts.length = 0;
  await clock.advanceAsync(4000);
  expect(attempts).toHaveLength(4 * perSecond);
  expect(new Set(attempts.map(({ id }) => id)).size).toBe(40);
  prober.stop();
  expect(clock.pendingTimers).toBe(0);
});

describe('with fast timers', () => {
  const fastTimers = true;
  const delayed = { initialDelaySeconds: 30, failureThreshold: 1 };

  test('a container starts and becomes ready during the initial delays, without events', async () => {
    const { clock, program, prober, events } = start(
      { startupProbe: delayed, readinessProbe: delayed },
      { fastTimers },
    );
    await clock.advanceAsync(2000);
    program.isHealthy = true;
    await clock.advanceAsync(200);
    expect(prober.started('0')).toBe(true);
    expect(prober.ready('0')).toBe(true);
    program.isHealthy = false;
    await clock.advanceAsync(25_000);
    expect(prober.ready('0')).toBe(true);
    expect(events.container).not.toHaveBeenCalled();
    await clock.advanceAsync(5000);
    expect(prober.ready('0')).toBe(false);
    expect(prober.startupFailed('0')).toBe(false);
  });

  test.each(['startupProbe', 'livenessProbe'])('a %s kills no container sooner', async (kind) => {
    const { clock, prober, events } = start({ [kind]: delayed }, { fastTimers });
    await clock.advanceAsync(29_999);
    expect(events.container).not.toHaveBeenCalled();
    await clock.advanceAsync(1);
    expect(prober.startupFailed('0') || prober.livenessFailed('0')).toBe(true);
  });

  test('two required successes are still a period apart', async () => {
    const { clock, program, prober } = start({ readinessProbe: { ...delayed, successThreshold: 2 } }, { fastTimers });
    program.isHealthy = true;
    await clock.advanceAsync(9999);
    expect(prober.ready('0')).toBe(false);
    await clock.advanceAsync(1);
    expect(prober.ready('0')).toBe(true);
  });
});

describe.each([false, true])('with fastTimers %s', (fastTimers) => {
  const command = { exec: {}, periodSeconds: 30 };
  const database = [{ containerPort: 5432 }];
  const operator = [{ containerPort: 80, name: 'health' }, { containerPort: 9443 }];

  test.each<[string, Partial<Container>]>([
    ['a readiness command', { readinessProbe: command, ports: database }],
    ['a readiness command without ports', { readinessProbe: command, ports: [] }],
    [
      'a readiness command with a UDP port',
      { readinessProbe: command, ports: [{ containerPort: 80, protocol: 'UDP' }] },
    ],
    ['a delayed readiness command', { readinessProbe: { ...command, initialDelaySeconds: 20 }, ports: database }],
    ['a startup command', { startupProbe: command, ports: database }],
    ['a startup command without ports', { startupProbe: command, ports: [] }],
    ['a delayed startup command', { startupProbe: { ...command, initialDelaySeconds: 9 }, ports: database }],
    [
      'a request to another port',
      { readinessProbe: { httpGet: { port: 'health' }, periodSeconds: 30 }, ports: operator },
    ],
  ])('%s counts only on the regular schedule until the declared ports are open', async (_, container) => {
    const { clock, program, prober } = start(container, { fastTimers });
    const isReady = () => prober.started('0') && prober.ready('0');
    await clock.advanceAsync(8000);
    program.isHealthy = true;
    await clock.advanceAsync(11_000);
    expect(isReady()).toBe(false);
    await clock.advanceAsync(31_000);
    expect(isReady()).toBe(true);
  });

  test('a command succeeds early once the declared port is open', async () => {
    const { clock, program, prober } = start({ readinessProbe: command, ports: database }, { fastTimers });
    await clock.advanceAsync(2000);
    program.isHealthy = true;
    await clock.advanceAsync(2000);
    program.openPorts.push(5432);
    await clock.advanceAsync(400);
    expect(prober.ready('0')).toBe(true);
  });

  test('a command without ports runs no more often than upstream runs it', async () => {
    const { clock, attempts } = start({ readinessProbe: command, ports: [] }, { fastTimers });
    await clock.advanceAsync(40_000);
    expect(attempts.map(({ atMs }) => atMs)).toEqual([0, 1000, 31_000]);
  });
});
