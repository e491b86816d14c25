import { podStartSli, podStartTotal } from './contracts/instruments.ts';
import { kubeletMetrics } from './kubelet-metrics.ts';
import { KubeletRig } from './testing/kubelet-rig.ts';

// Time is virtual, but file I/O is real and slow on a busy host.
jest.setTimeout(240_000);

const rig = new KubeletRig();
afterAll(() => rig.end());

test('a volume that cannot be set up is desired, but not actual', async () => {
  await rig.start();
  const volumes = [
    { name: 'scratch', emptyDir: {} },
    { name: 'settings', configMap: { name: 'absent', items: [] } },
  ];
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: `/${name}` }));
  rig.run('web', { volumes, containers: [{ name: 'web', image: 'busybox:1', volumeMounts }] });
  await rig.until('the mount has failed', () => rig.events.some((event) => event.startsWith('FailedMount')));
  const text = await kubeletMetrics(rig.kubelet, async () => []).metrics();
  expect(text.match(/^volume_manager_total_volumes.*/gm)).toEqual([
    'volume_manager_total_volumes{plugin_name="kubernetes.io/empty-dir",state="desired_state_of_world"} 1',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/configmap",state="desired_state_of_world"} 1',
    'volume_manager_total_volumes{plugin_name="kubernetes.io/empty-dir",state="actual_state_of_world"} 1',
  ]);
});

test("a pod's start time is recorded once, and without its init containers for the SLI", async () => {
  const node = new KubeletRig();
  await node.start();
  node.run('web', { initContainers: [{ name: 'init', image: 'busybox:1' }] });
  await node.advanceSeconds(30);
  node.runtime.exit('init', 0);
  await node.until('it is ready', () => node.isReady('web'));
  node.runtime.exit('web', 1);
  await node.advanceSeconds(5);
  await node.end();
  expect(podStartTotal.cell().count).toBe(1);
  expect(podStartTotal.cell().sum - podStartSli.cell().sum).toBeCloseTo(30);
});
