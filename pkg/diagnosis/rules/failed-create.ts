import { checkDns1123Subdomain } from '../../api/names.ts';
import { addQuantities, compareQuantities, formatQuantity, isQuantity, parseQuantity } from '../../api/quantity.ts';
import type { ApiObject } from '../../client/resource.ts';
import type { ResourceQuota } from '../../generated/types/core-v1.ts';
import type { Condition } from '../../generated/types/meta-v1.ts';
import type { ClusterState } from '../../recording/history/cluster-state.ts';
import { eventsAbout } from '../model/events-about.ts';
import type { Text } from '../model/language.ts';
import { lookup } from '../model/lookup.ts';
import type { Workload } from '../model/workloads.ts';
import { joined } from './rollback.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { target, timeOf, type Cause } from './problem.ts';

interface Refusal {
  readonly message: string;
  readonly since: number | undefined;
}

interface WithConditions {
  readonly status?: { readonly conditions?: readonly Condition[] };
}

/** ReplicaSets and Deployments have a condition; of the others only events tell. */
function refusalOf({ object, pods }: Workload, cluster: ClusterState): Refusal | undefined {
  if (object === undefined) return undefined;
  const condition = (object as ApiObject & WithConditions).status?.conditions?.find(
    ({ type, status }) => type === 'ReplicaFailure' && status === 'True',
  );
  if (condition !== undefined)
    return { message: condition.message, since: timeOf(condition.lastTransitionTime as string) };
  const event = eventsAbout(cluster, object).find(({ reason }) => reason === 'FailedCreate');
  const latest = Math.max(0, ...pods.map(({ pod }) => timeOf(pod.metadata.creationTimestamp) ?? 0));
  // A pod that was made since then says that it works again.
  if ((timeOf(event?.lastTimestamp ?? event?.eventTime) ?? 0) < latest) return undefined;
  return event && { message: event.message ?? '', since: timeOf(event.firstTimestamp ?? event.eventTime) };
}

interface Result {
  readonly cause: string;
  readonly sentence: Text;
  readonly reasoning: Text;
  readonly command?: string | undefined;
}

type Amounts = ReadonlyMap<string, string>;

/** Parses `requests.cpu=2,pods=1`. */
const amountsOf = (text = ''): Amounts => new Map(text.split(',').map((part) => part.split('=') as [string, string]));

interface ExceededQuota {
  readonly quota: string;
  readonly requested: Amounts;
  readonly used: Amounts;
  readonly limited: Amounts;
}

/** Returns undefined for any other message. Whoever can create events chooses its text. */
function parseExceededQuota(message: string): ExceededQuota | undefined {
  const found = /exceeded quota: (\S+), requested: (\S+), used: (\S+), limited: (\S+)/.exec(message);
  if (found === null) return undefined;
  const [requested, used, limited] = [amountsOf(found[2]), amountsOf(found[3]), amountsOf(found[4])];
  if (![...requested.values(), ...used.values()].every(isQuantity)) return undefined;
  return { quota: found[1] ?? '', requested, used, limited };
}

function byQuota(message: string, { name, namespace, wanted, pods }: Workload): Result | undefined {
  const exceeded = parseExceededQuota(message);
  if (exceeded === undefined) return undefined;
  const { quota, requested, used, limited } = exceeded;
  const missing = Math.max(1, wanted - pods.filter(({ state }) => state !== 'stopping').length);
  const hard = Object.fromEntries(
    [...requested].map(([resource, amount]) => {
      const { nano, format } = parseQuantity(amount);
      const needed = formatQuantity({ nano: nano * BigInt(missing), format });
      return [resource, addQuantities(used.get(resource) ?? '0', needed)];
    }),
  );
  const limits = [...limited].map(([resource, amount]) => `${resource} ${amount}`).join(', ');
  return {
    cause: 'quota',
    sentence: {
      en: `The quota of ${namespace} has no room for more pods`,
      ko: `${namespace} 네임스페이스 쿼터에 파드를 더 둘 자리가 없습니다`,
    },
    reasoning: {
      en: `\`${name}\` should have ${wanted} pods, and \`${quota}\` stops it: all of ${limits} is in use.`,
      ko: `\`${name}\` 파드는 ${wanted}개여야 하지만 \`${quota}\` 쿼터에 막혔습니다. 한도(${limits})를 모두 쓰고 있습니다.`,
    },
    command: kubectlCommand({
      verb: 'patch resourcequota',
      operands: [quota],
      flags: { patch: JSON.stringify({ spec: { hard } }) },
      namespace,
    }),
  };
}

/** A quota of cores or memory wants each container to say what it needs. */
function byMissingAmounts(message: string, workload: Workload): Result | undefined {
  const found = /failed quota: (\S+): must specify (.+)$/.exec(message);
  if (found === null) return undefined;
  const amounts: Readonly<Record<string, string>> = { cpu: '100m', memory: '128Mi' };
  const names = [...(found[2] ?? '').matchAll(/\b(limits|requests)\.(cpu|memory)\b|\b(cpu|memory)\b/g)];
  const flags = (['requests', 'limits'] as const).flatMap((part) => {
    const own = names
      .filter(([, given]) => (given ?? 'requests') === part)
      .map(([, , resource, plain]) => resource ?? plain ?? '');
    return own.length === 0
      ? []
      : [[part, [...new Set(own)].map((name) => `${name}=${amounts[name]}`).join(',')] as const];
  });
  return {
    cause: 'quota',
    sentence: {
      en: 'It does not say how much it needs',
      ko: '필요한 자원량이 적혀 있지 않습니다',
    },
    reasoning: {
      en: `The quota \`${found[1]}\` counts this, so no pod may leave it out.`,
      ko: `\`${found[1]}\` 쿼터가 이를 집계하므로 모든 파드가 밝혀야 합니다.`,
    },
    ...(flags.length > 0 && {
      command: kubectlCommand({
        verb: 'set resources',
        operands: [target(workload)],
        flags: Object.fromEntries(flags),
        namespace: workload.namespace,
      }),
    }),
  };
}

function byAccount(message: string, { namespace }: Workload): Result | undefined {
  const account = /serviceaccount "([^"]+)" not found/.exec(message)?.[1];
  if (account === undefined || checkDns1123Subdomain(account).length > 0) return undefined;
  return {
    cause: 'account',
    sentence: {
      en: `It wants to run as ${account}, whom nobody knows`,
      ko: `${account} 서비스 어카운트가 없습니다`,
    },
    reasoning: {
      en: `There is no service account \`${account}\`.`,
      ko: `\`${account}\` 서비스 어카운트를 만들어야 합니다.`,
    },
    command: kubectlCommand({ verb: 'create serviceaccount', operands: [account], namespace }),
  };
}

const byRules = (message: string, { namespace }: Workload): Result => ({
  cause: 'admission',
  sentence: {
    en: "The cluster's rules forbid its pods",
    ko: '클러스터 규칙이 파드 생성을 막습니다',
  },
  reasoning: /violates PodSecurity/.test(message)
    ? {
        en: `\`${namespace}\` takes only pods with few rights. What these pods want too much is in the message.`,
        ko: `\`${namespace}\` 네임스페이스는 권한이 적은 파드만 받습니다. 지나친 권한은 아래 메시지에 있습니다.`,
      }
    : { en: 'Why, the server says below.', ko: '이유는 아래 서버 메시지에 있습니다.' },
});

/** Somebody has raised the quota since, and the next try, which may be a minute away, will work. */
function hasRoomAgain(message: string, namespace: string, cluster: ClusterState): boolean {
  const exceeded = parseExceededQuota(message);
  if (exceeded === undefined) return false;
  const { requested, used } = exceeded;
  const quota = cluster.get(`resourcequotas/${namespace}/${exceeded.quota}`) as (ResourceQuota & ApiObject) | undefined;
  return [...requested].every(([resource, amount]) => {
    const hard = lookup(quota?.spec?.hard ?? {}, resource);
    return hard !== undefined && compareQuantities(hard, addQuantities(used.get(resource) ?? '0', amount)) >= 0;
  });
}

/** Pods that should be there are not even made: a quota, a missing account or another rule forbids them. */
export const refusedPods: Cause = (workload, { cluster }) => {
  const there = workload.pods.filter(({ state }) => state !== 'stopping').length;
  if (there >= workload.wanted || workload.kind === 'Pod') return undefined;
  const refusal = refusalOf(workload, cluster);
  if (refusal === undefined || hasRoomAgain(refusal.message, workload.namespace, cluster)) return undefined;
  const { message, since } = refusal;
  const found = byQuota(message, workload) ?? byMissingAmounts(message, workload) ?? byAccount(message, workload);
  const { cause, sentence, reasoning, command } = found ?? byRules(message, workload);
  const quota = /quota: ([\w.-]+)/.exec(message)?.[1];
  return {
    key: `${cause}/${workload.id}`,
    workload: workload.id,
    evidence: [workload.id, ...(quota === undefined ? [] : [`resourcequotas/${workload.namespace}/${quota}`])],
    sentence,
    reasoning: joined(reasoning, {
      en: `${workload.ready} of ${workload.wanted} pods run.`,
      ko: `파드 ${workload.wanted}개 중 ${workload.ready}개가 실행 중입니다.`,
    }),
    ...(command !== undefined && { command }),
    message,
    since,
  };
};
