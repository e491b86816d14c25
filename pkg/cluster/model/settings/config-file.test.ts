import path from 'node:path';
import { checkSpec, withoutSavedSettings } from './cluster-spec.ts';
import { parseConfig } from './config-file.ts';

const parent = path.dirname(__dirname);
const parse = (text: string) => parseConfig(text, __dirname, parent);
const kind = (text: string) => parse(`kind: Cluster\napiVersion: kind.x-k8s.io/v1alpha4\n${text}`);

test('a Coxswain config file sets what the flags set, with paths relative to the file', () => {
  const { name, spec, kubeconfig } = parse(`
name: dev
workers: 1
kubeconfig: out
registry: true
offline: false
disable: [ingress]
mirrors: {docker.io: "https://mirror.example.com"}
mounts: [".:/src:ro", {hostPath: .., nodePath: /up/}]
featureGates: {DRADeviceTaintRules: true}
extraArgs:
  kube-apiserver: ["--enable-admission-plugins=A,B"]
  kubelet: {max-pods: 50}
`);
  expect([name, kubeconfig]).toEqual(['dev', path.join(__dirname, 'out')]);
  expect(spec).toEqual({
    workers: 1,
    registryPort: 5001,
    offline: false,
    disable: ['ingress'],
    mirrors: [{ registry: 'docker.io', url: 'https://mirror.example.com' }],
    mounts: [
      { hostPath: __dirname, nodePath: '/src', readOnly: true },
      { hostPath: parent, nodePath: '/up', readOnly: false },
    ],
    featureGates: { DRADeviceTaintRules: true },
    extraArgs: [
      { component: 'kube-apiserver', name: 'enable-admission-plugins', value: 'A,B' },
      { component: 'kubelet', name: 'max-pods', value: '50' },
    ],
  });
});

test.each([
  ['worker: 2', 'worker: unknown field'],
  ['workers: two', 'workers: must be a number'],
  ['workers: 1.5', '--workers: must be 0 to 20'],
  ['workers: 1\nworkers: 2', 'workers'],
  ['- a', 'must be a mapping'],
  ['a: 1\n---\nb: 1', 'only one YAML document'],
  ['apiVersion: k3d.io/v1alpha5', 'apiVersion: must be'],
  ['mounts: ["missing:/a"]', 'mounts[0]: "'],
  ['mounts: [".:relative"]', 'must be absolute'],
  ['', 'is empty'],
  ['# only a comment\n---\n', 'is empty'],
  ['caFiles: [.]', 'is not a file'],
  ['ports: ["80"]', 'is not [ADDRESS:]HOST:NODE'],
  ['ports: ["80:70000"]', 'must be 1 to 65535'],
  ['ports: ["example.com:80:80"]', 'is not an IP address'],
  ['ports: ["80:80/sctp"]', 'must be one of TCP, UDP'],
  ['{driver: vagrant, ports: ["80:80"]}', '--port: not supported by the vagrant driver'],
  ['mirrors: {docker.io: mirror}', 'must be an http:// or https:// URL'],
  ['extraArgs: {coredns: [--v]}', 'extraArgs.coredns: unknown field'],
  ['extraArgs: {kubelet: ["--node-labels=a=$(b)"]}', 'cannot contain'],
  ['disable: [traefik]', 'unknown add-on "traefik"'],
  ['podNetworkCidr: 10.0.0.0', 'is not an IPv4 range'],
  ['quick: true\ncontrolPlanes: 3', '--control-planes: a quick cluster'],
  ['quick: true\ndriver: vagrant', '--quick: not supported by the vagrant driver'],
])('%j is rejected', (text, message) => {
  expect(() => checkSpec(parse(text).spec)).toThrow(message);
});

test("kind's default is one node", () => {
  expect(kind('')).toEqual({ spec: { controlPlanes: 1, workers: 0 }, warnings: [] });
});

test("kind's nodes, networking, labels and flags carry over", () => {
  const { name, spec, warnings } = kind(`
name: app
featureGates: {DRADeviceTaintRules: true}
runtimeConfig: {api/beta: "true"}
networking: {apiServerPort: 7443, podSubnet: 10.244.0.0/16, disableDefaultCNI: true, kubeProxyMode: nftables, ipFamily: ipv4}
kubeadmConfigPatches:
- |
  kind: ClusterConfiguration
  apiServer:
    extraArgs: [{name: event-ttl, value: 10m}]
    extraVolumes: [{name: log, hostPath: /var/log/audit/, mountPath: /log, pathType: DirectoryOrCreate}]
nodes:
- role: worker
  labels: {tier: web}
  extraPortMappings: [{containerPort: 53, protocol: udp, listenAddress: 0.0.0.0}]
  extraMounts: [{hostPath: settings, containerPath: /data}]
- kubeadmConfigPatches:
  - |
    kind: InitConfiguration
    nodeRegistration:
      kubeletExtraArgs: {node-labels: ingress-ready=true}
  extraMounts: [{hostPath: settings, containerPath: /data}]
  extraPortMappings: [{containerPort: 30080, hostPort: 3000}]
`);
  expect([name, warnings]).toEqual(['app', []]);
  expect(spec).toEqual({
    controlPlanes: 1,
    workers: 1,
    apiPort: 7443,
    podNetworkCidr: '10.244.0.0/16',
    disable: ['node-network'],
    featureGates: { DRADeviceTaintRules: true },
    mounts: [{ hostPath: __dirname, nodePath: '/data', readOnly: false }],
    ports: [
      { listenAddress: '127.0.0.1', hostPort: 3000, node: 'm-k8s', containerPort: 30080, protocol: 'TCP' },
      { listenAddress: '0.0.0.0', hostPort: 0, node: 'w1-k8s', containerPort: 53, protocol: 'UDP' },
    ],
    extraVolumes: [
      {
        component: 'kube-apiserver',
        name: 'log',
        hostPath: '/var/log/audit',
        mountPath: '/log',
        readOnly: false,
        pathType: 'DirectoryOrCreate',
      },
    ],
    extraArgs: [
      { component: 'kube-proxy', name: 'proxy-mode', value: 'nftables' },
      { component: 'kube-apiserver', name: 'runtime-config', value: 'api/beta=true' },
      { component: 'kube-apiserver', name: 'event-ttl', value: '10m' },
      { component: 'kubelet', name: 'node-labels', value: 'ingress-ready=true', node: 'm-k8s' },
      { component: 'kubelet', name: 'node-labels', value: 'tier=web', node: 'w1-k8s' },
    ],
  });
});

test.each([
  ['nodes: [{rol: worker}]', 'nodes[0].rol: unknown field'],
  ['nodes: [{role: worker}]', 'must have 1 to 5 control-plane nodes, not 0'],
  ['networking: {kubeProxyMode: userspace}', 'networking.kubeProxyMode: must be one of'],
])("kind's %j is rejected", (text, message) => {
  expect(() => kind(text)).toThrow(message);
});

test.each([
  ['kubernetesVersion: 1.37', '1.37'],
  ['kubernetesVersion: v1.36.2', '1.36'],
  ['apiVersion: kind.x-k8s.io/v1alpha4\nnodes: [{image: "kindest/node:v1.37.1@sha256:00"}]', '1.37'],
])('%j selects Kubernetes %s', (text, version) => {
  expect(parseConfig(text, '/', '/')).toMatchObject({ spec: { kubernetesVersion: version }, warnings: [] });
});

test('an unsupported Kubernetes version is rejected with the supported ones', () => {
  expect(() => parseConfig('kubernetesVersion: 1.33', '/', '/')).toThrow(
    'kubernetesVersion: unsupported Kubernetes version "1.33"; use 1.34, the nearest',
  );
});

const besideSavedCluster = (text: string) =>
  parseConfig(`apiVersion: kind.x-k8s.io/v1alpha4\n${text}`, '/', '/', { isRestored: true }).spec;

test.each(['', 'nodes: [{extraPortMappings: [{containerPort: 80}]}]'])("kind's %j fits any snapshot", (text) => {
  const spec = withoutSavedSettings(besideSavedCluster(text), { controlPlanes: 3 });
  expect(spec.workers).toBeUndefined();
  expect(spec.ports).toEqual(kind(text).spec.ports);
});

test.each([
  ['nodes: [{}, {}, {}]', { controlPlanes: 3 }, '--control-planes'],
  ['networking: {podSubnet: 10.244.0.0/16}', { podNetworkCidr: '10.244.0.0/16' }, '--pod-network-cidr'],
  ['networking: {kubeProxyMode: none}', { disable: ['kube-proxy', 'ingress'] }, '--disable'],
  ['featureGates: {MemoryQoS: true}', { featureGates: { MemoryQoS: true } }, '--feature-gates'],
])("kind's %j needs a snapshot with that setting", (text, saved, flag) => {
  expect(() => withoutSavedSettings(besideSavedCluster(text), saved)).not.toThrow();
  expect(() => withoutSavedSettings(besideSavedCluster(text), {})).toThrow(`${flag}: the saved cluster determines`);
});
