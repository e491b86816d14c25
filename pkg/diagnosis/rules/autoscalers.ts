import type { HorizontalPodAutoscaler } from '../../generated/types/autoscaling-v2.ts';
import type { Text } from '../model/language.ts';
import { objectsOf } from '../model/model.ts';
import { describeCommand } from './commands.ts';
import { hasLasted, summary, text, timeOf, type Context, type Problem } from './problem.ts';

/** Names a container that lacks the request from which a utilization target is computed. */
function missingRequest({ metadata, spec }: HorizontalPodAutoscaler, { workloads }: Context): Text | undefined {
  const { kind, name } = spec?.scaleTargetRef ?? {};
  const workload = workloads.find(
    (one) => one.kind === kind && one.name === name && one.namespace === metadata.namespace,
  );
  for (const { resource } of spec?.metrics ?? []) {
    if (resource?.target.type !== 'Utilization') continue;
    const container = workload?.pods[0]?.pod.spec?.containers.find(
      ({ resources }) => !resources?.requests?.[resource.name],
    );
    if (container !== undefined)
      return text(
        `Container \`${container.name}\` has no \`${resource.name}\` request, which a utilization target needs.`,
        `\`${container.name}\` 컨테이너에 사용률 목표에 필요한 \`${resource.name}\` 요청이 없습니다.`,
      );
  }
  return undefined;
}

const checkTarget = text('Check `scaleTargetRef`.', '`scaleTargetRef` 값을 확인하세요.');
const checkMetrics = text(
  'Check that metrics-server, or the adapter for this metric, is running.',
  'metrics-server나 이 메트릭의 어댑터가 실행 중인지 확인하세요.',
);

/** Finds HorizontalPodAutoscalers that cannot read their target or their metrics. */
export function autoscalerProblems(context: Context): readonly Problem[] {
  return objectsOf<HorizontalPodAutoscaler>(context.cluster, 'horizontalpodautoscalers.autoscaling').flatMap(
    ([id, autoscaler]) => {
      const condition = autoscaler.status?.conditions?.find(
        ({ status, reason = '' }) => status === 'False' && /^(Failed|Invalid|Ambiguous)/.test(reason),
      );
      if (condition === undefined) return [];
      const { type, reason = '', message = '', lastTransitionTime } = condition;
      const since = timeOf(lastTransitionTime);
      const cause = type === 'AbleToScale' ? checkTarget : missingRequest(autoscaler, context);
      // The metrics of new pods take a while to appear.
      if (cause === undefined && !hasLasted(context, since, context.graceMs)) return [];
      const { name } = autoscaler.metadata;
      return {
        key: `autoscaler/${id}`,
        workload: id,
        evidence: [id],
        ...summary(
          reason,
          `HorizontalPodAutoscaler ${name} cannot scale`,
          `${name} HorizontalPodAutoscaler가 스케일링할 수 없습니다`,
        ),
        reasoning: cause ?? checkMetrics,
        nextStep: describeCommand(id),
        message,
        since,
      };
    },
  );
}
