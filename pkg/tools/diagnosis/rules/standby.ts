import type { Deployment } from '../../../generated/types/apps-v1.ts';
import { servicesFor } from '../model/model.ts';
import type { Workload } from '../model/workloads.ts';
import { activePods, containersOf } from './containers.ts';
import { isRecent, text, timeOf, type Context, type PodOfWorkload, type Problem } from './problem.ts';

const revisionOf = ({ pod, version }: PodOfWorkload): string =>
  pod.metadata.labels?.['controller-revision-hash'] ?? String(version);

/** Lowers the severity for a running pod that is not ready, if the same template works in another pod. */
export function standby(workload: Workload, pod: PodOfWorkload, { services }: Context): Partial<Problem> | undefined {
  const ready = activePods(workload).filter((one) => one.state === 'ready' && revisionOf(one) === revisionOf(pod));
  if (ready.length === 0) return undefined;
  const expectsUnready = servicesFor(workload, services).some(({ service }) => service.spec?.publishNotReadyAddresses);
  if (ready.length > 1 || !expectsUnready) return { severity: 'warning' };
  return {
    severity: 'note',
    explains: undefined,
    reasoning: text(
      'Exactly one replica is ready, and its Service also publishes the others. This looks like an active replica with standbys.',
      '레플리카 하나만 준비되어 있고 서비스는 나머지도 게시합니다. 활성 레플리카 하나와 대기 레플리카로 보입니다.',
    ),
  };
}

/** Lowers the severity for a pod that has not restarted, and is within the time that Kubernetes gives a rollout. */
export function slowStart({ object }: Workload, pod: PodOfWorkload, context: Context): Partial<Problem> | undefined {
  const seconds = (object as Deployment | undefined)?.spec?.progressDeadlineSeconds ?? 600;
  const isNew = isRecent(context, timeOf(pod.pod.metadata.creationTimestamp), seconds * 1000);
  return isNew && containersOf(pod).every(({ status }) => status.restartCount === 0)
    ? { severity: 'warning' }
    : undefined;
}
