import { matchesLabels, requirementsOfSelector, type Labels } from '../../../api/selectors/label-selector.ts';
import { jsonText } from '../../../base/json-text.ts';
import type { LabelSelector } from '../../../generated/types/meta-v1.ts';
import type { PolicyPod } from './policy-pod.ts';

/** Pods of one namespace with the same labels: selectors match all of them or none, so each group is matched once. */
interface PodGroup {
  readonly namespace: string;
  readonly labels: Labels;
  readonly pods: PolicyPod[];
}

/** Finds pods by selector. Each different selector is evaluated once. */
export class PodGroups {
  readonly #groups: readonly PodGroup[];
  readonly #namespaces: ReadonlyMap<string, Labels>;
  readonly #found = new Map<string, readonly PolicyPod[]>();
  constructor(pods: Iterable<PolicyPod>, namespaces: ReadonlyMap<string, Labels>) {
    const groups = new Map<string, PodGroup>();
    for (const pod of pods) {
      const group = groups.get(pod.groupKey);
      if (group === undefined) groups.set(pod.groupKey, { ...pod, pods: [pod] });
      else group.pods.push(pod);
    }
    this.#groups = [...groups.values()];
    this.#namespaces = namespaces;
  }

  /**
   * Returns the pods that match `podSelector` (absent: all) in the namespaces that match `namespaceSelector` (absent:
   * only `namespace`).
   */
  select(
    namespace: string,
    podSelector: LabelSelector | undefined,
    namespaceSelector?: LabelSelector | undefined,
  ): readonly PolicyPod[] {
    const key = selectorKey(namespace, podSelector, namespaceSelector);
    let pods = this.#found.get(key);
    if (pods === undefined) {
      const ofPods = requirementsOfSelector(podSelector) ?? [];
      const ofNamespaces = requirementsOfSelector(namespaceSelector);
      pods = this.#groups
        .filter(
          (group) =>
            (ofNamespaces === undefined
              ? group.namespace === namespace
              : this.#namespaces.has(group.namespace) &&
                matchesLabels(ofNamespaces, this.#namespaces.get(group.namespace))) &&
            matchesLabels(ofPods, group.labels),
        )
        .flatMap((group) => group.pods);
      this.#found.set(key, pods);
    }
    return pods;
  }
}

/** Returns a key that is equal for identical selectors in the same scope. */
export function selectorKey(
  namespace: string,
  podSelector: LabelSelector | undefined,
  namespaceSelector: LabelSelector | undefined,
): string {
  return jsonText([namespaceSelector === undefined ? namespace : null, podSelector ?? {}, namespaceSelector ?? null]);
}
