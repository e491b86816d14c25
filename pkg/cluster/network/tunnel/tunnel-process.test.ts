import { formatAdvice } from '../../../base/advice.ts';
import { replaceExports, SimulatedHost } from '../../../base/testing/simulated-host/simulated-host.ts';
import { planTunnel, tunnelLinkOf } from './tunnel-plan.ts';

const host = new SimulatedHost();
const plan = planTunnel('/state', { nodeNetwork: '10.9.8.0/24', ipFamily: 'dual', kindName: 'kind' });
const link = tunnelLinkOf('/state');
let sandbox: number | undefined;
let failingCommand: string | undefined;

replaceExports('cluster/host/sandbox-process', { sandboxPid: () => sandbox });

const rules = (verb: string): string[] =>
  ['-4', '-6'].map((family) => `ip ${family} rule ${verb} iif LINK priority 1 protocol kernel prohibit`);

function startSandbox(pid: number, uid = 0): void {
  sandbox = pid;
  host.files.write(`/proc/${pid}/status`, `Uid:\t${uid}`);
}

/** Returns the commands that the tunnel's process runs when it is asked, followed by its state. */
async function update(): Promise<readonly string[]> {
  const { updateTunnel, tunnelWarning } = await import('./tunnel.ts');
  const tunnel = await updateTunnel('/state');
  return [...host.lines.splice(0), formatAdvice(tunnelWarning(tunnel) ?? tunnel.state)].map((line) =>
    line.replaceAll(link, 'LINK'),
  );
}

beforeEach(async () => {
  host.boot(0);
  failingCommand = undefined;
  host.files.write('/state/sandbox/tunnel');
  for (const family of ['ipv4', 'ipv6']) host.files.makeDirectory(`/proc/sys/net/${family}/conf/${link}`);
  host.program = ({ argv }) => {
    const line = argv.join(' ');
    host.record(line);
    if (line.startsWith('ip link add')) host.files.write('/proc/net/dev', `${link}: 0`);
    if (line.startsWith('ip link del')) host.files.write('/proc/net/dev');
    return { code: argv[0] === failingCommand ? 1 : 0 };
  };
  startSandbox(5_000_001);
  jest.spyOn(globalThis, 'setInterval').mockImplementation();
  await host.run(async () => (await import('./tunnel-process.ts')).runTunnel(plan));
});

test('the host gets one link to the sandbox, which forwards nothing', async () => {
  expect(await update()).toEqual([
    ...rules('del'),
    'ip link add LINK mtu 9000 type veth peer name tunnel0 mtu 9000 address fe:ff:ff:ff:ff:ff netns 5000001',
    ...rules('add'),
    'nsenter --net=/proc/5000001/ns/net ip link set tunnel0 master lab0 up',
    'ip address add 10.9.8.3/24 dev LINK',
    'ip address add fd63:10:9:8::3/64 dev LINK',
    'ip link set LINK up',
    'ip route replace 10.9.255.0/24 dev LINK',
    'running',
  ]);
  expect(host.files.read(`/proc/sys/net/ipv4/conf/${link}/forwarding`)).toBe('0');
  expect(host.files.read(`/proc/sys/net/ipv6/conf/${link}/disable_ipv6`)).toBe('0');
  expect(await update()).toEqual(['running']);
});

test("the link follows a restarted sandbox, but not another user's process", async () => {
  await update();
  startSandbox(5_000_002);
  expect((await update()).slice(0, 4)).toEqual([
    'ip link del LINK',
    ...rules('del'),
    expect.stringContaining('netns 5000002'),
  ]);
  startSandbox(5_000_003, 1000);
  expect(await update()).toEqual(['ip link del LINK', ...rules('del'), 'running']);
  expect(await update()).toEqual(['running']);
});

test('a link that cannot be completed is removed', async () => {
  failingCommand = 'nsenter';
  expect((await update()).slice(-4)).toEqual([
    'ip link del LINK',
    ...rules('del'),
    expect.stringContaining('the tunnel is down'),
  ]);
});

test('a network that the host uses is not taken over', async () => {
  host.files.write('/proc/net/fib_trie', '  |-- 10.9.0.0\n     /16 link UNICAST');
  expect(await update()).toEqual([...rules('del'), expect.stringContaining('this host already uses 10.9.0.0/16')]);
});
