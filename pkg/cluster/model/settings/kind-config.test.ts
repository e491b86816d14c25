import path from 'node:path';
import { temporaryDirectory } from '../../../base/testing/temporary-directory.ts';
import { withKubeadmPatches } from '../config/kubeadm-patches.ts';
import { parseConfig } from './config-file.ts';
import { checkConflicts } from './setting-conflicts.ts';

const directory = temporaryDirectory('kind-config-');

const kind = (text: string, image?: string) =>
  parseConfig(`kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n${text}`, '/', directory, { image });
const patches = (...texts: string[]): string => `kubeadmConfigPatches: ${JSON.stringify(texts)}`;
const registry = (text: string, plugin = 'io.containerd.grpc.v1.cri'): string =>
  `containerdConfigPatches: ${JSON.stringify([`[plugins."${plugin}".registry]\n${text}`])}`;

const containerd = (text: string, plugin = 'io.containerd.grpc.v1.cri'): string =>
  `containerdConfigPatches: ${JSON.stringify([`[plugins."${plugin}"]\n${text}`])}`;

const jsonPatch = (operation: string): string =>
  `kubeadmConfigPatchesJSON6902: [{kind: ClusterConfiguration, patch: "[${operation}]"}]`;
const mountAt = (containerPath: string, fields = ''): string =>
  `nodes: [{extraMounts: [{hostPath: ., containerPath: ${containerPath}, ${fields}}]}]`;

test.each([
  ['networking: {dnsSearch: [a]}', 'networking.dnsSearch is not supported'],
  ['containerdConfigPatchesJSON6902: [a]', 'containerdConfigPatchesJSON6902 is not supported'],
  [containerd('enable_cdi = false'), 'enable_cdi is not supported: the nodes have true'],
  [containerd('containerd.snapshotter = "stargz"'), 'snapshotter is not supported: the nodes have "overlayfs"'],
  [containerd('containerd.runtimes.wasm.runtime_type = "a"'), 'runtime_type is not supported: a kind file cannot set'],
  [registry('config_path = "/other"'), 'config_path is not supported'],
  [registry('mirrors."*".endpoint = ["https://a.example"]'), 'a mirror needs the name of its registry'],
  [registry('configs."a.example".tls.insecure_skip_verify = true'), 'with --ca'],
  [registry('configs."a.example".auth.password = "secret"'), 'docker login a.example'],
  [patches('{kind: ClusterConfiguration, kubernetesVersion: v1.30.0}'), "the tag of the nodes' image selects"],
  [patches('{kind: ClusterConfiguration, controlPlaneEndpoint: a}'), 'Coxswain determines this field'],
  [patches('{kind: InitConfiguration, nodeRegistration: {name: a}}'), 'a node is named after its cluster and role'],
  [patches('{kind: KubeletConfiguration, resolvConf: /other}'), '[0].resolvConf is not supported'],
  [patches('{kind: InitConfiguration, skipPhases: [certs]}'), 'only add-ons can be skipped'],
  [jsonPatch('{op: remove, path: /apiServer/certSANs}'), '"remove" at "/apiServer/certSANs" is not supported'],
  [jsonPatch('{op: replace, path: /apiServer/certSANs/0, value: a}'), 'can only add values, and replace fields'],
  [jsonPatch('{op: add, path: /no/parent, value: a}'), 'kubeadmConfigPatchesJSON6902[0]: '],
  ['nodes: [{extraPortMappings: [{containerPort: 80, protocol: SCTP}]}]', 'SCTP is not forwarded'],
  ['nodes: [{gpus: all}]', 'nodes have no GPUs'],
  [mountAt('/var/log/'), 'a mount at /var/log/ is not supported'],
  ['nodes: [{image: "kindest/node:v1.36.0"}, {role: worker, image: "kindest/node:v1.37.0"}]', 'one Kubernetes version'],
])('%s cannot be applied, and is rejected', (text, message) => {
  expect(() => kind(text)).toThrow(message);
});

test.each([
  [patches('{maxPods: 9}'), 'it names no kind'],
  [patches('{apiVersion: kubeadm.k8s.io/v1beta2, kind: InitConfiguration}'), 'its API version is not'],
  [patches('{kind: KubeSchedulerConfiguration}'), 'kubeadm has no KubeSchedulerConfiguration'],
  [`nodes: [{}, {role: worker, ${patches('{kind: KubeletConfiguration, maxPods: 9}')}}]`, 'this node does not use'],
  [patches('{kind: ClusterConfiguration, imageRepository: a}'), '[0].imageRepository is not needed'],
  [mountAt('/a', 'selinuxRelabel: true'), 'selinuxRelabel is not needed'],
  [mountAt('/a', 'propagation: Bidirectional'), 'the host does not see the mounts that the node makes'],
  [mountAt('/var/lib/etcd'), 'the mount at /var/lib/etcd is ignored'],
  [patches('{kind: ClusterConfiguration, etcd: {local: {dataDir: /tmp/etcd}}}'), 'dataDir is ignored: it changes only'],
  [patches('{kind: InitConfiguration, kubeletExtraArgs: {v: 2}}'), 'kubeadm has no such field'],
  [patches('{kind: KubeProxyConfiguration, clientConnection: {qps: 50}}'), 'qps is ignored: it changes only'],
  [containerd('max_concurrent_downloads = 8'), 'max_concurrent_downloads is ignored: it changes only'],
  [containerd('containerd.snapshotter = "native"'), 'snapshotter is ignored: it changes only'],
  [containerd('containerd.runtimes.runc.options.SystemdCgroup = true'), 'SystemdCgroup is not needed'],
])('%s has one warning', (text, warning) => {
  expect(kind(text).warnings).toEqual([expect.stringContaining(warning)]);
});

test("a patch may repeat kind's own values", () => {
  const { spec, warnings } = kind(patches('{kind: KubeletConfiguration, cgroupDriver: systemd, cgroupRoot: /kubelet}'));
  expect(spec.kubeadmPatches).toBeUndefined();
  expect(warnings).toEqual([]);
});

test.each([
  containerd('enable_cdi = true'),
  containerd('cdi_spec_dirs = ["/etc/cdi", "/var/run/cdi"]', 'io.containerd.cri.v1.runtime'),
  containerd('containerd.snapshotter = "overlayfs"'),
  containerd('snapshotter = "overlayfs"', 'io.containerd.cri.v1.images'),
  containerd('disable = false', 'io.containerd.nri.v1.nri'),
  patches('{kind: InitConfiguration, localAPIEndpoint: {bindPort: 6443}}'),
])('%s asks for what the nodes have', (text) => {
  expect(kind(text)).toEqual(kind(''));
});

test("a mount can follow the host's mounts, and one for etcd's data is left out", () => {
  expect(kind(mountAt('/a', 'propagation: HostToContainer')).spec.mounts).toMatchObject([{ followsHost: true }]);
  expect(kind(mountAt('/var/lib/etcd')).spec.mounts).toBeUndefined();
});

test('a gate whose feature the default version always has is left out, unless the file names a version', () => {
  const gates = 'featureGates: {DynamicResourceAllocation: true, SidecarContainers: false, GangScheduling: true}';
  expect(kind(gates).spec.featureGates).toEqual({ SidecarContainers: false, GangScheduling: true });
  expect(kind(gates, 'kindest/node:v1.34.0').spec.featureGates).toHaveProperty('DynamicResourceAllocation', true);
});

test('so is a gate that was removed before the oldest supported version', () => {
  const gates = 'featureGates: {EphemeralContainers: true, TTLAfterFinished: false}';
  expect(kind(gates).spec.featureGates).toEqual({ TTLAfterFinished: false });
});

test('such a gate is also left out of the flags and the configuration files of components', () => {
  const text = patches(
    '{kind: ClusterConfiguration, scheduler: {extraArgs: {feature-gates: "SidecarContainers=true"}}}',
    '{kind: InitConfiguration, nodeRegistration: {kubeletExtraArgs: {feature-gates: "ImageVolume=true, SidecarContainers=true"}}}',
    '{kind: KubeletConfiguration, maxPods: 9, featureGates: {SidecarContainers: true, ImageVolume: true}}',
  );
  const { spec, warnings } = kind(text);
  expect(spec.extraArgs).toEqual([
    { component: 'kubelet', node: 'm-k8s', name: 'feature-gates', value: 'ImageVolume=true' },
  ]);
  expect(spec.kubeadmPatches?.map(({ fields }) => fields)).toEqual([
    { maxPods: 9, featureGates: { ImageVolume: true } },
  ]);
  expect(warnings).toEqual([expect.stringContaining('SidecarContainers is not needed')]);
  expect(kind(text, 'kindest/node:v1.34.0').spec.extraArgs).toHaveLength(2);
});

test('a flag that turns such a gate off stays, so that it is rejected', () => {
  const text = patches(
    '{kind: ClusterConfiguration, scheduler: {extraArgs: {feature-gates: "SidecarContainers=false"}}}',
  );
  expect(kind(text).spec.extraArgs).toMatchObject([{ value: 'SidecarContainers=false' }]);
});

test('a JSON patch replaces a field', () => {
  const { spec } = kind(jsonPatch('{op: replace, path: /networking/serviceSubnet, value: 10.2.0.0/16}'));
  expect(spec.serviceCidr).toBe('10.2.0.0/16');
});

const digestOf135 = 'sha256:452d707d4862f52530247495d180205e029056831160e22870e37e3f6c1ac31f';

test.each([
  ['kindest/node:v1.36.9@sha256:00', '1.36'],
  ['mirror.example/kindest/node:v1.37.0', '1.37'],
  [`kindest/node@${digestOf135}`, '1.35'],
])('the image %s selects Kubernetes %s, in a file or with --image', (image, version) => {
  expect(kind(`nodes: [{image: "${image}"}]`).spec.kubernetesVersion).toBe(version);
  expect(kind('nodes: [{image: other}]', image).spec.kubernetesVersion).toBe(version);
});

test.each([
  ['kindest/node:v1.30.0', 'unsupported Kubernetes version "1.30"; use 1.34'],
  ['kindest/node:v1.99.0', 'unsupported Kubernetes version "1.99"'],
  ['localhost:5001/my-node:v1.37.0-gpu', 'to select a version, use kindest/node:v1.37.0'],
  ['kindest/node@sha256:00', 'names no supported Kubernetes version'],
  ['kindest/node:latest', 'names no supported Kubernetes version'],
])('the image %s is rejected, in a file or with --image', (image, message) => {
  expect(() => kind(`nodes: [{}, {role: worker, image: "${image}"}]`)).toThrow(message);
  expect(() => kind('', image)).toThrow(message);
});

test('--kubernetes-version replaces the images of a file', () => {
  const text = 'apiVersion: kind.x-k8s.io/v1alpha4\nnodes: [{image: "kindest/node:v1.30.0"}]';
  expect(parseConfig(text, '/', '/', { hasVersion: true }).spec.kubernetesVersion).toBeUndefined();
});

test.each(['io.containerd.grpc.v1.cri', 'io.containerd.cri.v1.images'])('the mirrors of %s carry over', (plugin) => {
  const text = `config_path = "/etc/containerd/certs.d"
mirrors."localhost:5001".endpoint = ["http://kind-registry:5000"]
mirrors."docker.io".endpoint = ["https://a.example", "http://proxy:5000"]
configs."localhost:5001".tls.insecure_skip_verify = true`;
  const mirrors = ['https://a.example', 'http://proxy:5000'].map((url) => ({ registry: 'docker.io', url }));
  expect(kind(registry(text, plugin))).toMatchObject({ spec: { mirrors }, warnings: [] });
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

test.each(['D:\\shop\\data', 'd:/shop', '.\\data', '\\\\server\\share'])(
  '%s is not created on other hosts',
  (hostPath) => {
    const text = `nodes: [{extraMounts: [{hostPath: '${hostPath}', containerPath: /a}]}]`;
    expect(() => kind(text)).toThrow(`"${hostPath}" is a Windows path`);
  },
);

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
