import { quantityToNumber } from '../../../api/quantity.ts';
import { podRequests } from '../../../api/resources.ts';
import { fitsNode } from '../../../api/selectors/node-affinity.ts';
import { findToleration, findUntoleratedTaint } from '../../../api/tolerations.ts';
import type { Pod, Taint } from '../../../generated/types/core-v1.ts';
import { untranslated, type Text } from '../model/language.ts';
import type { NodeView, Model } from '../model/model.ts';
import { amountText, freeOn } from './amounts.ts';
import { lookup } from '../model/lookup.ts';

/** The scheduler filters that can be evaluated from API objects alone, in the scheduler's order. */
export const filters = ['NodeUnschedulable', 'TaintToleration', 'NodeAffinity', 'NodeResourcesFit'] as const;

export type Filter = (typeof filters)[number];

const taintText = ({ key, value }: Taint): string => (value ? `${key}=${value}` : key);

const conditions: Readonly<Record<string, Text>> = {
  'node.kubernetes.io/not-ready': untranslated('NotReady'),
  'node.kubernetes.io/unreachable': { en: 'unreachable', ko: '연결 불가' },
  'node.kubernetes.io/disk-pressure': untranslated('DiskPressure'),
  'node.kubernetes.io/memory-pressure': untranslated('MemoryPressure'),
  'node.kubernetes.io/pid-pressure': untranslated('PIDPressure'),
  'node.kubernetes.io/network-unavailable': untranslated('NetworkUnavailable'),
  'node-role.kubernetes.io/control-plane': { en: 'control-plane taint', ko: '컨트롤 플레인 테인트' },
};

const cordonTaint: Taint = { key: 'node.kubernetes.io/unschedulable', effect: 'NoSchedule' };

const isCordonedFor = ({ object: node }: NodeView, { spec }: Pod): boolean =>
  node.spec?.unschedulable === true && findToleration(spec?.tolerations, cordonTaint) === undefined;

/** Returns a taint that the pod does not tolerate. The cordon taint is reported as NodeUnschedulable instead. */
export const untoleratedTaint = ({ object: node }: NodeView, { spec }: Pod): Taint | undefined =>
  findUntoleratedTaint(
    (node.spec?.taints ?? []).filter(({ key }) => key !== cordonTaint.key),
    spec?.tolerations,
  );

/** Returns the node selector and node affinity requirements that a node does not meet, such as `disk=ssd`. */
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

/** Shortens a label by dropping its prefix and an empty value. */
export const labelText = (label: string): string => label.replace(/^[\w.-]+\//, '').replace(/=$/, '');

const requests = new WeakMap<Pod, readonly (readonly [string, number])[]>();

/** Cached, because the same pod is checked against every node. */
function requestsOf(pod: Pod): readonly (readonly [string, number])[] {
  return requests.getOrInsertComputed(pod, () =>
    Object.entries({ ...podRequests(pod), pods: '1' })
      .map(([resource, amount]) => [resource, quantityToNumber(amount)] as const)
      .filter(([, amount]) => amount > 0),
  );
}

/** Returns the resources for which the pod's request exceeds what is free on the node. */
export const insufficientResources = (node: NodeView, pod: Pod, model: Model): readonly string[] =>
  requestsOf(pod)
    .filter(([resource, wanted]) => wanted > freeOn(node, resource, model) + 1e-9)
    .map(([resource]) => resource);

/** Returns a short reason why a filter rejects a node, or undefined if the node passes. */
export function failureReason(filter: Filter, node: NodeView, pod: Pod, model: Model): Text | undefined {
  switch (filter) {
    case 'NodeUnschedulable':
      return isCordonedFor(node, pod) ? { en: 'cordoned', ko: '스케줄링 중지됨' } : undefined;
    case 'TaintToleration': {
      const taint = untoleratedTaint(node, pod);
      const text = taint && taintText(taint);
      return taint && (lookup(conditions, taint.key) ?? { en: `taint ${text}`, ko: `테인트 ${text}` });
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

const fails: Readonly<Record<Filter, (node: NodeView, pod: Pod, model: Model) => boolean>> = {
  NodeUnschedulable: isCordonedFor,
  TaintToleration: (node, pod) => untoleratedTaint(node, pod) !== undefined,
  NodeAffinity: (node, pod) => missingLabels(node, pod).length > 0,
  NodeResourcesFit: (node, pod, model) => insufficientResources(node, pod, model).length > 0,
};

/** Returns the filters that reject a node. */
export const failedFilters = (node: NodeView, pod: Pod, model: Model): readonly Filter[] =>
  filters.filter((filter) => fails[filter](node, pod, model));
