import { sleep, VirtualClock } from '../../base/clock.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { StartGate } from './start-gate.ts';

function podOf(name: string, priority = 0): Pod {
  return { apiVersion: 'v1', kind: 'Pod', metadata: { name }, spec: { priority, containers: [] } } as unknown as Pod;
}

class Calls {
  readonly clock = new VirtualClock();
  readonly gate = new StartGate(this.clock, 2);
  readonly begun: string[] = [];
  readonly #ends = new Map<string, () => void>();
  start(pod: Pod | undefined, name = pod?.metadata.name ?? 'nobody'): Promise<void> {
    return this.gate.run(
      pod,
      () =>
        new Promise<void>((resolve) => {
          this.begun.push(name);
          this.#ends.set(name, resolve);
        }),
    );
  }
  async end(name: string): Promise<void> {
    this.#ends.get(name)?.();
    await this.clock.advanceAsync(0);
  }
}

test('two at a time: critical pods first, then by priority, then first come, first served', async () => {
  const calls = new Calls();
  const all = [
    calls.start(podOf('web-1')),
    calls.start(podOf('web-2')),
    calls.start(undefined),
    calls.start(podOf('web-3')),
    calls.start(podOf('shop', 1000)),
    calls.start(podOf('dns', 2_000_000_000)),
  ];
  await calls.clock.advanceAsync(0);
  expect(calls.begun).toEqual(['web-1', 'web-2']);
  for (const name of ['web-1', 'web-2', 'dns', 'shop', 'web-3', 'nobody']) await calls.end(name);
  expect(calls.begun).toEqual(['web-1', 'web-2', 'dns', 'shop', 'web-3', 'nobody']);
  await Promise.all(all);
  expect(calls.clock.pendingTimers).toBe(0);
});

test('static pods start in the order of their names', async () => {
  const calls = new Calls();
  const annotations = { 'kubernetes.io/config.source': 'file' };
  const names = ['first', 'second', 'kube-scheduler', 'kube-apiserver', 'etcd'];
  const all = names.map((name) => calls.start({ ...podOf(name), metadata: { name, annotations } }));
  await calls.clock.advanceAsync(0);
  for (const name of ['first', 'second', 'etcd', 'kube-apiserver', 'kube-scheduler']) await calls.end(name);
  expect(calls.begun.slice(2)).toEqual(['etcd', 'kube-apiserver', 'kube-scheduler']);
  await Promise.all(all);
});

test('a started pod is finished before another one starts', async () => {
  const clock = new VirtualClock();
  const gate = new StartGate(clock, 1);
  const done: string[] = [];
  const call = (name: string) => async (): Promise<void> => {
    await sleep(clock, 10);
    done.push(name);
  };
  const all = ['a', 'b', 'c'].map(async (name) => {
    await gate.begin(podOf(name), call(`${name} sandbox`));
    await gate.run(podOf(name), call(`${name} container`));
  });
  await clock.advanceAsync(60);
  await Promise.all(all);
  // When a's sandbox was created, b was next: a's container had not been requested yet.
  expect(done).toEqual(['a sandbox', 'b sandbox', 'a container', 'b container', 'c sandbox', 'c container']);
});

test('hanging calls block others only for a limited time, and release their slot once', async () => {
  const calls = new Calls();
  const all = ['stuck-1', 'stuck-2'].map((name) => calls.start(podOf(name)));
  await calls.clock.advanceAsync(9_000);
  all.push(...['web-1', 'web-2', 'web-3'].map((name) => calls.start(podOf(name))));
  await calls.clock.advanceAsync(999);
  expect(calls.begun).toEqual(['stuck-1', 'stuck-2']);
  await calls.clock.advanceAsync(1);
  expect(calls.begun).toEqual(['stuck-1', 'stuck-2', 'web-1', 'web-2']);
  await calls.end('stuck-1');
  expect(calls.begun).toHaveLength(4);
  for (const name of ['web-1', 'web-2', 'web-3', 'stuck-2']) await calls.end(name);
  await Promise.all(all);
});

test('a stream of other calls does not starve a removal, a new pod or one of low priority', async () => {
  const clock = new VirtualClock();
  const gate = new StartGate(clock, 1);
  const stream = Array.from({ length: 60 }, () => gate.run(podOf('busy'), () => sleep(clock, 1_000)));
  const call = jest.fn(() => Promise.resolve());
  const delayed = [gate.run(undefined, call), gate.begin(podOf('new'), call), gate.run(podOf('low', -1), call)];

  await clock.advanceAsync(5_000);
  expect(call).toHaveBeenCalledTimes(3);

  await clock.advanceAsync(1_000);
  await Promise.all([...stream, ...delayed]);
  expect(clock.pendingTimers).toBe(0);
});

test('a failed call releases its slot and propagates its error', async () => {
  const gate = new StartGate(new VirtualClock(), 1);
  await expect(gate.run(podOf('a'), () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  await expect(gate.run(podOf('b'), () => Promise.resolve(7))).resolves.toBe(7);
});
