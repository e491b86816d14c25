import { formatAdvice } from '../../base/advice.ts';
import { fixCommand, isUsable, type HostCheck } from './host-check.ts';
import { namespaceHostChecks, type HostFacts } from './namespace-checks.ts';
import { canLowerOomScore } from '../drivers/namespaces/services.ts';
import type { ProbeFailure } from './probe/probe-host.ts';
import { freeIdRange, parseIdRange } from './user-namespace.ts';

async function checks(
  changes: Partial<HostFacts>,
  sysctls: Readonly<Record<string, string | undefined>> = {},
  failure?: Partial<ProbeFailure>,
): Promise<readonly HostCheck[]> {
  const settings = { 'user/max_user_namespaces': '100', ...sysctls };
  const facts: HostFacts = {
    platform: 'linux',
    architecture: 'x64',
    kernel: '6.12.48+deb13-amd64',
    isRoot: false,
    user: 'dev',
    packageDirectory: '/my clone',
    isConfined: false,
    hasOtherGroup: false,
    hasSubordinateIds: true,
    hasIdMapTools: true,
    freeIdRange: '165536-231071',
    hasProgram: (name) => name === 'apt-get',
    cgroupProblem: undefined,
    tunProblem: undefined,
    sysctl: (name) => (settings as typeof sysctls)[name],
    ...changes,
  };
  const failed = failure && { failure: { step: 'namespaces', message: 'cannot', modules: [], ...failure } as const };
  const found = await namespaceHostChecks('/state', facts, (directory) => Promise.resolve({ directory, ...failed }));
  return found.filter(({ status }) => status !== 'ok');
}

const restricted = { 'kernel/apparmor_restrict_unprivileged_userns': '1' };
const denied = { code: 'EPERM' };
const userNamespace = { step: 'user namespaces', ...denied } as const;

test.each<[string, Partial<HostFacts>, Record<string, string>, Partial<ProbeFailure> | undefined, string]>([
  ['macOS', { platform: 'darwin' }, {}, undefined, '--driver=docker'],
  ['an old kernel', { kernel: '5.4.0-200-generic' }, {}, undefined, 'upgrade the kernel'],
  ['Ubuntu 24.04', {}, restricted, denied, "'/my clone/deploy/apparmor/coxswain' /etc/apparmor.d/"],
  ['Ubuntu 24.04 with one ID', {}, restricted, { step: 'ID maps', code: 'EACCES' }, 'apparmor_parser'],
  ['a container on Ubuntu 24.04', { isConfined: true }, restricted, userNamespace, '--privileged'],
  ['Ubuntu 24.04 with the profile', {}, restricted, { step: '/proc and /sys', ...denied }, 'journalctl'],
  ['no user namespaces', {}, { 'user/max_user_namespaces': '0' }, userNamespace, 'max_user_namespaces='],
  ['a hardened kernel', {}, { 'kernel/unprivileged_userns_clone': '0' }, userNamespace, 'userns_clone=1'],
  ['too many namespaces', {}, {}, { code: 'ENOSPC' }, 'raise the limits'],
  ['NFS', {}, {}, { step: 'overlay', code: 'EINVAL', modules: ['overlay'] }, 'XDG_STATE_HOME'],
  ['no overlay module', {}, {}, { step: 'overlay', code: 'ENODEV', modules: ['overlay'] }, 'modprobe -a overlay'],
  ['no veth module', {}, restricted, { step: 'network devices', code: 'ENOTSUP', modules: ['veth'] }, '-a veth'],
  ['root without cgroups', { isRoot: true, cgroupProblem: { message: 'none', fix: 'mount' } }, {}, undefined, 'mount'],
])('%s cannot run nodes, and the check suggests one fix', async (_, facts, sysctls, failure, fix) => {
  const results = await checks(facts, sysctls, failure);
  expect(results).toEqual([expect.objectContaining({ status: 'failed' })]);
  expect(formatAdvice(results[0]?.fix ?? '')).toContain(fix);
});

test("AppArmor's restriction is no problem if the probe passes, as it does with the profile", async () => {
  expect(await checks({}, restricted)).toEqual([]);
});

test('missing IDs, cgroups and /dev/net/tun are warnings', async () => {
  const found = await checks({ hasIdMapTools: false, cgroupProblem: { message: 'cgroup v1' }, tunProblem: 'denied' });
  expect(found.map(({ name }) => name)).toEqual(['subordinate IDs', 'cgroups', '/dev/net/tun']);
  expect(found[0]?.fix).toMatch(/install -y uidmap(?!.*usermod)/);
  expect(isUsable(found)).toBe(true);
});

test('one command fixes all that root can fix', async () => {
  const cgroupProblem = { message: 'cgroup v1' };
  const found = await checks({ hasIdMapTools: false, hasSubordinateIds: false, cgroupProblem, tunProblem: 'denied' });
  expect(fixCommand(found)).toBe(
    "sudo sh -c 'apt-get update && apt-get install -y uidmap; " +
      "usermod --add-subuids 165536-231071 --add-subgids 165536-231071 dev; modprobe tun; chmod 666 /dev/net/tun'",
  );
  expect(fixCommand(await checks({ hasIdMapTools: false, hasProgram: () => false, cgroupProblem }))).toBeUndefined();
});

test('a free range lies above those of all users, in both files', () => {
  expect(freeIdRange('')).toBe('100000-165535');
  expect(freeIdRange('first:100000:65536\r\nlast:500000:10\nfirst:200000:65536')).toBe('500010-565545');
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
