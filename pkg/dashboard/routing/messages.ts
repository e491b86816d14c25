import type { ServicePortModel } from '../../proxy/service-model.ts';
import type { Text } from '../model/language.ts';
import type { EntryPoint } from './entry-points.ts';
import type { ProxyMode } from './proxy-mode.ts';

export const knownName = (name: string): Text => ({
  en: `The cluster's DNS knows the address of \`${name}\`.`,
  ko: `클러스터 DNS가 \`${name}\`의 주소를 압니다.`,
});

export const otherName = (name: string, target: string): Text => ({
  en: `\`${name}\` is only another name for \`${target}\`.`,
  ko: `이 이름은 \`${target}\`의 다른 이름일 뿐입니다.`,
});

export const addressElsewhere: Text = {
  en: 'Its address is known outside of the cluster. No rule here has a part in it.',
  ko: '주소는 클러스터 밖에서 압니다. 여기의 규칙은 관여하지 않습니다.',
};

export const nothingToChoose: Text = {
  en: 'Nothing is chosen: the request leaves the cluster.',
  ko: '고를 것이 없습니다. 요청은 클러스터를 떠납니다.',
};

export const namesOfPods = (name: string): Text => ({
  en: `\`${name}\` has no address of its own (headless): the DNS answers with those of its pods.`,
  ko: `\`${name}\`에는 고유한 주소가 없습니다(헤드리스). DNS가 파드들의 주소로 답합니다.`,
});

export const nameNotFound: Text = {
  en: 'The name leads to the addresses of ready pods. There is none, so the name is not found.',
  ko: '이름은 준비된 파드의 주소로 이어집니다. 준비된 파드가 없어 이름을 찾을 수 없습니다.',
};

export const noRules: Text = {
  en: 'The request goes straight to the address of a pod. No rule has a part in it.',
  ko: '요청은 파드의 주소로 곧장 갑니다. 규칙은 관여하지 않습니다.',
};

export const nothingSent: Text = {
  en: 'Without an address nothing is sent.',
  ko: '주소가 없으면 아무것도 보내지 않습니다.',
};

export const firstAddress: Text = {
  en: 'The DNS shuffles its answer, and most programs take the first address.',
  ko: 'DNS는 답의 순서를 섞고, 대부분의 프로그램은 첫 주소를 씁니다.',
};

export const nobodyReady: Text = { en: 'No pod is ready.', ko: '준비된 파드가 없습니다.' };

export const otherProxy = (address: string): Text => ({
  en: `A label of this Service says that another program than kube-proxy leads \`${address}\` to pods.`,
  ko: `이 서비스의 레이블에 따르면 kube-proxy가 아닌 다른 프로그램이 \`${address}\` 주소를 파드로 연결합니다.`,
});

export const notTold: Text = { en: 'That program does not tell how.', ko: '그 프로그램은 방법을 알려 주지 않습니다.' };

export function outsideName(entryPoint: EntryPoint): Text {
  return entryPoint.kind === 'node-port'
    ? {
        en: 'From outside one takes the address of any machine. The DNS of the cluster is not asked.',
        ko: '밖에서는 아무 노드의 주소나 씁니다. 클러스터 DNS에는 묻지 않습니다.',
      }
    : {
        en: 'From outside one takes this address, or a name that somebody has given it elsewhere.',
        ko: '밖에서는 이 주소나, 누군가 다른 곳에서 붙인 이름을 씁니다.',
      };
}

export function caught(entryPoint: EntryPoint, { clusterIp, sourceRanges }: ServicePortModel): Text {
  if (entryPoint.kind === 'name')
    return {
      en: `No machine has \`${clusterIp}\`. A rule in the kernel of every machine catches it.`,
      ko: `\`${clusterIp}\` 주소를 가진 노드는 없습니다. 모든 노드의 커널에 있는 규칙이 붙잡습니다.`,
    };
  if (entryPoint.kind === 'node-port')
    return {
      en: `No program listens at port \`${entryPoint.port}\`. A rule in the kernel of every machine catches it.`,
      ko: `\`${entryPoint.port}\` 포트에서 듣는 프로그램은 없습니다. 모든 노드의 커널에 있는 규칙이 붙잡습니다.`,
    };
  const ranges = sourceRanges.join(', ');
  const only: Text =
    ranges === '' ? { en: '', ko: '' } : { en: ` Only \`${ranges}\` may come in.`, ko: ` \`${ranges}\`만 들어옵니다.` };
  return {
    en: `\`${entryPoint.address}\` leads to the machines, and a rule in the kernel of each catches it.${only.en}`,
    ko: `\`${entryPoint.address}\` 주소는 노드들로 이어지고, 각 노드의 커널에 있는 규칙이 붙잡습니다.${only.ko}`,
  };
}

export const refused: Text = {
  en: 'No pod is ready: this rule refuses the request at once.',
  ko: '준비된 파드가 없어 이 규칙이 요청을 바로 거부합니다.',
};

export const dropped = (node: string): Text => ({
  en: `This Service leads only to pods of the same machine, and \`${node}\` has no ready one: the request is dropped.`,
  ko: `이 서비스는 같은 노드의 파드로만 연결하는데 \`${node}\`에는 준비된 파드가 없어 요청이 버려집니다.`,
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

/** `count` pods may get the request, of `ready` ones in the cluster. */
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
          en: 'There is one pod to choose: every request goes to it.',
          ko: '고를 파드가 하나라 모든 요청이 그리로 갑니다.',
        }
      : {
          en: `Each rule is tried in turn. In the end every pod has \`1 in ${count}\`.`,
          ko: `규칙을 차례로 시도합니다. 결국 파드마다 \`${count}분의 1\`입니다.`,
        };
  const isLocal = entryPoint.kind === 'name' ? port.internalLocal : port.externalLocal;
  const extra: Text[] = [];
  if (ready === 0)
    extra.push({
      en: 'None is ready, but those that stop still answer.',
      ko: '준비된 파드는 없지만 종료 중인 파드가 아직 답합니다.',
    });
  else if (isLocal) extra.push({ en: `Only pods on \`${node}\` are asked.`, ko: `\`${node}\`의 파드에만 묻습니다.` });
  else if (count < ready)
    extra.push({
      en: `Of ${ready} ready pods, those near \`${node}\` are asked.`,
      ko: `준비된 파드 ${ready}개 중 \`${node}\`에 가까운 것에만 묻습니다.`,
    });
  if (port.affinitySeconds > 0) {
    const span = spanOf(port.affinitySeconds);
    extra.push({
      en: `A client that came in the last ${span.en} gets its pod again.`,
      ko: `지난 ${span.ko} 안에 왔던 클라이언트는 같은 파드로 갑니다.`,
    });
  }
  return join(chance, ...extra);
}

export const reachesNobody: Text = {
  en: 'The request reaches no pod of this cluster.',
  ko: '요청은 이 클러스터의 어느 파드에도 닿지 않습니다.',
};

/** Where the packet goes once its destination is rewritten. */
export function leaves(rewritten: boolean, from: string, to: string): Text {
  const where: Text =
    to === ''
      ? {
          en: 'the packet leaves for an address that is no pod of this cluster',
          ko: '패킷은 이 클러스터의 파드가 아닌 주소로 갑니다',
        }
      : to === from
        ? { en: `the packet stays on \`${to}\``, ko: `패킷은 \`${to}\` 안에 머뭅니다` }
        : { en: `the packet leaves for \`${to}\``, ko: `패킷은 \`${to}\` 노드로 갑니다` };
  return rewritten
    ? { en: `The destination is rewritten, and ${where.en}.`, ko: `목적지가 바뀌고, ${where.ko}.` }
    : { en: `${where.en.charAt(0).toUpperCase()}${where.en.slice(1)}.`, ko: `${where.ko}.` };
}

/** Whether the rules that are shown are those of this cluster. */
export function modeText(mode: ProxyMode): Text | undefined {
  if (mode === 'iptables') return undefined;
  if (mode === 'unknown')
    return {
      en: 'The rules are those that kube-proxy writes with iptables. In which mode it runs here is not told.',
      ko: '규칙은 kube-proxy가 iptables로 쓰는 그대로입니다. 여기서 어떤 모드로 실행되는지는 알 수 없습니다.',
    };
  const how: Text =
    mode === 'ipvs'
      ? { en: 'in that mode pods take turns', ko: '그 모드에서는 파드가 차례로 받습니다' }
      : { en: 'that mode chooses at random, too', ko: '그 모드도 무작위로 고릅니다' };
  return {
    en: `kube-proxy runs in the mode \`${mode}\` here. The rules are those that it would write with iptables; ${how.en}.`,
    ko: `여기서 kube-proxy는 \`${mode}\` 모드로 실행됩니다. 보이는 규칙은 iptables 모드라면 쓸 것이며, ${how.ko}.`,
  };
}
