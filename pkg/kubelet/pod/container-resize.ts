import type { Container, Pod } from '../../generated/types/core-v1.ts';
import { amountsOfContainer, type PodAmounts } from './allocated-resources.ts';
import { containerAmounts, type ContainerAmounts } from './resources.ts';
import { isRunning, latestContainer, type PodRuntimeState } from './runtime-state.ts';

/** A running container whose resources differ from its allocation. */
export interface ContainerResize {
  readonly container: Container;
  readonly id: string;
  readonly from: ContainerAmounts;
  readonly to: ContainerAmounts;
}

const namesOf: Readonly<Record<keyof ContainerAmounts, string>> = {
  cpuRequestMilli: 'cpu',
  cpuLimitMilli: 'cpu',
  memoryRequestBytes: 'memory',
  memoryLimitBytes: 'memory',
};

export function changedAmounts({
  from,
  to,
}: Pick<ContainerResize, 'from' | 'to'>): readonly (keyof ContainerAmounts)[] {
  return (Object.keys(namesOf) as (keyof ContainerAmounts)[]).filter((key) => from[key] !== to[key]);
}

/** Returns undefined if the container is not running or is not known to differ from its allocation. */
export function containerResize(
  pod: Pod,
  container: Container,
  state: PodRuntimeState,
  held: PodAmounts,
): ContainerResize | undefined {
  const last = latestContainer(state, container.name);
  const present = amountsOfContainer(held, container.name);
  if (!isRunning(last) || present === undefined) return undefined;
  const resize = {
    container,
    id: last.id,
    from: containerAmounts(present, undefined),
    to: containerAmounts(container.resources, pod.spec.resources),
  };
  return changedAmounts(resize).length === 0 ? undefined : resize;
}

/** Whether the resize requires a restart by the container's policy. */
export function resizeRestarts(resize: ContainerResize): boolean {
  const changed = new Set(changedAmounts(resize).map((key) => namesOf[key]));
  return (resize.container.resizePolicy ?? []).some(
    ({ resourceName, restartPolicy }) => restartPolicy === 'RestartContainer' && changed.has(resourceName),
  );
}

/** Returns the running containers to resize, including sidecars and init containers, in the spec's order. */
export function containerResizes(pod: Pod, state: PodRuntimeState, held: PodAmounts): readonly ContainerResize[] {
  return [...(pod.spec.initContainers ?? []), ...pod.spec.containers].flatMap(
    (container) => containerResize(pod, container, state, held) ?? [],
  );
}
