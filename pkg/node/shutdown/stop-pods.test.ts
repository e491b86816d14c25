import { silentLogger } from '../../base/log.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { KubeletRig } from '../../kubelet/testing/kubelet-rig.ts';
import type { PodReport } from '../../cluster/model/contracts/pod-report.ts';
import { stopPods } from './stop-pods.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;
let reports: string[];
beforeEach(async () => {
  [rig, reports] = [new KubeletRig(), []];
  await rig.start();
});
afterEach(async () => rig.end());

const image = 'busybox:1';
const running = (): string[] => rig.runtime.running.map(({ name }) => name).sort();

async function run(pods: Readonly<Record<string, Partial<Pod['spec']>>>): Promise<void> {
  for (const [name, spec] of Object.entries(pods)) rig.run(name, spec);
  await rig.until('the pods are ready', () => Object.keys(pods).every((name) => rig.isReady(name)));
  rig.runtime.takeCalls();
}

function stop(knownPods: readonly string[]): { readonly done: Promise<void> } {
  const done = stopPods({
    cri: rig.runtime,
    clock: rig.clock,
    logger: silentLogger,
    listPods: () => Promise.resolve(knownPods.flatMap((name) => rig.pod(name) ?? [])),
    readVersion: () => Promise.resolve('1.36'),
    stopKubelet: () => rig.stopKubelet(),
    sendSignal: () => undefined,
    report: ({ state, pod }: PodReport) => void reports.push(`${state} ${pod}`),
  });
  return { done };
}

test('sidecars stop after their main containers, and critical pods after all others', async () => {
  await run({
    app: { initContainers: [{ name: 'proxy', image, restartPolicy: 'Always' }], terminationGracePeriodSeconds: 40 },
    driver: { priority: 2_000_001_000, terminationGracePeriodSeconds: 3600 },
  });
  rig.runtime.busy.add('app');
  const { done } = stop(['app', 'driver']);
  await rig.until('the application gets its signal', () => rig.runtime.graceSeconds.length > 0);
  await rig.advanceSeconds(5);
  expect([running(), rig.runtime.graceSeconds]).toEqual([['app', 'driver', 'proxy'], [40]]);
  rig.runtime.exit('app', 0);
  await done;
  expect([running(), rig.runtime.graceSeconds.at(-1)]).toEqual([[], 15]);
  expect(reports).toEqual(['app', 'driver'].flatMap((name) => [`stopping default/${name}`, `stopped default/${name}`]));
});

test('without the API server, preStop hooks still run, and the grace period is bounded', async () => {
  const lifecycle = { preStop: { exec: { command: ['flush'] } } };
  await run({ db: { containers: [{ name: 'db', image, lifecycle }], terminationGracePeriodSeconds: 3600 } });
  rig.runtime.busy.add('db');
  const { done } = stop([]);
  await rig.until('the database gets its signal', () => rig.runtime.graceSeconds.length > 0);
  expect([rig.runtime.takeCalls()['execSync'], rig.runtime.graceSeconds]).toEqual([1, [60]]);
  rig.runtime.exit('db', 137);
  await done;
  expect(reports.at(-1)).toBe('killed default/db');
});

test('a pod that cannot be stopped does not keep the others from stopping', async () => {
  await run({ a: {}, b: { priority: 2_000_000_000 } });
  let stops = 0;
  rig.runtime.fails = (call) => call === 'stopContainer' && stops++ === 0;
  await expect(stop(['a', 'b']).done).rejects.toThrow('connection refused');
  expect(running()).toEqual(['a']);
});

test('a stopped pod runs again after the next boot', async () => {
  await run({ app: {} });
  rig.runtime.polite.add('app');
  await stop(['app']).done;
  rig.runtime.loseSandboxes();
  rig.startKubelet();
  await rig.until('the pod runs again', () => running().length === 1);
  expect(rig.pod('app')?.status?.phase).toBe('Running');
});
