import { quantityToNumber } from '../../../api/quantity.ts';
import { selectorMatches } from '../../../api/selectors/label-selector.ts';
import { claimNames } from '../../../api/volumes.ts';
import type { PersistentVolume, PersistentVolumeClaim, Pod, Taint } from '../../../generated/types/core-v1.ts';
import type { Text } from '../model/language.ts';
import type { NodeView } from '../model/model.ts';
import { relatedResources } from '../model/related.ts';
import { similarName } from '../model/similar-name.ts';
import { codeList, text, type Context } from '../rules/problem.ts';

/** Says where a pod's largest request comes from, if that is easy to overlook. */
export function requestOrigin({ metadata, spec }: Pod, resource: string): Text | undefined {
  const amountOf = ({ resources }: NonNullable<Pod['spec']>['containers'][number]): number =>
    quantityToNumber(resources?.requests?.[resource] ?? '0');
  const { containers = [], initContainers = [] } = spec ?? {};
  const [largest] = [...containers, ...initContainers].sort((a, b) => amountOf(b) - amountOf(a));
  const request = largest?.resources?.requests?.[resource];
  if (largest === undefined || request === undefined) return undefined;
  if (resource === 'cpu' && /^\d{3,}$/.test(request))
    return text(
      `\`cpu: ${request}\` means whole cores. For millicores, write \`${request}m\`.`,
      `\`cpu: ${request}\` 값의 단위는 코어입니다. 밀리코어라면 \`${request}m\`으로 쓰세요.`,
    );
  const defaulted = metadata.annotations?.['kubernetes.io/limit-ranger']?.split(';');
  if (defaulted?.some((part) => part.includes(resource) && part.endsWith(`request for container ${largest.name}`)))
    return text(
      "The request is the default of the namespace's LimitRange.",
      '이 요청은 네임스페이스 LimitRange의 기본값입니다.',
    );
  if (initContainers.includes(largest))
    return text(
      `The largest request is that of init container \`${largest.name}\`.`,
      `가장 큰 요청은 \`${largest.name}\` 초기화 컨테이너의 요청입니다.`,
    );
  return request === largest.resources?.limits?.[resource] && !resource.includes('/')
    ? text(
        'A limit also counts as the request, unless a lower request is set.',
        '더 낮은 요청을 설정하지 않으면 제한이 요청으로도 쓰입니다.',
      )
    : undefined;
}

/** Finds a label of a node that resembles one which the pod requires. */
export function similarLabel({ object }: NodeView, required: readonly string[]): Text | undefined {
  const labels = Object.entries(object.metadata.labels ?? {});
  const found = required
    .map((label) => label.split('='))
    .map(
      ([key = '', value]) =>
        labels.find(([own]) => own === key) ??
        labels.find(([own, other]) => other === value && similarName(key, [own]) !== undefined),
    )
    .find(Boolean);
  return (
    found &&
    text(
      `Node \`${object.metadata.name}\` has \`${found.join('=')}\`.`,
      `\`${object.metadata.name}\` 노드의 레이블: \`${found.join('=')}\`.`,
    )
  );
}

export function similarToleration({ spec }: Pod, { key, value = '', effect }: Partial<Taint>): Text | undefined {
  const toleration = spec?.tolerations?.find((one) => one.key === key);
  if (toleration === undefined) return undefined;
  return toleration.effect && toleration.effect !== effect
    ? text(
        `Its toleration for this key has the \`effect\` ${toleration.effect}.`,
        `이 키에 대한 톨러레이션의 \`effect\` 값은 ${toleration.effect}입니다.`,
      )
    : text(
        `Its toleration for this key has the \`value\` "${toleration.value ?? ''}" instead of "${value}".`,
        `이 키에 대한 톨러레이션의 \`value\` 값은 "${toleration.value ?? ''}"입니다(필요한 값: "${value}").`,
      );
}

function volumeAffinity(pod: Pod, { cluster, related }: Context): Text | undefined {
  for (const name of claimNames(pod)) {
    const claim = cluster.get(`persistentvolumeclaims/${pod.metadata.namespace}/${name}`) as
      | PersistentVolumeClaim
      | undefined;
    const volume = claim?.spec.volumeName
      ? related.get<PersistentVolume>(relatedResources.volumes, '', claim.spec.volumeName)
      : undefined;
    const term =
      typeof volume === 'object'
        ? volume.spec.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchExpressions?.[0]
        : undefined;
    if (term?.operator === 'In')
      return text(
        `PersistentVolume \`${claim?.spec.volumeName}\` requires \`${term.key}\` to be ${codeList(term.values ?? [])}.`,
        `\`${claim?.spec.volumeName}\` 퍼시스턴트볼륨이 요구하는 \`${term.key}\` 값: ${codeList(term.values ?? [])}.`,
      );
  }
  return undefined;
}

const hostPorts = ({ spec }: Pod): readonly number[] =>
  (spec?.containers ?? []).flatMap(({ ports = [] }) => ports.flatMap(({ hostPort }) => hostPort || []));

/** Joins the scheduler's message with the labels, pods and volumes that a constraint refers to. */
export function unmetConstraint(pod: Pod, message: string, context: Context): Text | undefined {
  const { affinity, topologySpreadConstraints = [] } = pod.spec ?? {};
  const terms = /match pod affinity/.test(message)
    ? (affinity?.podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? [])
    : [];
  const spread = topologySpreadConstraints.filter(
    (one) => /topology spread/.test(message) && one.whenUnsatisfiable === 'DoNotSchedule',
  );
  const key = [...terms, ...spread]
    .map(({ topologyKey }) => topologyKey)
    .find((one) => context.nodes.every(({ object }) => object.metadata.labels?.[one] === undefined));
  if (key !== undefined && context.nodes.length > 0)
    return text(
      `No node has the label \`${key}\`, which is its \`topologyKey\`.`,
      `\`topologyKey\`인 \`${key}\` 레이블을 가진 노드가 없습니다.`,
    );
  if (/volume node affinity|PersistentVolume's node affinity/.test(message)) return volumeAffinity(pod, context);
  const pods =
    terms.length > 0 || /free ports/.test(message)
      ? context.related
          .list<Pod>(relatedResources.pods)
          ?.filter(({ spec, status }) => spec?.nodeName && !/Succeeded|Failed/.test(status?.phase ?? ''))
      : undefined;
  for (const { labelSelector, namespaces, namespaceSelector } of pods ? terms : []) {
    const matching = pods?.filter(({ metadata }) => selectorMatches(labelSelector, metadata.labels)) ?? [];
    if (matching.length === 0)
      return text(
        'No running pod matches its `labelSelector`.',
        '실행 중인 파드 중 `labelSelector`와 일치하는 것이 없습니다.',
      );
    if (
      !namespaces &&
      !namespaceSelector &&
      matching.every(({ metadata }) => metadata.namespace !== pod.metadata.namespace)
    )
      return text(
        `The matching pods are in namespace \`${matching[0]?.metadata.namespace}\`, but a term without \`namespaces\` covers only the pod's own.`,
        `일치하는 파드는 \`${matching[0]?.metadata.namespace}\` 네임스페이스에 있지만, \`namespaces\`가 없는 조건은 파드 자신의 네임스페이스에만 적용됩니다.`,
      );
  }
  const holder = pods?.find((one) => hostPorts(one).some((port) => hostPorts(pod).includes(port)));
  return (
    holder &&
    text(
      `The port is held by pod \`${holder.metadata.namespace}/${holder.metadata.name}\`.${pod.spec?.hostNetwork ? ' With `hostNetwork`, each `containerPort` is a hostPort.' : ''}`,
      `\`${holder.metadata.namespace}/${holder.metadata.name}\` 파드가 포트를 쓰고 있습니다.${pod.spec?.hostNetwork ? ' `hostNetwork`에서는 모든 `containerPort`가 hostPort입니다.' : ''}`,
    )
  );
}
