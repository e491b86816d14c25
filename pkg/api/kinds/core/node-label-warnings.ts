/** Deprecated node labels with a replacement. */
import type { NodeSelectorTerm } from '../../../generated/types/core-v1.ts';
import type { LabelSelector } from '../../../generated/types/meta-v1.ts';
import { checkLabelValue } from '../../names.ts';
import { sortedKeys } from '../../text.ts';

const successors: Readonly<Record<string, readonly [since: string, label: string]>> = {
  'beta.kubernetes.io/arch': ['v1.14', 'kubernetes.io/arch'],
  'beta.kubernetes.io/os': ['v1.14', 'kubernetes.io/os'],
  'failure-domain.beta.kubernetes.io/region': ['v1.17', 'topology.kubernetes.io/region'],
  'failure-domain.beta.kubernetes.io/zone': ['v1.17', 'topology.kubernetes.io/zone'],
  'beta.kubernetes.io/instance-type': ['v1.17', 'node.kubernetes.io/instance-type'],
};

const others: Readonly<Record<string, string>> = {
  'app.kubernetes.io/created-by': 'deprecated since v1.9',
  'scheduler.alpha.kubernetes.io/preferAvoidPods': 'deprecated since v1.22; use Taints and Tolerations instead',
  'node-role.kubernetes.io/master': 'use "node-role.kubernetes.io/control-plane" instead',
};

export const nodeLabelSuccessor = (label: string): string | undefined =>
  Object.hasOwn(successors, label) ? successors[label]?.[1] : undefined;

/** Returns undefined for a label that is not deprecated. */
export function nodeLabelAdvice(label: string): string | undefined {
  const successor = Object.hasOwn(successors, label) ? successors[label] : undefined;
  if (successor !== undefined) return `deprecated since ${successor[0]}; use "${successor[1]}" instead`;
  return Object.hasOwn(others, label) ? others[label] : undefined;
}

/** Warns about a deprecated label in a field that contains only a label key. */
export function nodeKeyWarnings(key: string, field: string): readonly string[] {
  const advice = nodeLabelAdvice(key);
  return advice === undefined ? [] : [`${field}: ${key} is ${advice}`];
}

/**
 * Warns about deprecated labels in a term. Values are checked only in preferred terms, which validation does not check.
 */
export function nodeTermWarnings(
  term: NodeSelectorTerm | undefined,
  field: string,
  withValues = false,
): readonly string[] {
  return (term?.matchExpressions ?? []).flatMap(({ key, values = [] }, index) => {
    const path = `${field}.matchExpressions[${String(index)}]`;
    const bad = withValues
      ? values.flatMap((value, at) =>
          checkLabelValue(value).map((message) => `${path}.values[${String(at)}]: ${value} is invalid, ${message}`),
        )
      : [];
    return [...nodeKeyWarnings(key, `${path}.key`), ...bad];
  });
}

/** Warns about deprecated labels in a selector for nodes. */
export function nodeSelectorWarnings(
  { matchExpressions = [], matchLabels = {} }: LabelSelector,
  field: string,
): readonly string[] {
  return [
    ...matchExpressions.flatMap(({ key }, index) =>
      nodeKeyWarnings(key, `${field}.matchExpressions[${String(index)}].key`),
    ),
    ...sortedKeys(matchLabels).flatMap((label) => {
      const advice = nodeLabelAdvice(label);
      return advice === undefined ? [] : [`${field}.matchLabels.${label}: ${advice}`];
    }),
  ];
}
