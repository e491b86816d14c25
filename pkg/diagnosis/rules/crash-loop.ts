import type { ContainerStateTerminated } from '../../generated/types/core-v1.ts';
import { exitReason } from '../model/exit-reason.ts';
import { joined, rollbackCommand, availabilityNote } from './rollback.ts';
import { failedProbe } from './probes.ts';
import { shownBy, timeOf, type Cause, type PodOfWorkload, type Problem } from './problem.ts';
import type { Workload } from '../model/workloads.ts';

export interface Crash {
  readonly pod: PodOfWorkload;
  readonly container: string;
  readonly restarts: number;
  readonly ended: ContainerStateTerminated;
  /** What the kubelet says while it waits. */
  readonly message: string;
}

/** Containers that ended, and are to run: those that wait for their next start, and those that have just ended. */
export function crashesOf({ pods }: Workload): readonly Crash[] {
  return [...pods]
    .sort((a, b) => b.version - a.version)
    .filter(({ state, pod }) => state !== 'stopping' && state !== 'done' && pod.status?.phase !== 'Failed')
    .flatMap((pod) =>
      [...(pod.pod.status?.initContainerStatuses ?? []), ...(pod.pod.status?.containerStatuses ?? [])].flatMap(
        ({ name, state, lastState, restartCount }) => {
          const waits = state?.waiting?.reason === 'CrashLoopBackOff' || state?.waiting?.reason === 'RunContainerError';
          const ended = state?.terminated ?? (waits ? lastState?.terminated : undefined);
          if (ended === undefined || (ended.exitCode === 0 && !waits)) return [];
          return [{ pod, container: name, restarts: restartCount, ended, message: state?.waiting?.message ?? '' }];
        },
      ),
    );
}

/** What is the same in each trouble that a crash shows. */
export function crashTrouble(
  workload: Workload,
  { pod, container, ended, message }: Crash,
): Omit<Problem, 'key' | 'sentence' | 'reasoning'> {
  return {
    ...shownBy(pod, workload),
    container,
    message: (ended.message ?? '') === '' ? message : (ended.message ?? ''),
    since:
      timeOf(pod.pod.status?.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime) ??
      timeOf(ended.finishedAt),
  };
}

/** A program ends again and again, with an exit code that says why as well as it can. */
export const crash: Cause = (workload, { cluster }) => {
  // A kubelet that ends a container because of its probe is another cause.
  const found = crashesOf(workload).find(
    ({ ended, pod }) => ended.reason !== 'OOMKilled' && failedProbe(pod, cluster) === undefined,
  );
  if (found === undefined) return undefined;
  const { pod, restarts, ended } = found;
  const why = exitReason(ended);
  const command = rollbackCommand(workload, pod);
  const times = restarts + (pod.pod.status?.containerStatuses?.some(({ state }) => state?.terminated) ? 1 : 0);
  const sentence =
    ended.exitCode === 0
      ? {
          en: 'It ends by itself, again and again',
          ko: '프로그램이 계속 스스로 끝납니다',
        }
      : {
          en: 'It starts and fails, again and again',
          ko: '시작할 때마다 실패합니다',
        };
  const again = {
    en: `It ended with exit code \`${ended.exitCode}\`: ${why.en}${times > 1 ? `; ${times} times so far` : ''}.`,
    ko: `종료 코드 \`${ended.exitCode}\`: ${why.ko}${times > 1 ? `. 지금까지 ${times}번` : ''}.`,
  };
  const service = {
    en: 'A pod of this kind is to run for ever; for something that ends, there are Jobs.',
    ko: '이런 파드는 계속 실행되어야 합니다. 끝나는 작업에는 잡을 쓰세요.',
  };
  return {
    ...crashTrouble(workload, found),
    key: `crash/${workload.id}`,
    sentence,
    reasoning: joined(again, ended.exitCode === 0 ? service : undefined, availabilityNote(workload, pod)),
    ...(command !== undefined && { command }),
  };
};
