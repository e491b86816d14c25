import { VirtualClock, sleep } from '../../base/clock.ts';
import { silentLogger } from '../../base/log.ts';
import { podUidLabel } from '../contracts/labels.ts';
import { RuntimeCache } from './runtime-cache.ts';

/** No container was marked as replaced by a previous kubelet. */
const replaced = { add: async () => Promise.resolve(), has: async () => Promise.resolve(false) };

test.each([
  ['a slow runtime, and a pod starts every second', 1000, 1000],
  ['a fast runtime, and many pods start in a second', 0, 50],
])('%s: the relist is not postponed', async (_, listingMs, everyMs) => {
  const clock = new VirtualClock();
  let listings = 0;
  const cri = {
    listPodSandboxes: async () => {
      listings++;
      if (listingMs > 0) await sleep(clock, listingMs);
      return [];
    },
    listContainers: () => Promise.resolve([]),
  };
  const cache = new RuntimeCache({
    cri: cri as never,
    replaced,
    clock,
    logger: silentLogger,
    onChange: () => undefined,
  });
  const stop = new AbortController();
  const running = cache.run(stop.signal);
  for (let atMs = 0; atMs < 20_000; atMs += everyMs) {
    await clock.advanceAsync(everyMs);
    cache.relistSoon();
  }
  expect(listings).toBeGreaterThanOrEqual(4);
  stop.abort();
  await clock.advanceAsync(listingMs);
  await running;
});

test('a pod state older than the last relist does not persist', async () => {
  const sandbox = {
    id: 's',
    state: 'SANDBOX_READY',
    createdAtNs: 1,
    metadata: { uid: 'u', name: 'p', namespace: 'n' },
  };
  const [now, before] = [[sandbox], [{ ...sandbox, state: 'SANDBOX_NOTREADY' }]];
  const empty: readonly never[] = [];
  const cri = {
    listPodSandboxes: (labels?: object) => Promise.resolve(labels === undefined ? now : before),
    listContainers: () => Promise.resolve(empty),
    podSandboxStatus: () => Promise.resolve({ ...sandbox, ips: [], hostNetwork: false }),
  };
  const changed: string[] = [];
  const cache = new RuntimeCache({
    cri: cri as never,
    replaced,
    clock: new VirtualClock(),
    logger: silentLogger,
    onChange: (uid) => changed.push(uid),
  });
  await cache.relist();
  await cache.relist();
  expect(changed).toEqual(['u']);
  await cache.refresh('u');
  await cache.relist();
  expect(changed).toEqual(['u', 'u']);
});

/** A runtime with one running container in each of the pods a and b. */
class TwoPods {
  readonly clock = new VirtualClock();
  readonly changed: string[] = [];
  readonly warnings: unknown[] = [];
  answers = true;
  state = 'CONTAINER_RUNNING';
  /** Called before the status of b's container is returned. */
  beforeB = (): Promise<void> => Promise.resolve();
  readonly cache = new RuntimeCache({
    replaced,
    cri: {
      version: () => Promise.resolve({ runtimeName: 'containerd' }),
      listPodSandboxes: () =>
        this.#list((uid) => ({ id: `s-${uid}`, metadata: { uid, name: uid, namespace: 'shop' } })),
      listContainers: () => this.#list((uid) => this.#container(`c-${uid}`)),
      podSandboxStatus: (id: string) => Promise.resolve({ id, ips: ['::1'], hostNetwork: false }),
      containerStatus: async (id: string) => {
        if (id === 'c-b') await this.beforeB();
        return this.#container(id);
      },
    } as never,
    clock: this.clock,
    logger: {
      ...silentLogger,
      warn: (fields, message) => this.warnings.push([message, fields]),
    },
    onChange: (uid) => this.changed.push(uid),
  });
  #container(id: string): object {
    const labels = { [podUidLabel]: id.slice(2) };
    return { id, state: this.state, image: `${id}:1`, imageRef: id, labels, annotations: {}, mounts: [] };
  }
  #list(of: (uid: string) => object): Promise<readonly object[]> {
    return this.answers ? Promise.resolve(['a', 'b'].map(of)) : Promise.reject(new Error('no connection'));
  }
}

test('a pod that cannot be inspected is logged, kept and retried without affecting other pods or the node', async () => {
  const rig = new TwoPods();
  const { cache, clock, changed, warnings } = rig;
  rig.beforeB = () => Promise.reject(new Error('its record is broken'));
  for (let listings = 0; listings < 200; listings++) {
    await cache.relist();
    await clock.advanceAsync(1000);
  }
  expect(changed).toEqual(['a']);
  expect(warnings).toEqual([
    [
      'failed to inspect pod in the container runtime; retrying',
      { pod: 'shop/b', uid: 'b', cause: 'its record is broken' },
    ],
  ]);
  expect([cache.health(), cache.reachable]).toEqual([undefined, true]);
  expect(['a', 'b', 'c'].map((uid) => cache.lacks(uid))).toEqual([false, false, true]);
  expect([cache.hasSandbox('b'), cache.images().includes('c-b:1')]).toEqual([true, true]);
  rig.beforeB = () => Promise.resolve();
  await cache.relist();
  expect(changed).toEqual(['a', 'b']);
  expect(cache.get('b').containers).toHaveLength(1);
});

test('a pod whose inspection hangs delays the others only once, by a second', async () => {
  const rig = new TwoPods();
  const { cache, clock, changed } = rig;
  let response = (): void => undefined;
  rig.beforeB = () =>
    new Promise((resolve) => {
      response = resolve;
    });
  const first = cache.relist();
  await clock.advanceAsync(1000);
  await first;
  rig.state = 'CONTAINER_EXITED';
  await cache.relist();
  expect(changed).toEqual(['a', 'a']);
  response();
  await clock.advanceAsync(0);
  expect(changed).toEqual(['a', 'a', 'b']);
});

test('a container stays marked as replaced after its status could not be read', async () => {
  const rig = new TwoPods();
  await rig.cache.relist();
  await rig.cache.replace('b', rig.cache.get('b').containers[0]!);
  rig.state = 'CONTAINER_EXITED';
  rig.beforeB = () => Promise.reject(new Error('not now'));
  await rig.cache.relist();
  rig.beforeB = () => Promise.resolve();
  await rig.cache.relist();
  expect(rig.cache.get('b').containers).toEqual([expect.objectContaining({ isReplaced: true })]);
});

test('an unresponsive runtime makes the node unhealthy after three minutes', async () => {
  const rig = new TwoPods();
  await rig.cache.relist();
  rig.answers = false;
  await rig.cache.relist();
  await rig.clock.advanceAsync(180_000);
  await rig.cache.relist();
  expect(rig.cache.reachable).toBe(false);
  expect(rig.cache.health()).toMatch('pleg was last seen active 180s ago');
  expect(rig.warnings).toEqual([['container runtime is unreachable', { cause: 'no connection' }]]);
});

test('a relist and a refresh that inspect the same exit both see that the container was replaced', async () => {
  const rig = new TwoPods();
  await rig.cache.relist();
  await rig.cache.replace('b', rig.cache.get('b').containers[0]!);
  rig.state = 'CONTAINER_EXITED';
  rig.beforeB = () => sleep(rig.clock, 10);
  const relisted = rig.cache.relist();
  await rig.clock.advanceAsync(1);
  const refreshed = rig.cache.refresh('b');
  await rig.clock.advanceAsync(10);
  await relisted;
  const isReplaced = expect.objectContaining({ id: 'c-b', isReplaced: true }) as unknown;
  expect((await refreshed).containers).toContainEqual(isReplaced);
  expect(rig.cache.get('b').containers).toContainEqual(isReplaced);
});
