import { parseTime } from '../../api/meta/time.ts';
import type { Container, ContainerStatus, Pod } from '../../generated/types/core-v1.ts';
import type { Volume } from './files.ts';
import type { NodeParts } from './node-context.ts';
import type { PodContainers } from './pod-containers.ts';
import { prepareProgram } from './prepare-container.ts';

/**
 * Makes the containers that a pod's status tells of, which an earlier program played: a kubelet finds them running, too.
 * Their programs begin anew, and so do their logs.
 */
export async function adoptContainers(
  pod: Pod,
  containers: PodContainers,
  volumes: ReadonlyMap<string, Volume>,
  parts: NodeParts,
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
      const what = await prepareProgram(pod, container, volumes, { ip: containers.ip, parts });
      const startedMs = parseTime(state.running.startedAt) ?? parts.clock.nowMs();
      containers.start({ container, restartCount, imageRef, what, known: { reference, startedMs } });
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
    containers.note(container, {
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
