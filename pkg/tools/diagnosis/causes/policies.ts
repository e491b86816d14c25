import { selectorMatches } from '../../../api/selectors/label-selector.ts';
import type { Pod, ServicePort } from '../../../generated/types/core-v1.ts';
import type { LabelSelector } from '../../../generated/types/meta-v1.ts';
import type { NetworkPolicy } from '../../../generated/types/networking-v1.ts';
import {
  blockingPolicies,
  peerOf,
  policyIds,
  policyNames,
  portOf,
  rulesForPort,
  type Direction,
  type Port,
} from '../model/network-policy.ts';
import { codeList, type Context } from '../rules/problem.ts';
import { podsOfService, withPoliciesOf, type StoredService } from './destinations.ts';
import type { Cause } from './failure.ts';

const lacking = ({ matchLabels = {} }: LabelSelector, labels: Readonly<Record<string, string>> = {}): string =>
  codeList(
    Object.entries(matchLabels)
      .filter(([key, value]) => labels[key] !== value)
      .map((pair) => pair.join('=')),
  );

/** Says why the rule that comes closest does not allow a connection to or from a peer. */
function closestRule(
  policies: readonly NetworkPolicy[],
  direction: Direction,
  { metadata }: Pod,
  [port, servicePort]: readonly [Port, number],
  { cluster }: Context,
): string {
  const rulesFor = (one: Port) => policies.flatMap((policy) => rulesForPort(policy, direction, one));
  const rules = rulesFor(port);
  if (rules.length === 0 && rulesFor({ ...port, number: servicePort }).length > 0)
    return ` It allows the Service's port \`${servicePort}\`, but policies apply to the pod's port.`;
  const isLocal = policies[0]?.metadata.namespace === metadata.namespace;
  const namespaceLabels = cluster.get(`namespaces//${metadata.namespace}`)?.metadata.labels;
  const remarks = rules.flat().map(({ podSelector = {}, namespaceSelector, ipBlock }) => {
    if (ipBlock !== undefined) return '';
    const isInScope = namespaceSelector === undefined ? isLocal : selectorMatches(namespaceSelector, namespaceLabels);
    const label = isInScope ? lacking(podSelector, metadata.labels) : lacking(namespaceSelector ?? {}, namespaceLabels);
    if (isInScope) return label && ` Pod \`${metadata.name}\` lacks the label ${label}.`;
    if (!selectorMatches(podSelector, metadata.labels)) return '';
    if (namespaceSelector === undefined)
      return " A `podSelector` without a `namespaceSelector` covers only the policy's namespace.";
    return label && ` Namespace \`${metadata.namespace}\` lacks the label ${label}.`;
  });
  return remarks.find(Boolean) ?? '';
}

/** Names the NetworkPolicies that block a client from every pod behind a port of a Service. */
export function blockedByPolicy(
  client: Pod,
  service: StoredService,
  servicePort: ServicePort,
  context: Context,
): Cause | undefined {
  const { name, namespace = '' } = service.metadata;
  const cluster = withPoliciesOf(namespace, context);
  const verdicts = (podsOfService(service, context.related) ?? []).map((server) => {
    const port = portOf(server, servicePort.targetPort ?? servicePort.port, servicePort.protocol);
    if (port === undefined || server.metadata.uid === client.metadata.uid || client.spec?.hostNetwork) return undefined;
    const egress = blockingPolicies(cluster, client, 'Egress', peerOf(server), port);
    const policies = egress.length > 0 ? egress : blockingPolicies(cluster, server, 'Ingress', peerOf(client), port);
    return policies.length === 0 ? undefined : { policies, port, server, isEgress: egress.length > 0 };
  });
  const [verdict] = verdicts;
  if (verdict === undefined || verdicts.includes(undefined)) return undefined;
  const { policies, port, server, isEgress } = verdict;
  const remark = closestRule(
    policies,
    isEgress ? 'Egress' : 'Ingress',
    isEgress ? server : client,
    [port, servicePort.port],
    context,
  );
  const labels = Object.entries(client.metadata.labels ?? {}).filter(([key]) => !key.endsWith('-hash'));
  const peer = `this pod (namespace \`${client.metadata.namespace}\`, labels ${codeList(labels.slice(0, 5).map((pair) => pair.join('='))) || 'none'})`;
  return {
    details: isEgress
      ? `NetworkPolicy ${policyNames(policies)} has no egress rule for port \`${port.number}\` of the pods of Service \`${name}\`.${remark}`
      : `NetworkPolicy ${policyNames(policies)} in namespace \`${namespace}\` has no ingress rule that lets ${peer} reach port \`${port.number}\` of the pods of Service \`${name}\`.${remark}`,
    evidence: policyIds(policies),
  };
}
