import { lstat, readFile, stat, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { VirtualClock } from '../../base/clock.ts';
import { runServices } from '../../base/lifecycle.ts';
import { silentLogger } from '../../base/log.ts';
import { SeededRandom } from '../../base/random.ts';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { Informer } from '../../client/informer.ts';
import { nodes } from '../../client/resources.ts';
import { FakeApiServer } from '../../client/testing/fake-api-server.ts';
import { AbortListenerCounter } from '../../client/testing/abort-listener-counter.ts';
import { MemoryTransport } from '../../client/testing/memory-transport.ts';
import { advanceSeconds } from '../../client/testing/virtual-time.ts';
import type { Node } from '../../generated/types/core-v1.ts';
import { Iptables, type CommandRunner } from '../../base/iptables/iptables.ts';
import { gateDevice } from './cni-config.ts';
import { NodeNetwork } from './node-network.ts';
import { Kernel } from './testing/kernel.ts';

// Hours of virtual time take about a second, or longer on a busy host.
const minute = 60;

let signals: AbortListenerCounter;
let directory: string;
beforeEach(() => {
  signals = new AbortListenerCounter();
  directory = temporaryDirectory('cni-');
});
afterEach(async () => {
  signals.restore();
});

const configFile = (): string => path.join(directory, '10-coxswain.conflist');

function node(index: number): Node {
  const podCIDR = `172.16.${index}.0/24`;
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: `w${index}` },
    spec: { podCIDR, podCIDRs: [podCIDR] },
    status: { addresses: [{ type: 'InternalIP', address: `192.168.1.10${index}` }] },
  };
}

test('a route that the kernel rejects does not prevent pods on the node', async () => {
  const clock = new VirtualClock(Date.parse('2026-11-20T14:00:00Z'));
  const deps = { clock, random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const client = new MemoryTransport(server).client(deps);
  const kernel = new Kernel();
  const informer = new Informer(client, nodes, {}, deps);
  const run: CommandRunner = async (command, args, input) =>
    args.join(' ') === '-force -batch -'
      ? Promise.resolve({ code: 1, stdout: '', stderr: 'Nexthop has invalid gateway.\n' })
      : kernel.run(command, args, input);
  const network = new NodeNetwork(
    {
      nodeName: 'w1',
      clusterCidrs: ['172.16.0.0/16'],
      tunnel: 'never',
      cniConfDir: directory,
      mtu: 1500,
    },
    {
      ...deps,
      policies: { hasRules: false, onChange: () => undefined },
      client,
      nodes: informer,
      iptables: () => new Iptables('nft', run),
      run,
    },
  );
  const stop = new AbortController();
  for (const index of [1, 2]) server.seed(nodes, node(index));
  const running = runServices([informer, network], stop.signal);
  await advanceSeconds(clock, 10);
  expect(network.problem).toBe('ip rejected a route: Nexthop has invalid gateway.');
  expect((await lstat(configFile())).isFile()).toBe(true);
  expect(server.get(nodes, 'w1')?.status.conditions).toMatchObject([{ type: 'NetworkUnavailable', status: 'False' }]);
  stop.abort(new Error('test over'));
  await running;
});

test('writes nothing in ten minutes without changes; detects a new node and removed rules', async () => {
  const clock = new VirtualClock(Date.parse('2026-11-20T14:00:00Z'));
  const deps = { clock, random: new SeededRandom(3), logger: silentLogger };
  const server = new FakeApiServer(deps);
  const transport = new MemoryTransport(server);
  const client = transport.client(deps);
  const kernel = new Kernel();
  const informer = new Informer(client, nodes, {}, deps);
  let notify = (): void => undefined;
  const policies = { hasRules: false as boolean | undefined, onChange: (listener: () => void) => (notify = listener) };
  const network = new NodeNetwork(
    {
      nodeName: 'w1',
      clusterCidrs: ['172.16.0.0/16'],
      tunnel: 'auto',
      cniConfDir: directory,
      mtu: 1500,
    },
    {
      ...deps,
      policies,
      client,
      nodes: informer,
      iptables: () => new Iptables('nft', kernel.run),
      run: kernel.run,
    },
  );
  const stop = new AbortController();
  for (const index of [1, 2, 3]) server.seed(nodes, node(index));
  const running = runServices([informer, network], stop.signal);

  await advanceSeconds(clock, 10);
  expect(network.problem).toBeUndefined();
  expect(transport.takeCalls()).toEqual({ 'list nodes': 1, 'watch nodes': 1, 'patch nodes/status': 1 });
  const written = { 'iptables-nft-restore': 1, 'iptables-nft -A': 2 };
  expect(kernel.takeCalls()).toEqual({
    ...written,
    'ip -4 route show': 1,
    'ip -o -force -batch': 1,
    'ip -force -batch -': 1,
    'ip -o addr show': 1,
    'iptables-nft -C': 3,
  });
  expect([...kernel.routes.keys()]).toEqual(['172.16.2.0/24', '172.16.3.0/24']);
  expect(kernel.rules.length).toBe(5);
  const config = await stat(configFile());
  const listeners = signals.most;

  for (let second = 10; second <= 10 * minute; second += 10) {
    await advanceSeconds(clock, 10);
    for (const name of ['w1', 'w2', 'w3']) server.change(nodes, name, (old) => withHeartbeat(old, second));
  }
  const { 'watch nodes': _, ...calls } = transport.takeCalls();
  expect(calls).toEqual({});
  // The routes and one rule are checked every 30 s.
  expect(kernel.takeCalls()).toEqual({ 'ip -4 route show': 20, 'iptables-nft -C': 20 });
  expect((await stat(configFile())).ctimeMs).toBe(config.ctimeMs);
  expect(signals.most).toBe(listeners);

  // How a node is reached is cached. Only the one without a route is looked up again.
  kernel.unreachable.add('192.168.1.104');
  for (const index of [4, 5]) server.seed(nodes, node(index));
  await advanceSeconds(clock, 1);
  expect(kernel.routes.get('172.16.5.0/24')).toBe('192.168.1.105');
  kernel.unreachable.clear();
  kernel.takeCalls();
  await advanceSeconds(clock, 60);
  expect(kernel.takeCalls()).toMatchObject({ 'ip -o -force -batch': 1 });
  kernel.tables.flush('nat', 'COXSWAIN-POSTROUTING');
  kernel.tables.flush('filter');
  kernel.takeCalls();
  await advanceSeconds(clock, 150);
  expect(kernel.rules.length).toBe(5);
  expect(kernel.takeCalls()).toMatchObject({ 'iptables-nft-restore': 1, 'iptables-nft -A': 1 });

  policies.hasRules = true;
  notify();
  await advanceSeconds(clock, 1);
  const gate = async (): Promise<readonly boolean[]> => [
    (await readFile(configFile(), 'utf8')).includes(`/proc/sys/net/ipv4/conf/${gateDevice}/`),
    kernel.devices.has(gateDevice),
  ];
  expect(await gate()).toEqual([true, true]);
  // After a reboot, pods wait for the rules, or until it is known that there are no policies.
  for (const hasRules of [true, false]) {
    kernel.devices.clear();
    policies.hasRules = undefined;
    await advanceSeconds(clock, 60);
    expect(await gate()).toEqual([true, false]);
    policies.hasRules = hasRules;
    notify();
    await advanceSeconds(clock, 1);
    expect(await gate()).toEqual([hasRules, hasRules]);
  }
  stop.abort(new Error('test over'));
  await running;
  expect(clock.pendingTimers).toBe(0);
});

test('an upgraded node keeps its bridge until it reboots, and then routes between pods', async () => {
  const kernel = new Kernel();
  const ipam = { type: 'host-local', dataDir: '/run/cni-ipam' };
  const plugins = [{ type: 'bridge', bridge: 'cni0', hairpinMode: true, ipam }, { type: 'istio-cni' }];
  await writeFile(configFile(), JSON.stringify({ name: 'coxswain', plugins }));
  const runOnce = async (): Promise<string> => {
    const clock = new VirtualClock(Date.parse('2026-11-20T14:00:00Z'));
    const deps = { clock, random: new SeededRandom(3), logger: silentLogger };
    const server = new FakeApiServer(deps);
    const client = new MemoryTransport(server).client(deps);
    const informer = new Informer(client, nodes, {}, deps);
    const network = new NodeNetwork(
      { nodeName: 'w1', clusterCidrs: ['172.16.0.0/16'], tunnel: 'never', cniConfDir: directory, mtu: 1500 },
      {
        ...deps,
        policies: { hasRules: false, onChange: () => undefined },
        client,
        nodes: informer,
        iptables: () => new Iptables('nft', kernel.run),
        run: kernel.run,
      },
    );
    server.seed(nodes, node(1));
    const stop = new AbortController();
    const running = runServices([informer, network], stop.signal);
    await advanceSeconds(clock, 40);
    stop.abort(new Error('test over'));
    await running;
    return readFile(configFile(), 'utf8');
  };

  const afterUpgrade = await runOnce();
  expect(afterUpgrade).toContain('cni0');
  expect(afterUpgrade).toContain(gateDevice);
  expect(kernel.devices).toContain(gateDevice);
  expect(await runOnce()).toBe(afterUpgrade);

  kernel.devices.clear();
  const afterReboot = await runOnce();
  expect(afterReboot).not.toMatch(/bridge|hairpinMode|policies-ready/);
  expect(JSON.parse(afterReboot)).toMatchObject({
    plugins: [{ type: 'ptp' }, { type: 'portmap' }, { type: 'bandwidth' }, { type: 'istio-cni' }],
  });
});

function withHeartbeat(node: Node, second: number): Node {
  const ready = { type: 'Ready', status: 'True' as const, lastHeartbeatTime: String(second) };
  const others = (node.status.conditions ?? []).filter(({ type }) => type !== 'Ready');
  return { ...node, status: { ...node.status, conditions: [...others, ready] } };
}
