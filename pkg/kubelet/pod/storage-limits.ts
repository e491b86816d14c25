import type { Features } from '../../api/features/features.ts';
import { isSidecar } from '../../api/pod.ts';
import { compareQuantities, isZeroQuantity } from '../../api/quantity.ts';
import { podLimits } from '../../api/resources.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';

const resource = 'ephemeral-storage';

/** The usage that counts toward a pod's limits, in bytes. */
export interface LimitedStorage {
  /** By volume name. */
  readonly volumes: ReadonlyMap<string, number>;
  /** Writable layer and logs, by container name. */
  readonly containers: ReadonlyMap<string, number>;
  /**
   * The usage that counts toward a container's own limit, if different. Layers on a separate image file system are
   * excluded.
   */
  readonly ofContainers?: ReadonlyMap<string, number>;
}

const isSet = (text: string | undefined): text is string => text !== undefined && !isZeroQuantity(text);

/** Returns the volumes that use disk space. The kernel limits volumes in memory itself. */
export function diskVolumes(pod: Pod): readonly { readonly name: string; readonly limit: string | undefined }[] {
  return (pod.spec.volumes ?? [])
    .filter(({ emptyDir }) => emptyDir !== undefined && (emptyDir.medium ?? '') === '')
    .map(({ name, emptyDir }) => ({ name, limit: emptyDir?.sizeLimit as string | undefined }));
}

/** Before 1.37, the limit of a sidecar only counts toward the pod's. */
function limitedContainers({ spec }: Pod, features: Features): readonly Container[] {
  return features.atLeast('1.37')
    ? [...spec.containers, ...(spec.initContainers ?? []).filter(isSidecar)]
    : spec.containers;
}

export function hasStorageLimits(pod: Pod, features: Features): boolean {
  return (
    diskVolumes(pod).some(({ limit }) => isSet(limit)) ||
    isSet(podLimits(pod)[resource]) ||
    limitedContainers(pod, features).some(({ resources }) => isSet(resources?.limits?.[resource]))
  );
}

export interface ExceededLimit {
  /** The label in upstream's eviction metric. */
  readonly signal: 'emptydirfs.limit' | 'ephemeralpodfs.limit' | 'ephemeralcontainerfs.limit';
  /** For the pod's status. */
  readonly message: string;
}

/** Returns the first exceeded limit, or undefined. */
export function exceededStorage(
  pod: Pod,
  { volumes, containers, ofContainers = containers }: LimitedStorage,
  features: Features,
): ExceededLimit | undefined {
  const over = (bytes: number, limit: string | undefined): boolean =>
    isSet(limit) && compareQuantities(String(bytes), limit) > 0;
  const volume = diskVolumes(pod).find(({ name, limit }) => over(volumes.get(name) ?? 0, limit));
  if (volume !== undefined)
    return {
      signal: 'emptydirfs.limit',
      message: `Usage of EmptyDir volume "${volume.name}" exceeds the limit "${volume.limit ?? ''}". `,
    };
  // The containers' limits are summed and apply to the usage of the whole pod.
  const total = [...volumes.values(), ...containers.values()].reduce((sum, bytes) => sum + bytes, 0);
  const limit = podLimits(pod)[resource];
  if (over(total, limit))
    return {
      signal: 'ephemeralpodfs.limit',
      message: `Pod ephemeral local storage usage exceeds the total limit of containers ${limit ?? ''}. `,
    };
  const container = limitedContainers(pod, features).find(({ name, resources }) =>
    over(ofContainers.get(name) ?? 0, resources?.limits?.[resource]),
  );
  return container === undefined
    ? undefined
    : {
        signal: 'ephemeralcontainerfs.limit',
        message: `Container ${container.name} exceeded its local ephemeral storage limit "${container.resources?.limits?.[resource] ?? ''}". `,
      };
}
