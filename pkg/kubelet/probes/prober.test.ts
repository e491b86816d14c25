import { VirtualClock } from '../../base/clock.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { SeededRandom } from '../../base/random.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import type { ExecResult } from '../../cri/client/messages.ts';
import type { Container, Pod, Probe } from '../../generated/types/core-v1.ts';
import type { PodRuntimeState, RuntimeContainer } from '../pod/runtime-state.ts';
import { PodEvents } from '../contracts/events.ts';
import { type KnownContainer, Prober } from './prober.ts';
import { runProbe } from './run-probe.ts';

const minute = 60;

/** One pod with one container, whose probes are commands with configurable results. */
class Rig {
  readonly clock = new VirtualClock(Date.parse('2026-11-20T14:00:00Z'));
  readonly told: string[] = [];
  readonly failing = new Set<string>();
  /** How long a command takes. */
  seconds = 0;
  changes = 0;
  /** The container's state in the last status. */
  known: KnownContainer = {};
  #calls = new Map<string, number>();
  #state: PodRuntimeState = { uid: 'u', name: 'p', namespace: 'x', sandboxes: [], containers: [] };
  readonly #pod: Pod;
  readonly prober: Prober;
  constructor(probes: Pick<Container, 'startupProbe' | 'livenessProbe' | 'readinessProbe'>) {
    const events = new PodEvents(this.clock);
    events.connect({ record: (_, { message }) => this.told.push(message) });
    const execSync = async (id: string, [name = '']: readonly string[]): Promise<ExecResult> => {
      this.#calls.set(`${id} ${name}`, (this.#calls.get(`${id} ${name}`) ?? 0) + 1);
      const exitCode = this.failing.has(name) ? 1 : 0;
      if (this.seconds > 0) await new Promise<void>((resolve) => void this.clock.after(this.seconds * 1000, resolve));
      return Promise.resolve({ exitCode, stdout: Buffer.from('no'), stderr: Buffer.alloc(0) });
    };
    this.prober = new Prober({
      runProbe: (probe, target) =>
        runProbe({ cri: { execSync }, clock: this.clock, version: defaultKubernetesVersion }, probe, target),
      listensOn: async () => true,
      clock: this.clock,
      random: new SeededRandom(1),
      events,
      hostIp: () => '127.0.0.1',
      onChange: () => this.changes++,
    });
    this.#pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { namespace: 'x', name: 'p', uid: 'u' },
      spec: { containers: [{ name: 'c', image: 'i', ports: [{ containerPort: 80 }], ...probes }] },
      status: {},
    };
  }

  start(id: string): void {
    const container = { id, name: 'c', state: 'CONTAINER_RUNNING', startedAtNs: this.clock.nowMs() * 1e6 };
    this.#state = { ...this.#state, containers: [container as RuntimeContainer] };
    this.look();
  }
  /** Called by each sync of the pod. */
  look(): void {
    this.prober.follow(this.#pod, this.#state, () => this.known);
  }
  async advanceSeconds(seconds: number): Promise<void> {
    for (let passed = 0; passed < seconds; passed += 10) {
      await advanceSeconds(this.clock, Math.min(10, seconds - passed));
      this.look();
    }
  }
  takeCalls(): Readonly<Record<string, number>> {
    const calls = Object.fromEntries(this.#calls);
    this.#calls = new Map();
    return calls;
  }
}

const every = (periodSeconds: number, command: string, more: Partial<Probe> = {}): Probe => ({
  exec: { command: [command] },
  periodSeconds,
  ...more,
});

test('ten minutes of three probes: each runs once in its period, and a change is reported once', async () => {
  const rig = new Rig({
    startupProbe: every(5, 'startup', { failureThreshold: 30 }),
    livenessProbe: every(10, 'liveness', { initialDelaySeconds: 60 }),
    readinessProbe: every(5, 'readiness'),
  });
  rig.failing.add('startup');
  rig.start('c1');
  await rig.advanceSeconds(19);
  expect([rig.takeCalls(), rig.changes, rig.prober.started('c1')]).toEqual([{ 'c1 startup': 4 }, 0, false]);
  expect(rig.told).toEqual(Array(4).fill('Startup probe failed: no'));
  rig.failing.clear();
  await rig.advanceSeconds(2);
  expect([rig.takeCalls(), rig.changes]).toEqual([{ 'c1 startup': 1, 'c1 readiness': 1 }, 2]);
  expect([rig.prober.started('c1'), rig.prober.ready('c1')]).toEqual([true, true]);

  await rig.advanceSeconds(10 * minute);
  // The liveness probe starts after the container's first minute.
  expect(rig.takeCalls()).toEqual({ 'c1 readiness': 120, 'c1 liveness': 57 });
  expect([rig.changes, rig.told.length]).toEqual([3, 4]);

  rig.failing.add('liveness').add('readiness');
  await rig.advanceSeconds(30);
  expect([rig.prober.ready('c1'), rig.prober.livenessFailed('c1'), rig.changes]).toEqual([false, true, 5]);
  rig.takeCalls();
  await rig.advanceSeconds(20);
  // Only the readiness probe runs while the container stops.
  expect(rig.takeCalls()).toEqual({ 'c1 readiness': 4 });
  rig.failing.clear();
  rig.start('c2');
  await rig.advanceSeconds(10 * minute);
  const calls = rig.takeCalls();
  expect(Object.keys(calls).filter((call) => !call.startsWith('c2 '))).toEqual([]);
  expect(calls).toEqual({ 'c2 startup': 1, 'c2 readiness': 121, 'c2 liveness': 54 });
  rig.prober.forgetPod('u');
  expect(rig.clock.pendingTimers).toBe(0);
});

test.each(['livenessProbe', 'startupProbe'])(
  'the first failure of a %s counts a period after the pod arrived',
  async (kind) => {
    const rig = new Rig({ [kind]: every(10, 'check', { failureThreshold: 1 }) });
    const hasFailed = (): boolean => rig.prober.livenessFailed('a') || rig.prober.startupFailed('a');
    rig.failing.add('check');
    rig.look();
    await rig.advanceSeconds(1);
    rig.start('a');
    await rig.advanceSeconds(8);
    expect([hasFailed(), rig.told]).toEqual([false, []]);
    await rig.advanceSeconds(2);
    expect(hasFailed()).toBe(true);
  },
);

test('an unready container fails a second after its start, and is probed on request', async () => {
  const rig = new Rig({ readinessProbe: every(60, 'readiness') });
  rig.failing.add('readiness');
  rig.start('a');
  await rig.advanceSeconds(5);
  expect(rig.told).toHaveLength(1);
  // The additional attempts have ended by then.
  await rig.advanceSeconds(12 * minute);
  rig.failing.clear();
  rig.prober.probeUnready('u');
  await rig.advanceSeconds(1);
  expect(rig.prober.ready('a')).toBe(true);
});

test('a started container stays started across a kubelet restart, even if it is not ready', async () => {
  const rig = new Rig({ startupProbe: every(5, 'startup'), readinessProbe: every(5, 'readiness') });
  rig.known = { started: true, ready: false };
  rig.failing.add('startup').add('readiness');
  rig.start('a');
  await rig.advanceSeconds(minute);
  expect([rig.prober.started('a'), rig.prober.startupFailed('a'), rig.prober.ready('a')]).toEqual([true, false, false]);
  expect(Object.keys(rig.takeCalls())).toEqual(['a readiness']);
});

test.each([
  // Probes start at 0, 10 and 20 s.
  [10, 30],
  [3, 23],
  // Each probe starts when the previous one ends: 0, 15, 30.
  [15, 45],
])(
  'a container whose probe takes %i s to fail is restarted after %i s: the period counts from its start',
  async (took, after) => {
    const rig = new Rig({ livenessProbe: { exec: { command: ['live'] }, periodSeconds: 10, failureThreshold: 3 } });
    rig.failing.add('live');
    rig.seconds = took;
    rig.start('a');
    await advanceSeconds(rig.clock, after - 0.5);
    expect(rig.prober.livenessFailed('a')).toBe(false);
    await advanceSeconds(rig.clock, 1);
    expect(rig.prober.livenessFailed('a')).toBe(true);
  },
);
