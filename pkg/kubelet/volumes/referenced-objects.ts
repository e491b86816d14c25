import type { Pod } from '../../generated/types/core-v1.ts';
import type { WatchedKind } from '../cluster/watched-objects.ts';

/** Whether the pod has files from this ConfigMap or Secret of its namespace. */
export function referencesObject({ spec }: Pod, kind: WatchedKind, name: string): boolean {
  return (spec.volumes ?? []).some(({ configMap, secret, projected }) => {
    const names =
      kind === 'configMaps'
        ? [configMap?.name, ...(projected?.sources ?? []).map((source) => source.configMap?.name)]
        : [secret?.secretName, ...(projected?.sources ?? []).map((source) => source.secret?.name)];
    return names.includes(name);
  });
}

/**
 * The delay from a pod's arrival until its live volumes are refreshed and their objects are watched. Upstream refreshes
 * them when a container has started, and operators that mount a Secret which they write at startup depend on that. The
 * ServiceAccount's volume, which almost every pod has, can wait until a burst of new pods is over.
 */
export function firstRefreshMs({ spec }: Pod): number {
  const mountsObjects = (spec.volumes ?? []).some(
    ({ name, configMap, secret, projected }) =>
      (configMap ?? secret ?? projected) !== undefined && !name.startsWith('kube-api-access-'),
  );
  return mountsObjects ? 1000 : 20_000;
}
