import type { Pod, Volume } from '../../generated/types/core-v1.ts';

/** Returns the volumes that at least one container mounts without `readOnly`. */
export function writableVolumes({ spec }: Pod): readonly Volume[] {
  const containers = [...(spec.initContainers ?? []), ...spec.containers, ...(spec.ephemeralContainers ?? [])];
  const mounts = containers.flatMap(({ volumeMounts = [] }) => volumeMounts);
  const names = new Set(mounts.filter(({ readOnly }) => readOnly !== true).map(({ name }) => name));
  return (spec.volumes ?? []).filter(({ name }) => names.has(name));
}
