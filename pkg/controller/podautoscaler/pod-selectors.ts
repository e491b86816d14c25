import type { Features } from '../../api/features/features.ts';
import { matchesLabels, type Requirement } from '../../api/selectors/label-selector.ts';
import { parseLabelSelector } from '../../api/selectors/parse-label-selector.ts';
import { errorMessage } from '../../base/errors.ts';
import type { Pod } from '../../generated/types/core-v1.ts';

/** The event and condition text for a missing, invalid or ambiguous selector. */
export interface SelectorProblem {
  readonly event: 'SelectorRequired' | 'InvalidSelector' | 'AmbiguousSelector';
  readonly message: string;
  readonly condition: { readonly reason: string; readonly message: string };
}

interface Selection {
  readonly namespace: string;
  readonly requirements: readonly Requirement[];
}

/** Tracks the pod selector of each autoscaler. Two autoscalers that select the same pods would conflict. */
export class PodSelectors {
  readonly #byAutoscaler = new Map<string, Selection>();
  readonly #features: Features;
  constructor(features: Features) {
    this.#features = features;
  }

  /** Remembers the selector of an autoscaler, given by its key. Throws SelectorError when it is invalid. */
  set(key: string, selector: string): readonly Requirement[] {
    const requirements = parseLabelSelector(selector);
    this.#byAutoscaler.set(key, { namespace: key.slice(0, key.indexOf('/')), requirements });
    return requirements;
  }

  forget(key: string): void {
    this.#byAutoscaler.delete(key);
  }

  /** Returns the pods in `all` that the autoscaler selects, or a problem if another autoscaler selects them too. */
  select(key: string, selector: string, all: readonly Pod[]): readonly Pod[] | SelectorProblem {
    if (selector === '')
      return {
        event: 'SelectorRequired',
        message: 'selector is required',
        condition: { reason: 'InvalidSelector', message: "the HPA target's scale is missing a selector" },
      };
    const fault = (event: 'InvalidSelector' | 'AmbiguousSelector', message: string): SelectorProblem => ({
      event,
      message,
      condition: { reason: event, message },
    });
    let requirements: readonly Requirement[];
    try {
      requirements = this.set(key, selector);
    } catch (err) {
      return fault(
        'InvalidSelector',
        `couldn't convert selector into a corresponding internal selector object: ${errorMessage(err)}`,
      );
    }
    const selected = all.filter((pod) => matchesLabels(requirements, pod.metadata.labels));
    const namespace = key.slice(0, key.indexOf('/'));
    const sharing = [...this.#byAutoscaler].filter(
      ([, other]) =>
        other.namespace === namespace && selected.some((pod) => matchesLabels(other.requirements, pod.metadata.labels)),
    );
    if (sharing.length <= 1) return selected;
    const keys = sharing.map(([one]) => one);
    const owners = this.#features.atLeast('1.37')
      ? `more than one HPA (e.g. [${keys.slice(0, 2).join(' ')}])`
      : `multiple HPAs: [${keys.join(' ')}]`;
    return fault('AmbiguousSelector', `pods by selector ${selector} are controlled by ${owners}`);
  }
}
