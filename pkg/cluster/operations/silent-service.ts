/** Finds the reason why the URL of a Service would not respond. */
import { isIPv4 } from 'node:net';
import { advice, type Advice, coxswain } from '../../base/advice.ts';
import type { ApiClient } from '../../client/api-client.ts';
import { keyOf } from '../../client/resource.ts';
import { endpointSlices, networkPolicies, pods } from '../../client/resources.ts';
import type { Pod, Service, ServicePort } from '../../generated/types/core-v1.ts';
import type { EndpointSlice } from '../../generated/types/discovery-v1.ts';
import type { NetworkPolicy } from '../../generated/types/networking-v1.ts';
import { blockingPolicies, policyNames, policyResource, portOf } from '../../tools/diagnosis/model/network-policy.ts';
import { ClusterState } from '../../tools/history/cluster-state.ts';
import { ClusterError } from '../model/contracts/cluster-error.ts';
import { gatewayOf } from '../model/contracts/topology.ts';
import { portEndpoints } from '../network/forwarding/pod-targets.ts';

type Client = Pick<ApiClient, 'list'>;

export async function listSlices(client: Client, { metadata }: Service): Promise<readonly EndpointSlice[]> {
  const labelSelector = `kubernetes.io/service-name=${metadata.name}`;
  return (await client.list(endpointSlices, { namespace: metadata.namespace, labelSelector })).items;
}

/** Returns undefined if the port has a ready endpoint. Its URL responds as soon as it has one. */
export async function endpointWarning(
  client: Client,
  service: Service,
  port: ServicePort,
): Promise<Advice | undefined> {
  const slices = await listSlices(client, service);
  const selected = { servicePort: port.port, protocol: port.protocol === 'UDP' ? 'UDP' : 'TCP' } as const;
  if (portEndpoints(service, selected, slices).length > 0) return undefined;
  const populated = slices.filter(({ endpoints }) => (endpoints ?? []).length > 0);
  const hasPort = populated.some(({ ports }) => ports?.some(({ name = '' }) => name === (port.name ?? '')));
  let cause = 'is ready';
  if (populated.length === 0) cause = 'exists';
  else if (!hasPort) cause = `has the port ${port.targetPort ?? port.port}`;
  return advice`the URL does not respond yet, because no endpoint of ${keyOf(service)} ${cause}; see ${coxswain('diagnose')}`;
}

/** The port forwarder connects from the nodes' gateway. */
function policiesAgainstHost(
  state: ClusterState,
  service: Service,
  port: ServicePort,
  pod: Pod,
): readonly NetworkPolicy[] {
  const target = portOf(pod, port.targetPort ?? port.port, port.protocol);
  const nodeAddress = pod.status?.hostIP ?? '';
  const isAddressKnown = isIPv4(nodeAddress) && service.spec.ipFamilies?.[0] !== 'IPv6';
  const peer = { namespace: '', labels: {}, ip: isAddressKnown ? gatewayOf(nodeAddress) : undefined };
  return target === undefined ? [] : blockingPolicies(state, pod, 'Ingress', peer, target);
}

/** Throws if NetworkPolicies keep the port forwarder from all pods of a Service. A client would only time out. */
export async function requireAdmittedHost(client: Client, service: Service, port: ServicePort): Promise<void> {
  const { namespace } = service.metadata;
  const labels = Object.entries(service.spec.selector ?? {}).map(([key, value]) => `${key}=${value}`);
  const policies = labels.length === 0 ? [] : (await client.list(networkPolicies, { namespace })).items;
  if (policies.length === 0) return;
  const state = new ClusterState(policies.map((policy) => [`${policyResource}/${keyOf(policy)}`, policy]));
  const selectedPods = (await client.list(pods, { namespace, labelSelector: labels.join() })).items;
  const verdicts = selectedPods.map((pod) => policiesAgainstHost(state, service, port, pod));
  const [blocking] = verdicts;
  if (blocking === undefined || verdicts.some(({ length }) => length === 0)) return;
  throw new ClusterError(
    'command-failed',
    `the NetworkPolicy ${policyNames(blocking)} admits no client outside the cluster to port ${port.port} of ${keyOf(service)}`,
    'allow the port in an ingress rule without "from", or use "kubectl port-forward"',
  );
}
