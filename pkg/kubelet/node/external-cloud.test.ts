import { VirtualClock } from '../../base/clock.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { nodes } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { settingsFrom } from '../settings/config.ts';
import { externalCloud, providedIpAnnotation, uninitializedTaint } from './external-cloud.ts';
import { NodeAgent } from './node-agent.ts';

const hostname = { type: 'Hostname', address: 'w1' };
const own = { type: 'InternalIP', address: '192.0.2.1' };

const info = {
  machineID: '',
  systemUUID: '',
  bootID: '',
  kernelVersion: '',
  osImage: '',
  kubeletVersion: '',
  kubeProxyVersion: '',
  operatingSystem: 'linux',
  architecture: 'amd64',
};
const noRuntime = (): Promise<never> => Promise.reject(new Error('no runtime'));

let server: FakeApiServer;
const deps = { clock: new VirtualClock(0), random: new SeededRandom(1), logger: silentLogger };
beforeEach(() => {
  server = new FakeApiServer(deps);
});

async function register(provider: string, nodeIps: readonly string[]): Promise<NodeAgent> {
  const identity = { name: 'w1', hostname: 'w1', labels: {}, taints: [], providerId: '', register: true };
  const agent = new NodeAgent({
    clock: deps.clock,
    logger: deps.logger,
    settings: settingsFrom({}, defaultKubernetesVersion),
    hostInfo: { cpuMilli: 1000, memoryBytes: 2 ** 30, diskBytes: 2 ** 30, info },
    identity: { ...identity, externalCloud: externalCloud(provider, nodeIps) },
    addresses: [own.address],
    cri: { version: noRuntime, status: noRuntime, listImages: noRuntime },
    mounter: { keepsMemory: () => Promise.resolve(true) },
    cache: { health: () => undefined },
    events: { node: () => undefined, nodeUid: undefined },
    pressure: () => ({ disk: false, memory: false, pid: false }),
    isShuttingDown: () => false,
    onReadiness: () => undefined,
  });
  await agent.connect(new MemoryTransport(server).client(deps), new AbortController().signal);
  return agent;
}

const stored = (): Node => server.get(nodes, 'w1') as Node;

test.each([
  ['', [own.address], undefined, undefined, [own, hostname]],
  ['external', [], [uninitializedTaint], undefined, [hostname]],
  ['external', ['0.0.0.0'], [uninitializedTaint], undefined, [own, hostname]],
  ['external', [own.address], [uninitializedTaint], own.address, [own, hostname]],
])('registers a node with --cloud-provider=%s and --node-ip=%j', async (provider, ips, taints, provided, addresses) => {
  const agent = await register(provider, ips);
  expect(stored().spec.taints).toEqual(taints);
  expect(stored().metadata.annotations?.[providedIpAnnotation]).toBe(provided);
  expect(agent.status().addresses).toEqual(addresses);
});

test.each([
  ['external', true, ['192.0.2.7', '2001:db8::7']],
  ['', false, [own.address]],
])("with --cloud-provider=%s, the cloud's addresses are kept: %s", async (provider, areKept, hostIps) => {
  const agent = await register(provider, [own.address]);
  const addresses = [
    { type: 'ExternalIP', address: '198.51.100.7' },
    { type: 'ExternalIP', address: '2001:db8::7' },
    { type: 'InternalIP', address: '192.0.2.7' },
  ];
  agent.observe({ ...stored(), status: { addresses } });
  expect(agent.status().addresses).toEqual(areKept ? addresses : [own, hostname]);
  expect(agent.hostIps).toEqual(hostIps);
});

test('the annotation follows the flags of a restarted kubelet, and the taint does not return', async () => {
  await register('', []);
  await register('external', [own.address]);
  expect([stored().metadata.annotations?.[providedIpAnnotation], stored().spec.taints]).toEqual([
    own.address,
    undefined,
  ]);
  await register('', [own.address]);
  expect(stored().metadata.annotations).not.toHaveProperty([providedIpAnnotation]);
});

test('an in-tree provider is rejected', () => {
  expect(() => externalCloud('aws', [])).toThrow('unsupported provider "aws"');
});
