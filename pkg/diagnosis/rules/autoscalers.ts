import type { HorizontalPodAutoscaler } from '../../generated/types/autoscaling-v2.ts';
import type { Text } from '../model/language.ts';
import { objectsOf } from '../model/model.ts';
import { conditionsOf } from '../model/conditions.ts';
import { relatedResources } from '../model/related.ts';
import { similarName } from '../model/similar-name.ts';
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

function missingTarget({ metadata, spec }: HorizontalPodAutoscaler, { workloads }: Context): Text {
  const { apiVersion = '', kind, name = '' } = spec?.scaleTargetRef ?? {};
  const neighbors = workloads.filter(({ namespace }) => namespace === metadata.namespace);
  const similar = similarName(
    name,
    neighbors.map((one) => one.name),
  );
  const meant = neighbors.find((one) => one.name === name) ?? neighbors.find((one) => one.name === similar);
  return text(
    `\`scaleTargetRef\` names ${kind} \`${name}\` of \`${apiVersion}\`.${meant ? ` The namespace has ${meant.kind} \`${meant.name}\` of \`${meant.object?.apiVersion}\`.` : ''}`,
  );
}

/** Checks that the API for an autoscaler's metrics is registered and available. */
function missingApi(reason: string, { related }: Context): Text {
  const group = `${/External/.test(reason) ? 'external.' : /Pods|Object/.test(reason) ? 'custom.' : ''}metrics.k8s.io`;
  const apis = related
    .list(relatedResources.apiServices)
    ?.filter(({ metadata }) => metadata.name?.replace(/^\w+\./, '') === group);
  const provider = group.startsWith('metrics') ? 'metrics-server' : 'a metrics adapter';
  if (apis?.length === 0) return text(`No APIService serves \`${group}\`. Install ${provider}.`);
  const down = apis?.find((api) => conditionsOf(api)[0]?.health === 'failing');
  return text(
    down === undefined
      ? "The cause is unknown. The controller's message names the metric."
      : `APIService \`${down.metadata.name}\` is not available. Check ${provider}.`,
  );
}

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
      const cause = type === 'AbleToScale' ? missingTarget(autoscaler, context) : missingRequest(autoscaler, context);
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
        reasoning: cause ?? missingApi(reason, context),
        nextStep: describeCommand(id),
        message,
        since,
      };
    },
  );
}
