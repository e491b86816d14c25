import { selectorMatches } from '../../../api/selectors/label-selector.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { NetworkPolicy, NetworkPolicyPeer } from '../../../generated/types/networking-v1.ts';
import { blockedByPolicy } from '../causes/policies.ts';
import { configuredAddresses, isIp, serviceAt } from '../causes/destinations.ts';
import { causeText } from '../causes/failure.ts';
import { isLoopback } from '../causes/listeners.ts';
import type { Address } from '../causes/symptoms.ts';
import type { Text } from '../model/language.ts';
import { objectsOf, servicesFor, type ServiceView } from '../model/model.ts';
import {
  isolatingPolicies,
  policiesBlockingDns,
  policiesIn,
  policyIds,
  policyNames,
  policyResource,
  portOf,
  rulesForPort,
  selectsBuiltInProxy,
  type Port,
} from '../model/network-policy.ts';
import { relatedIn, type Related } from '../model/related.ts';
import type { Workload } from '../model/workloads.ts';
import { allowDnsCommand, describeCommand } from './commands.ts';
import { activePods } from './containers.ts';
import { mistypedSelector, objectProblem, type Mistake } from './object-problem.ts';
import { joined, summary, text, timeOf, type Context, type PodOfWorkload, type Problem } from './problem.ts';
import type { Neighbors } from './services.ts';

function policyFields(workload: Workload, policies: readonly NetworkPolicy[]) {
  const ids = policyIds(policies);
  return {
    workload: workload.id,
    evidence: [...ids, workload.id],
    nextStep: describeCommand(ids[0] ?? ''),
    message: '',
    since: timeOf(policies[0]?.metadata.creationTimestamp),
  };
}

const addressesOf = (pod: PodOfWorkload, related: Related): readonly Address[] =>
  (pod.pod.spec?.containers ?? []).flatMap((spec) => configuredAddresses({ spec, pod }, related));

function blockedDns(workload: Workload, { cluster, related }: Context): Problem | undefined {
  const [pod] = activePods(workload);
  const policies = pod === undefined ? [] : policiesBlockingDns(cluster, pod.pod);
  if (pod === undefined || policies.length === 0) return undefined;
  const names = policyNames(policies);
  const host = addressesOf(pod, related).find((one) => !isIp(one.host) && !isLoopback(one.host))?.host;
  // A pod that may connect to nothing, or only to IP ranges, needs no names.
  const isIsolated =
    host === undefined &&
    policies.every(({ spec }) =>
      (spec?.egress ?? []).every(({ to }) => to?.length && to.every(({ ipBlock }) => ipBlock)),
    );
  return {
    key: `policy-dns/${workload.id}`,
    ...policyFields(workload, policies),
    ...summary('NetworkPolicy', `${names} blocks DNS`, `${names} 정책이 DNS를 차단합니다`),
    severity: isIsolated ? 'note' : 'warning',
    reasoning: joined(
      text(
        'No egress rule allows UDP port 53 to cluster DNS, so the pods cannot resolve any name.',
        '클러스터 DNS의 UDP 53 포트를 허용하는 이그레스 규칙이 없어 파드가 이름을 조회할 수 없습니다.',
      ),
      host !== undefined && text(`Their spec refers to \`${host}\`.`, `파드의 스펙이 \`${host}\` 주소를 참조합니다.`),
    ),
    suggestion: isIsolated ? undefined : allowDnsCommand(policies[0]),
  };
}

/** Finds a Service in a pod's spec that a policy keeps it from reaching. */
function blockedClient(workload: Workload, context: Context): Problem | undefined {
  const { related } = context;
  const pod = activePods(workload).find(({ state }) => state === 'ready');
  for (const { host, port } of pod === undefined ? [] : addressesOf(pod, related)) {
    const service = serviceAt(host, workload.namespace, related);
    const servicePort = service?.spec?.ports?.find((one) => one.port === (port ?? one.port));
    const cause = pod && service && servicePort && blockedByPolicy(pod.pod, service, servicePort, context);
    if (cause?.evidence === undefined) continue;
    return {
      key: `policy-client/${workload.id}`,
      workload: workload.id,
      evidence: [...cause.evidence, workload.id],
      ...summary(
        'NetworkPolicy',
        `the pods cannot reach Service ${service?.metadata.name}, which their spec refers to`,
        `파드가 스펙에서 참조하는 ${service?.metadata.name} 서비스에 연결할 수 없습니다`,
      ),
      severity: 'warning',
      reasoning: causeText(cause.details),
      nextStep: describeCommand(cause.evidence[0] ?? ''),
      message: '',
      since: undefined,
    };
  }
  return undefined;
}

/** Explains why no client can reach a port of an isolated pod, if that is so. */
function closedPort(
  policies: readonly NetworkPolicy[],
  port: Port,
  { workloads }: Neighbors,
  context: Context,
): Text | undefined {
  const rules = policies.flatMap((policy) => rulesForPort(policy, 'Ingress', port));
  if (rules.length === 0)
    return text(
      `No ingress rule allows port \`${port.number}\`. Policies apply to the pod's port, not to the Service's.`,
      `\`${port.number}\` 포트를 허용하는 인그레스 규칙이 없습니다. 정책은 서비스가 아닌 파드의 포트에 적용됩니다.`,
    );
  const canMatch = (peer: NetworkPolicyPeer): boolean => {
    const { podSelector, namespaceSelector, ipBlock } = peer;
    if (ipBlock !== undefined || selectsBuiltInProxy(context.cluster, peer)) return true;
    if (namespaceSelector !== undefined)
      return (
        context.unlisted.has('namespaces') ||
        objectsOf(context.cluster, 'namespaces').some(([, { metadata }]) =>
          selectorMatches(namespaceSelector, metadata.labels),
        )
      );
    return workloads.some(({ labels, pods }) =>
      [labels, ...pods.map(({ pod }) => pod.metadata.labels)].some((one) => selectorMatches(podSelector, one)),
    );
  };
  if (rules.some((peers) => peers.length === 0 || peers.some(canMatch))) return undefined;
  return text(
    `The ingress rules for port \`${port.number}\` match no pod or namespace. Without a \`namespaceSelector\`, a \`podSelector\` covers only this namespace.`,
    `\`${port.number}\` 포트의 인그레스 규칙과 일치하는 파드나 네임스페이스가 없습니다. \`namespaceSelector\` 없는 \`podSelector\`는 이 네임스페이스에만 적용됩니다.`,
  );
}

const targetPorts = ({ service }: ServiceView, pod: Pod): readonly Port[] =>
  (service.spec?.ports ?? []).flatMap(
    ({ port, targetPort = port, protocol }) => portOf(pod, targetPort, protocol) ?? [],
  );

function blockedService(workload: Workload, neighbors: Neighbors, context: Context): Problem | undefined {
  const [pod] = activePods(workload);
  const policies = pod === undefined ? [] : isolatingPolicies(context.cluster, pod.pod, 'Ingress');
  if (pod === undefined || policies.length === 0) return undefined;
  for (const view of servicesFor(workload, neighbors.services)) {
    // Closing only some ports, such as a metrics port, is usually deliberate.
    const causes = targetPorts(view, pod.pod).map((port) => closedPort(policies, port, neighbors, context));
    const [reasoning] = causes;
    if (reasoning === undefined || causes.includes(undefined)) continue;
    const [names, { name }] = [policyNames(policies), view.service.metadata];
    return {
      key: `policy-ingress/${workload.id}`,
      ...policyFields(workload, policies),
      ...summary(
        'NetworkPolicy',
        `${names} blocks all traffic to Service ${name}`,
        `${names} 정책이 ${name} 서비스로 가는 모든 트래픽을 차단합니다`,
      ),
      // Its clients may not exist yet, or may use a port-forward.
      severity: 'warning',
      reasoning,
    };
  }
  return undefined;
}

/** Finds workloads that NetworkPolicies cut off from DNS, a Service or all clients, unless a `known` problem says so. */
export function policyProblems(
  context: Context,
  namespaces: ReadonlyMap<string, Neighbors>,
  known: readonly Problem[],
): readonly Problem[] {
  const explained = new Set(known.flatMap(({ evidence }) => evidence).filter((id) => id.startsWith(policyResource)));
  // These workloads are not failing, so nothing more is read for them.
  const related = relatedIn(context.cluster, context.unlisted, context.isPartial);
  return [...namespaces]
    .filter(([namespace]) => policiesIn(context.cluster, namespace).length > 0)
    .flatMap(([, neighbors]) =>
      neighbors.workloads.flatMap((workload) => [
        blockedDns(workload, { ...context, related }) ?? blockedClient(workload, { ...context, related }),
        blockedService(workload, neighbors, context),
      ]),
    )
    .filter((problem) => problem !== undefined)
    .filter(({ evidence }) => !evidence.some((id) => explained.has(id)));
}

function policyMistake({ metadata, spec }: NetworkPolicy, context: Context): Mistake | undefined {
  const { policyTypes = ['Ingress', 'Egress'], podSelector = {} } = spec ?? {};
  const ignored = (['Ingress', 'Egress'] as const).find(
    (type) => !policyTypes.includes(type) && (type === 'Ingress' ? spec?.ingress : spec?.egress)?.length,
  );
  return ignored === undefined
    ? mistypedSelector(podSelector, metadata.namespace, context)
    : {
        reason: 'NetworkPolicy',
        effect: text(
          `has ${ignored.toLowerCase()} rules without effect`,
          `${ignored.toLowerCase()} 규칙이 적용되지 않습니다`,
        ),
        details: text(`Add \`${ignored}\` to \`policyTypes\`.`, `\`policyTypes\`에 \`${ignored}\`를 추가하세요.`),
      };
}

/** Finds NetworkPolicies that do not apply as they seem meant to. */
export const ineffectivePolicies = (context: Context): readonly Problem[] =>
  objectsOf<NetworkPolicy>(context.cluster, policyResource).flatMap(([id, policy]) => {
    const mistake = policyMistake(policy, context);
    return mistake === undefined ? [] : objectProblem(id, policy, mistake);
  });
