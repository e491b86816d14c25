import { closeSync, existsSync, openSync } from 'node:fs';
import { release, userInfo } from 'node:os';
import { advice, setting } from '../../base/advice.ts';
import { attempt } from '../../base/errors.ts';
import { shellArgument } from '../../base/shell/quote.ts';
import type { HostCheck } from './host-check.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { controllerProblem, cpuDelegationProblem, lacksOnlyUserManager, type CgroupProblem } from './cgroup-support.ts';
import { findExecutable } from './find-executable.ts';
import { packageDirectory } from './package-directory.ts';
import { explainFailure, type FailureFacts } from './probe/explain-failure.ts';
import { probeHost, probeResults, probeSteps, type ProbeResult } from './probe/probe-host.ts';
import { freeIdRange, hasIdMapTools, isInContainer, isRoot, subordinateRanges, userName } from './user-namespace.ts';
import { readValue } from './proc.ts';

/** The properties of the host that the checks use. */
export interface HostFacts extends FailureFacts {
  readonly platform: string;
  readonly architecture: string;
  readonly kernel: string;
  readonly user: string;
  readonly hasSubordinateIds: boolean;
  readonly hasIdMapTools: boolean;
  readonly freeIdRange: string;
  readonly hasProgram: (name: string) => boolean;
  /** Undefined when nodes can have cgroups. */
  readonly cgroupProblem: CgroupProblem | undefined;
  /** Undefined when /dev/net/tun can be opened. */
  readonly tunProblem: string | undefined;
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
const tunCommand = 'modprobe tun; chmod 666 /dev/net/tun';
export const tunFix = `as root, run "${tunCommand}"`;

function cgroupProblem(): CgroupProblem | undefined {
  if (isRoot()) return controllerProblem();
  const message = cpuDelegationProblem();
  if (message === undefined) return undefined;
  const rootCommand = lacksOnlyUserManager() ? `loginctl enable-linger ${shellArgument(userName())}` : undefined;
  return { message, rootCommand };
}

function hostFacts(): HostFacts {
  const isLinux = process.platform === 'linux';
  return {
    platform: process.platform,
    architecture: process.arch,
    kernel: release(),
    isRoot: isRoot(),
    user: userName(),
    packageDirectory: packageDirectory(),
    sysctl: (name) => readValue(`/proc/sys/${name}`) || undefined,
    isConfined: isInContainer() || /^Seccomp:\s*2$/m.test(readValue('/proc/self/status')),
    // The user may be missing from the password database.
    hasOtherGroup: attempt(() => userInfo().gid !== process.getgid?.()) ?? false,
    hasSubordinateIds: subordinateRanges() !== undefined,
    hasIdMapTools: hasIdMapTools(),
    freeIdRange: freeIdRange(`${readValue('/etc/subuid')}\n${readValue('/etc/subgid')}`),
    hasProgram: (name) => findExecutable(name) !== undefined,
    cgroupProblem: isLinux ? cgroupProblem() : undefined,
    tunProblem: isLinux ? tunProblem() : undefined,
  };
}

function kernel({ platform, architecture, kernel: version }: HostFacts): HostCheck {
  const name = 'kernel';
  if (platform !== 'linux')
    return {
      name,
      status: 'failed',
      detail: `nodes need Linux, and this is ${platform}`,
      fix: advice`use ${setting('driver', 'docker')}`,
    };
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
  const fix = advice`upgrade the kernel, or use ${setting('driver', 'docker')}`;
  return { name, status: 'failed', detail: `Linux ${version} is older than 5.12`, fix };
}

function missingRules(missing: NonNullable<ProbeResult['missing']>): HostCheck {
  const detail = `the kernel lacks modules for ${missing.map(({ feature }) => feature).join(', ')}`;
  const rootCommand = `modprobe -a ${missing.map(({ module }) => module).join(' ')}`;
  return { name: 'packet rules', status: 'warning', detail, fix: `as root, run "${rootCommand}"`, rootCommand };
}

function probeChecks({ directory, failure, missing = [] }: ProbeResult, facts: HostFacts): readonly HostCheck[] {
  const tried = probeSteps.slice(0, failure && probeSteps.indexOf(failure.step) + 1);
  return tried
    .filter((name) => !facts.isRoot || (name !== 'user namespaces' && name !== 'ID maps'))
    .map((name) => {
      if (name === failure?.step) return { name, status: 'failed', ...explainFailure(failure, directory, facts) };
      return name === 'packet rules' && missing.length > 0
        ? missingRules(missing)
        : { name, status: 'ok', detail: probeResults[name] };
    });
}

export const subordinateIdsCheck = 'subordinate IDs';

const idToolInstallers = [
  { program: 'apt-get', command: 'apt-get update && apt-get install -y uidmap' },
  { program: 'dnf', command: 'dnf install -y shadow-utils' },
  { program: 'pacman', command: 'pacman -S --noconfirm shadow' },
];

function subordinateIds(facts: HostFacts): HostCheck {
  const { user, hasSubordinateIds, hasIdMapTools: hasTools, freeIdRange: range, hasProgram } = facts;
  const name = subordinateIdsCheck;
  if (hasSubordinateIds && hasTools) return { name, status: 'ok', detail: 'containers can run as different users' };
  const cause = hasSubordinateIds
    ? 'newuidmap and newgidmap are not installed'
    : `/etc/subuid and /etc/subgid do not give ${user} 65536 IDs`;
  const detail = `${cause}, so containers that need another user than root do not start`;
  // An unknown package manager has no command.
  const commands: (string | undefined)[] = [];
  if (!hasTools) commands.push(idToolInstallers.find(({ program }) => hasProgram(program))?.command);
  if (!hasSubordinateIds) commands.push(`usermod --add-subuids ${range} --add-subgids ${range} ${shellArgument(user)}`);
  const steps = commands.map((command) => (command === undefined ? 'install newuidmap' : `run "${command}"`));
  const fix = `as root, ${steps.join(', and ')}. Then stop and start your clusters`;
  const rootCommand = commands.includes(undefined) ? undefined : commands.join('; ');
  return { name, status: 'warning', detail, fix, rootCommand };
}

function cgroups({ isRoot: root, cgroupProblem: problem, user }: HostFacts): HostCheck {
  const name = 'cgroups';
  if (problem === undefined) return { name, status: 'ok', detail: 'CPU and memory limits are enforced' };
  if (root) return { name, status: 'failed', detail: problem.message, fix: problem.fix ?? '' };
  return {
    name,
    status: 'warning',
    detail: `${problem.message}, so CPU limits are not enforced`,
    fix: `use cgroup v2 and systemd 252 or later, and log in as ${user} (not with su) or run "loginctl enable-linger ${user}" as root`,
    rootCommand: problem.rootCommand,
  };
}

export const tunCheck = '/dev/net/tun';

function tun({ tunProblem: problem }: HostFacts): HostCheck {
  const name = tunCheck;
  if (problem === undefined) return { name, status: 'ok', detail: 'pods can have outbound access' };
  const detail = `${problem}, so pods have no outbound access`;
  return { name, status: 'warning', detail, fix: tunFix, rootCommand: tunCommand };
}

/** Checks whether this user can run nodes in namespaces of this host, and with which limitations. */
export async function namespaceHostChecks(
  stateDirectory: string,
  facts = hostFacts(),
  probe = probeHost,
): Promise<readonly HostCheck[]> {
  const system = kernel(facts);
  if (system.status === 'failed') return [system];
  const others = [...(facts.isRoot ? [] : [subordinateIds]), cgroups, tun];
  return [system, ...probeChecks(await probe(stateDirectory), facts), ...others.map((check) => check(facts))];
}

function errorOf(checks: readonly HostCheck[]): ClusterError | undefined {
  const failed = checks.find(({ status }) => status === 'failed');
  return failed && new ClusterError('boot-failed', failed.detail, failed.fix ?? '');
}

/** Throws if the kernel or the cgroups rule out nodes. It does not run the probe, because a boot tries the same. */
export function requireUsableHost(): void {
  const facts = hostFacts();
  const error = errorOf([kernel(facts), cgroups(facts)]);
  if (error !== undefined) throw error;
}

/** Throws unless the toolbox works in the state directory. Building images needs no more than that. */
export async function requireBuildHost(stateDirectory: string): Promise<void> {
  const needed = new Set(['kernel', ...probeSteps.slice(0, probeSteps.indexOf('overlay'))]);
  const error = errorOf((await namespaceHostChecks(stateDirectory)).filter(({ name }) => needed.has(name)));
  if (error !== undefined) throw error;
}

/** Returns the error for a failure that the host may have caused. The probe supplies the cause and the fix. */
export async function hostFailure(
  code: ClusterError['code'],
  message: string,
  stateDirectory: string,
): Promise<ClusterError> {
  const cause = errorOf(await namespaceHostChecks(stateDirectory));
  if (cause !== undefined) return new ClusterError(code, `${cause.message}; ${message}`, cause.fix);
  const fix = 'this host passes all checks, so run the command again, and report a bug if it fails';
  return new ClusterError(code, message, fix);
}
