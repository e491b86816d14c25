import type { Text } from '../model/language.ts';
import { errorKindOf, type SymptomKind } from './error-kinds.ts';
import { causeText, type Join } from './failure.ts';

/** The kernel reports most of these limits with the error of a full disk, or of too many open files. */
const hostLimits: Partial<Record<SymptomKind, string>> = {
  'key-limit':
    "The user who runs the node has used all kernel keys. The disk is not full. Raise `kernel.keys.maxkeys` and `kernel.keys.maxbytes` on the node's host.",
  'inotify-limit':
    "The inotify instances or watches of the node's host are used up. Raise `fs.inotify.max_user_instances` and `fs.inotify.max_user_watches` there.",
  'namespace-limit':
    "The node's host allows no more namespaces. The disk is not full. Raise the limits in `/proc/sys/user` there.",
  'process-limit':
    "No more processes or threads can start. The limit is the kubelet's `podPidsLimit`, or the host's `ulimit -u`, `TasksMax` or `kernel.pid_max`. `coxswain doctor` checks the host's.",
};

export const hostLimitCause: Join = ({ kind }) => {
  const details = hostLimits[kind];
  if (details === undefined) return undefined;
  // An application that leaks threads gets the same error.
  return { details, isGuess: kind === 'process-limit' };
};

/** Explains an error of the container runtime that a limit of the host has caused. */
export function hostLimitAdvice(message: string): Text | undefined {
  const [kind] = errorKindOf(message) ?? [];
  if (kind === 'open-files')
    return causeText('The container runtime has reached its limit of open files, `ulimit -n`.');
  const details = kind && hostLimits[kind];
  return details === undefined ? undefined : causeText(details);
}
