import { isUsable } from './host-check.ts';
import { namespaceHostChecks, type HostFacts } from './namespace-checks.ts';
import { canLowerOomScore } from '../drivers/namespaces/services.ts';
import { parseIdRange } from './user-namespace.ts';

function checks(changes: Partial<HostFacts>, sysctls: Readonly<Record<string, string | undefined>> = {}) {
  const settings = { 'user/max_user_namespaces': '100', 'net/bridge/bridge-nf-call-iptables': '0', ...sysctls };
  return namespaceHostChecks({
    ...{ platform: 'linux', architecture: 'x64', kernel: '6.12.48+deb13-amd64', isRoot: false, user: 'dev' },
    ...{ nodePath: '/usr/bin/node', hasAppArmorProfile: false, hasSubordinateIds: true, hasIdMapTools: true },
    ...{ cgroupProblem: undefined, tunProblem: undefined },
    sysctl: (name) => (settings as typeof sysctls)[name],
    ...changes,
  }).filter(({ status }) => status !== 'ok');
}

const restricted = { 'kernel/apparmor_restrict_unprivileged_userns': '1' };

test.each([
  ['macOS', { platform: 'darwin' }, {}, '--driver=docker'],
  ['an old kernel', { kernel: '5.4.0-200-generic' }, {}, 'upgrade the kernel'],
  ['Ubuntu 24.04', {}, restricted, 'profile coxswain "/usr/bin/node"'],
  ['no user namespaces', {}, { 'user/max_user_namespaces': '0' }, 'max_user_namespaces='],
  ['root without controllers', { isRoot: true, cgroupProblem: { message: 'none', fix: 'mount them' } }, {}, 'mount'],
])('%s cannot run nodes, and the check suggests a fix', (_, facts, sysctls, fix) => {
  expect(checks(facts, sysctls)).toEqual([
    expect.objectContaining({ status: 'failed', fix: expect.stringContaining(fix) }),
  ]);
});

test('AppArmor restricts neither root nor a process with a profile', () => {
  expect([...checks({ isRoot: true }, restricted), ...checks({ hasAppArmorProfile: true }, restricted)]).toEqual([]);
});

test('missing IDs, cgroups, br_netfilter and /dev/net/tun are warnings', () => {
  const found = checks(
    { hasIdMapTools: false, cgroupProblem: { message: 'cgroup v1' }, tunProblem: 'denied' },
    { 'net/bridge/bridge-nf-call-iptables': undefined },
  );
  expect(found.map(({ name }) => name)).toEqual(['subordinate IDs', 'cgroups', 'br_netfilter', '/dev/net/tun']);
  expect(found[0]?.fix).toMatch(/install uidmap(?!.*usermod)/);
  expect(isUsable(found)).toBe(true);
});

test("a user's range is found by name or ID, and must be large enough", () => {
  const text = 'devon:100000:65536\ndev:200000:10\n1000:300000:65536\n';
  expect(parseIdRange(text, ['dev', '1000'])).toEqual({ start: 300000, count: 65536 });
  expect(parseIdRange(text, ['dev', '1001'])).toBeUndefined();
});

test('OOM scores are restricted only without CAP_SYS_RESOURCE', () => {
  expect(canLowerOomScore('CapPrm:\t0\nCapEff:\t000001ffffffffff\n')).toBe(true);
  expect(canLowerOomScore('CapPrm:\t000001ffffffffff\nCapEff:\t000001fffeffffff\n')).toBe(false);
});
