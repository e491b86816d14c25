import type { ServicePortModel } from '../../../proxy/service-model.ts';
import type { Text } from '../../diagnosis/model/language.ts';
import type { EntryPoint } from './entry-points.ts';
import type { ProxyMode } from './proxy-mode.ts';

export const resolvesToClusterIp = (name: string): Text => ({
  en: `Cluster DNS resolves \`${name}\` to its ClusterIP.`,
  ko: `클러스터 DNS가 \`${name}\` 이름을 ClusterIP로 변환합니다.`,
});

export const externalName = (name: string, target: string): Text => ({
  en: `\`${name}\` is an ExternalName Service: a CNAME for \`${target}\`.`,
  ko: `ExternalName 서비스이며 \`${target}\`의 CNAME입니다.`,
});

export const externalAddress: Text = {
  en: 'An external DNS server resolves the address. kube-proxy is not involved.',
  ko: '외부 DNS 서버가 주소를 변환합니다. kube-proxy는 관여하지 않습니다.',
};

export const noBalancing: Text = {
  en: 'There is no load balancing: the request leaves the cluster.',
  ko: '로드 밸런싱이 없습니다. 요청은 클러스터를 떠납니다.',
};

export const headless = (name: string): Text => ({
  en: `\`${name}\` is a headless Service: DNS returns the IPs of its pods.`,
  ko: `\`${name}\` 서비스는 헤드리스입니다. DNS가 파드 IP를 반환합니다.`,
});

export const nameNotFound: Text = {
  en: 'A headless Service resolves to its ready pods. None is ready, so DNS returns NXDOMAIN.',
  ko: '헤드리스 서비스에 준비된 파드가 없어 DNS가 NXDOMAIN을 반환합니다.',
};

export const noRules: Text = {
  en: 'The client connects directly to a pod IP. kube-proxy is not involved.',
  ko: '클라이언트가 파드 IP에 직접 연결합니다. kube-proxy는 관여하지 않습니다.',
};

export const nothingSent: Text = {
  en: 'The client has no address to connect to.',
  ko: '주소가 없으면 아무것도 보내지 않습니다.',
};

export const firstAddress: Text = {
  en: 'DNS shuffles the records, and most clients use the first one.',
  ko: 'DNS는 답의 순서를 섞고, 대부분의 클라이언트는 첫 주소를 씁니다.',
};

export const noEndpoints: Text = { en: 'There are no ready endpoints.', ko: '준비된 엔드포인트가 없습니다.' };

export const otherProxy = (address: string): Text => ({
  en: `The Service has the service-proxy-name label, so a proxy other than kube-proxy routes \`${address}\`.`,
  ko: `이 서비스의 레이블에 따르면 kube-proxy가 아닌 다른 프록시가 \`${address}\` 주소를 파드로 연결합니다.`,
});

export const unknownProxyRules: Text = {
  en: "The dashboard cannot see that proxy's rules.",
  ko: '대시보드는 그 프록시의 규칙을 볼 수 없습니다.',
};

export function outsideName(entryPoint: EntryPoint): Text {
  return entryPoint.kind === 'node-port'
    ? {
        en: 'External clients connect to the IP of any node. Cluster DNS is not used.',
        ko: '외부 클라이언트는 임의의 노드 IP로 연결합니다. 클러스터 DNS는 쓰지 않습니다.',
      }
    : {
        en: 'External clients connect to this IP, or to an external DNS name for it.',
        ko: '외부 클라이언트는 이 IP나 외부 DNS 이름으로 연결합니다.',
      };
}

export function matchedByRule(entryPoint: EntryPoint, { clusterIp, sourceRanges }: ServicePortModel): Text {
  if (entryPoint.kind === 'name')
    return {
      en: `The ClusterIP \`${clusterIp}\` is virtual. An iptables rule on every node matches it.`,
      ko: `ClusterIP \`${clusterIp}\` 주소는 가상입니다. 모든 노드의 iptables 규칙이 처리합니다.`,
    };
  if (entryPoint.kind === 'node-port')
    return {
      en: `No process listens on node port \`${entryPoint.port}\`. An iptables rule on every node matches it.`,
      ko: `\`${entryPoint.port}\` 노드 포트에서 수신하는 프로세스는 없습니다. 모든 노드의 iptables 규칙이 처리합니다.`,
    };
  const ranges = sourceRanges.join(', ');
  const only: Text =
    ranges === ''
      ? { en: '', ko: '' }
      : { en: ` loadBalancerSourceRanges allows only \`${ranges}\`.`, ko: ` \`${ranges}\`만 들어옵니다.` };
  return {
    en: `\`${entryPoint.address}\` is routed to the nodes, where an iptables rule matches it.${only.en}`,
    ko: `\`${entryPoint.address}\` 주소는 노드들로 이어지고, 각 노드의 iptables 규칙이 처리합니다.${only.ko}`,
  };
}

export const refused: Text = {
  en: 'There are no ready endpoints, so this rule rejects the connection.',
  ko: '준비된 엔드포인트가 없어 이 규칙이 요청을 바로 거부합니다.',
};

export const dropped = (node: string): Text => ({
  en: `The traffic policy is Local and \`${node}\` has no ready endpoint, so the request is dropped.`,
  ko: `트래픽 정책이 Local인데 \`${node}\`에는 준비된 파드가 없어 요청이 버려집니다.`,
});

function spanOf(seconds: number): Text {
  if (seconds % 3600 === 0) return { en: `${seconds / 3600} h`, ko: `${seconds / 3600}시간` };
  if (seconds % 60 === 0) return { en: `${seconds / 60} min`, ko: `${seconds / 60}분` };
  return { en: `${seconds} s`, ko: `${seconds}초` };
}

const join = (...texts: readonly Text[]): Text => ({
  en: texts.map(({ en }) => en).join(' '),
  ko: texts.map(({ ko }) => ko).join(' '),
});

/** Explains the load balancing. `count` endpoints are eligible, out of `ready` ready ones in the cluster. */
export function chosen(
  count: number,
  ready: number,
  port: ServicePortModel,
  entryPoint: EntryPoint,
  node: string,
): Text {
  const chance: Text =
    count === 1
      ? {
          en: 'There is one endpoint, which receives every request.',
          ko: '엔드포인트가 하나라 모든 요청이 그리로 갑니다.',
        }
      : {
          en: `The rules are evaluated in order. Each endpoint has a \`1 in ${count}\` chance.`,
          ko: `규칙을 차례로 시도합니다. 결국 파드마다 \`${count}분의 1\`입니다.`,
        };
  const isLocal = entryPoint.kind === 'name' ? port.internalLocal : port.externalLocal;
  const extra: Text[] = [];
  if (ready === 0)
    extra.push({
      en: 'No endpoint is ready, so terminating pods that are still serving are used.',
      ko: '준비된 파드는 없지만 종료 중인 파드가 아직 답합니다.',
    });
  else if (isLocal)
    extra.push({
      en: `The traffic policy is Local: only pods on \`${node}\` are used.`,
      ko: `\`${node}\`의 파드만 사용합니다.`,
    });
  else if (count < ready)
    extra.push({
      en: `Of ${ready} ready pods, topology-aware routing uses those near \`${node}\`.`,
      ko: `준비된 파드 ${ready}개 중 \`${node}\`에 가까운 것만 사용합니다.`,
    });
  if (port.affinitySeconds > 0) {
    const span = spanOf(port.affinitySeconds);
    extra.push({
      en: `Session affinity: a client seen in the last ${span.en} goes to the same pod.`,
      ko: `지난 ${span.ko} 안에 왔던 클라이언트는 같은 파드로 갑니다.`,
    });
  }
  return join(chance, ...extra);
}

export const noDestination: Text = {
  en: 'The request does not reach a pod in this cluster.',
  ko: '요청은 이 클러스터의 어느 파드에도 닿지 않습니다.',
};

/** Explains where the packet goes after DNAT. */
export function leaves(rewritten: boolean, from: string, to: string): Text {
  const where: Text =
    to === ''
      ? {
          en: 'the packet goes to an address that is not a pod in this cluster',
          ko: '패킷은 이 클러스터의 파드가 아닌 주소로 갑니다',
        }
      : to === from
        ? { en: `the packet stays on \`${to}\``, ko: `패킷은 \`${to}\` 안에 머뭅니다` }
        : { en: `the packet goes to \`${to}\``, ko: `패킷은 \`${to}\` 노드로 갑니다` };
  return rewritten
    ? { en: `DNAT rewrites the destination, and ${where.en}.`, ko: `DNAT가 목적지를 바꾸고, ${where.ko}.` }
    : { en: `${where.en.charAt(0).toUpperCase()}${where.en.slice(1)}.`, ko: `${where.ko}.` };
}

/** Returns a note if kube-proxy may not be using the iptables rules that are shown. */
export function modeText(mode: ProxyMode): Text | undefined {
  if (mode === 'iptables') return undefined;
  if (mode === 'unknown')
    return {
      en: "These are the rules of kube-proxy's iptables mode. The mode of this cluster is unknown.",
      ko: '규칙은 kube-proxy가 iptables로 쓰는 그대로입니다. 여기서 어떤 모드로 실행되는지는 알 수 없습니다.',
    };
  const how: Text =
    mode === 'ipvs'
      ? { en: 'that mode uses round robin', ko: '그 모드에서는 파드가 차례로 받습니다' }
      : { en: 'that mode also picks an endpoint at random', ko: '그 모드도 무작위로 고릅니다' };
  return {
    en: `kube-proxy runs in \`${mode}\` mode here. The rules shown are those of iptables mode; ${how.en}.`,
    ko: `여기서 kube-proxy는 \`${mode}\` 모드로 실행됩니다. 보이는 규칙은 iptables 모드라면 쓸 것이며, ${how.ko}.`,
  };
}
