/**
 * Upstream waits before it empties a namespace, and `kubectl delete -f` relies on that: a manifest lists its namespace
 * first, and the command fails if a later object is already gone. Other namespaces need no such delay.
 */
import { parseTime } from '../../api/meta/time.ts';
import type { Namespace } from '../../generated/types/core-v1.ts';

const delayMs = 5_000;

function isFromManifest({ metadata }: Namespace): boolean {
  const managers = new Set(metadata.managedFields?.map(({ manager }) => manager));
  if (managers.has('kubectl') || managers.has('kubectl-client-side-apply')) return true;
  // `kubectl create namespace` has the same manager as `kubectl create -f`, but cannot set labels.
  const hasOwnLabels = Object.keys(metadata.labels ?? {}).some((key) => key !== 'kubernetes.io/metadata.name');
  return managers.has('kubectl-create') && hasOwnLabels;
}

/** Returns how much longer the content of a terminating namespace must stay. */
export function remainingDelayMs(namespace: Namespace, nowMs: number): number {
  if (!isFromManifest(namespace)) return 0;
  const deletedMs = parseTime(namespace.metadata.deletionTimestamp) ?? 0;
  return Math.max(0, deletedMs + delayMs - nowMs);
}
