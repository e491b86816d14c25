import type { ApiObject } from '../../../client/resource.ts';
import type { CronJob, Job } from '../../../generated/types/batch-v1.ts';
import type { Event } from '../../../generated/types/core-v1.ts';
import type { ObjectId } from '../../history/change.ts';
import type { ClusterState, Objects } from '../../history/cluster-state.ts';
import { exitReason } from '../model/exit-reason.ts';
import type { Text } from '../model/language.ts';
import { lookup } from '../model/lookup.ts';
import { objectsOf } from '../model/model.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand, logsCommand } from './commands.ts';
import { containerName, containersOf, type ContainerView } from './containers.ts';
import {
  hasLasted,
  isRecent,
  joined,
  podFields,
  readinessChangedAt,
  summary,
  text,
  timeOf,
  type PodOfWorkload,
  type Problem,
  type WorkloadRule,
} from './problem.ts';

type JobEntry = readonly [ObjectId, Job & ApiObject];

const created = ({ metadata }: ApiObject): number => timeOf(metadata.creationTimestamp) ?? 0;

/** Caches the Jobs of each owner UID, newest first. */
const jobsByOwner = new WeakMap<Objects, ReadonlyMap<string, readonly JobEntry[]>>();

/** Returns a Job itself, or the Jobs of a CronJob, newest first. */
export function jobsOf({ id, kind, object }: Workload, cluster: ClusterState): readonly JobEntry[] {
  if (kind === 'Job') return [[id, object as Job & ApiObject]];
  if (kind !== 'CronJob') return [];
  let index = jobsByOwner.get(cluster.of('jobs.batch'));
  if (index === undefined) {
    const owners = new Map<string, JobEntry[]>();
    for (const entry of objectsOf<Job>(cluster, 'jobs.batch').toSorted(([, a], [, b]) => created(b) - created(a)))
      for (const { uid } of entry[1].metadata.ownerReferences ?? [])
        owners.set(uid, [...(owners.get(uid) ?? []), entry]);
    jobsByOwner.set(cluster.of('jobs.batch'), (index = owners));
  }
  return index.get(object?.metadata.uid ?? '') ?? [];
}

export const jobOutcome = ({ status }: Job) =>
  status?.conditions?.find(({ type, status: value }) => (type === 'Complete' || type === 'Failed') && value === 'True');

const failedContainer = (pod: PodOfWorkload): ContainerView | undefined =>
  containersOf(pod).find(({ status }) => (status.state?.terminated?.exitCode ?? 0) !== 0);

const explainsOf = (view: ContainerView | undefined): Problem['explains'] =>
  view?.status.state?.terminated?.reason === 'OOMKilled' ? undefined : 'symptom';

function exitText(view: ContainerView | undefined): Text | undefined {
  const exit = view?.status.state?.terminated;
  if (view === undefined || exit === undefined) return undefined;
  const [name, meaning] = [containerName(view), exitReason(exit)];
  return text(
    `Exit code \`${exit.exitCode}\` in ${name.en}: ${meaning.en}.`,
    `${name.ko} 종료 코드 \`${exit.exitCode}\`: ${meaning.ko}.`,
  );
}

const failedPods = ({ pods }: Workload): readonly PodOfWorkload[] =>
  pods
    .filter(({ state, pod }) => state !== 'stopping' && pod.status?.phase === 'Failed')
    .sort((a, b) => created(b.pod) - created(a.pod));

const failures: Readonly<Record<string, Text>> = {
  BackoffLimitExceeded: text(
    'It reached its `backoffLimit` and is not retried.',
    '`backoffLimit`에 도달하여 더 시도하지 않습니다.',
  ),
  DeadlineExceeded: text(
    'It ran longer than its `activeDeadlineSeconds`.',
    '`activeDeadlineSeconds`보다 오래 실행되었습니다.',
  ),
};

function jobProblem(workload: Workload, [id, job]: JobEntry): Problem | undefined {
  const outcome = jobOutcome(job);
  const { name = '', uid } = job.metadata;
  const pod = failedPods(workload).find(({ owner }) => owner === uid);
  const view = pod && failedContainer(pod);
  const common = {
    key: `job/${workload.id}`,
    workload: workload.id,
    pod: pod?.id,
    container: view?.spec.name,
    explains: explainsOf(view),
    evidence: [id, ...(pod === undefined ? [] : [pod.id])],
    nextStep: view === undefined ? describeCommand(id) : logsCommand(view.pod, view.spec.name),
    message: view?.status.state?.terminated?.message ?? outcome?.message ?? pod?.pod.status?.message ?? '',
    since: timeOf(outcome?.lastTransitionTime ?? job.metadata.creationTimestamp),
  };
  if (outcome?.type === 'Failed')
    return {
      ...common,
      ...summary(outcome.reason ?? 'Failed', `Job ${name} failed`, `${name} 잡이 실패했습니다`),
      reasoning: joined(
        lookup(failures, outcome.reason) ?? text('It is not retried.', '더 시도하지 않습니다.'),
        exitText(view),
        pod === undefined &&
          job.spec?.template.spec?.restartPolicy === 'OnFailure' &&
          text(
            'Its pods were deleted. Use `restartPolicy: Never` to keep their logs.',
            '파드가 삭제되었습니다. 로그를 남기려면 `restartPolicy: Never`를 쓰세요.',
          ),
      ),
    };
  if (outcome !== undefined || job.spec?.suspend === true) return undefined;
  if (job.spec?.parallelism === 0)
    return {
      ...common,
      ...summary('No pods', `Job ${name} has parallelism 0`, `${name} 잡의 parallelism 값이 0입니다`),
      severity: 'note',
      reasoning: text(
        'It creates no pods until `parallelism` is raised.',
        '`parallelism` 값을 높여야 파드가 만들어집니다.',
      ),
    };
  if (pod === undefined) return undefined;
  return {
    ...common,
    ...summary('Error', `a pod of Job ${name} failed`, `${name} 잡의 파드가 실패했습니다`),
    severity: 'warning',
    reasoning: joined(
      exitText(view),
      text(
        'The Job retries until it reaches its `backoffLimit`.',
        '잡은 `backoffLimit`에 도달할 때까지 다시 시도합니다.',
      ),
    ),
  };
}

/** Finds a Job that failed or is failing. For a CronJob, Jobs before the last finished one are ignored. */
export const failedJob: WorkloadRule = (workload, { cluster }) => {
  for (const entry of jobsOf(workload, cluster)) {
    const problem = jobProblem(workload, entry);
    if (problem !== undefined || jobOutcome(entry[1]) !== undefined) return problem;
  }
  return undefined;
};

/** The number of skipped runs after which a CronJob's first Job counts as stuck. */
const skippedRunsMin = 3;

/** Finds a CronJob that has never succeeded, and whose running Job keeps it from starting others. */
export const blockedCronJob: WorkloadRule = (workload, context) => {
  if (workload.kind !== 'CronJob') return undefined;
  const { metadata, spec, status } = workload.object as CronJob;
  const [, job] = jobsOf(workload, context.cluster)[0] ?? [];
  if (spec?.concurrencyPolicy !== 'Forbid' || status?.lastSuccessfulTime || !job || jobOutcome(job)) return undefined;
  const event = objectsOf<Event>(context.cluster, 'events').find(
    ([, { reason, involvedObject, count = 1, series }]) =>
      reason === 'JobAlreadyActive' &&
      involvedObject.uid === metadata?.uid &&
      (series?.count ?? count) >= skippedRunsMin,
  )?.[1];
  const pod = workload.pods.find(({ state }) => state === 'ready');
  const container = pod?.pod.spec?.containers[0]?.name;
  const since = timeOf(job.metadata.creationTimestamp);
  if (!event || !pod || !container || !hasLasted(context, since, 2 * context.graceMs)) return undefined;
  return {
    key: `blocked/${workload.id}`,
    ...podFields(pod, workload),
    ...summary(
      'JobAlreadyActive',
      `Job ${job.metadata.name} keeps CronJob ${workload.name} from running`,
      `${job.metadata.name} 잡 때문에 ${workload.name} 크론잡이 실행되지 않습니다`,
    ),
    severity: 'warning',
    reasoning: text(
      'With `concurrencyPolicy: Forbid`, runs are skipped until this Job ends. If it hangs, delete it and set `activeDeadlineSeconds`.',
      '`concurrencyPolicy: Forbid`이면 이 잡이 끝날 때까지 실행을 건너뜁니다. 잡이 멈췄다면 삭제하고 `activeDeadlineSeconds`를 설정하세요.',
    ),
    container,
    nextStep: logsCommand(pod, container),
    message: event.message ?? '',
    since,
  };
};

function exceededStorage(message = ''): Text | undefined {
  const volume = /EmptyDir volume "([\w-]+)" exceeds/i.exec(message)?.[1];
  if (volume !== undefined)
    return text(
      `Volume \`${volume}\` exceeded its \`sizeLimit\`.`,
      `\`${volume}\` 볼륨이 \`sizeLimit\`을 초과했습니다.`,
    );
  return /ephemeral (local )?storage (usage|limit)/.test(message)
    ? text(
        'Its files and logs exceeded the `ephemeral-storage` limit. Raise it, or write to a PersistentVolume.',
        '파일과 로그가 `ephemeral-storage` 제한을 초과했습니다. 제한을 높이거나 퍼시스턴트볼륨에 기록하세요.',
      )
    : undefined;
}

/** Finds a failed pod that has no controller, or that the kubelet recently evicted or rejected. */
export const failedPod: WorkloadRule = (workload, context) => {
  if (workload.kind === 'Job' || workload.kind === 'CronJob') return undefined;
  const isBare = workload.kind === 'Pod';
  const pod = failedPods(workload).find(
    (one) => isBare || workload.ready < workload.wanted || isRecent(context, readinessChangedAt(one)),
  );
  if (pod === undefined) return undefined;
  const { reason, message } = pod.pod.status ?? {};
  const view = reason === undefined ? failedContainer(pod) : undefined;
  const exit = view?.status.state?.terminated;
  return {
    key: `failed/${workload.id}`,
    ...podFields(pod, workload),
    ...(reason === 'Evicted'
      ? summary(
          reason,
          `the kubelet on node ${pod.nodeName} evicted the pod`,
          `${pod.nodeName} 노드의 kubelet이 파드를 축출했습니다`,
        )
      : summary(reason ?? exit?.reason ?? 'Failed', 'the pod failed', '파드가 실패했습니다')),
    ...(!isBare && workload.ready >= workload.wanted && { severity: 'warning' }),
    reasoning: joined(
      exitText(view),
      reason === 'Evicted' &&
        (exceededStorage(message) ??
          text(
            "Compare the pod's requests and limits with the resource in the message.",
            '메시지에 나온 리소스를 파드의 요청 및 제한과 비교하세요.',
          )),
      reason === 'SysctlForbidden' &&
        text(
          "The kubelet allows only safe sysctls. Remove it, or add it to the kubelet's `allowedUnsafeSysctls`.",
          'kubelet은 안전한 sysctl만 허용합니다. 이를 지우거나 kubelet의 `allowedUnsafeSysctls`에 추가하세요.',
        ),
      isBare
        ? text('A failed pod is not restarted.', '실패한 파드는 재시작되지 않습니다.')
        : text('Its controller creates a replacement.', '컨트롤러가 대체 파드를 만듭니다.'),
    ),
    container: view?.spec.name,
    explains: explainsOf(view),
    nextStep: view === undefined ? describeCommand(pod.id) : logsCommand(pod, view.spec.name),
    message: message ?? exit?.message ?? '',
  };
};
