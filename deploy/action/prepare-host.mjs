// Gives an ordinary user of Ubuntu what docs/installation.md lists. Each change is made only if it is needed.
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { userInfo } from 'node:os';
import path from 'node:path';
import { isInstalled, optionally, run, runAsRoot, runnerVariable } from './runner.mjs';

const idCount = 65_536;

/** @type {(file: string) => string} */
const textOf = (file) => (existsSync(file) ? readFileSync(file, 'utf8').trim() : '');

/** @type {(kind: 'subuid' | 'subgid', user: import('node:os').UserInfo<string>) => void} */
function addSubordinateIds(kind, { username, uid }) {
  const rows = textOf(`/etc/${kind}`)
    .split('\n')
    .map((line) => line.split(':'));
  if (rows.some(([owner]) => owner === username || owner === String(uid))) return;
  const first = Math.max(100_000, ...rows.map(([, start, count]) => Number(start) + Number(count) || 0));
  runAsRoot(['usermod', `--add-${kind}s`, `${first}-${first + idCount - 1}`, username]);
}

function installUidmap() {
  const install = ['apt-get', 'install', '-qq', '-y', '--no-install-recommends', 'uidmap'];
  try {
    runAsRoot(install);
  } catch {
    // The package lists of a runner's image are often out of date.
    runAsRoot(['apt-get', 'update', '-qq']);
    runAsRoot(install);
  }
}

/**
 * Before version 252, as in Ubuntu 22.04, systemd does not delegate the CPU controller to users.
 * @type {(uid: number) => void}
 */
export function delegateControllers(uid) {
  const unit = `user@${uid}.service`;
  const property = (name) =>
    run(['systemctl', 'show', unit, `--property=${name}`, '--value'], { stdio: ['ignore', 'pipe', 'inherit'] }).trim();
  const delegated = property('DelegateControllers').split(' ');
  if (['cpu', 'memory', 'pids'].every((controller) => delegated.includes(controller))) return;
  const dropIn = path.join(runnerVariable('RUNNER_TEMP'), 'coxswain-delegate.conf');
  writeFileSync(dropIn, '[Service]\nDelegate=cpu cpuset io memory pids\n');
  runAsRoot(['install', '-D', '-m', '644', dropIn, `/run/systemd/system/${unit}.d/coxswain.conf`]);
  runAsRoot(['systemctl', 'daemon-reload']);
  if (property('ActiveState') !== 'active') return;
  // The user's systemd looks for controllers only when it starts. A restart would end its services, and the runner may
  // be one of them.
  run(['systemctl', '--user', 'daemon-reexec'], { env: { ...process.env, XDG_RUNTIME_DIR: `/run/user/${uid}` } });
}

/** @type {(deployDirectory: string) => Promise<void>} */
export async function prepareHost(deployDirectory) {
  if (process.getuid?.() === 0) return;
  const user = userInfo();
  if (textOf('/proc/sys/kernel/apparmor_restrict_unprivileged_userns') === '1')
    await optionally('load the AppArmor profile', () =>
      runAsRoot(['apparmor_parser', '-r', path.join(deployDirectory, 'apparmor/coxswain')]),
    );
  await optionally('provide subordinate IDs', () => {
    if (!isInstalled('newuidmap')) installUidmap();
    addSubordinateIds('subuid', user);
    addSubordinateIds('subgid', user);
  });
  if (textOf('/proc/sys/net/ipv4/ip_unprivileged_port_start') !== '0')
    await optionally('allow ports below 1024', () =>
      runAsRoot(['sysctl', '-q', 'net.ipv4.ip_unprivileged_port_start=0']),
    );
  // The user's systemd delegates a cgroup, which CPU and memory limits need.
  if (!existsSync('/run/systemd/system')) return;
  await optionally('delegate the cgroup controllers', () => delegateControllers(user.uid));
  if (!existsSync(`/var/lib/systemd/linger/${user.username}`))
    await optionally('start a systemd session', () => runAsRoot(['loginctl', 'enable-linger', user.username]));
}
