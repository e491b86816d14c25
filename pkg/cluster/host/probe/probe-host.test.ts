// Probes a simulated kernel that refuses chosen system calls.
import { SimulatedHost } from '../../../base/testing/simulated-host/simulated-host.ts';
import { stub } from '../../../base/testing/stub.ts';
import type { ProbeResult } from './probe-host.ts';

const host = new SimulatedHost();
const stop = jest.fn();
let actions: string[];
let overlayOptions: unknown;

async function probe(uid: number, refused = /^$/): Promise<ProbeResult> {
  host.boot(uid);
  host.files.write('/proc/self/mountinfo');
  host.files.write('/proc/self/uid_map', '0 0 4294967295');
  host.files.makeDirectory('/proc/7');
  actions = [];
  stop.mockClear();
  const { ProbeError, ProbeProcess } = await import('./probe-process.ts');
  const call = async (action: string, ...args: unknown[]): Promise<number> => {
    if (actions.at(-1) !== action) actions.push(action);
    if (action === 'mount an overlay') overlayOptions = args.at(-1);
    if (refused.test(action)) throw new ProbeError(action, 'EPERM');
    return 3;
  };
  jest.spyOn(ProbeProcess, 'start').mockResolvedValue(stub<never>({ pid: 7, call, stop }));
  return (await import('./probe-host.ts')).probeHost('/tmp/not/yet');
}

test.each([
  ['create a user namespace', 'user namespaces', []],
  ['create a new network namespace', 'namespaces', []],
  ['change the propagation of mounts', 'namespaces', []],
  ['start a process in a PID namespace', 'namespaces', []],
  ['mount an overlay', 'overlay', ['overlay']],
  ['write to an overlay', 'overlay', ['overlay']],
  ['mount /proc', '/proc and /sys', []],
  ['mount /sys', '/proc and /sys', []],
  ['mount /sys/fs/cgroup', '/proc and /sys', []],
  ['set the sysctl net.ipv4.ip_forward', '/proc and /sys', []],
  ['change the root directory', '/proc and /sys', []],
  ['create a veth device', 'network devices', ['veth']],
  ['use the iptables extension DNAT', 'packet rules', ['xt_nat']],
])('reports a host that cannot %s, and cleans up', async (action, step, modules) => {
  const { failure } = await probe(1000, new RegExp(action));
  expect(failure).toEqual({ step, modules, code: 'EPERM', message: `cannot ${action} (EPERM)` });
  expect(stop).toHaveBeenCalled();
  expect(host.files.list('/tmp')).toEqual([]);
});

test('root needs no user namespace', async () => {
  expect(await probe(0, /user namespace/)).toEqual({ directory: '/tmp', missing: [] });
  expect(overlayOptions).not.toContain('userxattr');
});

test('a user without subordinate IDs maps only their own', async () => {
  await probe(1000);
  expect([...host.files.contents('/proc/7').values()]).toEqual(['0 1000 1', 'deny', '0 1000 1']);
  expect(overlayOptions).toContain('userxattr');
});

test('lists the features that a kernel with only legacy iptables lacks', async () => {
  const { missing } = await probe(0, /nftables|recent/);
  expect(missing).toMatchObject([{ feature: 'session affinity' }]);
  expect(actions).toContain('open the nat table');
});

test('asks for nftables if neither kind of table works', async () => {
  expect((await probe(0, /table/)).failure?.message).toBe('cannot add a NAT rule with nftables (EPERM)');
});
