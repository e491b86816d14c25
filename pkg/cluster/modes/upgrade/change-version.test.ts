import type { DriverName } from '../../model/contracts/driver-features.ts';
import { Progress } from '../../model/contracts/progress.ts';
import { completeSpec } from '../../model/settings/resolve.ts';
import { FakeNode } from '../../testing/fake-node.ts';
import { changeKubeadmVersion, type VersionChange, remainingSteps } from './change-version.ts';

async function commandsOf(change: VersionChange, driver: DriverName = 'namespaces'): Promise<readonly string[]> {
  const commands: string[] = [];
  const nodes = ['m-k8s', 'w1-k8s', 'm2-k8s'].map(
    (name) => new FakeNode(name, (command) => void commands.push(`${name}: ${command}`)),
  );
  const progress = new Progress(
    () => undefined,
    () => 0,
    false,
  );
  await changeKubeadmVersion({ progress, spec: completeSpec({ driver }) }, nodes, change);
  return commands;
}

const controlPlanes = (version: string): readonly string[] => [
  `m-k8s: kubeadm upgrade apply ${version} --yes --skip-phases=kubelet-config`,
  'm2-k8s: kubeadm upgrade node --skip-phases=kubelet-config',
];
const kubelets = (version: string): readonly string[] =>
  ['m-k8s', 'm2-k8s', 'w1-k8s'].flatMap((name) => [
    `${name}: kubeadm upgrade node phase kubelet-config ${version}`,
    `${name}: systemctl restart kubelet`,
  ]);

test('no kubelet is ever newer than an API server', async () => {
  expect(await commandsOf({ from: '1.36', to: '1.37' })).toEqual([...controlPlanes('v1.37.0'), ...kubelets('v1.37.0')]);
  expect(await commandsOf({ from: '1.37', to: '1.36' })).toEqual([...kubelets('v1.36.2'), ...controlPlanes('v1.36.2')]);
});

test.each([
  ['1.34', '1.37', '1.34', '1.34>1.35 1.35>1.36 1.36>1.37'],
  ['1.34', '1.37', '1.36', '1.35>1.36 1.36>1.37'],
  ['1.37', '1.34', '1.35', '1.36>1.35 1.35>1.34'],
  ['1.35', '1.35', '1.35', '1.35>1.35'],
] as const)('a change from %s to %s, with the API server at %s, takes the steps %s', (from, to, running, steps) => {
  expect(
    remainingSteps({ from, to }, running)
      .map((step) => `${step.from}>${step.to}`)
      .join(' '),
  ).toBe(steps);
});

test('in the containers of release 2.0.0, only kubeadm restarts the kubelets', async () => {
  expect((await commandsOf({ from: '1.36', to: '1.37' }, 'docker')).join()).not.toContain('systemctl');
});
