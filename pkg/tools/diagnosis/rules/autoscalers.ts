import type { HorizontalPodAutoscaler } from '../../../generated/types/autoscaling-v2.ts';
import { servingContainers } from '../causes/listeners.ts';
import { untranslated, type Text } from '../model/language.ts';
import { objectsOf } from '../model/model.ts';
import { conditionsOf } from '../model/conditions.ts';
import { relatedResources } from '../model/related.ts';
import { similarName } from '../model/similar-name.ts';
import { describeCommand } from './commands.ts';
import { objectProblem, type Mistake } from './object-problem.ts';
import { hasLasted, summary, text, timeOf, type Context, type Problem } from './problem.ts';

/** Names a container that lacks the request from which a utilization target is computed. */
function missingRequest({ metadata, spec }: HorizontalPodAutoscaler, { workloads }: Context): Text | undefined {
  const { kind, name } = spec?.scaleTargetRef ?? {};
  const workload = workloads.find(
    (one) => one.kind === kind && one.name === name && one.namespace === metadata.namespace,
  );
  for (const metric of spec?.metrics ?? []) {
    const resource = metric.resource ?? metric.containerResource;
    if (resource?.target.type !== 'Utilization') continue;
    const [pod] = workload?.pods ?? [];
    const only = metric.containerResource?.container;
    const containers = (pod ? servingContainers(pod.pod) : []).filter((one) => one.name === (only ?? one.name));
    if (pod !== undefined && containers.length === 0)
      return text(
        `The metric is for container \`${only}\`, which the pods do not have.`,
        `메트릭의 대상인 \`${only}\` 컨테이너가 파드에 없습니다.`,
      );
    const container = containers.find(({ resources }) => !resources?.requests?.[resource.name]);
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
  if (kind === 'DaemonSet')
    return text(
      'A DaemonSet runs one pod on each node, and cannot be scaled.',
      '데몬셋은 노드마다 파드 하나를 실행하므로 스케일할 수 없습니다.',
    );
  const meant = neighbors.find((one) => one.name === name) ?? neighbors.find((one) => one.name === similar);
  return text(
    `\`scaleTargetRef\` names ${kind} \`${name}\` of \`${apiVersion}\`.${meant ? ` The namespace has ${meant.kind} \`${meant.name}\` of \`${meant.object?.apiVersion}\`.` : ''}`,
    `\`scaleTargetRef\` 대상: \`${apiVersion}\`의 ${kind} \`${name}\`.${meant ? ` 네임스페이스에 있는 것: \`${meant.object?.apiVersion}\`의 ${meant.kind} \`${meant.name}\`.` : ''}`,
  );
}

/** Checks that the API for an autoscaler's metrics is registered and available. */
function missingApi(reason: string, { related }: Context): Text {
  const group = `${/External/.test(reason) ? 'external.' : /Pods|Object/.test(reason) ? 'custom.' : ''}metrics.k8s.io`;
  const apis = related
    .list(relatedResources.apiServices)
    ?.filter(({ metadata }) => metadata.name?.replace(/^\w+\./, '') === group);
  const provider = group.startsWith('metrics')
    ? untranslated('metrics-server')
    : text('a metrics adapter', '메트릭 어댑터');
  if (apis?.length === 0)
    return text(
      `No APIService serves \`${group}\`. Install ${provider.en}.`,
      `\`${group}\` API를 제공하는 APIService가 없습니다. ${provider.ko} 설치가 필요합니다.`,
    );
  const down = apis?.find((api) => conditionsOf(api)[0]?.health === 'failing');
  return text(
    down === undefined
      ? "The cause is unknown. The controller's message names the metric."
      : `APIService \`${down.metadata.name}\` is not available. Check ${provider.en}.`,
    down === undefined
      ? '원인을 알 수 없습니다. 컨트롤러의 메시지에 메트릭 이름이 있습니다.'
      : `\`${down.metadata.name}\` APIService를 사용할 수 없습니다. ${provider.ko} 상태를 확인하세요.`,
  );
}

function rivals({ metadata }: HorizontalPodAutoscaler, { cluster }: Context): Text {
  const others = objectsOf<HorizontalPodAutoscaler>(cluster, 'horizontalpodautoscalers.autoscaling')
    .filter(([, one]) => one.metadata.namespace === metadata.namespace && one.metadata.name !== metadata.name)
    .map(([, one]) => `\`${one.metadata.name}\``);
  return text(
    `Another autoscaler controls the same pods${others.length === 1 ? `: ${others[0]}` : ''}. Keep one with all metrics, or make the selectors of their targets distinct.`,
    `다른 오토스케일러가 같은 파드를 제어합니다${others.length === 1 ? `: ${others[0]}` : ''}. 모든 메트릭을 하나에 모으거나 대상의 셀렉터를 서로 다르게 하세요.`,
  );
}

function mistakeOf({ metadata, spec, status }: HorizontalPodAutoscaler): Mistake | undefined {
  const value = spec?.metrics?.find(({ resource }) => resource?.name === 'memory')?.resource?.target.averageValue;
  if (value !== undefined && /^\d{1,5}m?$/.test(value))
    return {
      reason: 'Misconfigured',
      effect: text('always scales to its maximum', '항상 최대치로 스케일합니다'),
      details: text(
        `Its memory target \`${value}\` is in bytes, and \`m\` means a thousandth. Use \`Mi\`.`,
        `메모리 목표 \`${value}\`의 단위는 바이트이며 \`m\`은 1000분의 1입니다. \`Mi\`를 쓰세요.`,
      ),
    };
  // KEDA scales to zero in this way.
  return !metadata.ownerReferences && status?.conditions?.some(({ reason }) => reason === 'ScalingDisabled')
    ? {
        reason: 'ScalingDisabled',
        effect: text('is inactive', '비활성 상태입니다'),
        severity: 'note',
        details: text(
          'Its target has 0 replicas, which turns autoscaling off. Scale the target to 1.',
          '대상의 레플리카가 0개이면 오토스케일링이 꺼집니다. 대상을 1개로 스케일하세요.',
        ),
      }
    : undefined;
}

/** Finds HorizontalPodAutoscalers that cannot read their target or their metrics. */
export function autoscalerProblems(context: Context): readonly Problem[] {
  return objectsOf<HorizontalPodAutoscaler>(context.cluster, 'horizontalpodautoscalers.autoscaling').flatMap(
    ([id, autoscaler]) => {
      const condition = autoscaler.status?.conditions?.find(
        ({ status, reason = '' }) => status === 'False' && /^(Failed|Invalid|Ambiguous)/.test(reason),
      );
      const mistake = mistakeOf(autoscaler);
      if (condition === undefined) return mistake === undefined ? [] : objectProblem(id, autoscaler, mistake);
      const { type, reason = '', message = '', lastTransitionTime } = condition;
      const since = timeOf(lastTransitionTime);
      const cause =
        type === 'AbleToScale'
          ? missingTarget(autoscaler, context)
          : reason === 'AmbiguousSelector'
            ? rivals(autoscaler, context)
            : missingRequest(autoscaler, context);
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
