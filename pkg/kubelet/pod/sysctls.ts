import type { Features } from '../../api/features/features.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { invalidField } from '../contracts/kubelet-error.ts';

type Namespace = 'IPC' | 'network';

/** Namespaced sysctls that do not affect other pods: every pod may set them. */
const safeSysctls = [
  'kernel.shm_rmid_forced',
  'net.ipv4.ip_local_port_range',
  'net.ipv4.tcp_syncookies',
  'net.ipv4.ping_group_range',
  'net.ipv4.ip_unprivileged_port_start',
  'net.ipv4.ip_local_reserved_ports',
  'net.ipv4.tcp_keepalive_time',
  'net.ipv4.tcp_fin_timeout',
  'net.ipv4.tcp_keepalive_intvl',
  'net.ipv4.tcp_keepalive_probes',
  'net.ipv4.tcp_rmem',
  'net.ipv4.tcp_wmem',
];

/** Returns the sysctls that have become safe since the oldest supported version. */
export function newlySafeSysctls(features: Features): readonly string[] {
  return features.atLeast('1.37') ? ['net.ipv4.tcp_slow_start_after_idle', 'net.ipv4.tcp_notsent_lowat'] : [];
}

const patternForm = /^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*([a-z0-9][-_a-z0-9]*)?[a-z0-9*]$/;
const lengthMax = 253;
const pingGroupRange = 'net.ipv4.ping_group_range';
const groupIdMax = 2 ** 31 - 1;

/** Normalizes kernel/shmmax to kernel.shmmax. If the first separator is a slash, dots are part of names. */
function dotted(name: string): string {
  const first = /[./]/.exec(name)?.[0];
  return first === '/' ? name.replace(/[./]/g, (character) => (character === '/' ? '.' : '/')) : name;
}

/** Returns the kernel namespace of the sysctl, or undefined if it applies to the whole host. */
function namespaceOf(name: string): Namespace | undefined {
  if (name === 'kernel.sem' || ['kernel.shm', 'kernel.msg', 'fs.mqueue.'].some((start) => name.startsWith(start)))
    return 'IPC';
  return name.startsWith('net.') ? 'network' : undefined;
}

/** Parses the setting `allowedUnsafeSysctls`. Throws KubeletError `badConfig` for sysctls that are not namespaced. */
export function sysctlPatterns(patterns: readonly string[]): readonly string[] {
  return patterns.map((text) => {
    const name = dotted(text);
    if (text.length > lengthMax || !patternForm.test(text))
      throw invalidField('allowedUnsafeSysctls', `${JSON.stringify(text)} is not a valid sysctl name`);
    if (namespaceOf(name.replace(/\*$/, '')) === undefined) {
      throw invalidField('allowedUnsafeSysctls', `the sysctls ${JSON.stringify(text)} are not known to be namespaced`);
    }
    return name;
  });
}

type Sysctls = Readonly<Record<string, string>>;

/** Parses the setting `defaultPodSysctls`. Throws KubeletError `badConfig` if it is invalid, or its gate is off. */
export function defaultSysctlsSetting(sysctls: Sysctls, features: Features): Sysctls {
  const entries = Object.entries(sysctls);
  if (entries.length > 0 && !features.enabled('DefaultPodSysctls')) {
    throw invalidField('defaultPodSysctls', 'it requires the feature gate DefaultPodSysctls, which is on from 1.38');
  }
  for (const [name] of entries) {
    if (name.length > lengthMax || !patternForm.test(name) || name.endsWith('*')) {
      throw invalidField('defaultPodSysctls', `${JSON.stringify(name)} is not a valid sysctl name`);
    }
  }
  return Object.fromEntries(entries.map(([name, value]) => [dotted(name), value]));
}

/**
 * containerd lets every group of a pod open ICMP sockets, but not in a user namespace, where the kernel accepts only
 * groups that exist.
 */
export function pingSysctls(mappedIds: number | undefined): Sysctls {
  if (mappedIds === undefined || mappedIds > groupIdMax) return {};
  return { [pingGroupRange]: `0 ${mappedIds - 1}` };
}

/** Removes the groups that the node lacks from the range for ICMP sockets. No process can have them. */
export function withMappedGroups(sysctls: Sysctls, mappedIds: number | undefined): Sysctls {
  const { [pingGroupRange]: range = '', ...others } = sysctls;
  const bounds = /^\s*(\d+)\s+(\d+)\s*$/.exec(range);
  if (bounds === null || mappedIds === undefined) return sysctls;
  const first = Number(bounds[1]);
  const last = Math.min(Number(bounds[2]), mappedIds - 1);
  // A new network namespace starts with the empty range.
  return first > last ? others : { ...others, [pingGroupRange]: `${first} ${last}` };
}

/** Whether the sysctl belongs to a namespace that the pod does not share with the node. */
function isPrivate(name: string, { hostIPC, hostNetwork, hostUsers }: Pod['spec']): boolean {
  if (name.startsWith('user.')) return hostUsers === false;
  if (name === 'kernel.domainname' || namespaceOf(name) === 'network') return hostNetwork !== true;
  return namespaceOf(name) === 'IPC' && hostIPC !== true;
}

/** Returns the pod's own sysctls, and the node's defaults that would affect only this pod. */
export function sandboxSysctls({ spec }: Pod, defaults: Sysctls): Sysctls {
  const inherited = Object.entries(defaults).filter(([name]) => isPrivate(name, spec));
  const own = (spec.securityContext?.sysctls ?? []).map(({ name, value }) => [dotted(name), value] as const);
  return Object.fromEntries([...inherited, ...own]);
}

/** Returns why the pod must not set one of its sysctls, or undefined. */
export function sysctlProblem({ spec }: Pod, allowed: readonly string[]): string | undefined {
  for (const sysctl of spec.securityContext?.sysctls ?? []) {
    const name = dotted(sysctl.name);
    const listed = [...safeSysctls, ...allowed].some((pattern) =>
      pattern.endsWith('*') ? name.startsWith(pattern.slice(0, -1)) : name === pattern,
    );
    if (!listed) return `forbidden sysctl: "${name}" not allowlisted`;
    const shared = namespaceOf(name) === 'IPC' ? spec.hostIPC === true && 'ipc' : spec.hostNetwork === true && 'net';
    if (shared !== false) return `forbidden sysctl: "${name}" not allowed with host ${shared} enabled`;
  }
  return undefined;
}
