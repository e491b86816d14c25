import { defaultKubernetesVersion } from '../base/kubernetes-version.ts';
import { pods } from '../client/resources.ts';
import type { Container, Pod } from '../generated/types/core-v1.ts';
import { assertUsableCgroups } from './cgroups/usable-cgroups.ts';
import { settingsFrom } from './settings/config.ts';
import { KubeletUsage } from './kubelet-usage.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

let rig: KubeletRig;
beforeEach(async () => {
  rig = new KubeletRig();
  // A quarter of the memory.
  rig.swapBytes = 2 ** 30;
  rig.settings = { failSwapOn: false };
  await rig.prepare();
});
afterEach(async () => {
  await rig.end();
});

const limited = { failSwapOn: false, failCgroupV1: false, memorySwap: { swapBehavior: 'LimitedSwap' } };
const sized = (request: string, cpu = '100m'): Container => ({
  name: 'web',
  image: 'busybox:1',
  resources: { requests: { cpu, memory: request }, limits: { memory: '1Gi' } },
});
function swapMax(name: string): string | undefined {
  const [found] = rig.runtime.named(name);
  return (found?.resources ?? found?.config.linux.resources)?.unified?.['memory.swap.max'];
}

async function run(name: string, container: Container): Promise<void> {
  rig.run(name, { containers: [container] });
  await rig.until(`${name} is ready`, () => rig.isReady(name));
}

test('by default, the kubelet does not start on a host with swap', () => {
  rig.settings = {};
  expect(() => rig.startKubelet()).toThrow(
    'running with swap on is not supported, please disable swap or set --fail-swap-on flag to false',
  );
  rig.swapBytes = 0;
  rig.startKubelet();
});

test('LimitedSwap needs cgroup v2', () => {
  const assert = (version: 1 | 2) => () =>
    assertUsableCgroups({ present: true, version }, settingsFrom(limited, defaultKubernetesVersion));
  expect(assert(2)).not.toThrow();
  expect(assert(1)).toThrow('swap feature is enabled and LimitedSwap but it is only supported with cgroupv2');
});

test('containers have no swap by default', async () => {
  rig.startKubelet();
  await run('web', sized('512Mi'));
  expect(swapMax('web')).toBe('0');
  expect(await rig.cgroups.read('/kubepods')).toMatchObject({ noSwap: true });
});

test("with LimitedSwap, a CPU resize keeps a container's swap and a memory resize cannot change it", async () => {
  rig.settings = limited;
  rig.startKubelet();
  await run('web', sized('512Mi'));
  expect(swapMax('web')).toBe(String(2 ** 27));
  expect(await rig.cgroups.read('/kubepods')).toMatchObject({ noSwap: false });
  const resize = (container: Container): unknown =>
    rig.server.change(pods, 'default/web', (pod) => {
      const generation = (pod.metadata.generation ?? 0) + 1;
      return {
        ...pod,
        metadata: { ...pod.metadata, generation },
        spec: { ...pod.spec, containers: [container] },
      } as Pod;
    });
  resize(sized('512Mi', '200m'));
  await rig.until('it has more CPU', () => rig.runtime.named('web')[0]?.resources?.cpu_shares === 204);
  expect(swapMax('web')).toBe(String(2 ** 27));
  resize(sized('256Mi', '200m'));
  const pending = (): unknown => rig.pod('web')?.status?.conditions?.find(({ type }) => type === 'PodResizePending');
  await rig.until('it is refused', () => pending() !== undefined);
  expect(pending()).toMatchObject({
    reason: 'Infeasible',
    message: 'In-place resize of containers with swap is not supported.',
  });
});

test('the node reports its swap capacity and usage, and warns that volumes can be swapped', async () => {
  rig.settings = limited;
  rig.startKubelet();
  await run('web', sized('512Mi'));
  expect(rig.kubelet.parts.agent.status().nodeInfo?.swap).toEqual({ capacity: 2 ** 30 });
  await rig.until('it warns', () =>
    rig.events.some((event) => event.startsWith('PossibleMemoryBackedVolumesOnDisk: ')),
  );
  const id = rig.runtime.named('web')[0]?.id ?? '';
  const node = { usedBytes: 9, limitBytes: 2 ** 30 };
  rig.cgroups.swaps.set('/', node).set(id, { usedBytes: 5, limitBytes: 7 });
  const { swap } = await new KubeletUsage(rig.kubelet, rig.clock, 60_000).now();
  expect([...swap]).toEqual([
    ['node', node],
    [id, { usedBytes: 5, limitBytes: 7 }],
  ]);
});
