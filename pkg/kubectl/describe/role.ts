import type { ClusterRole, PolicyRule } from '../../generated/types/rbac-v1.ts';
import { withoutEvents } from './describer.ts';
import { labelsAndAnnotations } from './metadata.ts';

/** One resource or non-resource URL, with all its verbs. */
interface ShownRule {
  readonly group?: string;
  readonly resource?: string;
  readonly name?: string | undefined;
  readonly url?: string;
  readonly verbs: readonly string[];
}

function singleRules({
  apiGroups,
  resources,
  resourceNames,
  nonResourceURLs,
  verbs,
}: PolicyRule): readonly ShownRule[] {
  const names = (resourceNames ?? []).length === 0 ? [undefined] : (resourceNames ?? []);
  return [
    ...(apiGroups ?? []).flatMap((group) =>
      (resources ?? []).flatMap((resource) => names.map((name) => ({ group, resource, name, verbs }))),
    ),
    // Upstream joins the verbs of resources only.
    ...(nonResourceURLs ?? []).flatMap((url) => verbs.map((verb) => ({ url, verbs: [verb] }))),
  ];
}

const listed = (value: string | undefined): string => `[${value ?? ''}]`;

/** Upstream sorts by this text. */
const sortText = ({ group, resource, name, url, verbs }: ShownRule): string =>
  `&PolicyRule{Verbs:[${verbs.join(' ')}],APIGroups:${listed(group)},Resources:${listed(resource)},ResourceNames:${listed(name)},NonResourceURLs:${listed(url)},}`;

function joined(rules: readonly ShownRule[]): readonly ShownRule[] {
  const found = new Map<string, ShownRule>();
  for (const [index, rule] of rules.entries()) {
    const { group, resource, name, url } = rule;
    const key = JSON.stringify(url === undefined ? [group, resource, name] : index);
    const verbs = new Set([...(found.get(key)?.verbs ?? []), ...rule.verbs]);
    found.set(key, { ...rule, verbs: [...verbs] });
  }
  return [...found.values()].sort((a, b) => (sortText(a) < sortText(b) ? -1 : 1));
}

/** Formats a resource as deployments.apps/scale. */
function resourceText({ group = '', resource }: ShownRule): string {
  if (resource === undefined) return '';
  const [plural = '', ...sub] = resource.split('/');
  return `${plural}${group === '' ? '' : `.${group}`}${sub.length === 0 ? '' : `/${sub.join('/')}`}`;
}

export const ruleTitles = ['Resources', 'Non-Resource URLs', 'Resource Names', 'Verbs'];

/** Returns one row for each resource or non-resource URL. */
export function ruleRows(rules: readonly PolicyRule[]): readonly (readonly string[])[] {
  return joined(rules.flatMap(singleRules)).map((rule) => [
    resourceText(rule),
    listed(rule.url),
    listed(rule.name),
    `[${rule.verbs.join(' ')}]`,
  ]);
}

/** Role and ClusterRole. */
export const role = withoutEvents<ClusterRole>((lines, { metadata, rules }) => {
  lines.add(0, 'Name:', metadata.name);
  labelsAndAnnotations(lines, metadata);
  lines.add(0, 'PolicyRule:');
  lines.heading(1, ...ruleTitles);
  for (const row of ruleRows(rules ?? [])) lines.add(1, ...row);
});
