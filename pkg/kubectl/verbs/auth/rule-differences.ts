import type { PolicyRule } from '../../../generated/types/rbac-v1.ts';

type Lists = Readonly<
  Record<'verbs' | 'apiGroups' | 'resources' | 'resourceNames' | 'nonResourceURLs', readonly string[]>
>;

const listsOf = (rule: PolicyRule): Lists => ({
  verbs: rule.verbs ?? [],
  apiGroups: rule.apiGroups ?? [],
  resources: rule.resources ?? [],
  resourceNames: rule.resourceNames ?? [],
  nonResourceURLs: rule.nonResourceURLs ?? [],
});

/** Splits a rule into one rule for each verb and resource, name or URL. */
function partsOf(rule: PolicyRule): readonly PolicyRule[] {
  const { verbs, apiGroups, resources, resourceNames, nonResourceURLs } = listsOf(rule);
  const names = resourceNames.length === 0 ? [{}] : resourceNames.map((name) => ({ resourceNames: [name] }));
  return [
    ...apiGroups.flatMap((group) =>
      resources.flatMap((resource) =>
        verbs.flatMap((verb) =>
          names.map((name) => ({ verbs: [verb], apiGroups: [group], resources: [resource], ...name })),
        ),
      ),
    ),
    ...nonResourceURLs.flatMap((url) => verbs.map((verb) => ({ verbs: [verb], nonResourceURLs: [url] }))),
  ];
}

const hasAll = (list: readonly string[], items: readonly string[]): boolean =>
  list.includes('*') || items.every((item) => list.includes(item));

function covers(rule: PolicyRule, part: PolicyRule): boolean {
  const [own, requested] = [listsOf(rule), listsOf(part)];
  return (
    hasAll(own.verbs, requested.verbs) &&
    hasAll(own.apiGroups, requested.apiGroups) &&
    requested.resources.every(
      (resource) =>
        hasAll(own.resources, [resource]) ||
        (resource.includes('/') && own.resources.includes(`*${resource.slice(resource.indexOf('/'))}`)),
    ) &&
    requested.nonResourceURLs.every((url) =>
      own.nonResourceURLs.some(
        (pattern) => pattern === url || (pattern.endsWith('*') && url.startsWith(pattern.replace(/\*+$/, ''))),
      ),
    ) &&
    (own.resourceNames.length === 0 ||
      (requested.resourceNames.length > 0 && requested.resourceNames.every((name) => own.resourceNames.includes(name))))
  );
}

/** Returns the parts of the wanted rules that the existing rules do not cover. */
export function uncoveredRules(owned: readonly PolicyRule[], wanted: readonly PolicyRule[]): readonly PolicyRule[] {
  return wanted.flatMap(partsOf).filter((part) => !owned.some((rule) => covers(rule, part)));
}

/** Formats a rule as Go prints the struct. */
export function ruleText(rule: PolicyRule): string {
  const { verbs, apiGroups, resources, resourceNames, nonResourceURLs } = listsOf(rule);
  const shown = (list: readonly string[]): string => `[${list.join(' ')}]`;
  return `{Verbs:${shown(verbs)} APIGroups:${shown(apiGroups)} Resources:${shown(resources)} ResourceNames:${shown(resourceNames)} NonResourceURLs:${shown(nonResourceURLs)}}`;
}
