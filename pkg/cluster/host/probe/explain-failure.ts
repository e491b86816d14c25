import { freeSpaceHint, isFullDisk } from '../../model/state/disk-full.ts';
import path from 'node:path';
import { shellQuote } from '../../../base/shell/quote.ts';
import type { HostCheck } from '../host-check.ts';
import type { ProbeFailure } from './probe-host.ts';

/** The properties of the host that tell the causes of a failure apart. */
export interface FailureFacts {
  readonly isRoot: boolean;
  /** The process runs in a container, or under a seccomp filter as containers do. */
  readonly isConfined: boolean;
  /** The process has another group than the user's primary one, as after `newgrp`. */
  readonly hasOtherGroup: boolean;
  /** The directory that contains deploy/. */
  readonly packageDirectory: string;
  /** Returns a value below /proc/sys, or undefined if the kernel has no such setting. */
  readonly sysctl: (name: string) => string | undefined;
}

type Explanation = Required<Pick<HostCheck, 'detail' | 'fix'>>;

const moveState = 'set XDG_STATE_HOME, or for make move the clone,';

function setSysctl(detail: string, setting: string): Explanation {
  return { detail, fix: `as root, run "echo ${setting} > /etc/sysctl.d/99-coxswain.conf; sysctl --system"` };
}

/** Ubuntu lets an unconfined process create a user namespace, and then denies it every capability there. */
function appArmor({ packageDirectory }: FailureFacts): Explanation {
  const profile = shellQuote(path.join(packageDirectory, 'deploy/apparmor/coxswain'));
  return {
    detail: 'AppArmor restricts user namespaces',
    fix: `run: sudo install -m 644 ${profile} /etc/apparmor.d/ && sudo apparmor_parser -r /etc/apparmor.d/coxswain`,
  };
}

function denied({ step, message, code }: ProbeFailure, facts: FailureFacts): Explanation {
  const { isRoot, isConfined, sysctl } = facts;
  if (step === 'user namespaces' && (sysctl('user/max_user_namespaces') ?? '0') === '0')
    return setSysctl('the kernel allows no user namespaces', 'user.max_user_namespaces=28633');
  if (step === 'user namespaces' && sysctl('kernel/unprivileged_userns_clone') === '0')
    return setSysctl('only root may create user namespaces', 'kernel.unprivileged_userns_clone=1');
  if (code === 'ENOSPC')
    return { detail: message, fix: 'as root, raise the limits that "sysctl user" lists, or stop other containers' };
  // A container's seccomp filter already denies the user namespace. Later steps are reached only with the profile.
  const mayBeAppArmor = step === 'ID maps' || step === 'namespaces' || (step === 'user namespaces' && !isConfined);
  if (mayBeAppArmor && !isRoot && sysctl('kernel/apparmor_restrict_unprivileged_userns') === '1')
    return appArmor(facts);
  if (isConfined)
    return {
      detail: `${message}, because this container or sandbox forbids it`,
      fix: 'start the container with --privileged ("privileged": true in devcontainer.json), or give it a Docker engine',
    };
  return {
    detail: message,
    fix: 'run Coxswain outside any chroot; as root, look for a denial by AppArmor or SELinux in "journalctl -e"',
  };
}

function missingModules({ message, modules }: ProbeFailure): Explanation {
  return {
    detail: message,
    fix: `as root, run "modprobe -a ${modules.join(' ')}"; if the kernel was upgraded since it booted, reboot`,
  };
}

function idMaps(failure: ProbeFailure, facts: FailureFacts): Explanation {
  // The kernel gives an errno, and newuidmap a message.
  if (failure.code !== undefined) return denied(failure, facts);
  const fix = facts.hasOtherGroup
    ? 'leave the shell that newgrp or sg started, or log in again'
    : 'check your ranges in /etc/subuid and /etc/subgid, and that newuidmap and newgidmap can gain privileges';
  return { detail: failure.message, fix };
}

/** Returns the cause of a failed probe in `directory`, and the one fix for it. */
export function explainFailure(failure: ProbeFailure, directory: string, facts: FailureFacts): Explanation {
  const { step, message, code, modules } = failure;
  const isDenied = code === 'EPERM' || code === 'EACCES' || code === 'SIGSYS';
  // For other steps, ENOSPC means a limit on namespaces.
  if (['state directory', 'overlay'].includes(step) && isFullDisk(message))
    return { detail: `${directory}: ${message}`, fix: freeSpaceHint(directory) };
  switch (step) {
    case 'state directory':
      return {
        detail: `${directory}: ${message}`,
        fix: `${moveState} to a writable file system that is not mounted with noexec`,
      };
    case 'ID maps':
      return idMaps(failure, facts);
    case 'overlay':
      if (code === 'ENODEV') return missingModules(failure);
      if (isDenied) return denied(failure, facts);
      return {
        detail: `${directory}: ${message}`,
        fix: `${moveState} to ext4, XFS or Btrfs; NFS, Windows drives and a container's own root do not work, but a volume does`,
      };
    case 'user namespaces':
    case 'namespaces':
    case '/proc and /sys':
    case 'network devices':
    case 'packet rules':
      return isDenied || modules.length === 0 ? denied(failure, facts) : missingModules(failure);
  }
}
