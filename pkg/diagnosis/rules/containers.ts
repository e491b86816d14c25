import type { Container, ContainerStatus } from '../../generated/types/core-v1.ts';
import type { Workload } from '../model/workloads.ts';
import type { PodOfWorkload } from './problem.ts';

export interface StuckContainer {
  readonly pod: PodOfWorkload;
  readonly container: Container;
  readonly status: ContainerStatus;
  readonly reason: string;
  readonly message: string;
}

/** The containers of a workload that do not run, the newest pods first: what stands in the way now, not before. */
export function stuckContainers({ pods }: Workload): readonly StuckContainer[] {
  return [...pods]
    .filter(({ state }) => state !== 'stopping' && state !== 'done')
    .sort((a, b) => b.version - a.version)
    .flatMap((pod) => {
      const { spec, status } = pod.pod;
      const containers = new Map(
        [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].map((container) => [container.name, container]),
      );
      return [...(status?.initContainerStatuses ?? []), ...(status?.containerStatuses ?? [])].flatMap((own) => {
        const container = containers.get(own.name);
        const waiting = own.state?.waiting;
        if (waiting === undefined || container === undefined) return [];
        return [{ pod, container, status: own, reason: waiting.reason ?? '', message: waiting.message ?? '' }];
      });
    });
}
