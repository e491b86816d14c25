import type { Text } from '../model/language.ts';
import type { Workload } from '../model/workloads.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { target, type PodOfWorkload } from './problem.ts';

/** The newest version before a pod's own that has ready pods: what worked until somebody changed it. */
function workedBefore({ kind, pods }: Workload, { version }: PodOfWorkload): number | undefined {
  if (kind !== 'Deployment') return undefined;
  const versions = pods.filter((pod) => pod.state === 'ready' && pod.version < version).map((pod) => pod.version);
  return versions.length === 0 ? undefined : Math.max(...versions);
}

/** Goes back to the version that still answers. Undefined if there is none: nobody knows then what was meant. */
export function rollbackCommand(workload: Workload, pod: PodOfWorkload): string | undefined {
  const version = workedBefore(workload, pod);
  if (version === undefined) return undefined;
  const revision = version === pod.version - 1 ? undefined : String(version);
  return kubectlCommand({
    verb: 'rollout undo',
    operands: [target(workload)],
    flags: { 'to-revision': revision },
    namespace: workload.namespace,
  });
}

/** Whether anybody notices: how many pods still answer, and of which version they are. */
export function availabilityNote(workload: Workload, pod: PodOfWorkload): Text {
  const { name, ready } = workload;
  const old = workedBefore(workload, pod);
  if (old !== undefined)
    return {
      en: `The new version of \`${name}\` cannot start. Its users notice nothing: ${ready === 1 ? '1 pod' : `${ready} pods`} of the version before still ${ready === 1 ? 'answers' : 'answer'}.`,
      ko: `\`${name}\`의 새 버전은 시작할 수 없습니다. 이전 버전의 파드 ${ready}개가 계속 응답하므로 사용자는 알아채지 못합니다.`,
    };
  if (ready > 0)
    return {
      en: `${ready} of ${workload.wanted} pods of \`${name}\` run all the same.`,
      ko: `\`${name}\`의 파드 ${workload.wanted}개 중 ${ready}개는 실행 중입니다.`,
    };
  return {
    en: `Nothing of \`${name}\` runs.`,
    ko: `\`${name}\` 파드가 하나도 실행되지 않습니다.`,
  };
}

export const joined = (...texts: readonly (Text | undefined)[]): Text => {
  const there = texts.filter((text) => text !== undefined);
  return {
    en: there
      .map(({ en }) => en)
      .join(' ')
      .trim(),
    ko: there
      .map(({ ko }) => ko)
      .join(' ')
      .trim(),
  };
};
