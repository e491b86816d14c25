import type { Node, NodeCondition, Taint } from '../../../generated/types/core-v1.ts';
import type { Text } from '../language.ts';
import { routine, sameJson, objectsIn, type Describer, type Description } from './description.ts';

/** Taints that controllers write because of a condition, which is told already. */
const ofConditions = /^node\.kubernetes\.io\//;

const taintText = ({ key, value, effect }: Taint): string => `${key}${value ? `=${value}` : ''}:${effect}`;

const shortages: Readonly<Record<string, Text>> = {
  MemoryPressure: { en: 'memory', ko: '메모리' },
  DiskPressure: { en: 'disk space', ko: '디스크 공간' },
  PIDPressure: { en: 'process numbers', ko: '프로세스 번호' },
};

function taintsTold(name: string, before: Node, after: Node): Description | undefined {
  const [was, is] = [before, after].map(({ spec }) =>
    (spec?.taints ?? []).filter(({ key }) => !ofConditions.test(key)),
  );
  const missing = (from: readonly Taint[] = [], others: readonly Taint[] = []): Taint | undefined =>
    from.find((taint) => !others.some((other) => taintText(other) === taintText(taint)));
  const [added, removed] = [missing(is, was), missing(was, is)];
  if (added !== undefined)
    return {
      en: `closed \`${name}\` to pods that do not tolerate \`${taintText(added)}\``,
      ko: `\`${name}\` 노드에 \`${taintText(added)}\` 테인트 추가`,
    };
  if (removed !== undefined)
    return {
      en: `took \`${taintText(removed)}\` off \`${name}\``,
      ko: `\`${name}\` 노드의 \`${taintText(removed)}\` 테인트 제거`,
    };
  return undefined;
}

function conditionsTold(name: string, before: Node, after: Node): Description | undefined {
  const conditionOf = (node: Node, type: string): NodeCondition | undefined =>
    node.status?.conditions?.find((condition) => condition.type === type);
  const [was, is] = [before, after].map((node) => conditionOf(node, 'Ready')?.status);
  if (was !== is && is === 'True') return { en: `has \`${name}\` ready for pods`, ko: `\`${name}\` 노드 준비됨` };
  if (was !== is && is === 'Unknown')
    return { en: `no longer hears from \`${name}\``, ko: `\`${name}\` 노드로부터 소식 끊김` };
  if (was !== is && is === 'False')
    return { en: `says that \`${name}\` is not ready`, ko: `\`${name}\` 노드 준비되지 않음` };
  for (const [type, thing] of Object.entries(shortages)) {
    const [had, has] = [before, after].map((node) => conditionOf(node, type)?.status === 'True');
    if (had !== has)
      return has
        ? { en: `runs out of ${thing.en} on \`${name}\``, ko: `\`${name}\` 노드의 ${thing.ko} 부족` }
        : { en: `has enough ${thing.en} on \`${name}\` again`, ko: `\`${name}\` 노드의 ${thing.ko} 회복` };
  }
  return undefined;
}

export const describeNode: Describer = (change) => {
  const { before, after, now } = objectsIn<Node>(change);
  const name = now.metadata.name ?? '';
  if (before === undefined) return { en: `brought machine \`${name}\` into the cluster`, ko: `\`${name}\` 노드 참여` };
  if (after === undefined) return { en: `took machine \`${name}\` out of the cluster`, ko: `\`${name}\` 노드 제외` };
  if ((before.spec?.unschedulable ?? false) !== (after.spec?.unschedulable ?? false))
    return after.spec?.unschedulable === true
      ? { en: `closed \`${name}\` to new pods`, ko: `\`${name}\` 노드에 새 파드 배치 중지` }
      : { en: `opened \`${name}\` to new pods`, ko: `\`${name}\` 노드에 새 파드 배치 허용` };
  const told = taintsTold(name, before, after) ?? conditionsTold(name, before, after);
  if (told !== undefined) return told;
  if (!sameJson(before.spec?.taints, after.spec?.taints))
    return routine({ en: `wrote the taints of \`${name}\``, ko: `\`${name}\` 노드의 테인트 기록` });
  return sameJson(before.status, after.status)
    ? undefined
    : routine({ en: `noted how \`${name}\` is`, ko: `\`${name}\` 노드 상태 기록` });
};
