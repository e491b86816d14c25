/** The limits of the host that decide how many pods its nodes can run. All of a user's clusters share them. */
import path from 'node:path';
import { cgroupRoot, isUnified } from './cgroups.ts';
import { delegationProblem } from './cgroup-support.ts';
import type { HostCheck } from './host-check.ts';
import { readValue } from './proc.ts';
import { isRoot } from './user-namespace.ts';

/** A default cluster has three nodes with 110 pods each. */
const podsMax = 330;
/** Threads count as processes. Most of a small pod's belong to its containerd shim. */
const tasksPerPod = 16;
const tasksOfComponents = 1000;
/** With cgroup v2, containerd watches each sandbox and each container for OOM kills. */
const inotifyInstancesPerPod = 2;
const inotifyInstancesOfOthers = 40;
/** containerd needs the most, for the pipes and logs of the pods of its node. */
const openFilesMin = 4096;
/** Each service of a rootless node has one session keyring. */
const keysMin = 10;

export interface LimitFacts {
  readonly uid: number;
  /** Whether the nodes would use cgroup v2. */
  readonly hasCgroupV2: boolean;
  /** Returns the text of a file below /proc or /sys, or '' if there is none. */
  readonly read: (file: string) => string;
}

function limitFacts(): LimitFacts {
  const hasCgroupV2 = isRoot() ? isUnified(cgroupRoot) : delegationProblem() === undefined;
  return { uid: process.getuid?.() ?? 0, hasCgroupV2, read: readValue };
}

/** "unlimited", "max" and a missing file mean that there is no limit. */
function limitOf(text: string | undefined): number {
  return /^\d+$/.test(text ?? '') ? Number(text) : Infinity;
}

function resourceLimits({ read }: LimitFacts, title: string): { readonly soft: number; readonly hard: number } {
  const [, soft, hard] = new RegExp(`^${title} +(\\S+) +(\\S+)`, 'm').exec(read('/proc/self/limits')) ?? [];
  return { soft: limitOf(soft), hard: limitOf(hard) };
}

const setSysctl = (name: string, value: number): string =>
  `as root, run "echo ${name}=${value} >> /etc/sysctl.d/coxswain.conf; sysctl --system"`;

function processes(facts: LimitFacts): HostCheck | undefined {
  const { uid, read } = facts;
  const slice = `user-${uid}.slice`;
  const limits = [
    {
      source: 'kernel.pid_max',
      value: limitOf(read('/proc/sys/kernel/pid_max')),
      fix: setSysctl('kernel.pid_max', 4_194_304),
    },
    {
      source: '"ulimit -u"',
      value: uid === 0 ? Infinity : resourceLimits(facts, 'Max processes').soft,
      fix: 'raise nproc in /etc/security/limits.conf, and log in again',
    },
    {
      source: `TasksMax of ${slice}`,
      value: uid === 0 ? Infinity : limitOf(read(path.join(cgroupRoot, 'user.slice', slice, 'pids.max'))),
      fix: `as root, run "systemctl set-property ${slice} TasksMax=infinity"`,
    },
  ];
  const [lowest] = limits.filter(({ value }) => value < Infinity).sort((a, b) => a.value - b.value);
  if (lowest === undefined) return undefined;
  const pods = Math.max(0, Math.floor((lowest.value - tasksOfComponents) / tasksPerPod));
  if (pods >= podsMax) return undefined;
  const detail = `${lowest.source} is ${lowest.value}, so at most about ${pods} pods can start`;
  return { name: 'process limit', status: 'warning', detail, fix: lowest.fix };
}

/** Node.js raises its soft limit to the hard one, and the nodes inherit that. */
function openFiles(facts: LimitFacts): HostCheck | undefined {
  const { hard } = resourceLimits(facts, 'Max open files');
  if (hard >= openFilesMin) return undefined;
  return {
    name: 'open file limit',
    status: 'warning',
    detail: `"ulimit -Hn" is ${hard}, but a node with 110 pods needs ${openFilesMin}`,
    fix: 'raise nofile in /etc/security/limits.conf, and log in again',
  };
}

function inotifyInstances({ hasCgroupV2, read }: LimitFacts): HostCheck | undefined {
  const instances = limitOf(read('/proc/sys/fs/inotify/max_user_instances'));
  const pods = Math.max(0, Math.floor((instances - inotifyInstancesOfOthers) / inotifyInstancesPerPod));
  if (!hasCgroupV2 || pods >= podsMax) return undefined;
  return {
    name: 'inotify limit',
    status: 'warning',
    detail: `fs.inotify.max_user_instances is ${instances}, so beyond about ${pods} pods, programs cannot watch files and OOM kills are reported as Error`,
    fix: setSysctl('fs.inotify.max_user_instances', 1024),
  };
}

function keys({ uid, read }: LimitFacts): HostCheck | undefined {
  const [, used, allowed] = new RegExp(`^ *${uid}: +\\d+ \\S+ (\\d+)/(\\d+)`, 'm').exec(read('/proc/key-users')) ?? [];
  if (used === undefined || Number(allowed) - Number(used) >= keysMin) return undefined;
  return {
    name: 'kernel key limit',
    status: 'warning',
    detail: `this user has ${used} of ${allowed} keys, so containers can fail to start with "Disk quota exceeded"`,
    fix: setSysctl('kernel.keys.maxkeys', 2 * Math.max(Number(allowed), podsMax)),
  };
}

/** Returns a warning for each limit that a full default cluster would reach. */
export function podLimitChecks(facts = limitFacts()): readonly HostCheck[] {
  const warnings = [processes, openFiles, inotifyInstances, keys].flatMap((check) => check(facts) ?? []);
  if (warnings.length > 0) return warnings;
  const detail = `processes, open files, inotify and keys suffice for ${podsMax} small pods`;
  return [{ name: 'limits', status: 'ok', detail }];
}
