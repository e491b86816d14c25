import { stub } from '../../../base/testing/stub.ts';
import type { ClusterSpec } from './cluster-spec.ts';
import { parseConfig } from './config-file.ts';
import { checkConflicts } from './setting-conflicts.ts';

const specOf = (text: string): ClusterSpec => {
  const { spec } = parseConfig(text, __dirname, __dirname);
  return { ...spec, driver: spec.driver ?? 'namespaces' };
};
const pods = (cidr: string, more = ''): string => `{podNetworkCidr: ${cidr}, ${more}}`;
const fixedNetwork = 'nodeNetwork: 192.168.1.0/24';
const args = (component: string, flag: string): string => `extraArgs: {kube-${component}: ["${flag}"]}`;

test.each([
  [
    pods('192.168.0.0/16', fixedNetwork),
    'the node network 192.168.1.0/24 overlaps the pod range 192.168.0.0/16; create',
  ],
  [pods('192.168.1.77/24', `${fixedNetwork}, quick: true`), 'overlaps the pod range'],
  ['nodeCpus: 0.5', 'must be 1 to 4096 for this kind of cluster, not 0.5'],
  ['{nodeMemory: 4096, quick: true}', 'must be 1Gi to 1Pi for this kind of cluster, not 4096'],
  [pods('10.100.0.0/16'), 'overlaps the Service range 10.96.0.0/12'],
  [pods('10.64.0.0/10', 'driver: docker'), 'overlaps the Service range'],
  ['nodeNetwork: 127.0.1.0/24', 'loopback'],
  ['serviceCidr: 172.16.0.0/20', 'overlaps the Service range 172.16.0.0/20'],
  ['serviceCidr: "10.1.0.0/16,fd01::/64"', 'not a range of /108 to /124'],
  [pods('"10.1.0.0/16,fd00:10:96::/56"'), 'overlaps the Service range fd00:10:96::/112'],
  [pods('"10.1.0.0/16,fd63:192:168::/48"', fixedNetwork), 'the node network fd63:192:168:1::/64 overlaps'],
  [pods('"10.1.0.0/16,fe80::/56"'), 'link-local'],
  [pods('"10.1.0.0/16,fd01::/63"'), 'too small for 3 nodes: each node needs a /64'],
  [pods('"10.1.0.0/16,fd01::/32"'), '--node-cidr-mask-size-ipv6'],
  [pods('"10.1.0.0/16,fd01::/56"', 'ipFamily: ipv4'), 'needs --ip-family=dual'],
  [`{ipFamily: dual, ${args('controller-manager', 'node-cidr-mask-size=25')}}`, '--node-cidr-mask-size-ipv4 instead'],
  [pods('127.1.0.0/16'), 'loopback'],
  [pods('169.254.0.0/16', 'driver: docker'), 'link-local'],
  [pods('239.0.0.0/16'), 'multicast'],
  [pods('0.0.0.0/0'), 'reserved'],
  [pods('172.16.0.0/12', 'runtime: docker'), "the bridge of the nodes' Docker"],
  [pods('10.244.0.0/23'), 'too small for 3 nodes: each node needs a /24, and it has 2'],
  [pods('10.244.0.0/22', 'controlPlanes: 5'), 'too small for 5 nodes'],
  [pods('12.0.0.0/7'), 'cannot be divided'],
  [args('controller-manager', 'node-cidr-mask-size=17'), 'each node needs a /17'],
  [args('controller-manager', 'node-cidr-mask-size-ipv4=12'), 'cannot be divided'],
  [`{${fixedNetwork}, ${args('controller-manager', 'cluster-cidr=192.168.0.0/16')}}`, 'overlaps the pod range'],
  [args('controller-manager', 'allocate-node-cidrs=false'), '--disable=node-network'],
  [args('controller-manager', 'controllers=*'), 'no node can join'],
  [args('controller-manager', 'controllers=*,bootstrapsigner,-csrsigning'), 'no node can join'],
  [args('apiserver', 'anonymous-auth=false'), 'no node can join'],
  [args('apiserver', 'service-cluster-ip-range=172.16.0.0/20'), 'overlaps the Service range 172.16.0.0/20'],
  [`{${fixedNetwork}, ${args('apiserver', 'service-cluster-ip-range=192.168.0.0/16')}}`, 'overlaps the Service range'],
  [args('apiserver', 'service-cluster-ip-range=11.0.0.0/8'), 'not a range of /12 to /28'],
  [args('apiserver', 'secure-port=443'), '--api-port'],
  ['extraArgs: {kubelet: [hostname-override=a]}', 'node names are fixed'],
  ['{apiPort: 7443, ports: ["7443:80"]}', 'the API server also uses 127.0.0.1:7443'],
  ['{registry: true, ports: ["0.0.0.0:5001:80"]}', 'the registry also uses 0.0.0.0:5001'],
  ['ports: ["80:80", "0.0.0.0:80:81@w1-k8s"]', 'another mapping also uses'],
  ['ports: ["80:80@w3-k8s"]', 'the nodes are m-k8s, w1-k8s, w2-k8s'],
  ['{driver: docker, mounts: [".:/src", "..:/src/"]}', 'two mounts use /src'],
  ['mounts: ["config-file.ts:/etc/hostname"]', 'each node needs its own /etc/hostname'],
  ['mounts: [".:/etc/kubernetes/pki"]', 'each node needs its own /etc/kubernetes/pki'],
  ['mounts: [".:/etc/cni"]', 'each node needs its own /etc/cni/net.d'],
  ['mounts: [".:/proc/mine"]', 'each node needs its own /proc'],
])('%s is rejected', (text, message) => {
  expect(() => checkConflicts(specOf(text))).toThrow(message);
});

test.each([
  '{}',
  pods('10.244.0.0/16'),
  pods('192.168.0.0/16'),
  pods('10.0.0.0/16', 'ipFamily: dual'),
  pods('10.112.0.0/12'),
  pods('192.168.0.0/16', 'driver: docker'),
  pods('10.244.0.0/23', 'workers: 1'),
  pods('10.244.0.0/24', 'quick: true'),
  pods('10.244.0.0/24', 'disable: [node-network]'),
  pods('10.244.0.0/24', args('controller-manager', 'node-cidr-mask-size=26')),
  pods('10.100.0.0/16', args('apiserver', 'service-cluster-ip-range=10.96.0.0/16')),
  args('controller-manager', 'controllers=*,bootstrap-signer-controller,-ttl'),
  `{workers: 0, ${args('apiserver', 'enable-bootstrap-token-auth=false')}}`,
  '{apiPort: 7443, ports: ["7443:80/udp", "127.0.0.2:7443:80", "0:80", "0:81@w2-k8s"]}',
  'mounts: ["config-file.ts:/var/lib/kubelet/config.json", ".:/etc/kubernetes/policies", ".:/var/log/audit"]',
])('%s is accepted', (text) => {
  expect(() => checkConflicts(specOf(text))).not.toThrow();
});

test.each([
  ['172.16.5', 'overlaps the pod range'],
  ['10.0.2', "VirtualBox's NAT network"],
  ['192.168.1.0', 'not three octets'],
])("Vagrant's network %s is rejected", (vagrantNetwork, message) => {
  expect(() => checkConflicts({ driver: 'vagrant', vagrantNetwork })).toThrow(message);
});

test.each([
  [pods('192.168.0.0/16', `${fixedNetwork}, workers: 0`), {}, undefined],
  [pods('192.168.0.0/16', `${fixedNetwork}, workers: 0`), { workers: 1 }, 'overlaps the pod range'],
  [pods('10.244.0.0/23', 'workers: 1'), { workers: 2 }, 'too small for 3 nodes'],
  [pods('10.244.0.0/23', 'workers: 3'), { workers: 2 }, undefined],
  ['ports: ["80:80@w2-k8s"]', { workers: 1 }, 'mapped to w2-k8s'],
  ['ports: ["7443:80"]', { apiPort: 7443 }, 'the API server also uses'],
])('an existing cluster with %s is checked only for the change %j', (text, change, message) => {
  const check = (): void => checkConflicts({ ...specOf(text), ...change }, specOf(text));
  if (message === undefined) expect(check).not.toThrow();
  else expect(check).toThrow(message);
});

test("a kind cluster's mappings can use the names that kubectl shows, and so does their error", () => {
  const spec = { ...specOf('{workers: 1, ports: ["80:80@dev-worker", "81:80@dev-worker2"]}'), kindName: 'dev' };
  expect(() => checkConflicts(spec)).toThrow('mapped to dev-worker2, but the nodes are dev-control-plane, dev-worker;');
});

test('the extra volumes of one component need their own names and paths', () => {
  const volume = { component: 'kube-apiserver', name: 'a', hostPath: '/a', mountPath: '/a' };
  const check =
    (other: object, quick = false) =>
    () =>
      checkConflicts(stub({ ...specOf('workers: 0'), quick, extraVolumes: [volume, { ...volume, ...other }] }));
  expect(check({ name: 'b' })).toThrow('two extraVolumes');
  expect(check({ mountPath: '/b' })).toThrow('two extraVolumes');
  expect(check({ name: 'b', mountPath: '/b' })).not.toThrow();
  expect(check({ name: 'b', mountPath: '/b' }, true)).toThrow('a quick cluster has no pod');
  expect(check({ component: 'kube-scheduler' }, true)).not.toThrow();
});
