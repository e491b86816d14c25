import { checkDns1123Subdomain } from '../../../api/names.ts';
import { addQuantities, compareQuantities, formatQuantity, isQuantity, parseQuantity } from '../../../api/quantity.ts';
import type { ApiObject } from '../../../client/resource.ts';
import type { Job } from '../../../generated/types/batch-v1.ts';
import type { Container, ResourceQuota } from '../../../generated/types/core-v1.ts';
import type { Condition } from '../../../generated/types/meta-v1.ts';
import type { ClusterState } from '../../history/cluster-state.ts';
import { eventsAbout, lastSeen } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import { lookup } from '../model/lookup.ts';
import type { PodOwner } from '../model/owners.ts';
import { relatedResources } from '../model/related.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand, setResourcesCommand, type ResourceChange } from './commands.ts';
import { activePods } from './containers.ts';
import { jobOutcome, jobsOf } from './jobs.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { failedCall, selfBlockingWebhook } from './webhooks.ts';
import { blockedSurge } from './surge.ts';
import {
  codeList,
  hasLasted,
  joined,
  summary,
  text,
  timeOf,
  type Context,
  type Explanation,
  type WorkloadRule,
} from './problem.ts';

const reason = 'FailedCreate';

interface Rejection {
  readonly message: string;
  readonly since: number | undefined;
}

interface WithConditions {
  readonly status?: { readonly conditions?: readonly Condition[] };
}

/** Deployments and ReplicaSets report a rejected pod in a condition. Other controllers only record an event. */
function rejectionOf(workload: Workload, cluster: ClusterState): Rejection | undefined {
  const [[, job] = []] = jobsOf(workload, cluster);
  const object = job ?? workload.object;
  if (object === undefined || workload.kind === 'Pod' || (job && jobOutcome(job))) return undefined;
  const condition = (object as ApiObject & WithConditions).status?.conditions?.find(
    ({ type, status }) => type === 'ReplicaFailure' && status === 'True',
  );
  if (condition !== undefined) return { message: condition.message, since: timeOf(condition.lastTransitionTime) };
  const event = eventsAbout(cluster, object).find((one) => one.reason === reason);
  if (event === undefined || activePods(workload).length >= (job ? 1 : workload.wanted)) return undefined;
  // A pod that is newer than the event shows that creation works again.
  const newest = Math.max(0, ...workload.pods.map(({ pod }) => timeOf(pod.metadata.creationTimestamp) ?? 0));
  if ((timeOf(lastSeen(event)) ?? 0) < newest) return undefined;
  return { message: event.message ?? '', since: timeOf(event.firstTimestamp ?? event.eventTime) };
}

interface Cause extends Explanation {
  readonly cause: string;
  readonly nextStep?: string | undefined;
}

type Amounts = ReadonlyMap<string, string>;

/** Parses `requests.cpu=2,pods=1`. */
const amountsOf = (list = ''): Amounts => new Map(list.split(',').map((part) => part.split('=') as [string, string]));

interface ExceededQuota {
  readonly quota: string;
  readonly requested: Amounts;
  readonly used: Amounts;
  readonly limited: string;
}

/** Returns undefined for any other message. The text is untrusted, because any user who can create events sets it. */
function parseExceededQuota(message: string): ExceededQuota | undefined {
  const found = /exceeded quota: (\S+), requested: (\S+), used: (\S+), limited: (\S+)/.exec(message);
  if (found === null) return undefined;
  const [requested, used] = [amountsOf(found[2]), amountsOf(found[3])];
  if (![...requested.values(), ...used.values()].every(isQuantity)) return undefined;
  return { quota: found[1] ?? '', requested, used, limited: found[4] ?? '' };
}

function exceededQuota(message: string, workload: Workload): Cause | undefined {
  const exceeded = parseExceededQuota(message);
  if (exceeded === undefined) return undefined;
  const { namespace, wanted } = workload;
  const { quota, requested, used, limited } = exceeded;
  const missing = Math.max(1, wanted - activePods(workload).length);
  const hard = Object.fromEntries(
    [...requested].map(([resource, amount]) => {
      const { nano, format } = parseQuantity(amount);
      const needed = formatQuantity({ nano: nano * BigInt(missing), format });
      return [resource, addQuantities(used.get(resource) ?? '0', needed)];
    }),
  );
  const flags = { patch: JSON.stringify({ spec: { hard } }) };
  return {
    cause: 'quota',
    ...summary(reason, `ResourceQuota ${quota} is exceeded`, `${quota} 리소스쿼터를 초과합니다`),
    reasoning: text(
      `Another pod would exceed \`${limited}\`. Reduce the replicas or their requests, or raise the quota.`,
      `파드를 더 만들면 \`${limited}\` 한도를 넘습니다. 레플리카나 요청량을 줄이거나 쿼터를 높이세요.`,
    ),
    suggestion: kubectlCommand({ verb: 'patch resourcequota', operands: [quota], flags, namespace }),
    ...(activePods(workload).length > 0 &&
      blockedSurge(workload, text(`all of \`${limited}\` in the quota`, `쿼터의 \`${limited}\` 전체`))),
    nextStep: describeCommand(`resourcequotas/${namespace}/${quota}`),
  };
}

const defaultAmounts: Readonly<Record<string, string>> = { cpu: '100m', memory: '128Mi' };

/** Returns amounts for the required requests and limits that a container lacks. */
function missingAmounts(
  { name, resources: { requests = {}, limits = {} } = {} }: Container,
  requiredRequests: readonly string[],
  requiredLimits: readonly string[],
): ResourceChange | undefined {
  // A request defaults to its limit, and a limit must not be below its request.
  const newRequests = requiredRequests.filter((resource) => !(resource in requests) && !(resource in limits));
  const newLimits = requiredLimits.filter((resource) => !(resource in limits));
  if (newRequests.length + newLimits.length === 0) return undefined;
  const amounts = (resources: readonly string[]): Record<string, string> =>
    Object.fromEntries(resources.map((resource) => [resource, requests[resource] ?? defaultAmounts[resource] ?? '']));
  return {
    name,
    resources: {
      ...(newRequests.length > 0 && { requests: amounts(newRequests) }),
      ...(newLimits.length > 0 && { limits: amounts(newLimits) }),
    },
  };
}

/** A quota on CPU or memory requires every container to specify that resource. */
function unspecifiedResources(message: string, workload: Workload): Cause | undefined {
  const [, quota, list = ''] = /failed quota: (\S+): must specify (.+)$/.exec(message) ?? [];
  if (quota === undefined) return undefined;
  const names = [...list.matchAll(/\b(?:(limits|requests)\.)?(cpu|memory)\b/g)];
  const required = (field: string): readonly string[] =>
    names.filter(([, prefix = 'requests']) => prefix === field).map(([, , name = '']) => name);
  const { containers = [], initContainers = [] } = (workload.object as PodOwner).spec?.template?.spec ?? {};
  const changes = [...initContainers, ...containers].flatMap(
    (container) => missingAmounts(container, required('requests'), required('limits')) ?? [],
  );
  return {
    cause: 'quota',
    ...summary(
      reason,
      `ResourceQuota ${quota} requires resource requests or limits`,
      `${quota} 리소스쿼터가 리소스 요청이나 제한을 요구합니다`,
    ),
    reasoning: text(
      'Set them on every container, or add a LimitRange with defaults.',
      '모든 컨테이너에 설정하거나, 기본값이 있는 리밋레인지를 추가하세요.',
    ),
    suggestion: setResourcesCommand(workload, changes),
    nextStep: describeCommand(`resourcequotas/${workload.namespace}/${quota}`),
  };
}

function missingServiceAccount(message: string, { namespace }: Workload): Cause | undefined {
  const name = /serviceaccount "([^"]+)" not found/.exec(message)?.[1];
  if (name === undefined || checkDns1123Subdomain(name).length > 0) return undefined;
  return {
    cause: 'account',
    ...summary(reason, `ServiceAccount ${name} was not found`, `${name} 서비스 어카운트가 없습니다`),
    reasoning: text(
      'No pod can be created until the ServiceAccount in `serviceAccountName` exists.',
      '`serviceAccountName`에 지정한 서비스 어카운트가 있어야 파드를 만들 수 있습니다.',
    ),
    command: kubectlCommand({ verb: 'create serviceaccount', operands: [name], namespace }),
  };
}

function violations(message: string): Text | undefined {
  const [, level, list] = /violates PodSecurity "([^"]+)": (.{1,2000})/.exec(message) ?? [];
  return list === undefined
    ? undefined
    : text(
        `\`${level}\` forbids ${codeList(list.replace(/ \([^)]*\)/g, '').split(', '))}.`,
        `\`${level}\` 수준에서 금지된 항목: ${codeList(list.replace(/ \([^)]*\)/g, '').split(', '))}.`,
      );
}

/** Explains a pod that is invalid although its template was accepted. */
function invalidPod(message: string): Text | undefined {
  const [, field, fault] = /is invalid: \[?([\w.[\]]+): ([^\n]{1,300})/.exec(message) ?? [];
  if (field === undefined) return undefined;
  if (/less than or equal to \S+ limit/.test(message))
    return text(
      "The request exceeds the default limit of the namespace's LimitRange. Set a limit as well.",
      '요청이 네임스페이스 LimitRange의 기본 제한을 넘습니다. 제한도 함께 설정하세요.',
    );
  const remark = /volumeMounts.*name$/.test(field)
    ? text(
        'It must be the name of a volume or of a `volumeClaimTemplates` entry.',
        '볼륨이나 `volumeClaimTemplates` 항목의 이름이어야 합니다.',
      )
    : /63/.test(message)
      ? text('Shorten the name of the workload.', '워크로드의 이름을 줄이세요.')
      : undefined;
  return joined(
    text(`\`${field}\` of the pod is invalid (${fault}).`, `파드의 \`${field}\` 값이 올바르지 않습니다(${fault}).`),
    remark,
  );
}

function admissionFailure(message: string, workload: Workload, context: Context): Cause {
  const { namespace } = workload;
  const cause = 'admission';
  if (message.includes('violates PodSecurity'))
    return {
      cause,
      ...summary(
        reason,
        "the pods violate the namespace's Pod Security Standard",
        '파드가 네임스페이스의 파드 시큐리티 스탠다드를 위반합니다',
      ),
      reasoning: joined(
        violations(message),
        text(
          'Change the fields that the message lists, or the `pod-security.kubernetes.io/enforce` label of the namespace.',
          '메시지에 나온 필드나 네임스페이스의 `pod-security.kubernetes.io/enforce` 레이블을 고치세요.',
        ),
      ),
    };
  if (/(usage|ratio) per (Container|Pod)/.test(message))
    return {
      cause,
      ...summary(reason, 'the pods violate a LimitRange', '파드가 리밋레인지를 위반합니다'),
      reasoning: text('Set requests and limits within its range.', '요청과 제한을 허용 범위 안으로 설정하세요.'),
      nextStep: kubectlCommand({ verb: 'describe', operands: ['limitranges'], namespace }),
    };
  const [, priority, runtime] =
    /no PriorityClass with name ([\w.-]+)|RuntimeClass "([\w.-]+)" not found/.exec(message) ?? [];
  if (priority !== undefined || runtime !== undefined) {
    const [kind, field] =
      priority === undefined ? ['RuntimeClass', 'runtimeClassName'] : ['PriorityClass', 'priorityClassName'];
    return {
      cause,
      ...summary(
        reason,
        `${kind} ${priority ?? runtime} was not found`,
        `${priority ?? runtime} ${kind} 오브젝트가 없습니다`,
      ),
      reasoning: text(`Create it, or correct \`${field}\`.`, `오브젝트를 만들거나 \`${field}\` 값을 고치세요.`),
      nextStep: kubectlCommand({ verb: 'get', operands: [`${kind.toLowerCase()}es`] }),
    };
  }
  if (message.includes('failed calling webhook'))
    return {
      cause,
      ...summary(reason, 'an admission webhook is unreachable', '어드미션 웹훅에 연결할 수 없습니다'),
      reasoning:
        selfBlockingWebhook(message, workload, context) ??
        failedCall(message) ??
        text(
          "Check the webhook's Service and pods. Delete its configuration if it was uninstalled.",
          '웹훅의 서비스와 파드를 확인하세요. 제거된 웹훅이라면 그 설정을 삭제하세요.',
        ),
      nextStep: kubectlCommand({
        verb: 'get',
        operands: ['validatingwebhookconfigurations,mutatingwebhookconfigurations'],
      }),
    };
  const policy = /(ValidatingAdmissionPolicy|admission webhook) ['"]([\w.-]+)['"]/.exec(message)?.slice(1).join(' ');
  return {
    cause,
    ...summary(reason, `${policy ?? 'the API server'} rejects the pods`, 'API 서버가 파드를 거부합니다'),
    reasoning:
      invalidPod(message) ?? text("The API server's message has the cause.", '원인은 API 서버의 메시지에 있습니다.'),
  };
}

/** Reports whether the quota was raised since the rejection. The controller may take a minute to retry. */
function wasQuotaRaised(message: string, namespace: string, cluster: ClusterState): boolean {
  const exceeded = parseExceededQuota(message);
  if (exceeded === undefined) return false;
  const { requested, used } = exceeded;
  const quota = cluster.get(`resourcequotas/${namespace}/${exceeded.quota}`) as (ResourceQuota & ApiObject) | undefined;
  return [...requested].every(([resource, amount]) => {
    const hard = lookup(quota?.spec?.hard ?? {}, resource);
    return hard !== undefined && compareQuantities(hard, addQuantities(used.get(resource) ?? '0', amount)) >= 0;
  });
}

/** Finds a controller that has no pods, after the event with the reason has expired. */
export const missingPods: WorkloadRule = (workload, context) => {
  const { id, kind, name, namespace, object, pods, wanted } = workload;
  const { metadata, spec, status } = (object ?? { metadata: {} }) as PodOwner & {
    status?: { observedGeneration?: number };
  };
  const since = timeOf(metadata.creationTimestamp);
  const isWaiting =
    kind === 'Job'
      ? (object as Job).status?.startTime && !jobOutcome(object as Job) && !(object as Job).spec?.suspend
      : kind === 'StatefulSet' || kind === 'DaemonSet';
  if (!isWaiting || pods.length > 0 || wanted === 0 || !hasLasted(context, since)) return undefined;
  const account = spec?.template?.spec?.serviceAccountName ?? 'default';
  const isMissing = context.related.get(relatedResources.serviceAccounts, namespace, account) === 'missing';
  // A controller that has seen the current spec may only be between two pods.
  const { active, failed, succeeded } = (object as Job).status ?? {};
  const hadPods =
    kind === 'Job' ? Boolean(active || failed || succeeded) : status?.observedGeneration === metadata.generation;
  if (!isMissing && hadPods) return undefined;
  const { cause: _, ...explanation } = (isMissing
    ? missingServiceAccount(`serviceaccount "${account}" not found`, workload)
    : undefined) ?? {
    cause: '',
    ...summary('No pods', `${kind} ${name} has created no pods`, `${kind} ${name}에서 파드가 만들어지지 않았습니다`),
    severity: 'warning' as const,
    reasoning: text(
      'The cause is unknown, because no event gives a reason. Admission may reject its pods.',
      '이유를 알려 주는 이벤트가 없어 원인을 알 수 없습니다. 어드미션이 파드를 거부했을 수 있습니다.',
    ),
  };
  return {
    key: `no-pods/${id}`,
    workload: id,
    evidence: [id],
    ...explanation,
    nextStep: describeCommand(id),
    message: '',
    since,
  };
};

/** Finds a controller whose pods the API server rejects. */
export const failedCreate: WorkloadRule = (workload, context) => {
  const { cluster } = context;
  const { id, namespace } = workload;
  const rejection = rejectionOf(workload, cluster);
  if (rejection === undefined || wasQuotaRaised(rejection.message, namespace, cluster)) return undefined;
  const { message } = rejection;
  const { cause, nextStep, ...explanation } =
    exceededQuota(message, workload) ??
    unspecifiedResources(message, workload) ??
    missingServiceAccount(message, workload) ??
    admissionFailure(message, workload, context);
  const quota = /quota: ([\w.-]+)/.exec(message)?.[1];
  return {
    key: `${cause}/${id}`,
    workload: id,
    evidence: [id, ...(quota === undefined ? [] : [`resourcequotas/${namespace}/${quota}`])],
    ...explanation,
    ...rejection,
    nextStep: nextStep ?? describeCommand(id),
  };
};
