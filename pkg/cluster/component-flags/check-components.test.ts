import { writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import type { ComponentName } from '../model/config/component-settings.ts';
import { parseConfig } from '../model/settings/config-file.ts';
import { checkComponents, checkRequestedComponents } from './check-components.ts';

function check(patches: readonly string[], quick = false): readonly string[] {
  const text = `kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\nnodes: [{role: control-plane}, {role: worker}, {role: worker}]`;
  const { spec } = parseConfig(`${text}\nkubeadmConfigPatches: ${JSON.stringify(patches)}`, '/', __dirname, {});
  return checkComponents({ ...spec, ...(quick && { quick }) });
}

const manager = (args: string): string => `{kind: ClusterConfiguration, controllerManager: {extraArgs: ${args}}}`;
const apiserver = (args: string): string => `{kind: ClusterConfiguration, apiServer: {extraArgs: ${args}}}`;
const workers = (args: string): string => `{kind: JoinConfiguration, nodeRegistration: {kubeletExtraArgs: ${args}}}`;

test.each([false, true])('the flags of a kind file are accepted as a map and as a list; quick: %s', (quick) => {
  const patches = [
    manager('{namespace-sync-period: 10s, concurrent-deployment-syncs: "30", min-resync-period: 1h}'),
    workers('[{name: eviction-hard, value: "memory.available<5%"}, {name: event-qps, value: "5"}]'),
  ];
  expect(check(patches, quick)).toEqual([
    'kube-controller-manager: --min-resync-period is ignored: controllers sync objects when they change, and do not resync',
    'kubelet: --event-qps is ignored: this kubelet sends few requests and does not rate-limit them',
  ]);
});

test("a kubelet's flags are checked together with its file", () => {
  const soft = workers('{eviction-soft: "memory.available<1Gi"}');
  expect(() => check([soft])).toThrow('grace period');
  const file = '{kind: KubeletConfiguration, evictionSoftGracePeriod: {memory.available: 1m}, eventBurst: 7}';
  expect(check([soft, file])).toEqual([expect.stringMatching(/^kubelet: eventBurst is ignored: /)]);
});

test.each([
  [manager('{controllers: "*,-typo"}'), '"-typo" is not in the list of known controllers'],
  [manager('{leader-elect-lease-duration: 5s}'), 'must be greater than --leader-elect-renew-deadline'],
  [manager('{tls-min-version: TLS13}'), 'unknown tls version'],
  [workers('{node-labels: node-role.kubernetes.io/worker=}'), 'a kubelet may not set them'],
  [workers('{cpu-manager-policy: dynamic}'), 'cpuManagerPolicy (--cpu-manager-policy)'],
  ['{kind: KubeletConfiguration, containerLogMaxFiles: 1}', 'containerLogMaxFiles: 1 must be at least 2'],
  ['{kind: KubeletConfiguration, maxPod: 5}', 'unknown field'],
  ['{kind: KubeProxyConfiguration, mode: userspace}', 'is not one of iptables, nftables, ipvs'],
  ['{kind: ClusterConfiguration, apiServer: {extraArgs: {allow-privileged: "false"}}}', 'is not supported'],
  [apiserver('{enable-admission-plugins: ImagePolicyWebhook}'), 'needs --admission-control-config-file'],
  [apiserver('{tls-min-version: TLS13}'), 'unknown tls version'],
])('%s is rejected before anything is created', (patch, message) => {
  expect(() => check([patch])).toThrow(message);
});

test.each([
  [
    '{runtime-config: admissionregistration.k8s.io/v1alpha1=true}',
    'admissionregistration.k8s.io/v1alpha1 has no effect',
  ],
  ['{runtime-config: policy/v1=false}', 'policy/v1; the cluster may not start'],
  ['{audit-log-path: /var/log/audit.log}', '--audit-log-path has no effect without --audit-policy-file'],
])("the API server's own warning about %s comes before anything is created", (args, warning) => {
  expect(check([apiserver(args)])).toEqual([expect.stringContaining(warning)]);
});

const schedulerHeading = 'apiVersion: kubescheduler.config.k8s.io/v1, kind: KubeSchedulerConfiguration';

test.each<[ComponentName, string, string, string]>([
  ['kube-scheduler', 'config', `{${schedulerHeading}, podInitialBackoffSeconds: 0}`, 'podInitialBackoffSeconds'],
  ['kube-apiserver', 'audit-policy-file', '{kind: Policy}', 'audit.k8s.io/v1'],
  ['kube-apiserver', 'encryption-provider-config', '{kind: Encryption}', 'EncryptionConfiguration'],
  ['kube-apiserver', 'authentication-config', '{kind: Authentication}', 'AuthenticationConfiguration'],
  ['kube-apiserver', 'authorization-config', '{kind: Authorization}', 'AuthorizationConfiguration'],
])("the file of %s's --%s is read before anything is created", (component, name, content, problem) => {
  const hostPath = temporaryDirectory('flag-file-');
  writeFileSync(path.join(hostPath, 'file.yaml'), content);
  const spec = {
    mounts: [{ hostPath, nodePath: '/config', readOnly: true }],
    extraArgs: [{ component, name, value: '/config/file.yaml' }],
  };
  expect(() => checkComponents(spec)).toThrow(new RegExp(`^${component}: ${hostPath}/file.yaml: .*${problem}`));
});

describe('a gate that is not implemented', () => {
  const arg = (value: string) => ({ component: 'kubelet', name: 'feature-gates', value }) as const;

  test.each([
    ['the setting', { featureGates: { CrossNamespaceVolumeDataSource: true } }, 'CrossNamespaceVolumeDataSource=true'],
    ['a flag', { extraArgs: [arg('PodDeletionCost=false')] }, 'PodDeletionCost=false'],
    ['AllAlpha', { extraArgs: [arg('AllAlpha=true')] }, 'AllAlpha=true'],
  ])('fails the request, from %s', (_, spec, gate) => {
    expect(() => checkRequestedComponents(spec)).toThrow(`the feature gate ${gate} is not supported`);
  });

  test("is accepted with its default value, or if it only tunes upstream's implementation", () => {
    const featureGates = { PodDeletionCost: true, AllAlpha: false, EventedPLEG: true };
    expect(checkRequestedComponents({ featureGates })).toEqual([expect.stringContaining('EventedPLEG')]);
  });
});

test('the fix for a removed API is a flag that the command has', () => {
  const extraArgs = [
    { component: 'kube-apiserver', name: 'runtime-config', value: 'resource.k8s.io/v1beta1=true' },
  ] as const;
  expect(() => checkRequestedComponents({ extraArgs })).toThrow('with --kubernetes-version=1.37');
  expect(() => checkRequestedComponents({ extraArgs, kindName: 'kind' })).toThrow('with --image=kindest/node:v1.37.0');
});
