import { replaceExports, SimulatedHost } from '../../../base/testing/simulated-host/simulated-host.ts';
import { stub } from '../../../base/testing/stub.ts';

const host = new SimulatedHost();
const plan = {
  stateDirectory: '/tmp',
  network: '198.51.100.0/24',
  addresses: ['198.51.100.2/24'],
  balancerRange: '203.0.113.0/24',
};
let commands: string[];

const conflictingRoute = jest.fn();
replaceExports('cluster/network/tunnel/tunnel-plan', { conflictingRoute, tunnelLinkOf: () => 'link0' });
replaceExports('cluster/host/host-networks', { hostRoutes: () => [] });

const rules = (verb: string): string[] =>
  ['-4', '-6'].map((family) => `ip ${family} rule ${verb} iif link0 priority 1 protocol kernel prohibit`);

async function addLink({ routed = '', failing = /^$/ } = {}): Promise<void> {
  host.boot(0);
  for (const family of ['ipv4', 'ipv6']) host.files.makeDirectory(`/proc/sys/net/${family}/conf/link0`);
  conflictingRoute.mockImplementation((range: string) => (range === routed ? range : undefined));
  commands = [];
  host.program = ({ argv }) => {
    commands.push(argv.join(' '));
    if (argv.includes('veth')) host.files.write('/proc/net/dev', ' link0: 0');
    return { code: Number(failing.test(argv.join(' '))) };
  };
  await (await import('./host-link.ts')).addHostLink(stub(plan), 7);
}

test("connects the host to the nodes' bridge, without routing for them", async () => {
  await addLink();
  expect(commands).toEqual([
    'ip link add link0 mtu 9000 type veth peer name tunnel0 mtu 9000 address fe:ff:ff:ff:ff:ff netns 7',
    ...rules('add'),
    'nsenter --net=/proc/7/ns/net ip link set tunnel0 master lab0 up',
    'ip address add 198.51.100.2/24 dev link0',
    'ip link set link0 up',
    'ip route replace 203.0.113.0/24 dev link0',
  ]);
  expect(host.files.read('/proc/sys/net/ipv4/conf/link0/forwarding')).toBe('0');
  expect(host.files.read('/proc/sys/net/ipv6/conf/link0/disable_ipv6')).toBe('1');
});

test('takes over no route of the host', async () => {
  await addLink({ routed: plan.balancerRange });
  expect(commands.join()).not.toContain('route');
  await expect(addLink({ routed: plan.network })).rejects.toThrow('this host already uses 198.51.100.0/24');
  expect(commands).toEqual([]);
});

test('removes a link that it could not complete', async () => {
  await expect(addLink({ failing: /address add/ })).rejects.toThrow('ip address add');
  expect(commands.slice(-3)).toEqual(['ip link del link0', ...rules('del')]);
});
