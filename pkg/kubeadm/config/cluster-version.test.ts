import { kubeProxyObjects } from '../cluster/node-daemons.ts';
import { newEtcdPlan } from '../control-plane/etcd-plan.ts';
import { componentPod, components } from '../control-plane/static-pods.ts';
import { kubeletFlags } from '../kubelet/kubelet-files.ts';
import { withoutVersionFlag } from '../upgrade/migrations/kubelet-version-flag.ts';
import { nodeOf, settingsOf } from '../testing/fixture.ts';
import { checkGatesForTarget } from '../upgrade/version-policy.ts';

const file = (version: string, rest = '', api = 'v1beta4'): string =>
  `apiVersion: kubeadm.k8s.io/${api}\nkind: ClusterConfiguration\nkubernetesVersion: ${version}\n${rest}`;

test.each([
  ['v1.36.2', '1.36'],
  ['v1.37.0', '1.37'],
])('with %s, the static pods emulate %s', (release, version) => {
  const node = nodeOf(settingsOf(file(release)));
  const commandOf = (name: (typeof components)[number]) =>
    componentPod(name, node, newEtcdPlan(node))?.spec.containers[0]?.command;
  expect(components.filter((name) => commandOf(name)?.includes(`--emulated-version=${version}`))).toEqual([
    'kube-apiserver',
    'kube-controller-manager',
    'kube-scheduler',
  ]);
});

test("the kubelet and kube-proxy get no version flag, which upstream's would reject", () => {
  const flags = kubeletFlags({ registration: { name: 'w1' }, ip: '192.0.2.1', controlPlane: false });
  expect(flags).toBe('KUBELET_KUBEADM_ARGS="--hostname-override=w1 --node-ip=192.0.2.1"\n');
  const objects = JSON.stringify(kubeProxyObjects(nodeOf(settingsOf(file('v1.37.0')))));
  expect(objects).not.toContain('--emulated-version');
  expect(objects).toContain('{"name":"COXSWAIN_EMULATED_VERSION","value":"1.37"}');
});

test.each([
  '--node-ip=192.0.2.1 --v=4 --emulated-version=1.37',
  '--node-ip=192.0.2.1 --emulated-version=1.37 --v=4',
  '--emulated-version=1.37 --node-ip=192.0.2.1 --v=4',
])("an upgrade removes only the version from the kubelet's flags %s", (flags) => {
  expect(withoutVersionFlag(`KUBELET_KUBEADM_ARGS="${flags}"\n`)).toBe(
    'KUBELET_KUBEADM_ARGS="--node-ip=192.0.2.1 --v=4"\n',
  );
});

test.each([
  ['', 'v1beta3', 'uses an old API spec: "kubeadm.k8s.io/v1beta3" (kind: "ClusterConfiguration")'],
  ['featureGates: {PublicKeysECDSA: true}', 'v1beta4', 'PublicKeysECDSA is not a valid feature name'],
  ['featureGates: {NodeLocalCRISocket: true}', 'v1beta4', 'NodeLocalCRISocket is not a valid feature name'],
])('%j in %s works with 1.36 and is rejected with 1.37', (rest, api, message) => {
  expect(settingsOf(file('v1.36.2', rest, api)).cluster.kubernetesVersion).toBe('v1.36.2');
  expect(() => settingsOf(file('v1.37.0', rest, api))).toThrow(message);
});

test("an upgrade is rejected if the new version lacks a component's feature gate", () => {
  const { cluster } = settingsOf(
    file('v1.36.2', 'scheduler: {extraArgs: [{name: feature-gates, value: SidecarContainers=true}]}'),
  );
  checkGatesForTarget(cluster);
  expect(() => checkGatesForTarget({ ...cluster, kubernetesVersion: 'v1.37.0' })).toThrow(
    'Kubernetes 1.37 does not accept the feature gate SidecarContainers=true',
  );
});
