import { selectorMatches } from '../../api/selectors/label-selector.ts';
import type { Pod } from '../../generated/types/core-v1.ts';
import type { NetworkPolicy, NetworkPolicyPeer } from '../../generated/types/networking-v1.ts';
import type { Text } from '../model/language.ts';
import { objectsOf, servicesFor, type ServiceView } from '../model/model.ts';
import {
  isolatingPolicies,
  policiesBlockingDns,
  policiesIn,
  policyNames,
  policyResource,
  portOf,
  rulesForPort,
  type Port,
} from '../model/network-policy.ts';
import type { Workload } from '../model/workloads.ts';
import { describeCommand } from './commands.ts';
import { activePods } from './containers.ts';
import { kubectlCommand } from './kubectl-command.ts';
import { summary, text, timeOf, type Context, type Problem } from './problem.ts';
import type { Neighbors } from './services.ts';

function policyFields(workload: Workload, policies: readonly NetworkPolicy[]) {
  const ids = policies.map(({ metadata }) => `${policyResource}/${workload.namespace}/${metadata.name}`);
  return {
    workload: workload.id,
    evidence: [...ids, workload.id],
    nextStep: describeCommand(ids[0] ?? ''),
    message: '',
    since: timeOf(policies[0]?.metadata.creationTimestamp),
  };
}

const dnsRule = { ports: ['UDP', 'TCP'].map((protocol) => ({ port: 53, protocol })) };

function blockedDns(workload: Workload, { cluster }: Context): Problem | undefined {
  const [pod] = activePods(workload);
  const policies = pod === undefined ? [] : policiesBlockingDns(cluster, pod.pod);
  const [policy] = policies;
  if (policy === undefined) return undefined;
  const names = policyNames(policies);
  const operation = policy.spec?.egress
    ? { path: '/spec/egress/-', value: dnsRule }
    : { path: '/spec/egress', value: [dnsRule] };
  return {
    key: `policy-dns/${workload.id}`,
    ...policyFields(workload, policies),
    ...summary('NetworkPolicy', `${names} blocks DNS`, `${names} 정책이 DNS를 차단합니다`),
    reasoning: text(
      'No egress rule allows UDP port 53 to cluster DNS, so the pods cannot resolve any name.',
      '클러스터 DNS의 UDP 53 포트를 허용하는 이그레스 규칙이 없어 파드가 이름을 조회할 수 없습니다.',
    ),
    suggestion: kubectlCommand({
      verb: 'patch networkpolicy',
      operands: [policy.metadata.name ?? ''],
      flags: { type: 'json', patch: JSON.stringify([{ op: 'add', ...operation }]) },
      namespace: workload.namespace,
    }),
  };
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
  const canMatch = ({ podSelector, namespaceSelector, ipBlock }: NetworkPolicyPeer): boolean => {
    if (ipBlock !== undefined) return true;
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
      reasoning,
    };
  }
  return undefined;
}

/** Finds workloads that NetworkPolicies cut off from DNS or from all clients. */
export function policyProblems(context: Context, namespaces: ReadonlyMap<string, Neighbors>): readonly Problem[] {
  return [...namespaces]
    .filter(([namespace]) => policiesIn(context.cluster, namespace).length > 0)
    .flatMap(([, neighbors]) =>
      neighbors.workloads.flatMap((workload) =>
        [blockedDns(workload, context) ?? [], blockedService(workload, neighbors, context) ?? []].flat(),
      ),
    );
}
