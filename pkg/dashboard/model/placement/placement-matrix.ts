import { quantityToNumber } from '../../../api/quantity.ts';
import { podRequests } from '../../../api/resources.ts';
import type { SchedulingOutcome as Verdict } from '../../../base/step.ts';
import type { Pod } from '../../../generated/types/core-v1.ts';
import { untranslated, type Text } from '../language.ts';
import type { NodeView, Model } from '../model.ts';
import { amountText } from './amounts.ts';
import { filters, labelText, missingLabels, refusalOf, insufficientResources, type Filter } from './filters.ts';

export interface PlacementMatrix {
  readonly columns: readonly { readonly filter: string; readonly title: Text }[];
  readonly rows: readonly {
    /** Several if they are refused for the same reasons in a large cluster. */
    readonly nodes: readonly string[];
    /** Why the column's filter refuses; undefined where it does not. */
    readonly cells: readonly (Text | undefined)[];
  }[];
  /** Whether the scheduler told its verdict, or the page worked out what the objects alone decide. */
  readonly isReported: boolean;
}

/** More machines than this stand together where the reasons are the same. */
const rowsMax = 12;

const titles: Readonly<Record<string, Text>> = {
  NodeUnschedulable: { en: 'takes new pods', ko: '새 파드 허용' },
  TaintToleration: { en: 'open to this pod', ko: '이 파드 허용' },
  NodeAffinity: { en: 'is what it asks for', ko: '요구한 노드' },
  NodeResourcesFit: { en: 'has room', ko: '자원 충분' },
  NodePorts: { en: 'has the port free', ko: '포트 비어 있음' },
  NodeName: { en: 'is the named one', ko: '지정된 노드' },
  InterPodAffinity: { en: 'has the right neighbours', ko: '알맞은 이웃 파드' },
  PodTopologySpread: { en: 'keeps the pods spread', ko: '고른 분산' },
  VolumeBinding: { en: 'reaches its disk', ko: '볼륨 연결 가능' },
  VolumeZone: { en: 'is where its disk is', ko: '볼륨과 같은 영역' },
  VolumeRestrictions: { en: 'may share its disk', ko: '볼륨 공유 가능' },
  NodeVolumeLimits: { en: 'can attach another disk', ko: '볼륨 추가 가능' },
  DynamicResources: { en: 'has the device', ko: '장치 있음' },
};

function titleOf(filter: string, pod: Pod, model: Model): Text {
  const { nodes } = model;
  if (filter === 'NodeAffinity') {
    const [label] = nodes.flatMap((node) => missingLabels(node, pod));
    if (label !== undefined) return { en: `has ${labelText(label)}`, ko: `${labelText(label)} 있음` };
  }
  if (filter === 'NodeResourcesFit') {
    const short = nodes.flatMap((node) => insufficientResources(node, pod, model));
    const requests = podRequests(pod);
    const resource = short[0] ?? (requests['cpu'] === undefined ? undefined : 'cpu');
    const amount = resource === undefined ? undefined : requests[resource];
    if (resource !== undefined && amount !== undefined) {
      const { en, ko } = amountText(resource, quantityToNumber(amount));
      return { en: `has ${en} free`, ko: `${ko} 남음` };
    }
  }
  return titles[filter] ?? untranslated(filter);
}

/** By the scheduler's words. */
const reasonTexts: readonly (readonly [RegExp, Text])[] = [
  [/anti-affinity/, { en: 'keeps apart from a pod there', ko: '거기 있는 파드와 떨어져야 함' }],
  [/pod affinity/, { en: 'the pod it wants is elsewhere', ko: '함께 있을 파드가 없음' }],
  [/topology spread/, { en: 'has enough of its kind', ko: '같은 파드가 이미 충분함' }],
  [/free ports/, { en: 'port in use', ko: '포트 사용 중' }],
  [/max volume count/, { en: 'no place for another disk', ko: '볼륨을 더 연결할 수 없음' }],
  [/volume/, { en: 'its disk is elsewhere', ko: '볼륨이 다른 곳에 있음' }],
];

const reasonText = (reason: string): Text =>
  reasonTexts.find(([pattern]) => pattern.test(reason))?.[1] ?? untranslated(reason.replace(/^node\(s\) /, ''));

const isKnown = (filter: string): filter is Filter => (filters as readonly string[]).includes(filter);

/** Each machine against each filter of the scheduler, for a pod that waits. */
export function placementMatrix(pod: Pod, model: Model, verdict: Verdict | undefined): PlacementMatrix {
  const told = Object.values(verdict?.refusals ?? {}).flatMap((refusals) => Object.keys(refusals));
  const columns = [...new Set([...filters, ...told])];
  const cellOf = (node: NodeView, filter: string): Text | undefined => {
    const worked = isKnown(filter) ? refusalOf(filter, node, pod, model) : undefined;
    if (verdict === undefined) return worked;
    const reasons = verdict.refusals[node.name]?.[filter];
    return reasons && (worked ?? reasonText(reasons.join('; ')));
  };
  const rows = model.nodes.map((node) => ({
    nodes: [node.name],
    cells: columns.map((filter) => cellOf(node, filter)),
  }));
  return {
    columns: columns.map((filter) => ({ filter, title: titleOf(filter, pod, model) })),
    rows: rows.length <= rowsMax ? rows : together(rows),
    isReported: verdict !== undefined,
  };
}

function together(rows: PlacementMatrix['rows']): PlacementMatrix['rows'] {
  const groups = new Map<string, PlacementMatrix['rows'][number]>();
  for (const { nodes, cells } of rows) {
    // How much is free differs from machine to machine; that it is too little does not.
    const key = cells.map((cell) => (cell === undefined ? '' : cell.en.replace(/[\d.]+/g, '0'))).join('|');
    const known = groups.get(key);
    groups.set(key, known ? { ...known, nodes: [...known.nodes, ...nodes] } : { nodes, cells });
  }
  return [...groups.values()].sort((a, b) => a.cells.filter(Boolean).length - b.cells.filter(Boolean).length);
}
