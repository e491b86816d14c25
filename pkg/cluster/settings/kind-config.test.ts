import path from 'node:path';
import { kubernetesVersions } from '../../base/kubernetes-version.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { withKubeadmPatches } from '../config/kubeadm-patches.ts';
import { parseConfig } from './config-file.ts';
import { checkConflicts } from './setting-conflicts.ts';

const directory = temporaryDirectory('kind-config-');

const kind = (text: string, image?: string) =>
  parseConfig(`kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n${text}`, '/', directory, { image });
const patches = (...texts: string[]): string => `kubeadmConfigPatches: ${JSON.stringify(texts)}`;
const registry = (text: string, plugin = 'io.containerd.grpc.v1.cri'): string =>
  `containerdConfigPatches: ${JSON.stringify([`[plugins."${plugin}".registry]\n${text}`])}`;

test.each([
  ['networking: {dnsSearch: [a]}', 'networking.dnsSearch is ignored'],
  ['containerdConfigPatchesJSON6902: [a]', 'containerdConfigPatchesJSON6902 is ignored'],
  ['containerdConfigPatches: ["[debug]\\nlevel = \'info\'"]', '[0].debug is ignored: only the registry settings'],
  [registry('config_path = "/other"'), 'config_path is ignored'],
  [registry('configs."a.example".tls.insecure_skip_verify = true'), 'with --ca'],
  [registry('configs."a.example".auth.password = "secret"'), 'docker login a.example'],
  [patches('{kind: ClusterConfiguration, imageRepository: a}'), '[0].imageRepository is ignored'],
  [patches('{kind: ClusterConfiguration, etcd: {local: {dataDir: /tmp/etcd}}}'), 'etcd.local.dataDir is ignored'],
  [patches('{kind: KubeletConfiguration, cgroupDriver: systemd}'), '[0].cgroupDriver is ignored'],
  [patches('{kind: InitConfiguration, skipPhases: [certs]}'), 'only add-ons can be skipped'],
  [patches('{maxPods: 9}'), 'it names no kind'],
  [patches('{apiVersion: kubeadm.k8s.io/v1beta2, kind: InitConfiguration}'), 'its API version is not'],
  [patches('{kind: KubeSchedulerConfiguration}'), 'kubeadm has no KubeSchedulerConfiguration'],
  [`nodes: [{}, {role: worker, ${patches('{kind: KubeletConfiguration, maxPods: 9}')}}]`, 'this node does not use'],
  ['kubeadmConfigPatchesJSON6902: [{kind: ClusterConfiguration, patch: "[{op: remove, path: /a}]"}]', 'only additions'],
  ['nodes: [{extraPortMappings: [{containerPort: 80, protocol: SCTP}]}]', 'SCTP is not forwarded'],
  ['nodes: [{extraMounts: [{hostPath: ., containerPath: /a, selinuxRelabel: true}]}]', 'selinuxRelabel is ignored'],
  ['nodes: [{extraMounts: [{hostPath: ., containerPath: /a, propagation: Bidirectional}]}]', 'propagation is ignored'],
  ['nodes: [{image: "kindest/node:v1.36.0"}, {role: worker, image: "kindest/node:v1.37.0"}]', 'one Kubernetes version'],
])('%s has one warning', (text, warning) => {
  expect(kind(text).warnings).toEqual([expect.stringContaining(warning)]);
});

test.each([
  ['kindest/node:v1.36.9@sha256:00', '1.36', 0],
  ['docker.io/kindest/node:v1.37.0', '1.37', 0],
  ['kindest/node:v1.9.1', kubernetesVersions[0], 1],
  ['kindest/node:v1.99.0', kubernetesVersions.at(-1), 1],
  ['localhost:5001/my-node:v1.37.0-gpu', '1.37', 1],
  ['kindest/node@sha256:452d707d4862f52530247495d180205e029056831160e22870e37e3f6c1ac31f', '1.35', 0],
  ['kindest/node@sha256:6110314339b3b44d10da7d27881849a87e092124afab5956f2e10ecdb463b025', kubernetesVersions[0], 1],
  ['kindest/node@sha256:00', undefined, 1],
  ['kindest/node:latest', undefined, 1],
])('the image %s selects Kubernetes %s, in a file or with --image', (image, version, warningCount) => {
  for (const { spec, warnings } of [kind(`nodes: [{image: "${image}"}]`), kind('nodes: [{image: other}]', image)])
    expect([spec.kubernetesVersion, warnings.length]).toEqual([version, warningCount]);
});

test.each(['io.containerd.grpc.v1.cri', 'io.containerd.cri.v1.images'])('the mirrors of %s carry over', (plugin) => {
  const text = `config_path = "/etc/containerd/certs.d"
mirrors."localhost:5001".endpoint = ["http://kind-registry:5000"]
mirrors."docker.io".endpoint = ["https://a.example", "http://proxy:5000"]
configs."localhost:5001".tls.insecure_skip_verify = true`;
  const mirrors = ['https://a.example', 'http://proxy:5000'].map((url) => ({ registry: 'docker.io', url }));
  expect(kind(registry(text, plugin))).toMatchObject({ spec: { mirrors }, warnings: [] });
});

test("a mount of a node's own data is ignored with a warning", () => {
  const { spec, warnings } = kind('nodes: [{extraMounts: [{hostPath: /tmp, containerPath: /var/lib/containerd}]}]');
  expect(spec.mounts).toBeUndefined();
  expect(warnings).toEqual([expect.stringContaining('containerPath is ignored: nodes keep /var/lib/containerd')]);
});

test('an error in a containerd patch does not quote it', () => {
  expect(() => kind(registry('password = secret'))).toThrow(/^containerdConfigPatches\[0\]: line 2 is not valid TOML$/);
});

test("patches are merged into kubeadm's documents on the nodes that they are for", () => {
  const { spec, warnings } = kind(`
${patches(
  '{kind: ClusterConfiguration, apiServer: {certSANs: [a.test]}, networking: {dnsDomain: test}, proxy: {disabled: true}}',
  '{kind: KubeletConfiguration, maxPods: 9, evictionHard: {nodefs.available: 1%}}',
  '{kind: KubeletConfiguration, maxPods: 10}',
  '{kind: InitConfiguration, nodeRegistration: {taints: []}}',
)}
kubeadmConfigPatchesJSON6902:
- group: kubeadm.k8s.io
  version: v1beta3
  kind: ClusterConfiguration
  patch: "[{op: add, path: /apiServer/certSANs/-, value: b.test}, {op: add, path: /scheduler/extraArgs/v, value: '4'}]"
nodes:
- {}
- {role: worker, ${patches('{kind: JoinConfiguration, nodeRegistration: {taints: [{key: a, effect: NoSchedule}]}}')}}
- role: worker`);
  const documents = [
    { kind: 'InitConfiguration' },
    { kind: 'ClusterConfiguration', apiServer: { certSANs: ['localhost'] } },
  ];
  expect([warnings, spec.disable, spec.extraArgs]).toEqual([
    [],
    ['kube-proxy'],
    [{ component: 'kube-scheduler', name: 'v', value: '4' }],
  ]);
  expect(withKubeadmPatches(documents, 'm-k8s', spec.kubeadmPatches)).toEqual([
    { kind: 'InitConfiguration', nodeRegistration: { taints: [] } },
    {
      kind: 'ClusterConfiguration',
      apiServer: { certSANs: ['localhost', 'a.test', 'b.test'] },
      networking: { dnsDomain: 'test' },
    },
    {
      apiVersion: 'kubelet.config.k8s.io/v1beta1',
      kind: 'KubeletConfiguration',
      maxPods: 10,
      evictionHard: { 'nodefs.available': '1%' },
    },
  ]);
  const joins = ['w1-k8s', 'w2-k8s'].flatMap((node) =>
    withKubeadmPatches([{ kind: 'JoinConfiguration' }], node, spec.kubeadmPatches),
  );
  expect(joins.map((join) => 'nodeRegistration' in join)).toEqual([true, false]);
});

test("of a patch for each of kubeadm's API versions, only the current one applies", () => {
  const patch = (version: string, args: string): string =>
    `{apiVersion: kubeadm.k8s.io/${version}, kind: ClusterConfiguration, scheduler: {extraArgs: ${args}}}`;
  const [former, current] = [patch('v1beta3', '{v: 3}'), patch('v1beta4', '[{name: v, value: "4"}]')];
  const values = (...texts: string[]) => kind(patches(...texts)).spec.extraArgs?.map(({ value }) => value);
  expect([values(former), values(current, former)]).toEqual([['3'], ['4']]);
});

test('each node has its own mounts, and missing directories are to be created', () => {
  const mounts = (own: string): string =>
    `extraMounts: [{hostPath: ., containerPath: /all}, {hostPath: ${own}, containerPath: /data}]`;
  const { spec, directories, warnings } = kind(`nodes: [{${mounts('a')}}, {role: worker, ${mounts('b')}}]`);
  expect(spec.mounts?.map(({ nodePath, node }) => `${nodePath} ${node}`)).toEqual([
    '/all undefined',
    '/data m-k8s',
    '/data w1-k8s',
  ]);
  expect([directories, warnings]).toEqual([['a', 'b'].map((name) => path.join(directory, name)), []]);
  expect(() => checkConflicts(spec)).not.toThrow();
});

test.each(['policy.yaml', '/dev/no-such-device'])('the missing mount %s is not created', (hostPath) => {
  expect(() => kind(`nodes: [{extraMounts: [{hostPath: ${hostPath}, containerPath: /a}]}]`)).toThrow('does not exist');
});

test('another address of the API server gets a port mapping and a place in the certificate', () => {
  const { spec, warnings } = kind('networking: {apiServerAddress: 0.0.0.0, apiServerPort: 7443}');
  expect([spec.apiPort, warnings]).toEqual([undefined, []]);
  expect(spec).toMatchObject({
    ports: [{ listenAddress: '0.0.0.0', hostPort: 7443, containerPort: 6443 }],
    kubeadmPatches: [{ fields: { apiServer: { certSANs: ['0.0.0.0'] } } }],
  });
});

test('every document of a patch applies', () => {
  const text =
    '---\n# maxPods\n---\nkind: KubeletConfiguration\nmaxPods: 9\n--- # next\nkind: KubeProxyConfiguration\nmode: ipvs\n---';
  const { spec, warnings } = kind(patches(text));
  expect([spec.kubeadmPatches?.map(({ fields }) => fields), warnings]).toEqual([
    [{ maxPods: 9 }, { mode: 'ipvs' }],
    [],
  ]);
});

test('a scalar has the type of its field, own keys override merged ones, and later documents are not read', () => {
  const { name, spec } = kind(`
name: 1234
networking: {kubeProxyMode: "", disableDefaultCNI: "yes"}
nodes:
- &first {role: "", labels: {version: 1.10, on: no, empty: }}
- {role: worker, <<: *first}
- ~
---
kind: [`);
  expect([name, spec.controlPlanes, spec.workers, spec.disable]).toEqual(['1234', 1, 1, ['node-network']]);
  expect(spec.extraArgs?.map(({ value }) => value)).toEqual(Array(2).fill('version=1.10,on=no,empty='));
});

test.each([
  ['nodes: [{rol: }]', 'nodes[0].rol: unknown field'],
  ['nodes: [{role: worker, role: worker}]', 'line 3: mapping key "role" already defined'],
  ['nodes: [&a {<<: *a}]', 'contains itself'],
  ['networking: {apiServerPort: "6443"}', 'networking.apiServerPort: must be a number'],
  ['nodes: [{extraMounts: [{hostPath: ., containerPath: /a, propagation: shared}]}]', 'must be one of None'],
])('%s is rejected, as in kind', (text, message) => {
  expect(() => kind(text)).toThrow(message);
});
