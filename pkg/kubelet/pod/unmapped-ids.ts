// A node in a user namespace has only some IDs. If it has only one, a seccomp filter makes every switch of the user
// succeed without effect, so the runtime would report no error for a container that runs as root instead.
import type { LinuxContainerSecurityContext } from '../../generated/grpc/cri.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import { KubeletError } from '../contracts/kubelet-error.ts';
import { isOwnPod } from './own-pods.ts';

export interface IdRules {
  /** IDs from 0 up to this exclusive bound exist on the node. If absent, all IDs exist. */
  readonly mappedIds?: number | undefined;
  /** Whether a node with a single ID runs containers as root whatever user they ask for. */
  readonly substitutesRoot?: boolean | undefined;
}

/** Returns the number of consecutive IDs, starting at 0, in a /proc/PID/uid_map. */
export function countMappedIds(uidMap: string): number {
  const ranges = [...uidMap.matchAll(/^\s*(\d+)\s+\d+\s+(\d+)/gm)].map(([, first, count]) => ({
    first: Number(first),
    count: Number(count),
  }));
  return ranges
    .sort((a, b) => a.first - b.first)
    .reduce((end, { first, count }) => (first === end ? end + count : end), 0);
}

/** Returns why the node lacks IDs, and the fix. */
export function missingIdsAdvice(mappedIds: number): string {
  if (mappedIds > 1) {
    return `the node has only the IDs 0 to ${mappedIds - 1}. Use a lower ID, or enlarge your ranges in the host's /etc/subuid and /etc/subgid, and stop and start the cluster`;
  }
  return 'the node has only the ID 0, because your user has no subordinate IDs. On the host, "coxswain doctor" prints a "usermod --add-subuids" command with a free range. Then stop and start the cluster';
}

export const substituteRootAdvice = '. To run such containers as root instead, create it with --substitute-root';

/** Returns the user and the groups of a container that the node lacks, such as "user 1000". */
function unmappedIds(security: LinuxContainerSecurityContext, mappedIds: number): readonly string[] {
  const { run_as_user: user, run_as_username: name = 'root', run_as_group: group } = security;
  const users = [Number(user?.value ?? 0)];
  const groups = new Set([group?.value ?? 0, ...(security.supplemental_groups ?? [])].map(Number));
  return [
    // Only the runtime can look a name up. On a node with more IDs, it fails if the user does not exist there.
    ...(mappedIds === 1 && name !== 'root' ? [`user "${name}"`] : []),
    ...users.filter((id) => id >= mappedIds).map((id) => `user ${id}`),
    ...[...groups].filter((id) => id >= mappedIds).map((id) => `group ${id}`),
  ];
}

/** Whether the node has a single ID, and runs the pod's containers as root whatever user they ask for. */
export function runsAllAsRoot(pod: Pod, { mappedIds, substitutesRoot = false }: IdRules): boolean {
  return mappedIds === 1 && (substitutesRoot || isOwnPod(pod));
}

/** Throws `configError` unless the container gets the user and the groups that it asks for, or may run as root. */
export function assertMappedIds(pod: Pod, security: LinuxContainerSecurityContext, rules: IdRules): void {
  const { mappedIds } = rules;
  if (mappedIds === undefined || runsAllAsRoot(pod, rules)) return;
  const missing = unmappedIds(security, mappedIds);
  if (missing.length === 0) return;
  const substitute = mappedIds === 1 ? substituteRootAdvice : '';
  throw new KubeletError(
    'configError',
    `cannot run as ${missing.join(', ')}: ${missingIdsAdvice(mappedIds)}${substitute}`,
  );
}
