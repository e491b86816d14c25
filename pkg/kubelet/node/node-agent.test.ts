import { must } from '../../base/assert.ts';
import type { JsonObject } from '../../base/json.ts';
import { defaultKubernetesVersion } from '../../base/kubernetes-version.ts';
import { runDuringTest, VirtualDependencies } from '../../base/testing/service-rig.ts';
import { stub } from '../../base/testing/stub.ts';
import { csiNodes, nodes } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds, settled } from '../../client/testing/virtual-time.ts';
import { settingsFrom } from '../settings/config.ts';
import { NodeAgent } from './node-agent.ts';

const runtimeStatus = (failing = '') => ({
  handlers: [],
  conditions: ['RuntimeReady', 'NetworkReady'].map((type) => ({
    type,
    status: type !== failing,
    reason: 'Starting',
    message: '',
  })),
});

async function startAgent(config: JsonObject = {}) {
  const deps = new VirtualDependencies();
  const server = new FakeApiServer(deps);
  const transport = new MemoryTransport(server);
  const reasons: string[] = [];
  const cri = {
    version: async () => ({ runtimeName: 'containerd', runtimeVersion: '2' }),
    status: jest.fn(async () => runtimeStatus()),
    listImages: jest.fn(async (): Promise<object[]> => []),
  };
  const pressure = { memory: false, disk: false, pid: false };
  const agent = new NodeAgent(
    stub({
      ...deps,
      settings: settingsFrom(config, defaultKubernetesVersion),
      hostInfo: { cpuMilli: 1500, memoryBytes: 2 ** 30, diskBytes: 2 ** 30, info: {} },
      identity: {
        name: 'w1',
        hostname: 'w1',
        labels: {},
        taints: [{ key: 'a', effect: 'NoSchedule' }],
        providerId: 'cloud://1',
        register: true,
      },
      addresses: ['192.0.2.1'],
      cri,
      cache: { health: () => undefined },
      events: { node: (_name: string, _type: string, reason: string) => reasons.push(reason) },
      pressure: () => pressure,
      isShuttingDown: () => false,
      onReadiness: () => undefined,
    }),
  );
  const advance = (seconds: number) => advanceSeconds(deps.clock, seconds);
  runDuringTest(agent);
  await agent.connect(transport.client(deps), new AbortController().signal);
  await advance(15);
  const node = () => must(server.get(nodes, 'w1'), 'the node');
  const condition = (name: string) => node().status.conditions?.find(({ type }) => type === name);
  return { agent, server, transport, cri, pressure, reasons, advance, node, condition };
}

test('registers the node with what is left for pods', async () => {
  const { node, server, reasons } = await startAgent({
    podsPerCore: 10,
    kubeReserved: { cpu: '500m', memory: '24Mi' },
    evictionHard: { 'memory.available': '100Mi' },
  });
  expect(node().spec).toMatchObject({ taints: [{ key: 'a' }], providerID: 'cloud://1' });
  expect(node().status).toMatchObject({
    capacity: { cpu: '1500m', memory: '1048576Ki', pods: '20' },
    allocatable: { cpu: '1', memory: '921600Ki' },
    nodeInfo: { containerRuntimeVersion: 'containerd://2' },
    runtimeHandlers: [
      { name: '' },
      { name: 'runc', features: { recursiveReadOnlyMounts: true, userNamespaces: false } },
    ],
  });
  expect(server.get(csiNodes, 'w1')).toBeDefined();
  expect(reasons).toEqual(expect.arrayContaining(['Starting', 'NodeHasSufficientMemory']));
});

test('writes an unchanged status only every five minutes, and keeps its transition times', async () => {
  const { transport, advance, condition, cri } = await startAgent();
  transport.takeCalls();
  await advance(630);
  expect(transport.takeCalls()).toEqual({ 'patch nodes/status': 2 });
  expect(cri.listImages.mock.calls.length).toBeLessThan(15);
  expect(condition('Ready')?.lastTransitionTime).toBe('2026-01-01T00:00:00Z');
});

test.each(['RuntimeReady', 'NetworkReady'])('is not ready while the runtime lacks %s', async (type) => {
  const { cri, advance, condition, reasons } = await startAgent();
  cri.status.mockResolvedValue(runtimeStatus(type));
  await advance(11);
  expect(condition('Ready')).toMatchObject({ status: 'False', reason: 'KubeletNotReady' });
  expect(condition('Ready')?.message).toContain(`${type}=false reason:Starting`);
  cri.status.mockResolvedValue(runtimeStatus());
  await advance(11);
  expect(reasons.slice(-2)).toEqual(['NodeNotReady', 'NodeReady']);
});

test('checks the network again after its configuration has changed, until the runtime has read it', async () => {
  const { agent, cri, advance, condition } = await startAgent();
  cri.status.mockResolvedValue(runtimeStatus('NetworkReady'));
  await advance(201);
  agent.cniChanged();
  await settled();
  expect(condition('Ready')?.status).toBe('False');
  cri.status.mockResolvedValue(runtimeStatus());
  await advance(0.01);
  expect(condition('Ready')?.status).toBe('True');
});

test('notices quickly that the runtime is back', async () => {
  const { cri, advance, condition } = await startAgent();
  cri.status.mockRejectedValue(new Error('connection refused'));
  await advance(201);
  expect(condition('Ready')?.message).toBe('container runtime is down');
  cri.status.mockResolvedValue(runtimeStatus());
  await advance(1);
  expect(condition('Ready')?.status).toBe('True');
});

test.each([
  ['memory', 'MemoryPressure', 'KubeletHasInsufficientMemory', 'kubelet has insufficient memory available'],
  ['disk', 'DiskPressure', 'KubeletHasDiskPressure', 'kubelet has disk pressure'],
  ['pid', 'PIDPressure', 'KubeletHasInsufficientPID', 'kubelet has insufficient PID available'],
] as const)('reports %s pressure at once', async (kind, type, reason, message) => {
  const { agent, pressure, condition } = await startAgent();
  pressure[kind] = true;
  agent.reportSoon();
  await settled();
  expect(condition(type)).toMatchObject({ status: 'True', reason, message });
});

test('a volume counts as in use once the API server has stored that', async () => {
  const { agent } = await startAgent();
  agent.volumesChanged(['disk']);
  expect(agent.reportsInUse('disk')).toBe(false);
  await settled();
  expect(agent.reportsInUse('disk')).toBe(true);
});

test('lists the largest images after a pull', async () => {
  const { agent, cri, advance, node } = await startAgent({ nodeStatusMaxImages: 2 });
  cri.listImages.mockResolvedValue([2, 1, 3].map((sizeBytes) => ({ sizeBytes, digests: [], tags: ['app'] })));
  agent.imagesChanged();
  await advance(11);
  expect(node().status.images).toMatchObject([{ sizeBytes: 3 }, { sizeBytes: 2 }]);
});

test('records each cordon and uncordon once', async () => {
  const { agent, node, reasons } = await startAgent();
  reasons.length = 0;
  for (const unschedulable of [false, true, true, false]) agent.observe({ ...node(), spec: { unschedulable } });
  expect(reasons).toEqual(['NodeNotSchedulable', 'NodeSchedulable']);
});

test('does not register a deleted node again', async () => {
  const { agent, server, pressure, advance } = await startAgent();
  server.remove(nodes, 'w1');
  pressure.memory = true;
  agent.reportSoon();
  await advance(310);
  expect(server.get(nodes, 'w1')).toBeUndefined();
});

test('reports to a Node object that has replaced the deleted one', async () => {
  const { server, advance, condition } = await startAgent();
  server.remove(nodes, 'w1');
  server.seed(nodes, { apiVersion: 'v1', kind: 'Node', metadata: { name: 'w1' }, spec: {}, status: {} });
  await advance(320);
  expect(condition('Ready')?.status).toBe('True');
});

test('says that limits are not enforced without cgroups', async () => {
  const { condition } = await startAgent({ cgroupsPerQOS: false });
  expect(condition('LimitsNotEnforced')?.status).toBe('True');
});
