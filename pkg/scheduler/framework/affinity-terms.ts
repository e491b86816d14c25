import { matchesLabels, requirementsOfSelector, type Requirement } from '../../api/selectors/label-selector.ts';
import type { LabelSelector } from '../../generated/types/meta-v1.ts';
import type { Affinity, Pod, PodAffinityTerm, WeightedPodAffinityTerm } from '../../generated/types/core-v1.ts';

/** A term of a pod's affinity with parsed selectors. */
export interface Term {
  readonly topologyKey: string;
  /** The namespace of the pod that has the term; used if the term names no namespaces. */
  readonly namespace: string;
  readonly namespaces: readonly string[];
  readonly namespaceSelector: readonly Requirement[] | undefined;
  /** Undefined matches nothing. */
  readonly selector: readonly Requirement[] | undefined;
  /** Negative for anti-affinity; 0 for required terms. */
  readonly weight: number;
  /** Equal for terms that select the same pods. */
  readonly selects: string;
}

export interface AffinityTerms {
  readonly required: readonly Term[];
  readonly requiredAnti: readonly Term[];
  readonly preferred: readonly Term[];
}

export interface NamespaceLabels {
  readonly namespaceLabels: (namespace: string) => Readonly<Record<string, string>>;
}

/** matchLabelKeys restrict the selector to pods with the same label values as the owner. */
function selectorOf(term: PodAffinityTerm, owner: Pod): LabelSelector | undefined {
  const rows = (
    keys: readonly string[] | undefined,
    operator: 'In' | 'NotIn',
  ): { key: string; operator: string; values: string[] }[] =>
    (keys ?? []).flatMap((key) =>
      owner.metadata.labels?.[key] === undefined ? [] : [{ key, operator, values: [owner.metadata.labels[key]] }],
    );
  const extra = [...rows(term.matchLabelKeys, 'In'), ...rows(term.mismatchLabelKeys, 'NotIn')];
  if (extra.length === 0 || term.labelSelector === undefined) return term.labelSelector;
  return { ...term.labelSelector, matchExpressions: [...(term.labelSelector.matchExpressions ?? []), ...extra] };
}

function parsedTerm(term: PodAffinityTerm, pod: Pod, weight: number): Term {
  const { namespace = '' } = pod.metadata;
  const { topologyKey, namespaces = [] } = term;
  const namespaceSelector = requirementsOfSelector(term.namespaceSelector);
  const selector = requirementsOfSelector(selectorOf(term, pod));
  const selects = JSON.stringify([
    namespaces.length === 0 && namespaceSelector === undefined ? namespace : namespaces,
    namespaceSelector,
    selector,
  ]);
  return { topologyKey, namespace, namespaces, namespaceSelector, selector, weight, selects };
}

const none: AffinityTerms = { required: [], requiredAnti: [], preferred: [] };
/** The inputs of a parsed term, other than the affinity itself. */
interface Parsed {
  readonly namespace: string | undefined;
  readonly labels: Pod['metadata']['labels'];
  readonly terms: AffinityTerms;
}
const cache = new WeakMap<Affinity, Parsed>();

/** Cached by the affinity object: pods are never modified, and copies of a pod share it. */
export function affinityTerms(pod: Pod): AffinityTerms {
  const { affinity } = pod.spec;
  if (affinity?.podAffinity === undefined && affinity?.podAntiAffinity === undefined) return none;
  const { namespace, labels } = pod.metadata;
  const known = cache.get(affinity);
  if (known !== undefined && known.namespace === namespace && known.labels === labels) return known.terms;
  const weighted = (rows: readonly WeightedPodAffinityTerm[] | undefined, sign: 1 | -1): readonly Term[] =>
    (rows ?? []).map((row) => parsedTerm(row.podAffinityTerm, pod, sign * row.weight));
  const { podAffinity, podAntiAffinity } = affinity;
  const terms = {
    required: (podAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).map((term) =>
      parsedTerm(term, pod, 0),
    ),
    requiredAnti: (podAntiAffinity?.requiredDuringSchedulingIgnoredDuringExecution ?? []).map((term) =>
      parsedTerm(term, pod, 0),
    ),
    preferred: [
      ...weighted(podAffinity?.preferredDuringSchedulingIgnoredDuringExecution, 1),
      ...weighted(podAntiAffinity?.preferredDuringSchedulingIgnoredDuringExecution, -1),
    ],
  };
  cache.set(affinity, { namespace, labels, terms });
  return terms;
}

/** Whether the term selects this pod. */
export function termMatches(
  { namespace, namespaces, namespaceSelector, selector }: Term,
  pod: Pod,
  { namespaceLabels }: NamespaceLabels,
): boolean {
  const own = pod.metadata.namespace ?? '';
  const isOwnOnly = namespaces.length === 0 && namespaceSelector === undefined;
  if (isOwnOnly && own !== namespace) return false;
  if (selector === undefined || !matchesLabels(selector, pod.metadata.labels)) return false;
  return (
    isOwnOnly ||
    namespaces.includes(own) ||
    (namespaceSelector !== undefined && matchesLabels(namespaceSelector, namespaceLabels(own)))
  );
}
