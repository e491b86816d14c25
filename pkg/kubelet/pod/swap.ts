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

/** Returns the container's part of the machine's swap: as much as its request is of the memory. */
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
 * Returns why the resize is impossible, in upstream's words, or undefined: the swap of a running container does not
 * follow its memory request. One that restarts for it gets its new part.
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
