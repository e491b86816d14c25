import { instruments } from '../base/metrics/instruments.ts';
import { endpointSlices, nodes, services } from '../client/resources.ts';
import { AbortListenerCounter } from '../client/testing/abort-listener-counter.ts';
import { advanceSeconds } from '../client/testing/virtual-time.ts';
import type { Node } from '../generated/types/core-v1.ts';
import { NftablesWriter } from './nftables/nftables-writer.ts';
import { ProxyRig } from './testing/proxy-rig.ts';

// Simulated hours take about a second, or longer on a busy host.
const minute = 60;
const hour = 60 * minute;

let signals: AbortListenerCounter;
let rig: ProxyRig;
beforeEach(() => {
  signals = new AbortListenerCounter();
  rig = new ProxyRig();
});
afterEach(async () => {
  await rig.end();
  signals.restore();
});

test('100 services: all rules once an hour, one service when it changes, all of them after a flush', async () => {
  rig.server.seed(nodes, { apiVersion: 'v1', kind: 'Node', metadata: { name: 'n' }, spec: {}, status: {} });
  for (let i = 0; i < 100; i++) rig.serve(i);
  rig.start('IPv4');
  await advanceSeconds(rig.clock, 10);
  const informed = ['services', 'endpointslices', 'nodes'].flatMap((kind) => [`list ${kind}`, `watch ${kind}`]);
  expect(rig.transport.takeCalls()).toEqual(Object.fromEntries(informed.map((call) => [call, 1])));
  const start = { 'iptables-nft-save': 1, 'iptables-nft-restore': 1 };
  expect(rig.kernel.takeCalls()).toEqual(start);
  const [all = 0] = rig.kernel.writes;
  expect(all).toBeGreaterThan(300);
  const listeners = signals.most;

  for (let second = 0; second < 10 * minute; second += 10) {
    await advanceSeconds(rig.clock, 10);
    const conditions = [{ type: 'Ready', status: 'True', lastHeartbeatTime: String(second) }];
    rig.server.change(nodes, 'n', (old) => ({ ...old, status: { conditions } }) as unknown as Node);
  }
  // One of the three tables is checked every 30 s, and all of them the first time.
  expect(rig.kernel.takeCalls()).toEqual({ 'iptables-nft -S': 22 });
  expect([rig.computed, signals.most]).toEqual([100, listeners]);

  rig.addresses = ['192.168.1.101', '192.168.1.102'];
  await advanceSeconds(rig.clock, 30);
  expect([rig.computed, rig.kernel.writes.length]).toEqual([100, 1]);
  rig.kernel.takeCalls();

  rig.server.remove(services, 'a/s0');
  await advanceSeconds(rig.clock, 10);
  expect(rig.kernel.takeCalls()).toEqual({ 'iptables-nft-restore': 1 });
  expect(rig.kernel.writes[1]).toBeLessThan(all / 2);

  rig.kernel.chains.delete('nat KUBE-PROXY-CANARY');
  await advanceSeconds(rig.clock, 90);
  expect(rig.kernel.takeCalls()).toMatchObject(start);
  expect(rig.kernel.writes[2]).toBeGreaterThan(all * 0.9);

  await advanceSeconds(rig.clock, hour - minute);
  expect(rig.kernel.writes.length).toBe(3);
  await advanceSeconds(rig.clock, 2 * minute);
  expect(rig.kernel.writes.length).toBe(4);
});

test('without an IPv6 Service the IPv6 proxy runs one command in ten minutes', async () => {
  rig.serve(0);
  rig.start('IPv6');
  await advanceSeconds(rig.clock, 10 * minute);
  expect(rig.kernel.takeCalls()).toEqual({ 'ip6tables-nft-save': 1 });
});

test('nftables: one transaction, and a check of the table every 30 s', async () => {
  for (let i = 0; i < 10; i++) rig.serve(i);
  rig.start('IPv4', new NftablesWriter(rig.kernel.run, 'IPv4'));
  await advanceSeconds(rig.clock, 10 * minute);
  expect(rig.kernel.takeCalls()).toEqual({ 'nft -f': 1, 'nft -t': 19 });
  rig.server.remove(services, 'a/s0');
  await advanceSeconds(rig.clock, 10);
  expect(rig.kernel.takeCalls()).toMatchObject({ 'nft -f': 1 });
});

test('minSyncPeriod limits the write rate, but a change after an idle period is written immediately', async () => {
  for (let i = 0; i < 10; i++) rig.serve(i);
  rig.start('IPv4', undefined, { iptables: { minSyncPeriod: '10s' } });
  await advanceSeconds(rig.clock, 20);
  const writes = rig.kernel.writes.length;
  rig.server.remove(services, 'a/s0');
  await advanceSeconds(rig.clock, 0.1);
  expect(rig.kernel.writes).toHaveLength(writes + 1);
  rig.server.remove(services, 'a/s1');
  await advanceSeconds(rig.clock, 9);
  expect(rig.kernel.writes).toHaveLength(writes + 1);
  await advanceSeconds(rig.clock, 1);
  expect(rig.kernel.writes).toHaveLength(writes + 2);
});

test('network programming latency covers only new changes with a valid trigger time', async () => {
  const name = 'kubeproxy_network_programming_duration_seconds';
  const seen = async (): Promise<readonly unknown[]> =>
    (
      (await instruments()
        .find((each) => each.name === name)
        ?.rows()) ?? []
    )
      .filter(({ suffix }) => suffix === '_sum' || suffix === '_count')
      .map(({ value }) => value);
  for (let i = 0; i < 3; i++) rig.serve(i);
  rig.start('IPv4');
  await advanceSeconds(rig.clock, 10);
  const trigger = async (slice: string, at: string): Promise<void> => {
    const annotations = { 'endpoints.kubernetes.io/last-change-trigger-time': at };
    rig.server.change(endpointSlices, slice, (old) => ({ ...old, metadata: { ...old.metadata, annotations } }));
    await advanceSeconds(rig.clock, 5);
  };
  const before = await seen();
  await trigger('a/s0', 'yesterday');
  await trigger('a/s1', '2026-11-01T00:00:00Z');
  expect(await seen()).toEqual(before);
  await trigger('a/s2', new Date(rig.clock.nowMs()).toISOString());
  const after = await seen();
  expect(after).not.toEqual(before);
  rig.server.remove(services, 'a/s2');
  rig.server.remove(endpointSlices, 'a/s2');
  await advanceSeconds(rig.clock, 5);
  expect(await seen()).toEqual(after);
});

test('a UDP Service does not fail the sync of a node without conntrack', async () => {
  const { run } = rig.kernel;
  const conntrack = jest.fn(() => Promise.reject(new Error('cannot run conntrack')));
  const failing: typeof run = (command, ...rest) => (command === 'conntrack' ? conntrack() : run(command, ...rest));
  Object.assign(rig.kernel, { run: failing });
  const spec = { clusterIP: '10.96.0.10', ports: [{ port: 53, protocol: 'UDP' }] };
  rig.server.seed(services, { metadata: { namespace: 'x', name: 'dns' }, spec, status: {} });
  // Later versions also call conntrack for a Service without endpoints.
  rig.version = '1.36';
  rig.start('IPv4');
  await rig.advanceSeconds(5);
  expect(conntrack).not.toHaveBeenCalled();
  rig.server.seed(endpointSlices, {
    metadata: { namespace: 'x', name: 'dns', labels: { 'kubernetes.io/service-name': 'dns' } },
    addressType: 'IPv4',
    ports: [{ port: 53, protocol: 'UDP' }],
    endpoints: [{ addresses: ['172.16.0.2'] }],
  });
  await rig.advanceSeconds(5);
  expect(conntrack).toHaveBeenCalledTimes(1);
  expect(rig.problem).toBeUndefined();
});

test.each([
  ['1.37', false],
  ['1.38', true],
] as const)('%s deletes the UDP flows of a deleted Service: %s', async (version, isDeleted) => {
  const flow =
    'udp 17 29 src=172.16.0.9 dst=10.96.0.1 sport=4000 dport=53 src=172.16.0.2 dst=172.16.0.9 sport=53 dport=4000';
  const commands: string[] = [];
  const { run } = rig.kernel;
  const withFlow: typeof run = (command, args, input) => {
    if (command !== 'conntrack') return run(command, args, input);
    commands.push(args.join(' '));
    return Promise.resolve({ code: 0, stdout: flow, stderr: '' });
  };
  Object.assign(rig.kernel, { run: withFlow });
  const ports = [{ port: 53, protocol: 'UDP' } as const];
  rig.version = version;
  rig.serve(0);
  rig.server.change(services, 'a/s0', (service) => ({ ...service, spec: { ...service.spec, ports } }));
  rig.server.change(endpointSlices, 'a/s0', (slice) => ({ ...slice, ports }));
  rig.start('IPv4');
  await rig.advanceSeconds(10);
  expect(commands).toEqual(['-L -p udp -f ipv4']);
  rig.server.remove(services, 'a/s0');
  await rig.advanceSeconds(10);
  expect(commands.some((command) => command.startsWith('-D -p udp --orig-dst 10.96.0.1'))).toBe(isDeleted);
});
