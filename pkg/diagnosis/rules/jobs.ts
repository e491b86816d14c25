import type { ApiObject } from '../../client/resource.ts';
import type { Job } from '../../generated/types/batch-v1.ts';
import type { ContainerStateTerminated, Pod } from '../../generated/types/core-v1.ts';
import type { ObjectId } from '../../recording/history/change.ts';
import type { ClusterState } from '../../recording/history/cluster-state.ts';
import { exitReason } from '../model/exit-reason.ts';
import type { Text } from '../model/language.ts';
import { objectsOf } from '../model/model.ts';
import type { Workload } from '../model/workloads.ts';
import { joined } from './rollback.ts';
import { shownBy, timeOf, type Cause, type PodOfWorkload } from './problem.ts';
import { lookup } from '../model/lookup.ts';

/** The Job itself, or the latest of a CronJob: one that failed yesterday and ran today is of no interest. */
function latestJob(
  { id, kind, object }: Workload,
  cluster: ClusterState,
): readonly [ObjectId, Job & ApiObject] | undefined {
  if (kind === 'Job' && object !== undefined) return [id, object as Job & ApiObject];
  if (kind !== 'CronJob') return undefined;
  return objectsOf<Job>(cluster, 'jobs.batch')
    .filter(([, { metadata }]) => metadata.ownerReferences?.some(({ uid }) => uid === object?.metadata.uid) === true)
    .sort(([, a], [, b]) => (b.metadata.creationTimestamp ?? '').localeCompare(a.metadata.creationTimestamp ?? ''))[0];
}

const endOf = ({ status }: Pod): ContainerStateTerminated | undefined =>
  status?.containerStatuses?.find(({ state }) => (state?.terminated?.exitCode ?? 0) !== 0)?.state?.terminated;

function endText(pod: Pod | undefined): Text | undefined {
  const end = pod && endOf(pod);
  if (end === undefined) return undefined;
  const why = exitReason(end);
  return {
    en: `Its last pod ended with exit code \`${end.exitCode}\`: ${why.en}.`,
    ko: `마지막 파드의 종료 코드 \`${end.exitCode}\`: ${why.ko}.`,
  };
}

const limits: Readonly<Record<string, Text>> = {
  BackoffLimitExceeded: {
    en: 'It failed as often as it may, and is not tried again.',
    ko: '허용된 횟수만큼 실패하여 더 시도하지 않습니다.',
  },
  DeadlineExceeded: { en: 'It took longer than it may, and was ended.', ko: '제한 시간을 넘겨 종료되었습니다.' },
};

/** A Job that is not tried again. */
export const failedJob: Cause = (workload, { cluster }) => {
  const found = latestJob(workload, cluster);
  const condition = found?.[1].status?.conditions?.find(({ type, status }) => type === 'Failed' && status === 'True');
  if (found === undefined || condition === undefined) return undefined;
  const [id, job] = found;
  const pods = workload.pods.filter(({ pod }) =>
    pod.metadata.ownerReferences?.some(({ uid }) => uid === job.metadata.uid),
  );
  const pod = pods.find((own) => endOf(own.pod) !== undefined) ?? pods[0];
  const container = pod?.pod.spec?.containers[0]?.name;
  return {
    key: `job/${workload.id}`,
    workload: workload.id,
    ...(pod !== undefined && { pod: pod.id, ...(container !== undefined && { container }) }),
    evidence: [id, ...(pod === undefined ? [] : [pod.id])],
    sentence: { en: 'It failed for good', ko: '작업이 최종 실패했습니다' },
    reasoning: joined(lookup(limits, condition.reason), endText(pod?.pod)),
    message: condition.message ?? '',
    since: timeOf(condition.lastTransitionTime),
  };
};

/** Nobody makes a new pod for one that belongs to nobody. */
export const failedPod: Cause = (workload) => {
  const [pod]: readonly (PodOfWorkload | undefined)[] = workload.pods;
  if (workload.kind !== 'Pod' || pod?.pod.status?.phase !== 'Failed') return undefined;
  const { status, spec } = pod.pod;
  const evicted = status?.reason === 'Evicted';
  const container = spec?.containers[0]?.name;
  return {
    key: `ended/${workload.id}`,
    ...shownBy(pod, workload),
    ...(container !== undefined && !evicted && { container }),
    sentence: evicted
      ? {
          en: `${pod.nodeName} ended it to keep running itself`,
          ko: `${pod.nodeName} 노드가 자원 부족으로 축출했습니다`,
        }
      : {
          en: 'It failed, and is not started again',
          ko: '실패했고 다시 시작되지 않습니다',
        },
    reasoning: joined(endText(pod.pod), {
      en: 'A pod without a Deployment or Job above it has nobody who would make another.',
      ko: '디플로이먼트나 잡에 속하지 않은 파드는 다시 만들어지지 않습니다.',
    }),
    message: status?.message ?? '',
    since: timeOf(status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime),
  };
};
