import { describe, expect, test } from '@jest/globals';
import { parse } from 'yaml';
import { defaultGitVersion } from '../../base/kubernetes-version.ts';
import { kubeProxyConfiguration } from '../cluster/node-daemons.ts';
import { componentPod } from '../control-plane/static-pods.ts';
import { kubeletConfiguration } from '../kubelet/kubelet-files.ts';
import { testHostDefaults, nodeOf, settingsOf } from '../testing/fixture.ts';
import { resolveVersion } from './cluster-version.ts';
import {
  initSettings,
  joinSettings,
  resetSettings,
  storedCluster,
  upgradeSettings,
  withSkippedAddOns,
} from './load.ts';
import { clusterText, initText } from './print.ts';
import { readDocuments } from './read-documents.ts';

const header = 'apiVersion: kubeadm.k8s.io/v1beta4\n';

test('unset fields get defaults', () => {
  const { init, cluster } = settingsOf(`${header}kind: ClusterConfiguration\ncontrolPlaneEndpoint: api.example\n`);
  expect(init).toMatchObject({
    nodeRegistration: { name: 'm-k8s', criSocket: 'unix:///run/containerd/containerd.sock' },
    localAPIEndpoint: { advertiseAddress: '192.168.1.10', bindPort: 6443 },
    bootstrapTokens: [{ token: 'abcdef.0123456789abcdef', ttl: '24h0m0s', usages: ['signing', 'authentication'] }],
    timeouts: { discovery: '5m0s' },
  });
  expect(cluster).toMatchObject({
    controlPlaneEndpoint: 'api.example:6443',
    kubernetesVersion: defaultGitVersion,
    etcd: { local: { dataDir: '/var/lib/etcd' } },
    networking: { podSubnet: '172.16.0.0/16', serviceSubnet: '10.96.0.0/12', dnsDomain: 'cluster.local' },
  });
});

test('a v1beta3 file is converted, and the result survives a round trip', () => {
  const old = `apiVersion: kubeadm.k8s.io/v1beta3
kind: ClusterConfiguration
kubernetesVersion: v1.36.2
apiServer:
  timeoutForControlPlane: 3m0s
  extraArgs: {z: "1", a: "2"}
etcd: {local: {dataDir: /data, extraArgs: {x: "3"}}}
---
apiVersion: kubeadm.k8s.io/v1beta3
kind: InitConfiguration
nodeRegistration: {kubeletExtraArgs: {v: "4"}, criSocket: /run/x.sock}
`;
  const settings = settingsOf(old);
  expect(settings.cluster.apiServer).toEqual({
    extraArgs: [
      { name: 'a', value: '2' },
      { name: 'z', value: '1' },
    ],
  });
  expect(settings.cluster.etcd.local).toEqual({ dataDir: '/data', extraArgs: [{ name: 'x', value: '3' }] });
  expect(settings.init.nodeRegistration).toMatchObject({
    criSocket: 'unix:///run/x.sock',
    kubeletExtraArgs: [{ name: 'v', value: '4' }],
  });
  expect(settings.init.timeouts.controlPlaneComponentHealthCheck).toBe('3m0s');
  const again = settingsOf(`${clusterText(settings.cluster)}---\n${initText(settings.init)}`);
  expect(parse(clusterText(again.cluster))).toEqual(parse(clusterText(settings.cluster)));
  expect(parse(initText(again.init))).toEqual(parse(initText(settings.init)));
});

test('a cluster can be dual-stack', () => {
  const networking = { podSubnet: '172.16.0.0/16,fd00::/48', serviceSubnet: '10.96.0.0/12,fd01::/108' };
  const text = `${header}kind: ClusterConfiguration\nnetworking: ${JSON.stringify(networking)}\n`;
  expect(settingsOf(text).cluster.networking).toMatchObject(networking);
});

test('the pod CIDR is validated against the node mask size of kube-controller-manager', () => {
  const check = (podSubnet: string, value: string): unknown => {
    const args = JSON.stringify([{ name: 'node-cidr-mask-size-ipv4', value }]);
    return settingsOf(
      `${header}kind: ClusterConfiguration\nnetworking: {podSubnet: ${podSubnet}}\ncontrollerManager: {extraArgs: ${args}}\n`,
    );
  };
  expect(check('10.20.0.0/25', '28')).toBeDefined();
  expect(() => check('10.20.0.0/20', '16')).toThrow('is smaller than the size of node subnet with mask 16');
  expect(() => check('10.20.0.0/20', 'x')).toThrow('could not parse the value');
});

describe('invalid values are rejected', () => {
  test.each([
    ['networking: {podSubnet: x}', `networking.podSubnet: Invalid value: "x": couldn't parse subnet`],
    ['networking: {podSubnet: "fd00::/48"}', 'the first CIDR must be IPv4'],
    ['networking: {podSubnet: "fd00::/48,10.0.0.0/16"}', 'the first CIDR must be IPv4'],
    ['networking: {podSubnet: "10.0.0.0/16,10.1.0.0/16"}', 'expected one CIDR, or one IPv4 and one IPv6 CIDR'],
    ['networking: {podSubnet: "10.0.0.0/16,fd00::/72"}', 'is smaller than the size of node subnet with mask 64'],
    ['networking: {serviceSubnet: "10.96.0.0/12,fd01::/64"}', 'for 128-bit addresses, the mask must be >= 108'],
    ['networking: {serviceSubnet: "10.96.0.0/12,fd01::/108"}', 'also requires an IPv6 pod subnet'],
    ['networking: {podSubnet: 10.0.0.0/25}', 'is smaller than the size of node subnet with mask 24'],
    ['networking: {serviceSubnet: 10.0.0.0/8}', 'specified service subnet is too large; for 32-bit addresses'],
    ['networking: {dnsDomain: Not_A_Domain}', 'networking.dnsDomain: Invalid value'],
    ['certificatesDir: pki', 'certificatesDir: Invalid value: "pki": path is not absolute'],
    ['controlPlaneEndpoint: "a b"', 'controlPlaneEndpoint: Invalid value: "a b:6443": endpoint is not valid'],
    ['encryptionAlgorithm: DSA', 'Invalid encryption algorithm "DSA". Must be one of'],
    ['featureGates: {Foo: true}', 'Foo is not a valid feature name.'],
    ['featureGates: {RootlessControlPlane: true}', 'is not supported: the control plane runs as root'],
    ['apiServer: {certSANs: ["a_b"]}', 'altname is not a valid IP address'],
    [
      'etcd: {external: {endpoints: ["http://1.2.3.4:2379"], caFile: /a, certFile: /b, keyFile: /c}}',
      'the URL must be using the HTTPS scheme',
    ],
    [
      'etcd: {external: {endpoints: ["https://1.2.3.4:2379"], certFile: /b, keyFile: /c}}',
      'setting .Etcd.External.CertFile and .Etcd.External.KeyFile requires .Etcd.External.CAFile',
    ],
    [
      'etcd: {external: {endpoints: ["https://1.2.3.4:2379"], caFile: pki/ca.crt}}',
      'etcd.external.caFile: Invalid value: "pki/ca.crt": path is not absolute',
    ],
  ])('%s', (field, message) => {
    expect(() => settingsOf(`${header}kind: ClusterConfiguration\n${field}\n`)).toThrow(message);
  });

  test.each([
    ['localAPIEndpoint: {advertiseAddress: x}', 'localAPIEndpoint.advertiseAddress: Invalid value: "x"'],
    ['localAPIEndpoint: {advertiseAddress: 127.0.0.1}', 'cannot use "127.0.0.1" as the bind address'],
    ['localAPIEndpoint: {bindPort: 70000}', 'port number is not valid'],
    ['nodeRegistration: {criSocket: "http://x"}', 'only URL scheme "unix" is supported, got "http"'],
    ['certificateKey: abc', 'certificate key decoding error'],
    ['certificateKey: abcd', 'invalid certificate key size 2'],
    [
      'bootstrapTokens: [{token: ABC}]',
      'bootstrapTokens.0.token: Invalid value: "ABC": the bootstrap token is invalid',
    ],
    ['bootstrapTokens: [{usages: [x]}]', 'invalid bootstrap token usage string: x'],
  ])('%s', (field, message) => {
    expect(() => settingsOf(`${header}kind: InitConfiguration\n${field}\n`)).toThrow(message);
  });
});

test('join requires a discovery method', () => {
  const join = (text: string): unknown =>
    joinSettings(readDocuments(Buffer.from(`${header}kind: JoinConfiguration\n${text}\n`), 'a.yaml'), testHostDefaults);
  expect(() => join('')).toThrow('discovery: Invalid value: "": bootstrapToken or file must be set');
  const token = 'token: abcdef.0123456789abcdef';
  expect(() => join(`discovery: {bootstrapToken: {${token}, apiServerEndpoint: "1.2.3.4:6443"}}`)).toThrow(
    'using token-based discovery without caCertHashes can be unsafe',
  );
  expect(() => join(`discovery: {bootstrapToken: {${token}, unsafeSkipCAVerification: true}}`)).toThrow(
    'APIServerEndpoint is not set',
  );
  expect(
    join(`discovery: {bootstrapToken: {${token}, apiServerEndpoint: "1.2.3.4:6443", unsafeSkipCAVerification: true}}`),
  ).toMatchObject({ discovery: { tlsBootstrapToken: 'abcdef.0123456789abcdef' } });
});

test('kubeadm deploys the release that it follows for each supported version', () => {
  for (const requested of ['', 'stable-1']) expect(resolveVersion(requested)).toBe(defaultGitVersion);
  for (const requested of ['stable-1.36', 'v1.36.0', '1.36.9']) expect(resolveVersion(requested)).toBe('v1.36.2');
  for (const requested of ['1.37', 'v1.37.3', 'stable-1.37']) expect(resolveVersion(requested)).toBe('v1.37.0');
  expect(() => resolveVersion('v1.33.0')).toThrow('supports only the minor versions 1.34 to 1.38, not v1.33.0');
  expect(() => resolveVersion('newest')).toThrow(`doesn't match patterns`);
});

test.each([
  [['addon/CoreDNS'], true, undefined],
  [['preflight', 'addon/kube-proxy'], undefined, true],
  [['addon'], true, true],
  [['addon/ingress'], undefined, undefined],
])('skipping %j is recorded in the configuration', (skipped, dns, proxy) => {
  const cluster = withSkippedAddOns(settingsOf().cluster, skipped);
  expect([cluster.dns.disabled, cluster.proxy.disabled]).toEqual([dns, proxy]);
});

test("a partial component configuration keeps kubeadm's other values", () => {
  const { cluster } = settingsOf();
  expect(kubeProxyConfiguration({ cluster }, { clientConnection: { qps: 10 }, clusterCIDR: '' })).toMatchObject({
    clientConnection: { kubeconfig: '/var/lib/kube-proxy/kubeconfig.conf', qps: 10 },
    clusterCIDR: '172.16.0.0/16',
  });
  expect(kubeletConfiguration(cluster, { clusterDNS: [], staticPodPath: '', resolvConf: '' })).toMatchObject({
    clusterDNS: ['10.96.0.10'],
    staticPodPath: '/etc/kubernetes/manifests',
    resolvConf: '',
  });
});

test('an extra volume replaces a built-in volume of the same name, and an argument needs no value', () => {
  const text = `${header}kind: ClusterConfiguration
scheduler:
  extraArgs: [{name: config}]
  extraVolumes: [{name: kubeconfig, hostPath: /a, mountPath: /b}]`;
  const container = componentPod('kube-scheduler', nodeOf(settingsOf(text)), undefined)?.spec?.containers[0];
  expect(container?.command).toContain('--config=');
  expect(container?.volumeMounts?.filter(({ name }) => name === 'kubeconfig')).toEqual([
    { name: 'kubeconfig', mountPath: '/b' },
  ]);
});

test.each([
  ['ClusterConfiguration', 'imageRepository: https://registry.example', 'invalid image repository format'],
  ['ClusterConfiguration', 'dns: {imageRepository: registry.example/Team}', 'dns.imageRepository'],
  ['ClusterConfiguration', 'constructor: 1', 'unknown field "constructor"'],
  ['InitConfiguration', 'bootstrapTokens: [{expires: tomorrow}]', 'bootstrapTokens.0.expires'],
])('a %s with %s is rejected', (kind, fields, message) => {
  expect(() => settingsOf(`${header}kind: ${kind}\n${fields}\n`)).toThrow(message);
});

test('an UpgradeConfiguration is validated', () => {
  const text = `${header}kind: UpgradeConfiguration\napply: {patches: {directory: patches}}\n`;
  expect(() => upgradeSettings(readDocuments(Buffer.from(text), 'x'))).toThrow('path is not absolute');
});

test.each([
  ['Init', initSettings],
  ['Join', joinSettings],
  ['Reset', resetSettings],
  ['Upgrade', upgradeSettings],
  ['Cluster', storedCluster],
])('names the missing %sConfiguration', (kind, read) => {
  expect(() => read([], testHostDefaults)).toThrow(`no ${kind}Configuration`);
});
