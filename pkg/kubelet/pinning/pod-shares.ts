import { isSidecar } from '../../api/pod.ts';
import type { Container, Pod } from '../../generated/types/core-v1.ts';

/**
 * Returns the resources of completed init containers that this container can reuse, excluding those that intermediate
 * containers now hold.
 */
export function leftByInit<T>(
  { spec }: Pod,
  container: Container,
  heldBy: (container: string) => readonly T[],
): readonly T[] {
  const init = spec.initContainers ?? [];
  const left = new Set<T>();
  for (const each of [...init, ...spec.containers]) {
    if (each.name === container.name) break;
    const isOver = init.includes(each) && !isSidecar(each);
    for (const item of heldBy(each.name))
      if (isOver) left.add(item);
      else left.delete(item);
  }
  return [...left];
}

/** Returns the pod's peak usage. */
export function mostAtOnce({ spec }: Pod, of: (container: Container) => number): number {
  let sidecars = 0;
  let starting = 0;
  for (const container of spec.initContainers ?? []) {
    const own = of(container);
    starting = Math.max(starting, sidecars + own);
    if (isSidecar(container)) sidecars += own;
  }
  return Math.max(
    starting,
    spec.containers.reduce((sum, container) => sum + of(container), sidecars),
  );
}
