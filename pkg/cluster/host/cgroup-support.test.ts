import { mkdirSync, writeFileSync } from 'node:fs';
import path from 'node:path';
import { temporaryDirectory } from '../../base/testing/temporary-directory.ts';
import { controllerProblem, cpuDelegationProblem, delegationProblem } from './cgroup-support.ts';

let root = '';
beforeEach(() => {
  root = temporaryDirectory('cgroup-');
});

test('a cgroup v2 host is accepted if it has the required controllers', () => {
  const file = path.join(root, 'cgroup.controllers');
  writeFileSync(file, 'cpuset cpu io memory hugetlb pids rdma misc\n');
  expect(controllerProblem(root)).toBeUndefined();
  // As on a Raspberry Pi.
  writeFileSync(file, 'cpuset cpu io pids\n');
  expect(controllerProblem(root)).toEqual({
    message: 'cannot enforce pod limits: this host has no cgroup controller for memory',
    fix: 'boot with cgroup_enable=memory on the kernel command line; in a container, check that it has all controllers',
  });
});

test('a cgroup v1 host is accepted if no hierarchy is missing', () => {
  for (const name of ['cpu', 'memory', 'unified']) mkdirSync(path.join(root, name));
  expect(controllerProblem(root)?.message).toContain('no cgroup controller for pids');
  mkdirSync(path.join(root, 'pids'));
  expect(controllerProblem(root)).toBeUndefined();
});

test('a host without cgroups gets instructions for mounting them', () => {
  expect(controllerProblem(root)).toEqual({
    message: `no cgroups are mounted at ${root}`,
    fix: `run "mount -t cgroup2 cgroup2 ${root}" as root`,
  });
});

afterEach(() => jest.restoreAllMocks());

/** Returns the arguments that describe a host whose systemd starts in the cgroup `top`. */
function systemdHost(top: string, cgroups: object, delegated: string): readonly [string, string, string] {
  const uid = process.getuid?.();
  const files = {
    'cgroup.controllers': 'cpu memory pids',
    [`${top}/user.slice/user-${uid}.slice/user@${uid}.service/cgroup.controllers`]: delegated,
    'run/systemd/private': '',
    'bin/systemd-run': '',
    ...Object.fromEntries(Object.entries(cgroups).map(([pid, cgroup]) => [`proc/${pid}/cgroup`, `0::${cgroup}\n`])),
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(root, name)), { recursive: true });
    writeFileSync(path.join(root, name), text, { mode: 0o755 });
  }
  jest.replaceProperty(process, 'env', { PATH: `${root}/bin` });
  return [root, `${root}/proc`, `${root}/run`];
}

test.each([
  ['the root cgroup', '', { 1: '/init.scope', self: '/user.slice/session-1.scope' }],
  [
    "WSL's cgroup",
    '/wsl-user/distro-7/systemd',
    { 1: '/wsl-user/distro-7/systemd/init.scope', self: '/wsl-user/other' },
  ],
  ['a cgroup that only this process shows', '/wsl-user', { self: '/wsl-user/user.slice/session-1.scope' }],
])("the user's service manager is found if systemd starts in %s", (_, top, cgroups) => {
  expect(cpuDelegationProblem(...systemdHost(top, cgroups, 'cpu memory pids'))).toBeUndefined();
});

test('the memory controller is used without the cpu controller, as on Ubuntu 22.04', () => {
  const host = systemdHost('', { 1: '/init.scope' }, 'memory pids');
  expect(delegationProblem(...host)).toBeUndefined();
  expect(cpuDelegationProblem(...host)).toBe('systemd does not delegate the cpu controller');
});
