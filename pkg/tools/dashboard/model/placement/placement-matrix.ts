import { quantityToNumber } from '../../../../api/quantity.ts';
import { podRequests } from '../../../../api/resources.ts';
import type { SchedulingOutcome as Verdict } from '../../../../base/tracing/step.ts';
import type { Pod } from '../../../../generated/types/core-v1.ts';
import { untranslated, type Text } from '../../../diagnosis/model/language.ts';
import type { NodeView, Model } from '../../../diagnosis/model/model.ts';
import { amountText } from '../../../diagnosis/placement/amounts.ts';
import {
  filters,
  labelText,
  missingLabels,
  failureReason,
  insufficientResources,
  type Filter,
} from '../../../diagnosis/placement/filters.ts';

export interface PlacementMatrix {
  readonly columns: readonly { readonly filter: string; readonly title: Text }[];
  readonly rows: readonly {
    /** In a large cluster, nodes that fail for the same reasons share a row. */
    readonly nodes: readonly string[];
    /** The reason for each column's filter, or undefined if the node passes. */
    readonly cells: readonly (Text | undefined)[];
  }[];
  /** True if the scheduler reported the result, and false if it was computed from API objects. */
  readonly isReported: boolean;
}

/** With more nodes than this, rows with the same reasons are merged. */
const rowsMax = 12;

const titles: Readonly<Record<string, Text>> = {
  NodeUnschedulable: { en: 'Schedulable', ko: '스케줄 가능' },
  TaintToleration: { en: 'Taints tolerated', ko: '테인트 용인' },
  NodeAffinity: { en: 'Node affinity', ko: '노드 어피니티' },
  NodeResourcesFit: { en: 'Requests fit', ko: '리소스 충분' },
  NodePorts: { en: 'Host ports free', ko: '호스트 포트 사용 가능' },
  NodeName: { en: 'Node name', ko: '지정된 노드' },
  InterPodAffinity: { en: 'Pod affinity', ko: '파드 어피니티' },
  PodTopologySpread: { en: 'Topology spread', ko: '토폴로지 분배' },
  VolumeBinding: { en: 'Volume binding', ko: '볼륨 바인딩' },
  VolumeZone: { en: 'Volume zone', ko: '볼륨과 같은 영역' },
  VolumeRestrictions: { en: 'Volume access mode', ko: '볼륨 공유 가능' },
  NodeVolumeLimits: { en: 'Volume limit', ko: '볼륨 추가 가능' },
  DynamicResources: { en: 'Devices', ko: '장치 있음' },
};

function titleOf(filter: string, pod: Pod, model: Model): Text {
  const { nodes } = model;
  if (filter === 'NodeAffinity') {
    const [label] = nodes.flatMap((node) => missingLabels(node, pod));
    if (label !== undefined) return { en: `Has ${labelText(label)}`, ko: `${labelText(label)} 있음` };
  }
  if (filter === 'NodeResourcesFit') {
    const short = nodes.flatMap((node) => insufficientResources(node, pod, model));
    const requests = podRequests(pod);
    const resource = short[0] ?? (requests['cpu'] === undefined ? undefined : 'cpu');
    const amount = resource === undefined ? undefined : requests[resource];
    if (resource !== undefined && amount !== undefined) {
      const { en, ko } = amountText(resource, quantityToNumber(amount));
      return { en: `Has ${en} free`, ko: `${ko} 남음` };
    }
  }
  return titles[filter] ?? untranslated(filter);
}

/** Short forms of the scheduler's messages. */
const reasonTexts: readonly (readonly [RegExp, Text])[] = [
  [/anti-affinity/, { en: 'anti-affinity conflict', ko: '안티 어피니티 충돌' }],
  [/pod affinity/, { en: 'no matching pod', ko: '일치하는 파드 없음' }],
  [/topology spread/, { en: 'spread constraint not met', ko: '분배 제약 불충족' }],
  [/free ports/, { en: 'port in use', ko: '포트 사용 중' }],
  [/max volume count/, { en: 'volume limit reached', ko: '볼륨을 더 연결할 수 없음' }],
  [/volume/, { en: 'volume not available', ko: '볼륨 사용 불가' }],
];

const reasonText = (reason: string): Text =>
  reasonTexts.find(([pattern]) => pattern.test(reason))?.[1] ?? untranslated(reason.replace(/^node\(s\) /, ''));

const isKnown = (filter: string): filter is Filter => (filters as readonly string[]).includes(filter);

/** Evaluates every scheduler filter on every node for a pending pod. */
export function placementMatrix(pod: Pod, model: Model, verdict: Verdict | undefined): PlacementMatrix {
  const reported = Object.values(verdict?.refusals ?? {}).flatMap((refusals) => Object.keys(refusals));
  const columns = [...new Set([...filters, ...reported])];
  const cellOf = (node: NodeView, filter: string): Text | undefined => {
    const computed = isKnown(filter) ? failureReason(filter, node, pod, model) : undefined;
    if (verdict === undefined) return computed;
    const reasons = verdict.refusals[node.name]?.[filter];
    if (reasons !== undefined) return computed ?? reasonText(reasons.join('; '));
    // The scheduler stops at the first filter that fails, so it has no result for the later ones.
    const firstFailed = columns.findIndex((name) => verdict.refusals[node.name]?.[name] !== undefined);
    return firstFailed >= 0 && columns.indexOf(filter) > firstFailed ? computed : undefined;
  };
  const rows = model.nodes.map((node) => ({
    nodes: [node.name],
    cells: columns.map((filter) => cellOf(node, filter)),
  }));
  return {
    columns: columns.map((filter) => ({ filter, title: titleOf(filter, pod, model) })),
    rows: rows.length <= rowsMax ? rows : groupRows(rows),
    isReported: verdict !== undefined,
  };
}

function groupRows(rows: PlacementMatrix['rows']): PlacementMatrix['rows'] {
  const groups = new Map<string, PlacementMatrix['rows'][number]>();
  for (const { nodes, cells } of rows) {
    // Ignore the free amounts, which differ from node to node.
    const key = cells.map((cell) => (cell === undefined ? '' : cell.en.replace(/[\d.]+/g, '0'))).join('|');
    const known = groups.get(key);
    groups.set(key, known ? { ...known, nodes: [...known.nodes, ...nodes] } : { nodes, cells });
  }
  return [...groups.values()].sort((a, b) => a.cells.filter(Boolean).length - b.cells.filter(Boolean).length);
}
