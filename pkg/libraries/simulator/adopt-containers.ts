import { parseTime } from '../../api/meta/time.ts';
import type { Container, ContainerStatus, Pod } from '../../generated/types/core-v1.ts';
import type { Volume } from './files.ts';
import type { NodeContext } from './node-context.ts';
import type { PodContainers } from './pod-containers.ts';
import { prepareContainer } from './prepare-container.ts';

/**
 * Recreates the containers listed in a pod's status after a restore, as a restarted kubelet finds its containers. Their
 * processes and logs start over.
 */
export async function adoptContainers(
  pod: Pod,
  containers: PodContainers,
  volumes: ReadonlyMap<string, Volume>,
  node: NodeContext,
): Promise<void> {
  const { initContainerStatuses = [], containerStatuses = [] } = pod.status ?? {};
  const known = [...initContainerStatuses, ...containerStatuses];
  if (known.every(({ containerID }) => (containerID ?? '') === '')) return;
  containers.openSandbox(0);
  for (const container of [...(pod.spec.initContainers ?? []), ...pod.spec.containers]) {
    const status = known.find(({ name }) => name === container.name);
    if (status?.containerID !== undefined) await adopt(container, status);
  }

  async function adopt(container: Container, status: ContainerStatus): Promise<void> {
    const { restartCount, imageID: imageRef, containerID: reference = '', state, lastState } = status;
    if (state?.running !== undefined) {
      const config = await prepareContainer(pod, container, volumes, { ip: containers.ip, node });
      const startedMs = parseTime(state.running.startedAt) ?? node.clock.nowMs();
      containers.start({ container, restartCount, imageRef, config, known: { reference, startedMs } });
      return;
    }
    const {
      exitCode = 0,
      reason = '',
      message = '',
      startedAt,
      finishedAt,
    } = state?.terminated ?? lastState?.terminated ?? {};
    const [startedAtNs, finishedAtNs] = [startedAt, finishedAt].map((time) => (parseTime(time) ?? 0) * 1e6) as [
      number,
      number,
    ];
    containers.recordTerminated(container, {
      reference,
      restartCount,
      imageRef,
      exitCode,
      reason,
      message,
      startedAtNs,
      finishedAtNs,
    });
  }
}
