import { controllerOf } from '../../../api/meta/accessors.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';

/** Without these flags, `kubectl drain` fails on most nodes before it evicts anything. */
export const drainFlags: readonly string[] = ['--ignore-daemonsets', '--delete-emptydir-data', '--force'];

/** Returns the flags that the real `kubectl drain` needs to evict these pods. */
export function neededDrainFlags(pods: readonly Pod[], evicted: ReadonlySet<string>): readonly string[] {
  const gone = pods.filter(({ metadata }) => evicted.has(`${metadata.namespace ?? ''}/${metadata.name ?? ''}`));
  const nodes = new Set(gone.map(({ spec }) => spec.nodeName));
  const hasDaemons = pods.some((pod) => nodes.has(pod.spec.nodeName) && controllerOf(pod)?.kind === 'DaemonSet');
  const hasFiles = gone.some(({ spec }) => spec.volumes?.some(({ emptyDir }) => emptyDir !== undefined) === true);
  return [
    ...(hasDaemons ? ['--ignore-daemonsets'] : []),
    ...(hasFiles ? ['--delete-emptydir-data'] : []),
    ...(gone.some((pod) => controllerOf(pod) === undefined) ? ['--force'] : []),
  ];
}
