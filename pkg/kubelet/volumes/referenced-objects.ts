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
