import { podCondition } from '../../../api/pod.ts';
import { quantityToNumber } from '../../../api/quantity.ts';
import { podRequests } from '../../../api/resources.ts';
import { claimNames } from '../../../api/volumes.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { Text } from '../model/language.ts';
import type { NodeView } from '../model/model.ts';
import type { Workload } from '../model/workloads.ts';
import { amountText, freeOn } from '../placement/amounts.ts';
import {
  failedFilters,
  insufficientResources,
  missingLabels,
  untoleratedTaint,
  type Filter,
} from '../placement/filters.ts';
import { requestOrigin, similarLabel, similarToleration, unmetConstraint } from '../placement/near-misses.ts';
import { smallerRequest, type SmallerRequest } from '../placement/smaller-request.ts';
import { describeCommand, patchTemplateCommand, resizeCommand, setResourcesCommand } from './commands.ts';
import { activePods } from './containers.ts';
import { kubectlCommand } from './kubectl-command.ts';
import {
  codeList,
  hasLasted,
  joined,
  podFields,
  summary,
  text,
  timeOf,
  type Context,
  type Explanation,
  type PodOfWorkload,
  type WorkloadRule,
} from './problem.ts';
import { availabilityNote } from './rollback.ts';
import { blockedSurge } from './surge.ts';
import { mentionsVolume } from './volumes.ts';

/** A pending pod, and the node that comes closest to accepting it. */
interface Candidate {
  readonly workload: Workload;
  readonly pod: PodOfWorkload;
  readonly node: NodeView;
}

const explanation = ({ en, ko }: Text, reasoning: Text, suggestion?: string): Explanation => ({
  ...summary('Unschedulable', en, ko),
  reasoning,
  suggestion,
});

const shortage = (resource: string): Text => text(`insufficient ${resource}`, `${resource} 리소스가 부족합니다`);

function requestText(resource: string, { pod }: PodOfWorkload): Text {
  const { en, ko } = amountText(resource, quantityToNumber({ ...podRequests(pod), pods: '1' }[resource] ?? '0'));
  return text(`The pod requests ${en}.`, `파드의 요청량: ${ko}.`);
}

const lowerRequests = text(
  'Scheduling depends on requests, not on usage. Lower the request, or add a node.',
  '스케줄링은 사용량이 아닌 요청량을 기준으로 합니다. 요청을 낮추거나 노드를 추가하세요.',
);

function lowerRequestCommand(
  workload: Workload,
  pod: PodOfWorkload,
  resource: string,
  { amount, containers }: SmallerRequest,
): string | undefined {
  const amounts = { [resource]: amount };
  const isBare = workload.kind === 'Pod';
  // A resize must keep the pod's QoS class.
  const limits = isBare && pod.pod.status?.qosClass === 'Guaranteed' && { limits: amounts };
  const changes = containers.map(({ name }) => ({ name, resources: { requests: amounts, ...limits } }));
  return isBare ? resizeCommand(pod, changes) : setResourcesCommand(workload, changes);
}

function fittingRequestText({ amount, containers }: SmallerRequest): Text {
  const names = codeList(containers.map(({ name }) => name));
  return text(
    `The pod fits if you recreate it with a request of \`${amount}\` for ${names}.`,
    `${names}의 요청을 \`${amount}\` 값으로 낮춰 파드를 다시 만들면 배치됩니다.`,
  );
}

function insufficient({ workload, pod, node }: Candidate, context: Context): Explanation {
  const eligible = context.nodes.filter((one) =>
    failedFilters(one, pod.pod, context).every((filter) => filter === 'NodeResourcesFit'),
  );
  const [resource = 'cpu', ...others] = insufficientResources(node, pod.pod, context);
  const free = amountText(resource, Math.max(0, ...eligible.map((one) => freeOn(one, resource, context))));
  const smaller = others.length === 0 ? smallerRequest(resource, workload, pod.pod, eligible, context) : undefined;
  const command = smaller && lowerRequestCommand(workload, pod, resource, smaller);
  return explanation(
    shortage([resource, ...others].join(', ')),
    joined(
      requestText(resource, pod),
      requestOrigin(pod.pod, resource),
      text(`No eligible node has more than ${free.en} free.`, `배치 가능한 노드의 최대 여유량: ${free.ko}.`),
      resource.includes('/') && context.nodes.every(({ object }) => !object.status?.allocatable?.[resource])
        ? text(
            'No node offers this resource. Check that its device plugin is running.',
            '이 리소스를 제공하는 노드가 없습니다. 디바이스 플러그인이 실행 중인지 확인하세요.',
          )
        : lowerRequests,
      command === undefined && smaller && fittingRequestText(smaller),
    ),
    command,
  );
}

function unmatchedLabels({ pod, node }: Candidate): Explanation {
  const labels = missingLabels(node, pod.pod);
  const list = labels.join(', ');
  const canLabel = labels.every(
    (label) => /^[\w./-]+=[\w.-]+$/.test(label) && !/^metadata\.|kubernetes\.io\//.test(label),
  );
  return explanation(
    text(`no available node matches ${list}`, `${list} 조건에 맞는 노드가 없습니다`),
    joined(
      similarLabel(node, labels),
      text(
        "Correct the pod's `nodeSelector` or node affinity, or label a suitable node.",
        '파드의 `nodeSelector`나 노드 어피니티를 고치거나, 알맞은 노드에 레이블을 붙이세요.',
      ),
    ),
    canLabel
      ? kubectlCommand({ verb: 'label node', operands: [node.name, ...labels], flags: { overwrite: true } })
      : undefined,
  );
}

/** Controllers manage these taints, which reflect a node's conditions. */
const conditionTaint = /^node\.(kubernetes|cloudprovider\.kubernetes)\.io\//;

function tainted({ workload, pod, node }: Candidate): Explanation {
  const { key = '', value, effect } = untoleratedTaint(node, pod.pod) ?? {};
  const taint = `${key}${value ? `=${value}` : ''}:${effect}`;
  const sentence = text(`the pod does not tolerate taint ${taint}`, `파드가 ${taint} 테인트를 용인하지 않습니다`);
  if (conditionTaint.test(key))
    return explanation(
      sentence,
      text(
        `Node \`${node.name}\` has this taint until it is healthy.`,
        `\`${node.name}\` 노드가 정상이 되면 이 테인트가 사라집니다.`,
      ),
    );
  const tolerations = [
    ...(pod.pod.spec?.tolerations ?? []).filter((toleration) => !conditionTaint.test(toleration.key ?? '')),
    { key, operator: 'Exists' },
  ];
  return explanation(
    sentence,
    joined(
      similarToleration(pod.pod, untoleratedTaint(node, pod.pod) ?? {}),
      text(
        `The closest match is node \`${node.name}\`. Add a toleration, or remove the taint.`,
        `가장 가까운 노드는 \`${node.name}\`입니다. 톨러레이션을 추가하거나 테인트를 제거하세요.`,
      ),
    ),
    patchTemplateCommand(workload, { tolerations }) ??
      kubectlCommand({ verb: 'taint node', operands: [node.name, `${taint}-`] }),
  );
}

const cordoned = ({ node: { name } }: Candidate): Explanation =>
  explanation(
    text(`node ${name} is cordoned`, `${name} 노드가 cordon 상태입니다`),
    text('No other node fits the pod.', '파드에 맞는 다른 노드가 없습니다.'),
    kubectlCommand({ verb: 'uncordon', operands: [name] }),
  );

/** Ordered from the easiest obstacle to the hardest. */
const byFilter: Readonly<Record<Filter, (candidate: Candidate, context: Context) => Explanation>> = {
  NodeResourcesFit: insufficient,
  NodeUnschedulable: cordoned,
  TaintToleration: tainted,
  NodeAffinity: unmatchedLabels,
};

/** Evaluates the scheduler's basic filters. Returns undefined if they do not explain the failure. */
function explainByNodes(workload: Workload, pod: PodOfWorkload, context: Context): Explanation | undefined {
  const order = Object.keys(byFilter);
  const distance = (filters: readonly Filter[]): number =>
    filters.length * 10 + Math.max(0, ...filters.map((filter) => order.indexOf(filter)));
  const [closest] = context.nodes
    .map((node) => ({ node, filters: failedFilters(node, pod.pod, context) }))
    .sort((a, b) => distance(a.filters) - distance(b.filters));
  const [filter, ...others] = closest?.filters ?? [];
  // Free capacity depends on the pods of all namespaces.
  if (closest === undefined || filter === undefined || (filter === 'NodeResourcesFit' && context.isPartial))
    return undefined;
  const candidate = { workload, pod, node: closest.node };
  const first = byFilter[filter](candidate, context);
  if (others.length === 0) return first;
  // Removing one of several obstacles is no fix.
  const more = others.map((other) => byFilter[other](candidate, context).sentence);
  const also = more.map(({ en, ko }) => text(`Also ${en}.`, `또한 ${ko}.`));
  return { ...first, reasoning: joined(first.reasoning, ...also), suggestion: undefined };
}

/** The scheduler reports the first filter that each node fails, so later filters are closer to the cause. */
const byMessage: readonly (readonly [RegExp, Text, Text])[] = [
  [
    /anti-affinity/,
    text(
      'required pod anti-affinity excludes every eligible node',
      '필수 파드 안티 어피니티 때문에 맞는 노드가 없습니다',
    ),
    text(
      'Each topology domain already has a matching pod. Reduce the replicas, add nodes, or make the rule preferred.',
      '모든 토폴로지 도메인에 일치하는 파드가 이미 있습니다. 레플리카를 줄이거나, 노드를 추가하거나, 규칙을 preferred로 바꾸세요.',
    ),
  ],
  [
    /pod affinity/,
    text('no node satisfies the required pod affinity', '필수 파드 어피니티를 만족하는 노드가 없습니다'),
    text("Check the rule's `labelSelector` and `topologyKey`.", '규칙의 `labelSelector`와 `topologyKey`를 확인하세요.'),
  ],
  [
    /topology spread/,
    text('no node satisfies the topology spread constraints', '토폴로지 분배 제약을 만족하는 노드가 없습니다'),
    text(
      'Check that the nodes have the `topologyKey` label, or use `ScheduleAnyway`.',
      '노드에 `topologyKey` 레이블이 있는지 확인하거나 `ScheduleAnyway`를 쓰세요.',
    ),
  ],
  [
    /volume node affinity|PersistentVolume's node affinity|volume zone/,
    text('the PersistentVolume is tied to another node or zone', '퍼시스턴트볼륨이 다른 노드나 영역에 묶여 있습니다'),
    text(
      "The pod must run where the volume's node affinity allows.",
      '파드는 볼륨의 노드 어피니티가 허용하는 곳에서 실행되어야 합니다.',
    ),
  ],
  [
    /ReadWriteOncePod/,
    text('another pod uses the ReadWriteOncePod volume', '다른 파드가 ReadWriteOncePod 볼륨을 쓰고 있습니다'),
    text('Run one replica with the Recreate strategy.', 'Recreate 전략으로 레플리카 하나만 실행하세요.'),
  ],
  [
    /persistentvolumeclaim|persistent volumes/i,
    text('a PersistentVolumeClaim is missing or unbound', '퍼시스턴트볼륨클레임이 없거나 바인딩되지 않았습니다'),
    text("Check the claims in the pod's volumes.", '파드의 볼륨에 지정된 클레임을 확인하세요.'),
  ],
  [
    /free ports/,
    text('the hostPort is in use on every eligible node', '배치 가능한 모든 노드에서 hostPort가 사용 중입니다'),
    text(
      'Only one pod per node can use a hostPort. Use a Service instead.',
      '한 hostPort는 노드마다 파드 하나만 쓸 수 있습니다. 대신 서비스를 쓰세요.',
    ),
  ],
  [
    /Too many pods/,
    text('every eligible node is at its pod limit', '배치 가능한 모든 노드가 파드 수 한도에 도달했습니다'),
    text('Remove pods, or add a node.', '파드를 줄이거나 노드를 추가하세요.'),
  ],
  [
    /node affinity\/selector/,
    text(
      "no available node matches the pod's node selector or affinity",
      '파드의 노드 셀렉터나 어피니티에 맞는 노드가 없습니다',
    ),
    text("Compare them with the nodes' labels and taints.", '노드의 레이블 및 테인트와 비교하세요.'),
  ],
  [
    /were unschedulable/,
    text('the eligible nodes are cordoned', '배치 가능한 노드가 cordon 상태입니다'),
    text('Uncordon a node.', '노드를 uncordon 하세요.'),
  ],
  [
    /taint/,
    text("the pod does not tolerate the nodes' taints", '파드가 노드의 테인트를 용인하지 않습니다'),
    text('Add a toleration, or remove the taint.', '톨러레이션을 추가하거나 테인트를 제거하세요.'),
  ],
  [
    /no nodes available/,
    text('the cluster has no nodes', '클러스터에 노드가 없습니다'),
    text('Add a node.', '노드를 추가하세요.'),
  ],
];

function explainByMessage(pod: PodOfWorkload, message: string, context: Context): Explanation {
  const [reasons = ''] = message.split(' preemption: ');
  const resource = /Insufficient ([\w./-]*\w)/.exec(reasons)?.[1];
  if (resource !== undefined && !/pod (anti-)?affinity|pods anti-affinity|topology spread/.test(reasons))
    return explanation(
      shortage(resource),
      joined(requestText(resource, pod), requestOrigin(pod.pod, resource), lowerRequests),
    );
  const [, sentence, reasoning] = byMessage.find(([pattern]) => pattern.test(reasons)) ?? [];
  return explanation(
    sentence ?? text('no node fits the pod', '파드에 맞는 노드가 없습니다'),
    joined(
      unmetConstraint(pod.pod, reasons, context),
      reasoning ?? text("The scheduler's message has the cause.", '원인은 스케줄러의 메시지에 있습니다.'),
    ),
  );
}

/** Names what a pod lacks, if it would get it from an older pod of its own workload. */
function heldByOldPods({ pods }: Workload, { pod, version }: PodOfWorkload, sentence: string): Text | undefined {
  const old = pods.find((one) => one.version < version && one.state === 'ready')?.pod;
  if (old === undefined) return undefined;
  const same = (part: (one: Pod) => unknown): boolean => JSON.stringify(part(old)) === JSON.stringify(part(pod));
  if (sentence.includes('ReadWriteOncePod') && same(claimNames))
    return text('the ReadWriteOncePod volume', 'ReadWriteOncePod 볼륨');
  if (sentence.includes('hostPort') && same(({ spec }) => spec?.containers.map(({ ports }) => ports)))
    return text('the hostPort', 'hostPort');
  if (sentence.includes('anti-affinity') && same(({ spec }) => spec?.affinity))
    return text('every place that the anti-affinity allows', '안티 어피니티가 허용하는 모든 위치');
  return sentence.includes('insufficient') && same(podRequests)
    ? text('the capacity that it needs', '노드 용량')
    : undefined;
}

const placeholder = text(
  'It has a negative priority, so it is probably a placeholder that reserves capacity.',
  '우선순위가 음수이므로 용량을 예약하는 자리 표시 파드로 보입니다.',
);

/** Finds a pod that fits no node. */
export const unschedulable: WorkloadRule = (workload, context) => {
  for (const pod of activePods(workload)) {
    const { reason, message = '', lastTransitionTime } = podCondition(pod.pod, 'PodScheduled') ?? {};
    if (pod.nodeName !== '' || reason !== 'Unschedulable') continue;
    if (mentionsVolume(message) && !context.unlisted.has('persistentvolumeclaims')) continue;
    const since = timeOf(lastTransitionTime);
    // During a rollout or a preemption, a pod may wait for a terminating pod to make room.
    const isWaiting = pod.pod.status?.nominatedNodeName || workload.pods.some(({ state }) => state === 'stopping');
    if (isWaiting && !hasLasted(context, since)) continue;
    const direct = explainByNodes(workload, pod, context) ?? explainByMessage(pod, message, context);
    const held = heldByOldPods(workload, pod, direct.sentence.en);
    const found = { ...direct, ...(held !== undefined && blockedSurge(workload, held)) };
    return {
      key: `unschedulable/${workload.id}`,
      ...podFields(pod, workload),
      ...found,
      reasoning: joined(found.reasoning, availabilityNote(workload, pod)),
      ...((pod.pod.spec?.priority ?? 0) < 0 &&
        direct.sentence.en.includes('insufficient') && {
          severity: 'note',
          reasoning: placeholder,
          suggestion: undefined,
        }),
      nextStep: describeCommand(pod.id),
      message,
      since,
    };
  }
  return undefined;
};
