import { quantityToNumber } from '../../../api/quantity.ts';
import { podRequests } from '../../../api/resources.ts';
import { fitsNode } from '../../../api/selectors/node-affinity.ts';
import { findToleration, findUntoleratedTaint } from '../../../api/tolerations.ts';
import type { Pod, Taint } from '../../../generated/types/core-v1.ts';
import type { Text } from '../language.ts';
import type { NodeView, Model } from '../model.ts';
import { amountText, freeOn } from './amounts.ts';
import { lookup } from '../lookup.ts';

/** Filters of the scheduler that the objects alone decide, in its order. */
export const filters = ['NodeUnschedulable', 'TaintToleration', 'NodeAffinity', 'NodeResourcesFit'] as const;

export type Filter = (typeof filters)[number];

const taintText = ({ key, value }: Taint): string => (value ? `${key}=${value}` : key);

const conditions: Readonly<Record<string, Text>> = {
  'node.kubernetes.io/not-ready': { en: 'not ready', ko: '준비되지 않음' },
  'node.kubernetes.io/unreachable': { en: 'not heard from', ko: '소식 끊김' },
  'node.kubernetes.io/disk-pressure': { en: 'short of disk', ko: '디스크 부족' },
  'node.kubernetes.io/memory-pressure': { en: 'short of memory', ko: '메모리 부족' },
  'node.kubernetes.io/pid-pressure': { en: 'short of processes', ko: '프로세스 부족' },
  'node.kubernetes.io/network-unavailable': { en: 'no network yet', ko: '네트워크 없음' },
  'node-role.kubernetes.io/control-plane': { en: 'control plane only', ko: '컨트롤 플레인 전용' },
};

const cordonTaint: Taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

const isCordonedFor = ({ object: node }: NodeView, { spec }: Pod): boolean =>
  node.spec?.unschedulable === true && findToleration(spec?.tolerations, cordonTaint) === undefined;

/** The taint that keeps a pod away from a machine; the one of a cordon counts as NodeUnschedulable. */
export const untoleratedTaint = ({ object: node }: NodeView, { spec }: Pod): Taint | undefined =>
  findUntoleratedTaint(
    (node.spec?.taints ?? []).filter(({ key }) => key !== cordonTaint.key),
    spec?.tolerations,
  );

/** `disk=ssd`: the labels that a pod wants of its machine and that this one does not have. */
export function missingLabels({ object: node }: NodeView, { spec }: Pod): readonly string[] {
  const labels = node.metadata?.labels ?? {};
  const selected = Object.entries(spec?.nodeSelector ?? {})
    .filter(([key, value]) => labels[key] !== value)
    .map((entry) => entry.join('='));
  if (selected.length > 0 || spec === undefined || fitsNode(spec, { metadata: node.metadata ?? {} })) return selected;
  const terms = spec.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution?.nodeSelectorTerms ?? [];
  return [...(terms[0]?.matchExpressions ?? []), ...(terms[0]?.matchFields ?? [])].map(
    ({ key, operator, values = [] }) =>
      operator === 'In' ? `${key}=${values.join('|')}` : `${key} ${operator} ${values.join(', ')}`.trim(),
  );
}

/** `disk=ssd`, `control-plane`: without the domain and an empty value, for where there is little room. */
export const labelText = (label: string): string => label.replace(/^[\w.-]+\//, '').replace(/=$/, '');

const requests = new WeakMap<Pod, readonly (readonly [string, number])[]>();

/** Each machine is asked for the same. */
function requestsOf(pod: Pod): readonly (readonly [string, number])[] {
  const known = requests.get(pod);
  if (known !== undefined) return known;
  const all = Object.entries({ ...podRequests(pod), pods: '1' })
    .map(([resource, amount]) => [resource, quantityToNumber(amount)] as const)
    .filter(([, amount]) => amount > 0);
  requests.set(pod, all);
  return all;
}

/** Resources of which a machine has less left than the pod asks for. */
export const insufficientResources = (node: NodeView, pod: Pod, model: Model): readonly string[] =>
  requestsOf(pod)
    .filter(([resource, wanted]) => wanted > freeOn(node, resource, model) + 1e-9)
    .map(([resource]) => resource);

/** In a few words why a filter refuses a machine; undefined where it does not. */
export function refusalOf(filter: Filter, node: NodeView, pod: Pod, model: Model): Text | undefined {
  switch (filter) {
    case 'NodeUnschedulable':
      return isCordonedFor(node, pod) ? { en: 'cordoned', ko: '배치 중지됨' } : undefined;
    case 'TaintToleration': {
      const taint = untoleratedTaint(node, pod);
      const text = taint && taintText(taint);
      return taint && (lookup(conditions, taint.key) ?? { en: `only for ${text}`, ko: `${text} 전용` });
    }
    case 'NodeAffinity': {
      const [label] = missingLabels(node, pod);
      return label === undefined ? undefined : { en: `no ${labelText(label)}`, ko: `${labelText(label)} 없음` };
    }
    case 'NodeResourcesFit': {
      const [resource] = insufficientResources(node, pod, model);
      if (resource === undefined) return undefined;
      const { en, ko } = amountText(resource, freeOn(node, resource, model));
      return { en: `only ${en} free`, ko: `${ko}만 남음` };
    }
  }
}

const refuses: Readonly<Record<Filter, (node: NodeView, pod: Pod, model: Model) => boolean>> = {
  NodeUnschedulable: isCordonedFor,
  TaintToleration: (node, pod) => untoleratedTaint(node, pod) !== undefined,
  NodeAffinity: (node, pod) => missingLabels(node, pod).length > 0,
  NodeResourcesFit: (node, pod, model) => insufficientResources(node, pod, model).length > 0,
};

/** The filters that refuse a machine. */
export const failedFilters = (node: NodeView, pod: Pod, model: Model): readonly Filter[] =>
  filters.filter((filter) => refuses[filter](node, pod, model));
