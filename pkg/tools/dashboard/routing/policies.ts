import type { Text } from '../../diagnosis/model/language.ts';
import {
  blockingPolicies,
  isolatingPolicies,
  peerOf,
  policiesBlockingDns,
  policyNames,
  portOf,
  type Peer,
} from '../../diagnosis/model/network-policy.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import type { ClusterState } from '../../history/cluster-state.ts';

/** A request after load balancing, which is when NetworkPolicies apply. */
export interface RoutedRequest {
  /** Undefined for a client outside the cluster. */
  readonly client: Pod | undefined;
  /** Undefined if the endpoint is not a pod. */
  readonly server: Pod | undefined;
  /** Undefined if the Service has no endpoint. */
  readonly endpoint: { readonly address: string; readonly port: number } | undefined;
  readonly protocol: string;
}

export interface PolicyVerdict {
  /** The stage at which the request stops. Undefined if it is allowed. */
  readonly blockedAt: 'dns' | 'pod' | undefined;
  readonly text: Text;
}

/** The source IP of an external request depends on SNAT, so it is unknown. */
const externalPeer: Peer = { namespace: '', labels: {} };

const blocked = (blockedAt: 'dns' | 'pod', en: string, ko: string): PolicyVerdict => ({ blockedAt, text: { en, ko } });

/** Evaluates the NetworkPolicies of both ends of a request. Returns undefined if none applies. */
export function policyVerdict(
  cluster: ClusterState,
  { client, server, endpoint, protocol }: RoutedRequest,
): PolicyVerdict | undefined {
  const dns = policyNames(client === undefined ? [] : policiesBlockingDns(cluster, client));
  if (dns !== '')
    return blocked(
      'dns',
      `Blocked: NetworkPolicy \`${dns}\` does not allow the client to reach cluster DNS.`,
      `차단됨: \`${dns}\` 네트워크폴리시가 클라이언트의 클러스터 DNS 접근을 허용하지 않습니다.`,
    );
  // A pod cannot block its own traffic.
  if (endpoint === undefined || (client !== undefined && client === server)) return undefined;
  const port = (server && portOf(server, endpoint.port, protocol)) ?? { number: endpoint.port, protocol };
  const destination = server === undefined ? { ...externalPeer, ip: endpoint.address } : peerOf(server);
  const egress = policyNames(
    client === undefined ? [] : blockingPolicies(cluster, client, 'Egress', destination, port),
  );
  if (egress !== '')
    return blocked(
      'pod',
      `Blocked: NetworkPolicy \`${egress}\` does not allow egress from the client to port \`${port.number}\` of this endpoint.`,
      `차단됨: \`${egress}\` 네트워크폴리시가 이 엔드포인트의 \`${port.number}\` 포트로 가는 이그레스를 허용하지 않습니다.`,
    );
  const source = client === undefined ? externalPeer : peerOf(client);
  const ingress = policyNames(server === undefined ? [] : blockingPolicies(cluster, server, 'Ingress', source, port));
  if (ingress !== '')
    return blocked(
      'pod',
      `Blocked: NetworkPolicy \`${ingress}\` does not allow ingress from this client to port \`${port.number}\`.`,
      `차단됨: \`${ingress}\` 네트워크폴리시가 이 클라이언트에서 \`${port.number}\` 포트로 오는 인그레스를 허용하지 않습니다.`,
    );
  const applied = new Set([
    ...(client === undefined ? [] : isolatingPolicies(cluster, client, 'Egress')),
    ...(server === undefined ? [] : isolatingPolicies(cluster, server, 'Ingress')),
  ]);
  if (applied.size === 0) return undefined;
  const names = policyNames([...applied]);
  return {
    blockedAt: undefined,
    text: {
      en: `NetworkPolicy \`${names}\` allows this request, as far as the client's IP and namespace labels are known.`,
      ko: `클라이언트의 IP와 네임스페이스 레이블을 아는 한, \`${names}\` 네트워크폴리시가 이 요청을 허용합니다.`,
    },
  };
}
