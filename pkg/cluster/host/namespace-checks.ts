import { closeSync, existsSync, openSync, readFileSync } from 'node:fs';
import { release } from 'node:os';
import type { HostCheck } from './host-check.ts';
import { ClusterError } from '../contracts/cluster-error.ts';
import { requireControllers, delegationProblem } from './cgroup-support.ts';
import { hasIdMapTools, isRoot, subordinateRanges, userName } from './user-namespace.ts';

/** The properties of the host that the checks use. */
export interface HostFacts {
  readonly platform: string;
  readonly architecture: string;
  readonly kernel: string;
  readonly isRoot: boolean;
  readonly user: string;
  readonly nodePath: string;
  /** Returns a value below /proc/sys, or undefined if the kernel has no such setting. */
  readonly sysctl: (name: string) => string | undefined;
  /** Whether an AppArmor profile confines this process. Ubuntu restricts only those without one. */
  readonly hasAppArmorProfile: boolean;
  readonly hasSubordinateIds: boolean;
  readonly hasIdMapTools: boolean;
  /** Undefined when nodes can have cgroups. */
  readonly cgroupProblem: { readonly message: string; readonly fix?: string } | undefined;
  /** Undefined when /dev/net/tun can be opened. */
  readonly tunProblem: string | undefined;
}

function readIfThere(file: string): string | undefined {
  try {
    return readFileSync(file, 'utf8').trim();
  } catch {
    return undefined;
  }
}

/** Returns why slirp4netns could not create its interface, or undefined if it can. */
export function tunProblem(): string | undefined {
  try {
    closeSync(openSync('/dev/net/tun', 'r+'));
    return undefined;
  } catch {
    return existsSync('/dev/net/tun') ? 'this user cannot open /dev/net/tun' : '/dev/net/tun does not exist';
  }
}
export const tunFix = 'as root, run "modprobe tun; chmod 666 /dev/net/tun"';

function cgroupProblem(): HostFacts['cgroupProblem'] {
  if (!isRoot()) {
    const message = delegationProblem();
    return message === undefined ? undefined : { message };
  }
  try {
    requireControllers();
    return undefined;
  } catch (err) {
    if (err instanceof ClusterError) return err;
    throw err;
  }
}

function hostFacts(): HostFacts {
  const isLinux = process.platform === 'linux';
  return {
    platform: process.platform,
    architecture: process.arch,
    kernel: release(),
    isRoot: isRoot(),
    user: userName(),
    nodePath: process.execPath,
    sysctl: (name) => readIfThere(`/proc/sys/${name}`),
    hasAppArmorProfile: (readIfThere('/proc/self/attr/apparmor/current') ?? 'unconfined') !== 'unconfined',
    hasSubordinateIds: subordinateRanges() !== undefined,
    hasIdMapTools: hasIdMapTools(),
    cgroupProblem: isLinux ? cgroupProblem() : undefined,
    tunProblem: isLinux ? tunProblem() : undefined,
  };
}

function kernel({ platform, architecture, kernel: version }: HostFacts): HostCheck {
  const name = 'kernel';
  if (platform !== 'linux')
    return { name, status: 'failed', detail: `nodes need Linux, and this is ${platform}`, fix: 'use --driver=docker' };
  if (!['x64', 'arm64'].includes(architecture))
    return {
      name,
      status: 'failed',
      detail: `nodes cannot run on ${architecture}`,
      fix: 'use an x86-64 or arm64 host',
    };
  const [major = 0, minor = 0] = version.split('.').map((part) => Number.parseInt(part));
  // Overlays in user namespaces came with 5.11, and recursive read-only mounts with 5.12.
  if (major > 5 || (major === 5 && minor >= 12)) return { name, status: 'ok', detail: `Linux ${version}` };
  const fix = 'upgrade the kernel, or use --driver=docker';
  return { name, status: 'failed', detail: `Linux ${version} is older than 5.12`, fix };
}

/** Processes that Node.js starts inherit its profile. */
function appArmorProfile(nodePath: string): string {
  return `abi <abi/4.0>, profile coxswain "${nodePath}" flags=(unconfined) { userns, }`;
}

function userNamespaces({ sysctl, hasAppArmorProfile, nodePath }: HostFacts): HostCheck {
  const name = 'user namespaces';
  const blocked = (detail: string, setting: string): HostCheck => ({
    name,
    status: 'failed',
    detail,
    fix: `as root, run "echo ${setting} > /etc/sysctl.d/99-coxswain.conf; sysctl --system"`,
  });
  if ((sysctl('user/max_user_namespaces') ?? '0') === '0')
    return blocked('the kernel allows no user namespaces', 'user.max_user_namespaces=28633');
  if (sysctl('kernel/unprivileged_userns_clone') === '0')
    return blocked('only root may create user namespaces', 'kernel.unprivileged_userns_clone=1');
  if (sysctl('kernel/apparmor_restrict_unprivileged_userns') === '1' && !hasAppArmorProfile)
    return {
      name,
      status: 'failed',
      detail: 'AppArmor restricts user namespaces',
      fix: `as root, run: echo '${appArmorProfile(nodePath)}' > /etc/apparmor.d/coxswain; apparmor_parser -r /etc/apparmor.d/coxswain. Or set the sysctl kernel.apparmor_restrict_unprivileged_userns=0, for all programs`,
    };
  return { name, status: 'ok', detail: 'this user may create them' };
}

function subordinateIds({ user, hasSubordinateIds, hasIdMapTools: hasTools }: HostFacts): HostCheck {
  const name = 'subordinate IDs';
  if (hasSubordinateIds && hasTools) return { name, status: 'ok', detail: 'containers can run as different users' };
  const cause = hasSubordinateIds
    ? 'newuidmap and newgidmap are not installed'
    : `/etc/subuid and /etc/subgid do not give ${user} 65536 IDs`;
  const steps = [
    ...(hasTools ? [] : ['install uidmap (Debian, Ubuntu), shadow-utils (Fedora) or shadow (Arch)']),
    ...(hasSubordinateIds
      ? []
      : [`add an unused range: "usermod --add-subuids 100000-165535 --add-subgids 100000-165535 ${user}"`]),
  ];
  const detail = `${cause}, so all containers run as one user, and runAsUser and fsGroup have no effect`;
  return { name, status: 'warning', detail, fix: `as root, ${steps.join(', and ')}` };
}

function cgroups({ isRoot: root, cgroupProblem: problem, user }: HostFacts): HostCheck {
  const name = 'cgroups';
  if (problem === undefined) return { name, status: 'ok', detail: 'CPU and memory limits are enforced' };
  if (root) return { name, status: 'failed', detail: problem.message, fix: problem.fix ?? '' };
  return {
    name,
    status: 'warning',
    detail: `${problem.message}, so CPU and memory limits are not enforced`,
    fix: `use cgroup v2 and systemd 252 or later, and log in as ${user} (not with su) or run "loginctl enable-linger ${user}" as root`,
  };
}

function bridgeFilter({ sysctl, isRoot: root }: HostFacts): HostCheck {
  const name = 'br_netfilter';
  if (sysctl('net/bridge/bridge-nf-call-iptables') !== undefined) return { name, status: 'ok', detail: 'loaded' };
  if (root) return { name, status: 'ok', detail: 'is loaded when a cluster starts' };
  return {
    name,
    status: 'warning',
    detail: 'the module is not loaded, so network policies do not apply between pods on one node',
    fix: 'as root, run "modprobe br_netfilter; echo br_netfilter > /etc/modules-load.d/coxswain.conf"',
  };
}

function tun({ tunProblem: problem }: HostFacts): HostCheck {
  const name = '/dev/net/tun';
  if (problem === undefined) return { name, status: 'ok', detail: 'pods can have outbound access' };
  return { name, status: 'warning', detail: `${problem}, so pods have no outbound access`, fix: tunFix };
}

/** Checks whether this user can run nodes in namespaces of this host, and with which limitations. */
export function namespaceHostChecks(facts = hostFacts()): readonly HostCheck[] {
  if (facts.platform !== 'linux') return [kernel(facts)];
  const checks = [kernel, ...(facts.isRoot ? [] : [userNamespaces, subordinateIds]), cgroups, bridgeFilter, tun];
  return checks.map((check) => check(facts));
}

/** Throws for the first requirement that the host does not meet, of those named or else of all. */
export function requireUsableHost(names?: readonly string[]): void {
  const failed = namespaceHostChecks().find(
    ({ name, status }) => status === 'failed' && names?.includes(name) !== false,
  );
  if (failed !== undefined) throw new ClusterError('boot-failed', failed.detail, failed.fix ?? 'run "coxswain doctor"');
}
