import { isCriticalPod } from '../../api/pod.ts';
import { qosClass } from '../../api/resources.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { memoryBytes } from './resources.ts';

/** Whether `LimitedSwap` gives the container swap: its pod is Burstable and not critical, and its request is not its limit. */
export function isSwappable(pod: Pod, { resources }: Container): boolean {
  return (
    memoryBytes(resources?.requests) !== memoryBytes(resources?.limits) &&
    qosClass(pod) === 'Burstable' &&
    !isCriticalPod(pod)
  );
}

/** Returns the container's share of the node's swap, in proportion to its memory request. */
export function swapShareBytes(
  pod: Pod,
  container: Container,
  hostInfo: { readonly memoryBytes: number; readonly swapBytes: number },
): number {
  const request = memoryBytes(container.resources?.requests);
  if (!isSwappable(pod, container) || request > hostInfo.memoryBytes) return 0;
  return Math.floor((request / hostInfo.memoryBytes) * hostInfo.swapBytes);
}

/**
 * Returns upstream's message if the resize would change the swap of a running container, which is not supported. A
 * container that restarts for the resize gets its new share.
 */
export function swapRejection(wanted: Pod, granted: Pod): string | undefined {
  const containers = ({ spec }: Pod): readonly Container[] => [...(spec.initContainers ?? []), ...spec.containers];
  const before = new Map(containers(granted).map((container) => [container.name, container]));
  const isRefused = containers(wanted).some((container) => {
    const old = before.get(container.name);
    const memoryPolicy = container.resizePolicy?.find(({ resourceName }) => resourceName === 'memory');
    return (
      old !== undefined &&
      memoryPolicy?.restartPolicy !== 'RestartContainer' &&
      memoryBytes(container.resources?.requests) !== memoryBytes(old.resources?.requests) &&
      (isSwappable(wanted, container) || isSwappable(granted, old))
    );
  });
  return isRefused ? 'In-place resize of containers with swap is not supported.' : undefined;
}
