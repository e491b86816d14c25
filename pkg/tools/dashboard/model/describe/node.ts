import type { Node, NodeCondition, Taint } from '../../../../generated/types/core-v1.ts';
import { asFailure, routine, sameJson, objectsIn, type Describer, type Description } from './description.ts';

/** Taints that mirror node conditions. The condition change is reported instead. */
const ofConditions = /^node\.kubernetes\.io\//;

const taintText = ({ key, value, effect }: Taint): string => `${key}${value ? `=${value}` : ''}:${effect}`;

const pressureConditions = ['MemoryPressure', 'DiskPressure', 'PIDPressure'];

function describeTaints(name: string, before: Node, after: Node): Description | undefined {
  const [was, is] = [before, after].map(({ spec }) =>
    (spec?.taints ?? []).filter(({ key }) => !ofConditions.test(key)),
  );
  const missing = (from: readonly Taint[] = [], others: readonly Taint[] = []): Taint | undefined =>
    from.find((taint) => !others.some((other) => taintText(other) === taintText(taint)));
  const [added, removed] = [missing(is, was), missing(was, is)];
  if (added !== undefined)
    return {
      en: `tainted \`${name}\` with \`${taintText(added)}\``,
      ko: `\`${name}\` 노드에 \`${taintText(added)}\` 테인트 추가`,
    };
  if (removed !== undefined)
    return {
      en: `removed taint \`${taintText(removed)}\` from \`${name}\``,
      ko: `\`${name}\` 노드의 \`${taintText(removed)}\` 테인트 제거`,
    };
  return undefined;
}

function describeConditions(name: string, before: Node, after: Node): Description | undefined {
  const conditionOf = (node: Node, type: string): NodeCondition | undefined =>
    node.status?.conditions?.find((condition) => condition.type === type);
  const [was, is] = [before, after].map((node) => conditionOf(node, 'Ready')?.status);
  if (was !== is && is === 'True') return { en: `reported node \`${name}\` Ready`, ko: `\`${name}\` 노드 준비됨` };
  if (was !== is && is === 'Unknown')
    return asFailure({
      en: `marked node \`${name}\` unreachable`,
      ko: `\`${name}\` 노드에 연결할 수 없음(unreachable)`,
    });
  if (was !== is && is === 'False')
    return asFailure({ en: `reported node \`${name}\` NotReady`, ko: `\`${name}\` 노드 준비되지 않음` });
  for (const type of pressureConditions) {
    const [had, has] = [before, after].map((node) => conditionOf(node, type)?.status === 'True');
    if (had !== has)
      return has
        ? asFailure({ en: `reported ${type} on \`${name}\``, ko: `\`${name}\` 노드의 ${type} 발생` })
        : { en: `cleared ${type} on \`${name}\``, ko: `\`${name}\` 노드의 ${type} 해소` };
  }
  return undefined;
}

export const describeNode: Describer = (change) => {
  const { before, after, now } = objectsIn<Node>(change);
  const name = now.metadata.name ?? '';
  if (before === undefined) return { en: `registered node \`${name}\``, ko: `\`${name}\` 노드 등록` };
  if (after === undefined) return { en: `deleted node \`${name}\``, ko: `\`${name}\` 노드 삭제` };
  if ((before.spec?.unschedulable ?? false) !== (after.spec?.unschedulable ?? false))
    return after.spec?.unschedulable === true
      ? { en: `cordoned \`${name}\``, ko: `\`${name}\` 노드 스케줄링 중지(cordon)` }
      : { en: `uncordoned \`${name}\``, ko: `\`${name}\` 노드 스케줄링 재개(uncordon)` };
  const described = describeTaints(name, before, after) ?? describeConditions(name, before, after);
  if (described !== undefined) return described;
  if (!sameJson(before.spec?.taints, after.spec?.taints))
    return routine({ en: `updated the taints of \`${name}\``, ko: `\`${name}\` 노드의 테인트 갱신` });
  return sameJson(before.status, after.status)
    ? undefined
    : routine({ en: `updated the status of node \`${name}\``, ko: `\`${name}\` 노드 상태 갱신` });
};
