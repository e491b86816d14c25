import { replaceExports, SimulatedHost } from '../../base/testing/simulated-host/simulated-host.ts';
import type { ClusterRecord } from '../model/state/formats.ts';
import type * as lingering from './lingering.ts';

const host = new SimulatedHost();
const lingerFile = '/var/lib/systemd/linger/tester';
const sshLogin = { hasManager: true, isDelegated: true, isInTerminal: false, hasPolkit: true, killsProcesses: false };
let systemd = sshLogin;

replaceExports('cluster/host/cgroup-support', {
  hasUserManager: () => systemd.hasManager,
  delegationProblem: () => (systemd.isDelegated ? undefined : 'no cpu controller'),
  isBelowUserManager: () => systemd.isInTerminal,
  delegatedScope: () => ['systemd-run', '--'],
});

host.program = ({ argv }) => {
  if (argv.includes('show-user')) return { stdout: `KillUserProcesses=${systemd.killsProcesses ? 'yes' : 'no'}\n` };
  if (!systemd.hasPolkit) return { code: 1, stderr: 'Access denied' };
  if (argv.join(' ') === 'loginctl --no-ask-password enable-linger tester') host.files.write(lingerFile);
  return {};
};

function logIn(differences: Partial<typeof sshLogin>, uid = 1000): Promise<typeof lingering> {
  systemd = { ...sshLogin, ...differences };
  host.boot(uid);
  return import('./lingering.ts');
}

test.each([
  ['with delegated cgroups', {}],
  ["in a desktop's terminal", { isDelegated: false, isInTerminal: true }],
  ['in a session whose end kills its processes', { isDelegated: false, killsProcesses: true }],
])('%s, a start enables lingering once, and doctor changes nothing', async (_, differences) => {
  const { logoutCheck, outliveLogout, lastingCommand } = await logIn(differences);
  expect(await logoutCheck()).toMatchObject({ status: 'ok' });
  expect(host.files.exists(lingerFile)).toBe(false);

  expect(await outliveLogout('/state')).toContain('Enabled lingering');
  expect(await outliveLogout('/state')).toBeUndefined();
  expect(lastingCommand(['slirp4netns'])).toEqual(['systemd-run', '--', 'slirp4netns']);
});

test('a temporary cluster does not change the host', async () => {
  const { outliveLogout } = await logIn({});
  const { stateFiles } = await import('../model/state/layout.ts');
  jest.spyOn(stateFiles.record, 'read').mockReturnValueOnce({ owner: { process: '1' } } as ClusterRecord);
  expect(await outliveLogout('/state')).toBeUndefined();
  expect(host.files.exists(lingerFile)).toBe(false);
});

test('without polkit, both give the command', async () => {
  const { logoutCheck, outliveLogout } = await logIn({ hasPolkit: false });
  const fix = 'run "sudo loginctl enable-linger tester"';
  expect(await logoutCheck()).toMatchObject({ status: 'warning', fix });
  expect(await outliveLogout('/state')).toContain(fix);
});

test.each([
  ['root', {}, 0],
  ['a user without a service manager', { hasManager: false }, 1000],
  ['a session that outlives its logout', { isDelegated: false }, 1000],
])('%s needs no lingering', async (_, differences, uid) => {
  const { logoutCheck, outliveLogout, lastingCommand } = await logIn(differences, uid);
  expect(await logoutCheck()).toBeUndefined();
  expect(await outliveLogout('/state')).toBeUndefined();
  expect(lastingCommand(['slirp4netns'])).toEqual(['slirp4netns']);
});
